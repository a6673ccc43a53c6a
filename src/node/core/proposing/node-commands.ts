/**
 * Proposes this node's node commands, and decides how long each is retried. A command that records an event is retried for a long time,
 * because the event stays true; a command that a caller waits for times out sooner. Records of stops and faults wait in the spool while they
 * cannot be committed.
 */

import type {
  BackupMade,
  ReportedClockReading,
  FindingDismissal,
  Holdover,
  EndedOutage,
  StorageDamage,
  DerivedReportSummary,
  NodeCommand as Statement,
  CommandBody,
} from '#state-machine/commands/node-commands.js';
import type { ComparisonEvent, EventTime, LeapEvent } from '#clock/core/events.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { encodeCommand, isBatchable } from '#state-machine/commands/commands.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { rolesAt, type NodeReport } from '#state-machine/members/node-report.js';
import type { NtpSummary } from '#state-machine/ntp.js';
import { needsNodeSignature } from '#state-machine/commands/node-signature.js';
import { hasFeature } from '#evidence/features.js';
import { type ClockReading, type DurNs, durNs, NS_PER_S } from '#base/time/types.js';
import type { SignedDeviceReport } from '#evidence/device-reports.js';
import type { TlsCertificateReport } from '#state-machine/expiry/commands.js';
import type { SignedNotice } from '#evidence/device-statements.js';
import type { ClockChange } from '../cluster-time/clock-monitor.js';
import type { CommandResult, Proposals } from './proposals.js';
import type { Denial } from '../sessions/denials.js';
import { clampToRecordable } from '../cluster-time/last-known.js';
import type { OwnMeasurements } from '../sessions/own-measurements.js';
import type { UnsignedCommand, SignedProposals } from './signed-proposals.js';
import type { Spool } from './spool.js';
import type { AnchorAttempt } from '#state-machine/anchors.js';
import type { NoticeSent } from '#state-machine/subscribers/delivery-results.js';
import type { SignedCommandSubmission } from '#platform/wire/node-types.js';

/** The timeout of a command that a caller waits for. */
export const COMMAND_TIMEOUT: DurNs = durNs(5n * NS_PER_S);
/** The timeout of a record that nobody waits for, and that must survive a change of leader. */
const RECORD_TIMEOUT: DurNs = durNs(60n * NS_PER_S);

function witnessOf(reading: ClockReading): ReportedClockReading {
  const { best, epoch, samples, rhoPpb, taiMinusUtc, leap, unmonitored, peers } = reading;
  // A clock that has just been disrupted has the widest possible bound, which a record cannot hold.
  const earliest = clampToRecordable(reading.earliest);
  const latest = clampToRecordable(reading.latest);
  return { earliest, best, latest, epoch, samples, rhoPpb, taiMinusUtc, leap, unmonitored, peers };
}

/** What the clock did about a possible leap second. */
export type LeapCheck = Pick<LeapEvent, 'phase' | 'midnight' | 'change' | 'votes' | 'tableHash' | 'daysLeft'>;

/** TAA − source, measured by one accepted sample. */
export type Comparison = Omit<ComparisonEvent, 'kind' | 'taiMinusUtc' | keyof EventTime>;

/** Anomaly codes that state machine version 6 introduced. Under earlier versions they are only logged for the operator. */
const codesSince6: readonly string[] = ['sourceRefused', 'sourceUsable', 'hostClockWrong', 'hostLeapSmeared'];

type Done = (result: CommandResult) => void;
const ignoreResult: Done = () => undefined;

/** The two routes into the log: as it is, or signed by this node. */
interface Proposers {
  readonly proposals: Pick<Proposals, 'submit'>;
  readonly signedProposals: Pick<SignedProposals, 'submit' | 'submitBatched'>;
}

export class NodeCommands {
  readonly #node: string;
  readonly #run: Uint8Array;
  readonly #random: (length: number) => Uint8Array;
  readonly #proposers: Proposers;
  readonly #spool: Spool;
  readonly #version: () => number;
  readonly #measured: OwnMeasurements;

