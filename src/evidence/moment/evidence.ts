/**
 * Verifies the files that somebody gives as evidence about a moment, and sorts their contents for the code that judges the moment: the
 * audits that a device passed, and further records of failures and restrictions. All files must come from one device and one *history* (the
 * log between two recoveries), because the numbers of audits and records can repeat after a recovery.
 */

import { max } from '#base/time/arithmetic.js';
import {
  certificateIn,
  integerOf,
  measurementIn,
  readMeasurementRecord,
  recordOf,
  type MeasurementRecord,
  type RecordedDeviceHistory,
  type RecordedTokenAudit,
} from '../log/audit-records.js';
import type { LogExcerpt } from './bracket.js';
import type { MomentFile } from './files.js';
import {
  readLapse,
  readDeviceState,
  readStopAcknowledgement,
  type Lapse,
  type DeviceStateRecord,
  type StopAcknowledgement,
} from './device-state.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import {
  toBundleRefusal,
  type BundleRefusal,
  type BundleTrust,
  type VerifiedBundle,
} from '../certificate/bundle.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { isSignedByOneOf } from '../device-statements.js';
import type { InterlockReport } from '../interlock-report.js';
import type { RecoveredBoundary } from '../members/membership-chain.js';
import { decodeReceipt, verifyLeaves, type ProvenLeaf } from '../log/receipt.js';
import { readRestriction, readRestrictionNumber, type Restriction } from './restriction.js';
import { signedInstantIn, withLatestBeginnings } from './frozen-time.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import type { CheckpointLines } from '../log/checkpoint.js';
import type { SaltedUnits } from './units.js';

/** An audit that was passed and certified. */
export interface PassedAudit {
  readonly bundle: VerifiedBundle;
  readonly sequence: number;
  /** The number of its certificate among those of the device; null before state machine version 8. */
  readonly number: number | null;
  /** Leaf index of its measurement; records with a higher index came later. */
  readonly leaf: number;
  /** How many recoveries of the cluster lie before its measurement. */
  readonly recoveries: number;
  readonly measured: TaiInterval;
  /** Cluster time of its measurement, which unlike `measured` never decreases. */
  readonly recorded: bigint;
  /** When its certificate was recorded. The audit permits no issuing before that. */
  readonly issued: bigint;
  readonly leaseEnd: bigint;
  readonly session: Uint8Array | null;
  readonly standing: RecordedDeviceHistory | null;
  /** Null unless the audit was by token. */
  readonly tokenAudit: RecordedTokenAudit | null;
  /** What the device stated that it checks; null before state machine version 9. */
  readonly interlock: InterlockReport | null;
  /** Whether the device signed its readings with this key. */
  readonly isSignedWith: (spki: Uint8Array) => boolean;
}

/** The record of a failed audit. */
export interface FailedAudit {
  readonly sequence: number;
  /** Cluster time of its record, TAI ns; null where only a later record tells that the audit failed. */
  readonly time: bigint | null;
}

/** What one bracket, supplement or receipt has added to the evidence. */
export interface FileContents {
  readonly isSupplement: boolean;
  readonly checkpoint: Uint8Array;
  /** When its checkpoint was cosigned, TAI ns. */
  readonly signedAt: TaiNs;
  /** The leaves of the measurements in its receipts, and those of its further records. */
  readonly leaves: readonly number[];
  /** The leaves of its further records alone. */
  readonly recordLeaves: readonly number[];
}

export interface MeasurementInLog extends MeasurementRecord {
  readonly leaf: number;
  /** The earliest time at which the first probe may have left. */
  readonly began?: bigint | null;
  /** The limit of the offset that was in force, in ns. */
  readonly limit?: bigint | null;
}

export interface Evidence {
  readonly ok: true;
  readonly device: string;
  /** When the newest checkpoint in the evidence was cosigned, TAI ns. */
  readonly signedAt: TaiNs;
  /** The recoveries of the cluster before its checkpoints, oldest first. */
  readonly recoveries: readonly RecoveredBoundary[];
  readonly files: readonly FileContents[];
  /** Sorted by audit number. */
  readonly passes: readonly PassedAudit[];
  /** Of every verdict, for the details of an answer. No rule reads them, so the evidence for a coverage statement has none. */
  readonly measurements?: readonly MeasurementInLog[];
  readonly failures: readonly MeasurementInLog[];
  readonly wrongSigners: readonly MeasurementInLog[];
  readonly restrictions: readonly Restriction[];
  /** The numbers of all restrictions whose records are given, including failures that were recorded late. */
  readonly restrictionNumbers: readonly number[];
  /** In the order of the log. */
  readonly standings: readonly DeviceStateRecord[];
  readonly lapses: readonly Lapse[];
  readonly acknowledgements: readonly StopAcknowledgement[];
  /** Only the lists that the records name. */
  readonly units: readonly SaltedUnits[];
}

