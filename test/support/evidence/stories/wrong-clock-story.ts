/** Simulates a TSA that is audited by token every ten seconds, and whose clock goes wrong. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { hexOf } from '#base/bytes.js';
import { encodeDeviceReport, type DeviceReport } from '#evidence/device-reports.js';
import { OPEN_END, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { nodeVerifier } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { durNs, HOUR } from '#base/time/types.js';
import { readMomentQuery } from '#evidence/moment/index.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { clusterId, S } from '../../state-machine/cluster.js';
import { TokenAuditedDevice } from '../../state-machine/token-device.js';
import { AuditedDevice, DAY } from '../audited-device.js';
import { askAudits } from '../asking.js';
import { bracketFromLog } from '../../operations/auditor/bracket-from-log.js';

export class WrongClockStory {
  readonly source: AuditedDevice;
  readonly tsa: TokenAuditedDevice;
  /** The time of the first audit. The methods take seconds since then. */
  readonly start: bigint;

  constructor(version = SUPPORTED_VERSION) {
    this.source = new AuditedDevice(version);
    this.tsa = new TokenAuditedDevice(this.source.keyed);
    this.source.order({
      command: 'setDevicePolicy',
      device: this.tsa.device,
      policy: { interval: durNs(10n * S) },
    });
    this.source.wait(2n * S - (this.tsa.cluster.now % S));
    this.start = this.tsa.cluster.now;
  }

  get known() {
    return this.tsa.cluster.stateMachine.doubts();
  }

  /** The periods of the doubts in the lists, rounded to ten seconds. */
  get periods(): readonly (readonly number[])[] {
    return periodsOf(this.known.doubts, this.start);
  }

  get proposed(): readonly (readonly number[])[] {
    return periodsOf(this.known.proposed ?? [], this.start);
  }

  /** @param error of the TSA's clock, in seconds */
  audits(count: number, error = 0, unit = this.tsa.unit): this {
    for (let i = 0; i < count; i++) {
      this.tsa.audit({ offset: BigInt(error) * S, unit });
      this.source.wait(10n * S);
    }
    return this;
  }

  settle(): this {
    this.source.wait(2n * DAY);
    return this.audits(1);
  }

  /** A token that claims this second, with its bracket and the doubts file. */
  async evidence(second: number) {
    const { source, tsa } = this;
    const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n });
    const token = answerTimeStampRequest(request, tsa.unit, this.start + BigInt(second - 37) * S, {
      wholeSeconds: true,
    });
    const query = readMomentQuery({ token });
    if ('ok' in query) throw new Error(query.message);
    return {
      token,
      files: [
        await bracketFromLog(source.log(), tsa.device, query.when),
        await source.doubtsFile(tsa.device),
      ] as const,
    };
  }

  async answer(second: number): Promise<string> {
    const { token, files } = await this.evidence(second);
    const judged = askAudits(files, { token }, this.source.trust, nodeVerifier);
    return judged.ok ? judged.answer : judged.message;
  }
}

/** It passes at 0 to 90 s, is a minute behind at 100 and 110 s, and passes again. So it wrote the times from 30 to 60 s twice. */
export const minuteBehind = (): WrongClockStory =>
  new WrongClockStory().audits(10).audits(2, -60).audits(2).settle();

export const recordsWith = ({ cluster }: AuditedDevice, key: string, value: string) =>
  cluster.leaves.filter((leaf) => recordOf(leaf)?.get(key) === value);

export function faultsOfLog({ cluster, genesis }: AuditedDevice, leaves = cluster.leaves): readonly string[] {
  const checks = new RecordChecks(genesis);
  const ofLeaves = leaves.flatMap((leaf, index) => checks.inspect(index, leaf) ?? []);
  const ofBodies = cluster.steps
    .flatMap(({ bodies }) => bodies)
    .flatMap(({ hash, bytes }) => checks.inspectBody(hexOf(hash), bytes) ?? []);
  return [...ofLeaves, ...[...ofBodies, ...checks.finalFaults()].map(({ detail }) => detail)];
}

export function sendReport({ cluster, device, key }: AuditedDevice, report: DeviceReport): void {
  const statement = encodeDeviceReport(clusterId, device, report);
  const none = new Uint8Array(0);
  const step = cluster.propose('n1', {
    kind: 'deviceReport',
    device,
    statement,
    signature: key.signNow(statement),
    salt: none,
    body: none,
  });
  if (!step.accepted) throw new Error(step.reason);
}

export function reportWrongProbe(
  tsa: AuditedDevice,
  from: bigint,
  until: bigint,
  after: bigint = HOUR,
): void {
  tsa.wait(after);
  sendReport(tsa, { report: 'tokenFault', at: tsa.cluster.now, from, until, offset: S });
}

/** Goes on from a snapshot, as a node does after a restart. */
export function restart({ cluster }: AuditedDevice): void {
  cluster.stateMachine = restoreStateMachine(cluster.stateMachine.snapshot(), cluster.genesis, cluster.deps);
}

/** In seconds since `start`, rounded to ten. An open end is `Infinity`. */
export function periodsOf(doubts: readonly DoubtPeriod[], start: bigint): readonly (readonly number[])[] {
  const rounded = (time: bigint | null): number =>
    time === OPEN_END ? Infinity : 10 * Math.round(Number(((time ?? 0n) - start) / S) / 10) + 0;
  return doubts.map(({ since, until }) => [rounded(since), rounded(until)]);
}

const unused = (): never => {
  throw new Error('a list needs no log');
};

/** What a node says about the doubts of this cluster. */
export const doubtsBackendOf = ({ cluster }: AuditedDevice): NodeDoubtsBackend =>
  new NodeDoubtsBackend(
    { stateMachine: cluster.stateMachine, nodeCommands: { doubtRoot: unused } },
    { checkpoint: unused, inclusionProof: unused, body: unused },
  );
