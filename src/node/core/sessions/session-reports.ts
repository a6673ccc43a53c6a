/**
 * Proposes for the log the reports that a device sends in its session, such as faulty tokens and token lists. It then sends the device a
 * message with what is on record: the device's units, its reports and the end of its service. That message is the only acknowledgement of a
 * report, except that a token list is acknowledged with the proof of its record.
 */

import type { StateMachine } from '#state-machine/api.js';
import { checkDeviceReport, type ReportConditions } from '#state-machine/audits/device-reports.js';
import { hexOf, equalBytes } from '#base/bytes.js';
import { taiNs } from '#base/time/types.js';
import { decodeDeviceReport, type SignedDeviceReport, type TokenList } from '#evidence/device-reports.js';
import { hasFeature } from '#evidence/features.js';
import { decodeUnits, withoutIssuers, type Units } from '#evidence/moment/units.js';
import { readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';
import type { DeviceStateMessage, SessionResponse } from '#platform/wire/messages.js';
import type { Environment } from '../environment.js';
import type { NodeCommands } from '../proposing/node-commands.js';
import type { Outcomes } from './outcomes.js';
import type { Receipts } from './receipts.js';
import type { Device } from '#state-machine/model.js';
import { withList } from '#state-machine/audits/token-log.js';
import type { Interruption } from '#state-machine/subscribers/interruption-state.js';
import { terminationOf } from '#state-machine/subscribers/interruptions.js';
import { MAX_LISTS_IN_FLIGHT } from '#evidence/token-lists.js';
import { sha256 } from '#base/crypto.js';

export interface ReportsNode {
  readonly env: Pick<Environment, 'clockReading' | 'storage' | 'verifier'>;
  readonly cluster: string;
  readonly stateMachine: Pick<
    StateMachine,
    'device' | 'interruptions' | 'isKeyRetired' | 'stateMachineVersion'
  >;
  readonly nodeCommands: Pick<NodeCommands, 'deviceReport'>;
  readonly outcomes: Pick<Outcomes, 'whenPublished'>;
  readonly receipts: Pick<Receipts, 'ofRecord'>;
  readonly leaderHasTime: () => boolean;
}

const EMPTY: Uint8Array = new Uint8Array(0);

/** A token list that has no outcome yet. */
interface PendingList {
  readonly list: TokenList;
  /** Ends the wait for its publication. */
  cancel?: () => void;
}

export class SessionReports {
  readonly #node: ReportsNode;
  readonly #device: string;
  readonly #send: (message: SessionResponse) => void;
  /** Identifies the state that was sent last. */
  #sentKey = '';
  /** The keys of the lists that were read last. The report of a theft leaves the lists and their hashes as they are. */
  #unitKeys: readonly Uint8Array[] = [];
  #isReading = false;
  #isProposing = false;
  /** In the order of their dates. */
  readonly #lists = new Set<PendingList>();

  constructor(node: ReportsNode, device: string, send: (message: SessionResponse) => void) {
    this.#node = node;
    this.#device = device;
    this.#send = send;
  }

  /** Sends the state if it has changed. If a body cannot be read yet, the next call tries again. */
  update(): void {
    const { stateMachine } = this.#node;
    const device = stateMachine.device(this.#device);
    if (device === undefined || this.#isReading) return;
    const { unitReport, tokenFault, wrongTokens, tokenLog } = device;
    const units = device.standing?.units ?? null;
    const version = stateMachine.stateMachineVersion();
    const termination = terminationOf(stateMachine.interruptions(), device);
    const stolen = (): readonly boolean[] => this.#unitKeys.map((spki) => stateMachine.isKeyRetired(spki));
    const key = (): string =>
      [
        units && hexOf(units),
        ...stolen(),
        unitReport?.leaf,
        tokenFault?.leaf,
        wrongTokens?.leaf,
        tokenLog?.rate,
        tokenLog?.burst,
        termination?.leaf,
        termination?.hasBegun,
        version,
      ].join();
    if (key() === this.#sentKey) return;
    this.#isReading = true;
    this.#readUnits(units, (listed) =>
      this.#readUnits(unitReport?.details ?? null, (announced) => {
        this.#isReading = false;
        if (listed === null || announced === null) return;
        const certificates = listed.flatMap((der) => readUnitCertificate(der) ?? []);
        const candidates = announced.flatMap((der) => readUnitCertificate(der) ?? []);
        this.#unitKeys = [...certificates, ...candidates].map(({ spki }) => spki.slice());
        this.#sentKey = key();
        const isStolen = ({ spki }: UnitCertificate): boolean => stateMachine.isKeyRetired(spki);
        const registered = withoutIssuers(certificates).filter((unit) => !isStolen(unit));
        const refused = candidates.filter(isStolen).map(({ der }) => der);
        this.#send({
          ...deviceStateOf(device, version, registered, announced, termination),
          ...(refused.length > 0 && { stolen: refused }),
        });
        this.update();
      }),
    );
  }

  received(signed: SignedDeviceReport): void {
    const { env, cluster, stateMachine, nodeCommands } = this.#node;
    const device = stateMachine.device(this.#device);
    if (device === undefined) return;
    const conditions = {
      cluster,
      version: stateMachine.stateMachineVersion(),
      time: env.clockReading().earliest,
      verifier: env.verifier,
    };
    const report = decodeDeviceReport(cluster, device.id, signed.statement);
    // A list has no body, and the quota would not count one.
    if (report?.report === 'tokenList')
      this.#receivedList(device, report, { ...signed, salt: EMPTY, body: EMPTY }, conditions);
    else if (!this.#isProposing && typeof checkDeviceReport(device, signed, conditions) !== 'string') {
      this.#isProposing = true;
      nodeCommands.deviceReport(device.id, signed, () => (this.#isProposing = false));
    }
  }

  close(): void {
    for (const { cancel } of this.#lists) cancel?.();
    this.#lists.clear();
  }

  #receivedList(
    device: Device,
    list: TokenList,
    signed: SignedDeviceReport,
    conditions: ReportConditions,
  ): void {
    const { nodeCommands, outcomes, receipts } = this.#node;
    const pending: PendingList = { list };
    const answer = (reason: string, proof = EMPTY): void => {
      this.#lists.delete(pending);
      this.#send({ kind: 'tokenListOutcome', at: taiNs(list.at), proof, reason });
    };
    const refusal = this.#refusalOfList(device, signed, conditions);
    if (refusal !== null) {
      answer(refusal);
      return;
    }
    this.#lists.add(pending);
    nodeCommands.deviceReport(device.id, signed, (result) => {
      const leaf = result.status === 'accepted' ? result.leaf : null;
      if (leaf === null) answer(result.status === 'refused' ? 'COMMAND_REFUSED' : 'OUTCOME_UNKNOWN');
      else if (this.#lists.has(pending))
        pending.cancel = outcomes.whenPublished(leaf, () =>
          receipts.ofRecord(leaf, (error, proof) => answer(error === null ? '' : 'STORAGE_FAILED', proof)),
        );
    });
  }

  /** Judges a list as the state machine will, after the lists that are still on their way to it. */
  #refusalOfList(device: Device, signed: SignedDeviceReport, conditions: ReportConditions): string | null {
    // Its record could be dated before a theft that has already happened. The device keeps a refused list, and sends it again.
    if (!this.#node.leaderHasTime()) return 'NO_CLUSTER_TIME';
    if (this.#lists.size >= MAX_LISTS_IN_FLIGHT) return 'RATE_LIMITED';
    let { tokenLog } = device;
    for (const { list } of this.#lists)
      if (tokenLog !== undefined && list.at > tokenLog.lastAt)
        tokenLog = withList(tokenLog, list, conditions.time);
    const checked = checkDeviceReport({ ...device, tokenLog }, signed, conditions);
    if (typeof checked !== 'string') return null;
    return checked === 'TOKEN_QUOTA_EXCEEDED' ? checked : 'COMMAND_REFUSED';
  }

  #readUnits(hash: Uint8Array | null, done: (units: Units | null) => void): void {
    if (hash === null) done([]);
    else
      this.#node.env.storage.ledger.readBody(hash, (_error, body) =>
        done(body ? decodeUnits(body.bytes) : null),
      );
  }
}

function deviceStateOf(
  { unitReport, tokenFault, wrongTokens, tokenLog, units }: Device,
  version: number,
  registered: readonly UnitCertificate[],
  announced: Units,
  termination: Interruption | undefined,
): DeviceStateMessage {
  const recording = registered.filter(({ spki }) =>
    units?.recording?.some((key) => equalBytes(key, sha256(spki))),
  );
  return {
    kind: 'deviceState',
    registered: registered.map(({ der }) => der),
    announced,
    signerProblem: unitReport?.signerProblem ?? '',
    lastFault: taiNs(tokenFault?.at ?? 0n),
    takesReports: hasFeature(version, 'deviceReports'),
    takesWrongTokens: hasFeature(version, 'interlockReports'),
    takesWrongClock: hasFeature(version, 'openLeaseRuns'),
    lastWrongTokens: wrongTokens && taiNs(wrongTokens.at),
    ...(termination && { serviceEnd: termination.from, serviceEnded: termination.hasBegun }),
    tokenLog: tokenLog && {
      units: recording.map(({ der }) => der),
      rate: tokenLog.rate,
      burst: tokenLog.burst,
      takesConfirmed: hasFeature(version, 'confirmedTokens'),
    },
  };
}