export interface EvidenceRefusal {
  readonly ok: false;
  readonly codes: readonly (
    | 'EVIDENCE_MISSING'
    | 'OTHER_DEVICE'
    | 'NOT_ONE_CHECKPOINT'
    | 'OTHER_RECORDS'
    | 'SEQUENCE_GAP'
  )[];
  readonly message: string;
}

/** A checkpoint that was verified, and the recoveries before it. */
interface Proof {
  readonly checkpoint: Uint8Array;
  readonly recoveries: readonly RecoveredBoundary[];
}

type StampedProof = Proof & { readonly lines: CheckpointLines };

/** A bracket, a supplement or a receipt whose signatures and proofs hold. */
interface VerifiedFile extends FileContents, Proof {
  readonly ok: true;
  readonly passes: readonly PassedAudit[];
  readonly records: readonly ProvenLeaf[];
  readonly units: readonly SaltedUnits[];
}

type ReceiptVerifier = (receipt: Uint8Array) => VerifiedBundle | BundleRefusal;

/**
 * @param files those without a receipt or an excerpt, such as doubts files, are skipped
 * @param verifyReceipt `verifyCertificateBundle` under the same trust. Neighbouring brackets share a receipt, so it may remember its results
 */
export function readEvidence(
  files: readonly MomentFile[],
  trust: BundleTrust,
  verifier: SignatureVerifier,
  verifyReceipt: ReceiptVerifier,
): Evidence | EvidenceRefusal | BundleRefusal {
  if (!files.every(({ excerpt }) => excerpt === null || isUnderOneCheckpoint(excerpt)))
    return refuse('NOT_ONE_CHECKPOINT', 'the receipts in the bracket are not under its own checkpoint');
  const verified: VerifiedFile[] = [];
  for (const file of files) {
    const result = verifyFile(file, trust, verifier, verifyReceipt);
    if (result?.ok === false) return result;
    if (result !== null) verified.push(result);
  }
  if (!verified.every((file) => isOfOneLog(file, verified[0] ?? file)))
    return refuse(
      'NOT_ONE_CHECKPOINT',
      'the cluster went on with one member between the parts of this evidence, and numbers may have repeated; fetch all of it anew under one checkpoint (taactl cert get DEVICE --token FILE --out NAME, or for a moment taactl cert get DEVICE --at TIME --out NAME)',
    );
  return assembleEvidence(verified);
}

/** Null for a file that has neither a receipt nor an excerpt. */
function verifyFile(
  { excerpt, isSupplement, receipts }: MomentFile,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  verifyReceipt: ReceiptVerifier,
): VerifiedFile | BundleRefusal | null {
  const proofs: StampedProof[] = [];
  const passes: PassedAudit[] = [];
  for (const receipt of receipts) {
    const bundle = verifyReceipt(receipt);
    if (!bundle.ok) return bundle;
    passes.push(passOf(bundle, verifier));
    proofs.push({
      checkpoint: bundle.receipt.checkpoint,
      recoveries: bundle.recoveries,
      lines: bundle.lines,
    });
  }
  if (excerpt !== null) {
    const proven = verifyBracketRecords(excerpt, trust, verifier);
    if (!proven.ok) return proven;
    proofs.push(proven);
  }
  const [proof] = proofs;
  if (proof === undefined) return null;
  const records = excerpt?.records ?? [];
  const recordLeaves = records.map(({ index }) => index);
  return {
    ok: true,
    isSupplement: isSupplement === true,
    checkpoint: proof.checkpoint,
    recoveries: proof.recoveries,
    signedAt: latestOf(proofs.map(({ lines }) => signedAtOf(lines))),
    leaves: [...passes.map(({ leaf }) => leaf), ...recordLeaves],
    recordLeaves,
    passes,
    records,
    units: excerpt?.units ?? [],
  };
}

const latestOf = (times: readonly TaiNs[]): TaiNs => times.reduce(max);

