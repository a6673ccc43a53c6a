/**
 * The checks of a whole log beyond its hashes, made leaf by leaf in order:
 * - the log begins with the initial record of the trusted genesis, and every record can be read;
 * - every certificate verifies and belongs to an earlier measurement, whose readings the device signed;
 * - every verdict follows from its readings and the policy in force;
 * - every order is signed by an authorised person;
 * - each device's audits are numbered 1…n, with a gap only at a recovery;
 * - each passed audit is either certified or voided by its deadline.
 *
 * Memory grows with the number of devices and of open audits, not with the log. Every field of this class and of the checks in it is
 * saved for `audit verify --state`; ./check-state.ts has the two rules that follow from that.
 */

import type { LeafIndex } from '#audit/types.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { publishedSize } from '#state-machine/token-audits/evidence.js';
import {
  certificateIn,
  measurementIn,
  RECORD_VERSION,
  type MeasurementRecord,
} from '#evidence/log/audit-records.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import {
  claimsOf,
  matchesMeasurement,
  sameSubject,
  type MeasurementClaims,
} from '#evidence/certificate/claims.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { Checkpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import type { Genesis } from '#evidence/genesis.js';
import { leafHash } from '#evidence/log/merkle.js';
import type { RecoveredBoundary } from '#evidence/members/membership-chain.js';
import { verifyStatement, type StatementRefusal } from '#evidence/certificate/signed-statement.js';
import type { Closing } from '#evidence/doubts/closing.js';
import { ClosingInLog } from './closing.js';
import { DevicesInLog } from './devices.js';
import { DoubtChecks, type LeafFault } from './doubts.js';
import { IssuersInLog } from './issuers.js';
import { certifiedTermsOf, JudgementsInLog } from './judgements.js';
import { MembersInLog } from './members.js';
import { DeviceHistoriesInLog } from './device-histories.js';
import { OrdersInLog } from './orders.js';
import { RecoveriesInLog } from './recoveries.js';
import { RegisterInLog } from './register.js';
import type { ExpectedSigners, Precheck, VerifiedCertificate } from './precheck.js';
import { bodyFields } from '../record-view.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { TokenAuditsInLog } from './token-audits.js';

/** Totals for the report. */
export interface RecordCounts {
  readonly records: number;
  readonly byType: Readonly<Record<string, number>>;
  readonly certificates: number;
  readonly devices: number;
  /** Cluster time of the first and of the last record that has one; null if none has. */
  readonly period: { readonly from: TaiNs; readonly to: TaiNs } | null;
  /** Recoveries after the loss of a majority: boundaries between incarnations of the cluster, oldest first. */
  readonly recoveries: readonly RecoveredBoundary[];
  /** Null unless the cluster was closed for good. */
  readonly closed: Closing | null;
  /** The first hundred records that need an explanation. */
  readonly alarming: readonly AlarmingRecord[];
  /** The positions of the `anchor` records, so that verifying them needs no second pass over the log. */
  readonly anchors: readonly LeafIndex[];
}

export interface AlarmingRecord {
  readonly leaf: LeafIndex;
  readonly type: string;
  /** The node that recorded it. */
  readonly node: string;
}

/** Record types that a healthy cluster never has: nodes disagreed about the log, or consensus and orders disagreed about the members. */
const alarming: ReadonlySet<string> = new Set(['forkEvidence', 'diverged', 'membershipAnomaly']);
const MAX_ALARMING = 100;

/** The most detached bodies that are tracked; each takes a few hundred bytes. */
const MAX_BODIES = 100_000;

/** The record from which a log follows rules that this program does not know. */
export interface NewerVersion {
  readonly leaf: LeafIndex;
  readonly version: number;
}

interface OpenAudit {
  readonly leaf: LeafIndex;
  readonly record: MeasurementRecord;
  readonly hash: Uint8Array;
  /** The cluster voids the audit before it applies any entry of this time or later. */
  readonly deadline: bigint;
}

