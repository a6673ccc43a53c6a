/**
 * The commands that this node proposes in its own name, and how long each is retried. Records of events are retried for long, because the
 * fact does not go away; commands that a caller waits for time out sooner. Restrictions and faults wait in the spool while they cannot be
 * committed.
 */

import type {
  BackupMade,
  ClockWitness,
  NoticeSent,
  ReportFound,
  Testimony as Statement,
} from '../../authority/commands/node-commands.js';
import type { ComparisonEvent, EventTime, LeapEvent } from '../../clock/core/events.js';
import { halfWidthOf } from '../../clock/core/reading.js';
import { encodeCommand, mayStandTogether } from '../../authority/commands/commands.js';
import type { MeasurementFacts } from '../../authority/model.js';
import type { NodeReport } from '../../authority/members/node-report.js';
import { needsSeal } from '../../authority/commands/seal.js';
import type { SignedCommandSubmission } from '../node-api.js';
import type { ClockReading, DurNs } from '../../time/types.js';
import type { SignedNotice } from '../../verify/device-statements.js';
import { durNs, NS_PER_S } from '../../time/types.js';
import type { ClockChange } from '../cluster-time/clock-watch.js';
import type { CommandResult, Proposals } from './proposals.js';
import type { Denial } from '../sessions/denials.js';
import { recordable } from '../cluster-time/last-known.js';
import type { OwnMeasurements } from '../sessions/own-measurements.js';
import type { Said, SealedProposals } from './sealed-proposals.js';
import type { Spool } from './spool.js';

/** The timeout of a command that a caller waits for. */
const PATIENCE: DurNs = durNs(5n * NS_PER_S);
/** The timeout of a record that nobody waits for, and that must survive a change of leader. */
const PERSISTENCE: DurNs = durNs(60n * NS_PER_S);

function witnessOf(reading: ClockReading): ClockWitness {
  const { best, epoch, samples, rhoPpb, taiMinusUtc, leap, unmonitored, peers } = reading;
  // A clock that has just been disrupted has the widest possible bound, which a record cannot hold.
  const earliest = recordable(reading.earliest);
  const latest = recordable(reading.latest);
  return { earliest, best, latest, epoch, samples, rhoPpb, taiMinusUtc, leap, unmonitored, peers };
}

/** What the clock did about a possible leap second. */
export type LeapCheck = Pick<LeapEvent, 'phase' | 'midnight' | 'change' | 'votes' | 'tableHash' | 'daysLeft'>;

/** TAA − source, measured by one accepted sample. */
export type Comparison = Omit<ComparisonEvent, 'kind' | 'taiMinusUtc' | keyof EventTime>;

/** Anomaly codes that state machine version 6 introduced. Under earlier versions they are only logged for the operator. */
const codesSince6: readonly string[] = ['sourceRefused', 'sourceUsable', 'hostClockWrong', 'hostLeapSmeared'];

type Done = (result: CommandResult) => void;
const nobody: Done = () => undefined;

/** The two routes into the log: as it is, or signed by this node. */
interface Ways {
  readonly proposals: Pick<Proposals, 'submit'>;
  readonly sealed: Pick<SealedProposals, 'submit' | 'submitWithOthers'>;
}

export class Testimony {
  readonly #node: string;
  readonly #run: Uint8Array;
  readonly #random: (length: number) => Uint8Array;
  readonly #ways: Ways;
  readonly #spool: Spool;
  readonly #version: () => number;
  readonly #measured: OwnMeasurements;

  /** @param version the state machine version in force: commands of later versions must not be proposed yet */
  constructor(
    node: string,
    run: Uint8Array,
    random: (length: number) => Uint8Array,
    ways: Ways,
    spool: Spool,
    version: () => number,
    measured: OwnMeasurements,
  ) {
    this.#node = node;
    this.#run = run;
    this.#random = random;
    this.#ways = ways;
    this.#spool = spool;
    this.#version = version;
    this.#measured = measured;
  }

