/** The evidence file of one device: its coverage statements with their proofs, the certificates of its units, and today's doubts. */

import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, orNull, type CborReader } from '#base/cbor-reader.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import type { TaiInterval } from '#base/time/types.js';
import { toBundleRefusal, type BundleTrust } from '../certificate/bundle.js';
import { verifyDoubts, type VerifiedDoubts } from '../doubts/file.js';
import { recordOf } from '../log/audit-records.js';
import { leafHash, verifyInclusion } from '../log/merkle.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import { provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from '../log/receipt.js';
import { readSteps, stepBody, type MembershipStep } from '../members/membership-chain.js';
import type { MomentRefusal } from '../moment/index.js';
import { MAX_CERTIFICATE_BYTES } from '../moment/units.js';
import type { Reason } from '../reasons/reason.js';
import { readUnitCertificate, type UnitCertificate } from '../time-stamp-token.js';
import { announcedUnits, type AnnouncedUnits } from './announced.js';
import {
  dayOf,
  decodeCoverageStatement,
  hasRecordingUnit,
  MAX_MOMENT,
  type CoverageStatement,
} from './statement.js';

/** Enough for thirty years. */
export const MAX_EVIDENCE_BYTES = 1 << 26;
/** A token of an unknown signer costs a verification for each. */
export const MAX_EVIDENCE_CERTIFICATES = 1_024;
const MAX_DOUBTS_FILES = 256;
/** A leaf of the tree of a day is a salt, followed by a statement. */
export const SALT_BYTES = 16;

export interface ProvenStatement {
  /** A `coverageRoot` record, proven under the checkpoint. */
  readonly record: ProvenLeaf;
  /** Proven under the root in that record. */
  readonly statement: ProvenLeaf;
}

export interface EvidenceFile {
  readonly checkpoint: Uint8Array;
  readonly members?: readonly MembershipStep[] | undefined;
  readonly days: readonly ProvenStatement[];
  /** DER. Only those that a statement names are proven. */
  readonly certificates: readonly Uint8Array[];
  /** The doubts file of the device, and then those of the devices that have been in its group. */
  readonly doubts: readonly Uint8Array[];
}

const statementIn = ({ statement }: ProvenStatement): CoverageStatement | null =>
  orNull(() => decodeCoverageStatement(statement.leaf.subarray(SALT_BYTES)));

/** With a recording unit the format is 2, so that an older verifier says that it is too old, and not that the statements are false. */
const versionOf = (days: readonly ProvenStatement[]): number =>
  days.flatMap((day) => statementIn(day) ?? []).some(hasRecordingUnit) ? 2 : 1;

export const encodeEvidenceFile = (file: EvidenceFile): Uint8Array =>
  encode({
    v: versionOf(file.days),
    type: 'coverage',
    ...file,
    members: file.members?.map(stepBody),
    days: file.days.map(({ record, statement }) => ({
      record: provenLeafBody(record),
      statement: provenLeafBody(statement),
    })),
  });

/** Does not verify it. @throws CborError */
export const decodeEvidenceFile = (bytes: Uint8Array): EvidenceFile =>
  decodeFile(bytes, 'evidence', readFile, { maxBytes: MAX_EVIDENCE_BYTES, maxDepth: 6 });

function readFile(reader: CborReader): EvidenceFile {
  reader.oneOf('type', ['coverage']);
  const file = {
    checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
    members: reader.has('members') ? readSteps(reader, 'members') : undefined,
    days: reader.maps('days', (day) => ({
      record: readProvenLeaf(day.value('record'), 'evidence.record'),
      statement: readProvenLeaf(day.value('statement'), 'evidence.statement'),
    })),
    certificates: reader.array(
      'certificates',
      (der, path) => asBytes(der, { max: MAX_CERTIFICATE_BYTES }, path),
      MAX_EVIDENCE_CERTIFICATES,
    ),
    doubts: reader.array('doubts', (file, path) => asBytes(file, {}, path), MAX_DOUBTS_FILES),
  };
  reader.version(versionOf(file.days));
  return file;
}

/** What the signatures in an evidence file prove. Anybody can add a certificate to a genuine file, so only those of its statements are here. */
export interface VerifiedEvidence {
  readonly ok: true;
  /** The file without the parts that nothing proves. */
  readonly file: EvidenceFile;
  readonly device: string;
  /** By day. */
  readonly statements: ReadonlyMap<number, CoverageStatement & { readonly proof: ProvenStatement }>;
  /** Exactly those that the statements name, by their hexadecimal SHA-256. */
  readonly certificates: ReadonlyMap<string, UnitCertificate>;
  /** None of a device that a statement names is missing. */
  readonly doubts: readonly VerifiedDoubts[];
  /** The number of recoveries before its checkpoint. */
  readonly recoveries: number;
  /** Proves nothing, and serves only the advice to a holder. */
  readonly announced: AnnouncedUnits;
}

export interface EvidenceFileRefusal {
  readonly ok: false;
  readonly code: 'EVIDENCE_UNREADABLE' | 'EVIDENCE_NOT_PROVEN';
  readonly reason: Reason;
  /** What exactly does not verify, with the codes that the single audits have for it. */
  readonly cause?: MomentRefusal;
}