export class RecordChecks {
  private readonly genesis: Genesis;
  private readonly first: Uint8Array;
  private readonly byType = new Map<string, number>();
  private readonly sequences = new Map<string, number>();
  /** Measurements without certificate or voiding so far, by device and sequence. */
  private readonly open = new Map<string, OpenAudit>();
  /** No open audit has an earlier deadline than this; null if none is open. */
  private nextDeadline: bigint | null = null;
  private readonly namedBodies = new Map<string, LeafIndex>();
  private readonly erasable = new Set<string>();
  private bodiesOverLimit = 0;
  private readonly members: MembersInLog;
  private readonly devices: DevicesInLog;
  private readonly histories: DeviceHistoriesInLog;
  private readonly orders: OrdersInLog;
  private readonly recoveries: RecoveriesInLog;
  private readonly doubts: DoubtChecks;
  private readonly tokenAudits: TokenAuditsInLog;
  private readonly register = new RegisterInLog();
  private readonly closing = new ClosingInLog();
  private readonly issuers = new IssuersInLog();
  private readonly judgements = new JudgementsInLog();
  private readonly alarming: AlarmingRecord[] = [];
  private readonly anchors: LeafIndex[] = [];
  /** False once a leaf is missing. That leaf may have held a key, order or measurement on which later records depend. */
  private hasAllLeaves = true;
  /** The log entry of the last record, and its cluster time. */
  private entry = { index: 0, time: 0n };
  /** Cluster time of the previous log entry, all of whose records have been seen. */
  private settled = 0n;
  private period: RecordCounts['period'] = null;
  private records = 0;
  private certificates = 0;
  private newer: NewerVersion | null = null;

  constructor(trusted: Genesis) {
    this.genesis = trusted;
    this.members = new MembersInLog(trusted);
    this.#noteVersion(0, trusted.stateMachineVersion);
    // The other checks could not read a newer genesis, and get no record of its log.
    const genesis: Genesis =
      this.newer === null
        ? trusted
        : { ...trusted, policy: new Map(), stateMachineVersion: SUPPORTED_VERSION };
    this.devices = new DevicesInLog(genesis);
    this.histories = new DeviceHistoriesInLog(genesis);
    this.orders = new OrdersInLog(genesis);
    this.recoveries = new RecoveriesInLog(genesis);
    this.doubts = new DoubtChecks(genesis);
    this.tokenAudits = new TokenAuditsInLog(genesis);
    const { leaves } = bootstrapStateMachine(genesis, { verifier: nodeVerifier, statements: statementCodec });
    this.first = leaves[0] as Uint8Array;
  }

  get counts(): RecordCounts {
    return {
      records: this.records,
      byType: Object.fromEntries([...this.byType].sort(([a], [b]) => (a < b ? -1 : 1))),
      certificates: this.certificates,
      devices: this.sequences.size,
      period: this.period,
      recoveries: this.members.recoveries,
      closed: this.closing.closed,
      alarming: this.alarming,
      anchors: this.anchors,
    };
  }

  /** No record after this one is judged. */
  get newerVersion(): NewerVersion | null {
    return this.newer;
  }

  /** Hashes (hex) of detached bodies that records name, with the leaf that names them. */
  get bodies(): ReadonlyMap<string, LeafIndex> {
    return this.namedBodies;
  }

  /** The number of bodies left out of `bodies` because the limit was reached. */
  get furtherBodies(): number {
    return this.bodiesOverLimit;
  }

  /** What `precheck` needs of the records so far, and a number that grows whenever that changes. */
  get expectedSigners(): ExpectedSigners & { readonly revision: number } {
    const { keys, revision } = this.devices.currentKeys;
    const { policies } = this.members;
    return { keys, policies, revision: revision + policies.length };
  }