function assembleEvidence(files: readonly VerifiedFile[]): Evidence | EvidenceRefusal {
  const given = files.flatMap((file) => file.passes);
  const passes = given
    .filter((pass) => pass === given.find(({ leaf }) => leaf === pass.leaf))
    .sort((a, b) => a.sequence - b.sequence);
  const records = files.flatMap((file) => file.records);
  const devices = passes.map(({ bundle }) => bundle.statement.audited.device);
  const leaves = [
    ...passes.flatMap(({ bundle: { receipt } }) => [receipt.measurement, receipt.issuance]),
    ...records,
  ];
  const all = [...new Map(leaves.map(({ index, leaf }) => [index, recordOf(leaf)]))]
    .flatMap(([index, record]) => (record === null ? [] : { index, record }))
    .sort((a, b) => a.index - b.index);
  const measured = all.flatMap(({ index, record }) => {
    const measurement = record.get('type') === 'measurement' ? measurementIn(record) : null;
    return measurement === null
      ? []
      : { ...measurement, leaf: index, began: beginningOf(record), limit: limitOf(record) };
  });
  // A device that never passed still has records.
  const subjects = records.map(deviceOfRecord);
  const restrictions = records.flatMap(({ leaf, index }) => readRestriction(leaf, index) ?? []);
  const device = devices[0] ?? subjects.find((one) => one !== undefined);
  if (device === undefined)
    return refuse('EVIDENCE_MISSING', 'there is no receipt of an audit that was passed');
  if (devices.some((other) => other !== device))
    return refuse('OTHER_DEVICE', 'the receipts are of different devices, and one says nothing of the other');
  if (hasGap(passes))
    return refuse('SEQUENCE_GAP', 'the numbers of the audits jump, and no recovery lies between them');
  if (subjects.some((other) => other !== device))
    return refuse('OTHER_RECORDS', 'the bracket holds a record that is not about this device');
  const deviceStates = all.flatMap(({ index, record }) => readDeviceState(record, index) ?? []);
  return {
    ok: true,
    device,
    signedAt: latestOf(files.map(({ signedAt }) => signedAt)),
    recoveries: files[0]?.recoveries ?? [],
    files,
    passes,
    measurements: measured,
    failures: measured.filter(({ judgement }) => judgement.verdict === 'fail'),
    wrongSigners: measured.filter(({ tokenAudit }) => tokenAudit?.isWrongSigner === true),
    restrictions: withLatestBeginnings(restrictions, all, files),
    restrictionNumbers: records.flatMap(({ leaf }) => readRestrictionNumber(leaf)?.number ?? []),
    standings: deviceStates,
    lapses: all.flatMap(({ record }) => readLapse(record) ?? []),
    acknowledgements: all.flatMap(({ record }) => acknowledgementIn(record) ?? []),
    units: provenUnits(files, deviceStates),
  };
}

/** Anybody can add a list of units to a bracket. Only the hash in a record proves one. */
function provenUnits(
  files: readonly VerifiedFile[],
  states: readonly DeviceStateRecord[],
): readonly SaltedUnits[] {
  const named = new Set(states.flatMap(({ units }) => (units === null ? [] : hexOf(units))));
  return files
    .flatMap(({ units }) => units)
    .filter(({ salt, body }) => named.has(hexOf(saltedHash(salt, body))));
}

/** Its record may bear a frozen time, so the device counts as closed only from the time that it has signed, if that is later. */
function acknowledgementIn(record: CborMap): StopAcknowledgement | null {
  const read = readStopAcknowledgement(record);
  return read && { ...read, time: max(read.time, signedInstantIn(record, 'stoppedAt') ?? read.time) };
}

function beginningOf(measurement: CborMap): bigint | null {
  const firstOf = (value: CborValue | undefined): CborValue | undefined =>
    Array.isArray(value) ? (value as readonly CborValue[])[0] : undefined;
  const sent = integerOf(firstOf(firstOf(measurement.get('samples'))));
  const ahead = integerOf(measurement.get('taaHigh'));
  return sent === null || ahead === null ? null : sent - ahead;
}

function limitOf(measurement: CborMap): bigint | null {
  const policy = measurement.get('policy') ?? null;
  return isMap(policy) ? integerOf(policy.get('limit')) : null;
}

/** The device of a record that can be evidence about a moment. */
function deviceOfRecord({ leaf, index }: ProvenLeaf): string | undefined {
  const record = recordOf(leaf);
  const device = record?.get('device');
  if (record === null || typeof device !== 'string') return undefined;
  const read =
    readDeviceState(record, index) ??
    readStopAcknowledgement(record) ??
    readRestriction(leaf, index) ??
    readMeasurementRecord(leaf);
  return read === null ? undefined : device;
}