  measure(facts: MeasurementFacts, done: Done): void {
    this.#measured.add(facts);
    this.#propose({ kind: 'measure', facts }, PATIENCE, (result) => {
      // A refused measurement never becomes an audit, and a client can cause ten refusals a second.
      if (result.status === 'refused') this.#measured.ended(facts);
      done(result);
    });
  }

  confirm(device: string, sequence: number, clock: ClockReading, done: Done): void {
    const { epoch, samples, peerRounds } = clock;
    const run = this.#run;
    this.#propose({ kind: 'confirm', device, sequence, run, epoch, samples, peerRounds }, PATIENCE, done);
  }

  /** Proposes both in one entry (from version 6 on), so that nothing can come between a confirmation and its certificate. */
  confirmAndIssue(device: string, sequence: number, clock: ClockReading, der: Uint8Array, done: Done): void {
    const { epoch, samples, peerRounds } = clock;
    this.#ways.sealed.submitWithOthers([
      // No callback is needed: if the confirmation is refused, so is the certificate.
      this.#said(
        { kind: 'confirm', device, sequence, run: this.#run, epoch, samples, peerRounds },
        PATIENCE,
        nobody,
      ),
      this.#said({ kind: 'issue', device, sequence, der }, PATIENCE, done),
    ]);
  }

  issue(device: string, sequence: number, der: Uint8Array, done: Done): void {
    this.#propose({ kind: 'issue', device, sequence, der }, PATIENCE, done);
  }

  voidAudit(device: string, sequence: number, reason: string, done: Done): void {
    this.#propose({ kind: 'void', device, sequence, reason }, PATIENCE, done);
  }

  /** @param address the client's remote address and port */
  sessionOpen(device: string, session: Uint8Array, software: string, address: string, done: Done): void {
    this.#propose({ kind: 'sessionOpen', device, session, software, address }, PATIENCE, done);
  }

  sessionClose(device: string, session: Uint8Array, reason: string): void {
    this.#propose({ kind: 'sessionClose', device, session, reason }, PATIENCE, nobody);
  }

  stopAcknowledged(
    device: string,
    order: number,
    statement: Uint8Array,
    signature: Uint8Array,
    done: Done,
  ): void {
    this.#propose({ kind: 'stopAcknowledged', device, order, statement, signature }, PERSISTENCE, done);
  }

  noticesSent(results: readonly NoticeSent[], done: Done): void {
    this.#propose({ kind: 'noticesSent', results }, PERSISTENCE, done);
  }

  noticeAcknowledged(device: string, { notice, statement, signature }: SignedNotice, done: Done): void {
    this.#propose({ kind: 'noticeAcknowledged', device, notice, statement, signature }, PATIENCE, done);
  }

  /** Proposes the report that this node derived from its log for a month that has none yet. */
  report(found: ReportFound, done: Done): void {
    this.#propose({ kind: 'report', ...found }, PERSISTENCE, done);
  }

  /** Proposes what this node derived for a report that another node made. */
  reportDerived(found: Pick<ReportFound, 'subscriber' | 'month' | 'number' | 'hash'>, done: Done): void {
    this.#propose({ kind: 'reportDerived', ...found }, PERSISTENCE, done);
  }

  clockTransition({ from, to, epoch, reason, detail }: ClockChange, reading: ClockReading): void {
    const clock = { ...witnessOf(reading), epoch };
    const change = { kind: 'clockTransition', from, to, clock } as const;
    this.#spool.record(reason === null ? change : { ...change, reason, detail });
  }

  /** @param reading the clock's reading right after the comparison */
  clockComparison(comparison: Comparison, reading: ClockReading): void {
    const { source, address, role, authenticated, offset, uncertainty, delay, state, sample } = comparison;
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
      PERSISTENCE,
      nobody,
    );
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
      PERSISTENCE,
      nobody,
    );
  }

  clockAnomaly(code: string, source: string, detail: string): void {
    if (codesSince6.includes(code) && this.#version() < 6) return;
    this.#spool.record({ kind: 'clockAnomaly', code, source, detail: detail.slice(0, 1000) });
  }

  /** Needs state machine version 6. */
  logRead({ identity, address }: Omit<Denial, 'reason'>, count: number): void {
    if (this.#version() < 6) return;
    this.#propose({ kind: 'logRead', identity: identity.slice(0, 400), count, address }, PERSISTENCE, nobody);
  }

  accessDenied({ identity, reason, address }: Denial, count: number): void {
    this.#spool.record({ kind: 'accessDenied', identity: identity.slice(0, 400), reason, count, address });
  }

  /** @param lastEnd how the process before this one ended, if it is known */
  nodeStarted(version: string, supports: number, lastEnd: string | null, done: Done): void {
    const ended = lastEnd?.slice(0, 1000);
    this.#propose({ kind: 'nodeStarted', run: this.#run, version, supports, ended }, PERSISTENCE, done);
  }

  nodeStopping(done: Done): void {
    this.#propose({ kind: 'nodeStopping', run: this.#run }, durNs(NS_PER_S), done);
  }

  /** Needs state machine version 6. */
  nodeReport(report: NodeReport, done: Done): void {
    this.#propose({ kind: 'nodeReport', report }, PERSISTENCE, done);
  }

  /** Needs state machine version 6. */
  backupMade(made: BackupMade, done: Done): void {
    this.#propose({ kind: 'backupMade', ...made }, PATIENCE, done);
  }

  /** @param key SHA-256 of its DER SubjectPublicKeyInfo */
  keyDestroyed(key: Uint8Array, done: Done): void {
    this.#propose({ kind: 'keyDestroyed', key }, PATIENCE, done);
  }

  diverged(detail: string): void {
    this.#spool.record({ kind: 'diverged', detail: detail.slice(0, 1000) });
  }

  forkEvidence(peer: string, evidence: Uint8Array): void {
    this.#spool.record({ kind: 'forkEvidence', detail: `${peer} signed another tree`, evidence });
  }

  membershipAttested(version: number, note: Uint8Array, done: Done): void {
    this.#propose({ kind: 'membershipAttested', version, note }, PATIENCE, done);
  }

  /** Ends the tree at a boundary; makes no record. */
  checkpoint(): void {
    this.#propose({ kind: 'checkpoint' }, durNs(NS_PER_S), nobody);
  }

  /** Makes the digest of the replicated state a record, so that a snapshot of it can be proven. */
  stateDigest(): void {
    this.#propose({ kind: 'stateDigest' }, PATIENCE, nobody);
  }

  /** Needs state machine version 7. The caller goes on with the last root if this takes too long. */
  doubtRoot(done: Done): void {
    this.#propose({ kind: 'doubtRoot' }, PATIENCE, done);
  }

  labAppend(items: readonly Uint8Array[], done: Done): void {
    this.#propose({ kind: 'labAppend', items }, PATIENCE, done);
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
    this.#ways.proposals.submit(nonce, payload, PATIENCE, done);
  }

  #propose(statement: Statement, patience: DurNs, done: Done): void {
    const said = this.#said(statement, patience, done);
    const { nonce, payload } = said;
    if (mayStandTogether(statement.kind)) this.#ways.sealed.submitWithOthers([said]);
    else if (needsSeal(statement.kind)) this.#ways.sealed.submit(nonce, payload, patience, done);
    else this.#ways.proposals.submit(nonce, payload, patience, done);
  }

  #said(statement: Statement, patience: DurNs, done: Done): Said {
    const nonce = this.#random(16);
    return { nonce, payload: encodeCommand(this.#node, nonce, statement), patience, done };
  }
}