  /**
   * Call it in the order of the log, without the missing leaves.
   * @param known what `precheck` returned for this very leaf; it only saves time
   * @param hash its leaf hash, if the caller has computed it
   * @returns what is wrong with this leaf, or null
   */
  inspect(
    index: LeafIndex,
    leaf: Uint8Array,
    known: Precheck | null = null,
    hash?: Uint8Array,
  ): string | null {
    this.records += 1;
    this.hasAllLeaves = this.records === index + 1;
    if (this.newer !== null) return this.#followUnjudged(index, leaf);
    if (index === 0 && !equalBytes(leaf, this.first))
      return 'the log does not begin with the trusted genesis';
    const map = recordOf(leaf);
    const { type } = commonOf(map);
    if (map === null || type === undefined) return 'it is not a record';
    this.byType.set(type, (this.byType.get(type) ?? 0) + 1);
    if (type === 'anchor') this.anchors.push(index);
    this.#note(index, type, map);
    for (const field of bodyFields) this.#noteBody(index, map.get(field));
    this.#followErasures(type, map);
    const misplaced = this.hasAllLeaves ? this.#misplaced(index, type, map) : null;
    const overdue = this.hasAllLeaves ? this.#overdue(map) : null;
    const signed = this.hasAllLeaves ? this.#checkAuthorisation(index, type, map, known) : null;
    const doubted = this.hasAllLeaves ? this.doubts.inspect(index, leaf, map) : null;
    const closed = this.hasAllLeaves ? this.closing.inspect(index, type, map, this.doubts.recorded) : null;
    const audited =
      type === 'measurement'
        ? this.#measurement(index, hash ?? leafHash(leaf), map)
        : this.#checkOther(index, type, map, known);
    if (type === 'versionRaised' && signed === null) this.#noteVersion(index, fieldsOf(type, map).version);
    return audited ?? signed ?? doubted ?? closed ?? overdue ?? misplaced;
  }