  /** @param version the state machine version in force: commands of later versions must not be proposed yet */
  constructor(
    node: string,
    run: Uint8Array,
    random: (length: number) => Uint8Array,
    proposers: Proposers,
    spool: Spool,
    version: () => number,
    measured: OwnMeasurements,
  ) {
    this.#node = node;
    this.#run = run;
    this.#random = random;
    this.#proposers = proposers;
    this.#spool = spool;
    this.#version = version;
    this.#measured = measured;
  }

  measure(measured: MeasurementFacts, done: Done): void {
    const facts = this.#recordable(measured);
    this.#measured.add(facts);
    this.#propose({ kind: 'measure', facts }, COMMAND_TIMEOUT, (result) => {
      // A refused measurement never becomes an audit, and a client can cause ten refusals a second.
      if (result.status === 'refused') this.#measured.ended(facts);
      done(result);
    });
  }

  /** Needs state machine version 9. `done` runs when the state machine has answered, however long that takes. */
  tokenFailure(facts: MeasurementFacts, done: Done): void {
    this.#spool.record({ kind: 'tokenFailure', facts: this.#recordable(facts) }, done);
  }

  #recordable(facts: MeasurementFacts): MeasurementFacts {
    const isKnown = facts.outage === undefined || hasFeature(this.#version(), 'holdoverDoubts');
    return isKnown ? facts : { ...facts, outage: undefined };
  }

  confirm(device: string, sequence: number, clock: ClockReading, done: Done): void {
    const { epoch, samples, peerRounds } = clock;
    const run = this.#run;
    this.#propose(
      { kind: 'confirm', device, sequence, run, epoch, samples, peerRounds },
      COMMAND_TIMEOUT,
      done,
    );
  }

  /** Proposes both in one entry (from version 6 on), so that nothing can come between a confirmation and its certificate. */
  confirmAndIssue(device: string, sequence: number, clock: ClockReading, der: Uint8Array, done: Done): void {
    const { epoch, samples, peerRounds } = clock;
    this.#proposers.signedProposals.submitBatched([
      // No callback is needed: if the confirmation is refused, so is the certificate.
      this.#encode(
        { kind: 'confirm', device, sequence, run: this.#run, epoch, samples, peerRounds },
        COMMAND_TIMEOUT,
        ignoreResult,
      ),
      this.#encode({ kind: 'issue', device, sequence, der }, COMMAND_TIMEOUT, done),
    ]);
  }

  issue(device: string, sequence: number, der: Uint8Array, done: Done): void {
    this.#propose({ kind: 'issue', device, sequence, der }, COMMAND_TIMEOUT, done);
  }

  voidAudit(device: string, sequence: number, reason: string, done: Done): void {
    this.#propose({ kind: 'void', device, sequence, reason }, COMMAND_TIMEOUT, done);
  }

  /** @param address the client's remote address and port */
  sessionOpen(device: string, session: Uint8Array, software: string, address: string, done: Done): void {
    this.#propose({ kind: 'sessionOpen', device, session, software, address }, COMMAND_TIMEOUT, done);
  }

  sessionClose(device: string, session: Uint8Array, reason: string): void {
    this.#propose({ kind: 'sessionClose', device, session, reason }, COMMAND_TIMEOUT, ignoreResult);
  }

  stopAcknowledged(
    device: string,
    order: number,
    statement: Uint8Array,
    signature: Uint8Array,
    done: Done,
  ): void {
    this.#propose({ kind: 'stopAcknowledged', device, order, statement, signature }, RECORD_TIMEOUT, done);
  }

  /** Needs state machine version 8. */
  deviceReport(device: string, { statement, signature, salt, body }: SignedDeviceReport, done: Done): void {
    this.#propose({ kind: 'deviceReport', device, statement, signature, salt, body }, COMMAND_TIMEOUT, done);
  }

  noticesSent(results: readonly NoticeSent[], done: Done): void {
    this.#propose({ kind: 'noticesSent', results }, RECORD_TIMEOUT, done);
  }

  noticeAcknowledged(device: string, { notice, statement, signature }: SignedNotice, done: Done): void {
    this.#propose(
      { kind: 'noticeAcknowledged', device, notice, statement, signature },
      COMMAND_TIMEOUT,
      done,
    );
  }

  /** Proposes the report that this node derived from its log for a month that has none yet. */
  report(found: DerivedReportSummary, done: Done): void {
    this.#propose({ kind: 'report', ...found }, RECORD_TIMEOUT, done);
  }

  /** Proposes what this node derived for a report that another node made. */
  reportDerived(
    found: Pick<DerivedReportSummary, 'subscriber' | 'month' | 'number' | 'hash'>,
    done: Done,
  ): void {
    this.#propose({ kind: 'reportDerived', ...found }, RECORD_TIMEOUT, done);
  }

  clockTransition({ from, to, epoch, reason, detail }: ClockChange, reading: ClockReading): void {
    const clock = { ...witnessOf(reading), epoch };
    const change = { kind: 'clockTransition', from, to, clock } as const;
    this.#spool.record(reason === null ? change : { ...change, reason, detail });
  }

  /** @param reading the clock's reading right after the comparison */
  clockComparison(comparison: Comparison, reading: ClockReading): void {
    const { source, address, role, authenticated, offset, uncertainty, delay, state, sample } = comparison;
    if (!rolesAt(this.#version()).includes(role)) return;
    const isKnown = reading.state === 'synchronised' || reading.state === 'holdover';
    this.#propose(
      {
        kind: 'clockComparison',
        source,
        address,
        role,
        authenticated,
        offset,
        uncertainty,
        delay,
        state,
        sample,
        halfWidth: isKnown ? durNs(halfWidthOf(reading)) : undefined,
      },
      RECORD_TIMEOUT,
      ignoreResult,
    );
  }

  /** Records nothing before state machine version 10. */
  clockHoldover(holdover: Holdover, done: Done): void {
    if (hasFeature(this.#version(), 'holdoverDoubts'))
      this.#propose({ kind: 'clockHoldover', ...holdover }, RECORD_TIMEOUT, done);
  }

  /** Records nothing before state machine version 10. */
  clockOutage(outage: EndedOutage): void {
    if (hasFeature(this.#version(), 'holdoverDoubts')) this.#spool.record({ kind: 'clockOutage', ...outage });
  }

  leapCheck(check: LeapCheck, reading: ClockReading): void {
    const { midnight, change, votes, tableHash, daysLeft, phase } = check;
    const { list, indicator, operator } = votes;
    this.#propose(
      {
        kind: 'leapCheck',
        phase,
        midnight,
        change,
        list,
        indicator,
        operator,
        table: tableHash,
        daysLeft,
        clock: witnessOf(reading),
      },
      RECORD_TIMEOUT,
      ignoreResult,
    );
  }

  clockAnomaly(code: string, source: string, detail: string): void {
    if (codesSince6.includes(code) && !hasFeature(this.#version(), 'nodeReports')) return;
    this.#spool.record({ kind: 'clockAnomaly', code, source, detail: detail.slice(0, 1000) });
  }

  /** Needs state machine version 6. Under an earlier version, nothing is proposed and `done` is not called. */
  logRead({ identity, address }: Omit<Denial, 'reason'>, count: number, done: Done): void {
    if (!hasFeature(this.#version(), 'nodeReports')) return;
    this.#propose(
      { kind: 'logRead', identity: identity.slice(0, 400), count, address },
      RECORD_TIMEOUT,
      done,
    );
  }

  accessDenied({ identity, reason, address }: Denial, count: number): void {
    this.#spool.record({ kind: 'accessDenied', identity: identity.slice(0, 400), reason, count, address });
  }

  /** @param lastEnd how the process before this one ended, if it is known */
  nodeStarted(version: string, supports: number, lastEnd: string | null, done: Done): void {
    const ended = lastEnd?.slice(0, 1000);
    this.#propose({ kind: 'nodeStarted', run: this.#run, version, supports, ended }, RECORD_TIMEOUT, done);
  }

  nodeStopping(done: Done): void {
    this.#propose({ kind: 'nodeStopping', run: this.#run }, durNs(NS_PER_S), done);
  }

  /** Needs state machine version 6. */
  nodeReport(report: NodeReport, done: Done): void {
    this.#propose({ kind: 'nodeReport', report }, RECORD_TIMEOUT, done);
  }

  /** Needs state machine version 6. */
  backupMade(made: BackupMade, done: Done): void {
    this.#propose({ kind: 'backupMade', ...made }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 7. */
  ntpKeyIssued(issue: CommandBody<'ntpKeyIssued'>, done: Done): void {
    this.#propose({ kind: 'ntpKeyIssued', ...issue }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 7. */
  ntpServed(summaries: readonly NtpSummary[], done: Done): void {
    this.#propose({ kind: 'ntpServed', summaries }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 7. */
  anchor(attempt: AnchorAttempt, done: Done): void {
    this.#propose({ kind: 'anchor', ...attempt }, RECORD_TIMEOUT, done);
  }

  /** @param key SHA-256 of its DER SubjectPublicKeyInfo */
  keyDestroyed(key: Uint8Array, done: Done): void {
    this.#propose({ kind: 'keyDestroyed', key }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 8. */
  tlsCertificate(report: TlsCertificateReport, done: Done): void {
    this.#propose({ kind: 'tlsCertificate', ...report }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 8. */
  storageDamage(damage: StorageDamage, done: Done): void {
    this.#propose({ kind: 'storageDamage', ...damage }, COMMAND_TIMEOUT, done);
  }

  findingDismissed(dismissal: FindingDismissal, done: Done): void {
    this.#propose({ kind: 'findingDismissed', ...dismissal }, COMMAND_TIMEOUT, done);
  }

  diverged(detail: string): void {
    this.#spool.record({ kind: 'diverged', detail: detail.slice(0, 1000) });
  }

  forkEvidence(peer: string, evidence: Uint8Array): void {
    this.#spool.record({ kind: 'forkEvidence', detail: `${peer} signed another tree`, evidence });
  }

  membershipAttested(version: number, note: Uint8Array, done: Done): void {
    this.#propose({ kind: 'membershipAttested', version, note }, COMMAND_TIMEOUT, done);
  }

  /** Ends the tree at a boundary; makes no record. */
  checkpoint(): void {
    this.#propose({ kind: 'checkpoint' }, durNs(NS_PER_S), ignoreResult);
  }

  /** Makes the digest of the replicated state a record, so that a snapshot of it can be proven. */
  stateDigest(): void {
    this.#propose({ kind: 'stateDigest' }, COMMAND_TIMEOUT, ignoreResult);
  }

  /** Needs state machine version 7. The caller goes on with the last root if this takes too long. */
  doubtRoot(done: Done): void {
    this.#propose({ kind: 'doubtRoot' }, COMMAND_TIMEOUT, done);
  }

  /** Needs state machine version 8. */
  enterUnits(device: string, salt: Uint8Array, body: Uint8Array): void {
    this.#propose({ kind: 'enterUnits', device, salt, body }, COMMAND_TIMEOUT, ignoreResult);
  }

  /** Needs state machine version 8. */
  coverage(statements: readonly Uint8Array[], done: Done): void {
    this.#propose({ kind: 'coverage', statements }, RECORD_TIMEOUT, done);
  }

  labAppend(items: readonly Uint8Array[], done: Done): void {
    this.#propose({ kind: 'labAppend', items }, COMMAND_TIMEOUT, done);
  }

  /** Proposes a person's signed command. The person vouches for its content, and not this node. */
  signed(command: SignedCommandSubmission, done: Done): void {
    const { statement, signature, signer, algorithm, body, bodySalt } = command;
    const nonce = this.#random(16);
    const payload = encodeCommand(this.#node, nonce, {
      kind: 'signed',
      statement,
      signature,
      signer,
      algorithm,
      body,
      bodySalt,
    });
    this.#proposers.proposals.submit(nonce, payload, COMMAND_TIMEOUT, done);
  }

  #propose(statement: Statement, timeout: DurNs, done: Done): void {
    const encoded = this.#encode(statement, timeout, done);
    const { nonce, payload } = encoded;
    if (isBatchable(statement.kind)) this.#proposers.signedProposals.submitBatched([encoded]);
    else if (needsNodeSignature(statement.kind))
      this.#proposers.signedProposals.submit(nonce, payload, timeout, done);
    else this.#proposers.proposals.submit(nonce, payload, timeout, done);
  }

  #encode(statement: Statement, timeout: DurNs, done: Done): UnsignedCommand {
    const nonce = this.#random(16);
    return { nonce, payload: encodeCommand(this.#node, nonce, statement), timeout, done };
  }
}