export const notProven = (cause: MomentRefusal): EvidenceFileRefusal => ({
  ok: false,
  code: 'EVIDENCE_NOT_PROVEN',
  reason: { code: 'FILE_NOT_PROVEN', refusal: cause },
  cause,
});

export const unreadable = (reason: Reason = { code: 'FILE_IS_NO_EVIDENCE' }): EvidenceFileRefusal => ({
  ok: false,
  code: 'EVIDENCE_UNREADABLE',
  reason,
});

const notRecorded = (message: string): EvidenceFileRefusal =>
  notProven({ ok: false, codes: ['NOT_IN_LOG'], message });

/** Never throws, whatever the bytes. */
export function verifyEvidenceFile(
  bytes: Uint8Array,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedEvidence | EvidenceFileRefusal {
  const file = orNull(() => decodeEvidenceFile(bytes));
  if (file === null) return unreadable();
  const { checkpoint, members, days } = file;
  const records = days.map(({ record }) => record);
  const proven = verifyLeaves({ checkpoint, ...(members && { members }) }, records, { ...trust, verifier });
  if (!proven.ok) return notProven(toBundleRefusal(proven.reasons, proven.detail));
  const doubts: VerifiedDoubts[] = [];
  for (const one of file.doubts) {
    const verified = verifyDoubts(one, trust, verifier);
    if (!verified.ok) return notProven(verified);
    doubts.push(verified);
  }
  const statements = days.flatMap((day) => provenStatementOf(day) ?? []);
  if (statements.length < days.length) return notRecorded('a statement is not one that the cluster recorded');
  const named = new Set(statements.flatMap(certificatesIn));
  const certificates = new Map<string, UnitCertificate>();
  const unnamed: Uint8Array[] = [];
  for (const der of file.certificates) {
    const hash = hexOf(sha256(der));
    // A copy, because the decoder gives all certificates one buffer, which anybody can pad.
    const unit = named.has(hash) ? readUnitCertificate(new Uint8Array(der)) : null;
    if (unit === null) unnamed.push(der);
    else certificates.set(hash, unit);
  }
  const device = doubts[0]?.device;
  const isComplete = (statement: CoverageStatement): boolean =>
    statement.device === device &&
    groupIn(statement).every((id) => doubts.some((one) => one.device === id)) &&
    certificatesIn(statement).every((hash) => certificates.has(hash));
  if (device === undefined || !statements.every(isComplete))
    return notRecorded('the file lacks doubts or certificates that its statements need');
  const byDay = new Map(
    statements.map((statement, i) => [statement.day, { ...statement, proof: days[i] as ProvenStatement }]),
  );
  return {
    ok: true,
    file: {
      ...file,
      days: [...byDay.values()].map(({ proof }) => proof),
      certificates: [...certificates.values()].map(({ der }) => der),
    },
    device,
    statements: byDay,
    certificates,
    doubts,
    recoveries: proven.recoveries.length,
    announced: announcedUnits(unnamed),
  };
}

export const groupIn = ({ units }: CoverageStatement): readonly string[] =>
  units.flatMap(({ group }) => group);

/** Their hexadecimal hashes. */
export const certificatesIn = ({ units }: CoverageStatement): readonly string[] =>
  units
    .flatMap(({ registrations }) => registrations)
    .flatMap(({ certificates }) => certificates.map((hash) => hexOf(hash)));

/**
 * The evidence file with only the statement of one moment's day, or else with the last one, which shows what was published. Only a statement
 * proves a certificate, so the excerpt also keeps one that names the token's unit.
 */
export function excerptOfEvidence(
  { file, statements, certificates }: VerifiedEvidence,
  { latest }: TaiInterval,
  unit: UnitCertificate | null,
): Uint8Array {
  const all = [...statements.values()];
  // The margin covers leap seconds that this program does not know.
  const wanted = new Set([dayOf(latest - MAX_MOMENT), dayOf(latest + MAX_MOMENT)]);
  const ofMoment = [...wanted].flatMap((day) => statements.get(day) ?? []);
  const shown = ofMoment.length > 0 ? ofMoment : all.slice(-1);
  const hash = unit && hexOf(sha256(unit.der));
  const namesUnit = (statement: CoverageStatement): boolean => certificatesIn(statement).includes(hash ?? '');
  const naming = hash === null || shown.some(namesUnit) ? undefined : all.findLast(namesUnit);
  const kept = naming === undefined ? shown : [naming, ...shown].sort((a, b) => a.day - b.day);
  const named = new Set(kept.flatMap(certificatesIn));
  return encodeEvidenceFile({
    ...file,
    days: kept.map(({ proof }) => proof),
    certificates: [...certificates].filter(([one]) => named.has(one)).map(([, { der }]) => der),
  });
}

function provenStatementOf(day: ProvenStatement): CoverageStatement | null {
  const [{ record }, { leaf, index, path }] = [day, day.statement];
  const fields = recordOf(record.leaf, 'coverageRoot');
  const [root, size] = [fields?.get('root'), fields?.get('size')];
  if (!(root instanceof Uint8Array) || typeof size !== 'number') return null;
  if (!verifyInclusion(index, size, leafHash(leaf), path, root)) return null;
  return statementIn(day);
}