  #noteVersion(leaf: LeafIndex, version = 0): void {
    if (version > SUPPORTED_VERSION) this.newer = { leaf, version };
  }

  /** Records of a newer version still decide who signs checkpoints, and which earlier bodies may be gone. */
  #followUnjudged(index: LeafIndex, leaf: Uint8Array): null {
    const map = recordOf(leaf);
    const { type } = commonOf(map);
    if (map === null || type === undefined) return null;
    this.#followErasures(type, map);
    this.members.inspect(index, type, map);
    return null;
  }

  #misplaced(leaf: LeafIndex, type: string, map: CborMap): string | null {
    if (leaf > 0 && type === 'genesis') return 'only the first record may be a genesis';
    const { index, time } = commonOf(map);
    if (index === undefined || time === undefined) return 'it has no index or no time';
    // The genesis is dated by whoever wrote it, not by the cluster.
    return leaf > 1 && (index < this.entry.index || time < this.entry.time)
      ? 'its index or time is before that of the previous record'
      : null;
  }

  /** Reports an audit that has no outcome although its deadline has passed. */
  #overdue(map: CborMap): string | null {
    const { index, time } = commonOf(map);
    if (index === undefined || time === undefined) return null;
    if (index !== this.entry.index) this.settled = this.entry.time;
    this.entry = { index, time };
    return this.#takeOverdue(this.settled);
  }

  #takeOverdue(time: bigint): string | null {
    if (this.nextDeadline === null || this.nextDeadline > time) return null;
    for (const [key, { leaf, record, deadline }] of this.open) {
      if (deadline > time) continue;
      this.open.delete(key);
      return `audit ${record.sequence} of ${record.device} (leaf ${leaf}) has no outcome, and its deadline has passed`;
    }
    this.nextDeadline = null;
    for (const { deadline } of this.open.values()) this.#noteDeadline(deadline);
    return null;
  }

  #noteDeadline(deadline: bigint): void {
    if (this.nextDeadline === null || deadline < this.nextDeadline) this.nextDeadline = deadline;
  }

  #checkAuthorisation(index: LeafIndex, type: string, map: CborMap, known: Precheck | null): string | null {
    const historyFault = this.histories.inspect(type, map);
    const recovery = this.recoveries.inspect(index, type, map);
    const tokens = this.tokenAudits.inspect(index, type, map, this.members, known?.tokens);
    const judged = this.judgements.inspect(index, type, map, this.orders.policyInForce);
    this.issuers.inspect(type, map);
    return (
      this.orders.inspect(index, type, map, this.members.people) ??
      this.devices.inspect(type, map, known?.signedWith) ??
      this.register.inspect(index, type, map) ??
      tokens ??
      recovery ??
      historyFault ??
      judged
    );
  }

  /** Checks a detached body that was read. @returns the leaf that it contradicts, and how; or null */
  inspectBody(hash: string, body: Uint8Array): { readonly leaf: LeafIndex; readonly detail: string } | null {
    return (
      this.orders.inspectBody(hash, body) ??
      this.doubts.inspectBody(hash, body) ??
      this.tokenAudits.inspectBody(hash, body)
    );
  }

  /** The faults that can be found only after all records and bodies have been inspected. */
  finalFaults(): readonly LeafFault[] {
    return this.hasAllLeaves ? this.doubts.faults() : [];
  }

  /** What is wrong with a log that ends at this checkpoint, or null. A checkpoint covers all records of its last entry. */
  faultAtEnd({ size, membership }: Checkpoint): string | null {
    if (this.newer !== null) return null;
    if (!equalBytes(encode({ ...this.policyAt(size).membership }), encode({ ...membership })))
      return 'the records do not lead to the membership of the checkpoint';
    return this.#takeOverdue(this.entry.time);
  }

  #checkOther(index: LeafIndex, type: string, map: CborMap, known: Precheck | null): string | null {
    switch (type) {
      case 'certificate':
        return this.#certificate(index, map, known?.certificate);
      case 'voided':
        return this.#voided(map);
      case 'anchor':
        return this.hasAllLeaves ? this.#anchor(index, map) : null;
      default:
        return this.#membersChanged(index, type, map);
    }
  }

  /** ../anchors.ts verifies the token, and compares the root with the log. */
  #anchor(index: LeafIndex, map: CborMap): string | null {
    const { checkpoint, token, size } = fieldsOf('anchor', map);
    if (checkpoint === undefined || token === undefined) return 'the anchor cannot be read';
    const published = publishedSize(checkpoint, (at) => this.policyAt(at), nodeVerifier);
    return published === size && size <= index
      ? null
      : 'the anchor is not of a published checkpoint of its size';
  }

  #membersChanged(index: LeafIndex, type: string, map: CborMap): string | null {
    const fault = this.members.inspect(index, type, map);
    return this.hasAllLeaves ? fault : null;
  }

  /** The signature policy for a checkpoint of this size, according to the leaves inspected so far. */
  policyAt(size: number): CheckpointPolicy {
    return this.members.policyAt(size);
  }

  /** The signature policies of all memberships in this log. */
  get policies(): readonly CheckpointPolicy[] {
    return this.members.policies;
  }

  #note(leaf: LeafIndex, type: string, map: CborMap): void {
    const { time, node = '' } = commonOf(map);
    if (time !== undefined && time > 0n) {
      const to = taiNs(time);
      this.period = { from: this.period?.from ?? to, to };
    }
    if (alarming.has(type)) this.#alarm({ leaf, type, node });
  }

  /** Stops expecting erased bodies. Only subscriber details (names and contacts) may be erased. */
  #followErasures(type: string, map: CborMap): void {
    const details = type === 'subscriber' ? fieldsOf(type, map).details : undefined;
    if (details !== undefined) this.erasable.add(hexOf(details));
    if (type !== 'subscriberErased') return;
    for (const hash of fieldsOf(type, map).bodies ?? [])
      if (hash !== undefined && this.erasable.delete(hexOf(hash))) this.namedBodies.delete(hexOf(hash));
  }

  #noteBody(index: LeafIndex, hash: CborValue | undefined): void {
    if (!(hash instanceof Uint8Array) || hash.length !== 32) return;
    if (this.namedBodies.size < MAX_BODIES) this.namedBodies.set(Buffer.from(hash).toString('hex'), index);
    else this.bodiesOverLimit += 1;
  }

  #measurement(index: LeafIndex, hash: Uint8Array, map: CborMap): string | null {
    const record = measurementIn(ifKnownVersion(map));
    const deadline = deadlineIn(map);
    if (record === null || deadline === null) return 'the measurement record cannot be read';
    const last = this.sequences.get(record.device) ?? 0;
    const expected = this.recoveries.nextAudit(last);
    this.sequences.set(record.device, record.sequence);
    if (record.sequence < expected || (this.hasAllLeaves && record.sequence > expected)) {
      return `audit ${record.sequence} of ${record.device} follows audit ${last}`;
    }
    // A failed or inconclusive audit ends with this record.
    if (record.judgement.verdict === 'pass') {
      this.open.set(keyOf(record.device, record.sequence), { leaf: index, record, hash, deadline });
      this.#noteDeadline(deadline);
    }
    return null;
  }

  #certificate(index: LeafIndex, map: CborMap, known: Precheck['certificate']): string | null {
    const record = certificateIn(ifKnownVersion(map));
    if (record === null) return 'the certificate record cannot be read';
    const key = keyOf(record.device, record.sequence);
    const measured = this.open.get(key);
    this.open.delete(key);
    const isMissing = measured === undefined && !this.hasAllLeaves;
    if (!isMissing && measured?.leaf !== record.measurement) {
      return `the certificate of audit ${record.sequence} of ${record.device} has no measurement before it, or the audit had ended already`;
    }
    const verified = known ?? verifyCertificate(record.der, this.genesis);
    if ('code' in verified) return `the certificate does not verify: ${verified.code}: ${verified.message}`;
    const { claims, terms, signer } = verified;
    const fault = measured === undefined ? null : contradiction(claims, measured);
    if (fault !== null) return fault;
    if (!sameSubject(record, claims)) return 'the certificate is of another audit than its record says';
    const signed = this.hasAllLeaves
      ? (this.issuers.faultOf(claims.node, signer, this.members.membership, this.genesis.trustAnchors) ??
        this.judgements.certify(record.measurement, claims.node, terms, this.members.membership))
      : null;
    if (signed !== null) return signed;
    this.#checkDating(index, claims, measured?.record.time ?? null);
    this.certificates += 1;
    return null;
  }

  /**
   * Backdating is flagged but is not damage: after a false reference has moved cluster time ahead, honest measurements look backdated too.
   */
  #checkDating(leaf: LeafIndex, { earliest, node }: MeasurementClaims, recorded: bigint | null): void {
    if (recorded !== null && earliest < recorded - DATING_TOLERANCE)
      this.#alarm({ leaf, type: 'certificate dated long before its record', node });
  }

  #alarm(record: AlarmingRecord): void {
    if (this.alarming.length < MAX_ALARMING) this.alarming.push(record);
  }

  #voided(map: CborMap): string | null {
    const { device, sequence } = fieldsOf('voided', map);
    if (device === undefined || sequence === undefined) return 'the voiding cannot be read';
    const found = this.open.delete(keyOf(device, sequence));
    return found || !this.hasAllLeaves
      ? null
      : `audit ${sequence} of ${device} was voided without being under way`;
  }
}

