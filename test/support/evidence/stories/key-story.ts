/**
 * Builds a scenario of hosts that are audited by token every ten seconds, and that share a unit or hand it on. Times are seconds since
 * the first audit.
 */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { doubtsFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import type { Order } from '#state-machine/orders/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { missingClockHistory } from '#operations/procedures/clock-history.js';
import { orderToEnter } from '#operations/procedures/doubts.js';
import { DAY, durNs, taiNs, type TaiNs } from '#base/time/types.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { readMomentQuery } from '#evidence/moment/index.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { S } from '../../state-machine/cluster.js';
import { TokenAuditedDevice } from '../../state-machine/token-device.js';
import { WrongClockStory } from './wrong-clock-story.js';
import { askAudits } from '../asking.js';

/** `tsa` is the first host, and its unit is the one whose key moves. */
export class KeyStory extends WrongClockStory {
  /** Registers a further host. It has a unit of its own until it is given the first host's. */
  addHost(name: string, subscriber = 's-1'): TokenAuditedDevice {
    const host = new TokenAuditedDevice(this.source.keyed, name, subscriber);
    const policy = { interval: durNs(10n * S) };
    this.source.order({ command: 'setDevicePolicy', device: host.device, policy });
    return host;
  }

  giveUnit(host: TokenAuditedDevice): this {
    const step = host.units([this.tsa.unit.certificate]);
    if (!step.accepted) throw new Error(step.reason);
    return this;
  }

  /** Removes the unit from the first host, as `taactl client remove-unit` does with the last one. */
  removeUnit({ device, cluster } = this.tsa): this {
    const replaces = cluster.stateMachine.device(device)?.standing?.units ?? null;
    this.source.order({ command: 'registerUnits', device, replaces, details: null });
    return this;
  }

  /** Audits the shared unit at each of these hosts. @param errors of their clocks, in seconds */
  rounds(count: number, ...errors: readonly (readonly [TokenAuditedDevice, number])[]): this {
    for (let i = 0; i < count; i++) {
      for (const [host, error] of errors) host.audit({ offset: BigInt(error) * S, unit: this.tsa.unit });
      this.source.wait(10n * S);
    }
    return this;
  }

  /** Lets the two days pass after which an answer is final. */
  settleAll(): this {
    this.source.wait(2n * DAY + 100n * S);
    return this;
  }

  at(second: number): TaiNs {
    return taiNs(this.start + BigInt(second) * S);
  }

  get newest(): Doubt {
    return this.known.doubts.at(-1) as Doubt;
  }

  /** Corrects a doubt as `taactl doubt correct` does, which repeats an end that is not given. */
  correction(ends: { since?: number; until?: number; clearsMeasured?: true }, doubt = this.newest): Order {
    const { since, until, ...flag } = ends;
    return {
      command: 'correctDoubt',
      doubt: doubt.id,
      reason: 'the log of the host',
      ...flag,
      since: since === undefined ? doubt.since : this.at(since),
      until: until === undefined ? doubt.until : this.at(until),
    };
  }

  correct(...given: Parameters<KeyStory['correction']>): this {
    this.source.order(this.correction(...given));
    return this;
  }

  /** The order of `taactl doubt enter`. */
  async entering(): Promise<Order<'enterDoubts'> | null> {
    const { genesis, cluster } = this.source;
    const log = this.source.log();
    const size = cluster.leaves.length;
    const found = await doubtsFromLog(log, size, genesis.members);
    return orderToEnter(found, size, await missingClockHistory(log, found, genesis));
  }

  /** A token of the shared unit that claims this second, with the evidence of these devices. */
  async evidenceOf(second: number, ...devices: readonly { readonly device: string }[]) {
    const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n });
    const token = answerTimeStampRequest(request, this.tsa.unit, this.at(second - 37), {
      wholeSeconds: true,
    });
    const query = readMomentQuery({ token });
    if ('ok' in query) throw new Error(query.message);
    const files: Uint8Array[] = [];
    for (const { device } of devices) {
      const doubts = await this.source.doubtsFile(device);
      const { bracket, supplement } = await momentFilesFromLog(this.source.log(), device, query.when, query);
      files.push(bracket, ...(supplement === null ? [] : [supplement]), doubts);
    }
    return { token, files };
  }

  async answerOf(...asked: Parameters<KeyStory['evidenceOf']>): Promise<string> {
    const { token, files } = await this.evidenceOf(...asked);
    const judged = askAudits(files, { token }, this.source.trust, nodeVerifier);
    return judged.ok ? judged.answer : judged.message;
  }
}

/** The first host passes from 0 to 190 s. A second one gets its unit at 200 s, is a minute behind, and fails. */
export function joinedBehind(version = SUPPORTED_VERSION) {
  const story = new KeyStory(version).audits(20);
  const second = story.addHost('second');
  story.giveUnit(second).rounds(3, [story.tsa, 0], [second, -60]);
  return { story, second };
}

/** The first host is 90 s ahead from 100 s on. At 130 s its unit is removed, and at 140 s a sound host gets it and passes until 330 s. */
export function replacedWhileAhead(version = SUPPORTED_VERSION, subscriber = 's-1') {
  const story = new KeyStory(version).audits(10).audits(3, 90).removeUnit();
  story.source.wait(10n * S);
  const sound = story.addHost('sound', subscriber);
  story.giveUnit(sound).rounds(20, [sound, 0]);
  return { story, sound };
}