/** The earliest time-stamp on a checkpoint, so that one fast clock does not make evidence look newer than it is. */
export const signedAtOf = ({ timestamped }: CheckpointLines): TaiNs =>
  taiFromDate(timestamped.length === 0 ? 0 : 1000 * Math.min(...timestamped.map(({ seconds }) => seconds)));

const isUnderOneCheckpoint = ({ checkpoint, receipts }: LogExcerpt): boolean =>
  receipts.every((receipt) => {
    const read = orNull(() => decodeReceipt(receipt));
    // An unreadable receipt is refused later, with its own error.
    return read === null || equalBytes(read.checkpoint, checkpoint);
  });

function passOf(bundle: VerifiedBundle, verifier: SignatureVerifier): PassedAudit {
  const { measuredAt, lease } = bundle.statement;
  const { measurement, issuance } = bundle.receipt;
  const record = readMeasurementRecord(measurement.leaf);
  const certificate = certificateIn(recordOf(issuance.leaf));
  return {
    bundle,
    number: certificate?.number ?? null,
    sequence: bundle.statement.sequence,
    leaf: measurement.index,
    recoveries: recoveriesBefore(measurement.leaf, bundle.recoveries),
    measured: { earliest: measuredAt.earliest, latest: measuredAt.latest },
    recorded: record?.time ?? measuredAt.latest,
    issued: certificate?.time ?? measuredAt.latest,
    leaseEnd: measuredAt.earliest + lease,
    session: record?.session ?? null,
    standing: record?.standing ?? null,
    tokenAudit: record?.tokenAudit ?? null,
    interlock: record?.interlock ?? null,
    isSignedWith: (spki) => areReadingsSigned(measurement.leaf, spki, verifier),
  };
}

/** Counts the recoveries before a record. A record names the Raft entry that made it, and a recovery names the last entry that survived. */
function recoveriesBefore(leaf: Uint8Array, recoveries: readonly RecoveredBoundary[]): number {
  const entry = integerOf(recordOf(leaf)?.get('index')) ?? 0n;
  return recoveries.filter(({ lastIndex }) => BigInt(lastIndex) < entry).length;
}

/** Every audit has a leaf of its own, so numbers can grow faster than the log only where a recovery made them jump. */
export const hasGap = (passes: readonly Pick<PassedAudit, 'sequence' | 'leaf' | 'recoveries'>[]): boolean =>
  passes.some((next, i) => {
    const first = passes[i - 1];
    return first?.recoveries === next.recoveries && next.sequence - first.sequence > next.leaf - first.leaf;
  });

export function areReadingsSigned(
  measurement: Uint8Array,
  spki: Uint8Array,
  verifier: SignatureVerifier,
): boolean {
  const record = recordOf(measurement);
  const statement = record?.get('clientStatement');
  const signature = record?.get('clientSignature');
  return (
    statement instanceof Uint8Array &&
    signature instanceof Uint8Array &&
    isSignedByOneOf([spki], statement, signature, verifier)
  );
}

/** Verifies that the further records of a bracket are in its log. */
function verifyBracketRecords(
  { checkpoint, members, records }: LogExcerpt,
  { policy, membership }: BundleTrust,
  verifier: SignatureVerifier,
): (StampedProof & { readonly ok: true }) | BundleRefusal {
  const trust = { policy, verifier, ...(membership === undefined ? {} : { membership }) };
  const verdict = verifyLeaves({ checkpoint, ...(members ? { members } : {}) }, records, trust);
  return verdict.ok
    ? { ok: true, checkpoint, recoveries: verdict.recoveries, lines: verdict.lines }
    : toBundleRefusal(verdict.reasons, verdict.detail);
}

/**
 * Whether two checkpoints belong to one log history. Only a recovery can fork the log, so they do if exactly the same recoveries precede
 * both.
 */
export const isOfOneLog = (a: Proof, b: Proof): boolean =>
  equalBytes(a.checkpoint, b.checkpoint) ||
  (a.recoveries.length === b.recoveries.length &&
    a.recoveries.every((recovery, i) => isSameRecovery(recovery, b.recoveries[i])));

const isSameRecovery = (a: RecoveredBoundary, b: RecoveredBoundary | undefined): boolean =>
  a.version === b?.version && a.node === b.node && a.lastIndex === b.lastIndex;

const refuse = (code: EvidenceRefusal['codes'][number], message: string): EvidenceRefusal => ({
  ok: false,
  codes: [code],
  message,
});