/** The time by which a measurement must have an outcome; null if its record does not give one. */
function deadlineIn(measurement: CborMap): bigint | null {
  const { time, policy } = fieldsOf('measurement', measurement);
  const voidAfter = policy?.voidAfter;
  return time === undefined || voidAfter === undefined ? null : time + voidAfter;
}

function verifyCertificate(
  der: Uint8Array,
  { clusterId, trustAnchors }: Genesis,
): VerifiedCertificate | StatementRefusal {
  const verified = verifyStatement(der, { trustAnchors, clusterId }, nodeVerifier);
  return verified.ok
    ? {
        claims: claimsOf(verified.statement),
        terms: certifiedTermsOf(verified.statement),
        signer: verified.signer,
      }
    : verified;
}

/** How a certificate differs from the measurement that it is about, or null. */
function contradiction(claims: MeasurementClaims, { leaf, hash, record }: OpenAudit): string | null {
  if (claims.leaf !== leaf || !equalBytes(claims.leafHash, hash))
    return 'the certificate was made from another measurement record';
  return matchesMeasurement(claims, record) ? null : 'the certificate contradicts its measurement record';
}

const ifKnownVersion = (map: CborMap): CborMap | null => (map.get('v') === RECORD_VERSION ? map : null);

const keyOf = (device: string, sequence: number): string => `${device}/${sequence}`;

function recordOf(leaf: Uint8Array): CborMap | null {
  const value = orNull(() => decode(leaf));
  return value !== null && isMap(value) ? value : null;
}
