/**
 * Builds the bracket around a moment from the log (src/verify/moment/bracket.ts): the last audit that a device passed before the moment,
 * the first one after it, and the records between them. Record times never decrease, so a binary search reads only about twenty leaves and
 * a few pages of a ten-year log.
 */

import { NS_PER_S, type TaiInterval } from '../../time/types.js';
import {
  readCertificateRecord,
  readMeasurementRecord,
  recordOf,
  type CertificateRecord,
  type MeasurementRecord,
} from '../../verify/log/audit-records.js';
import { taiOf, type UtcMoment } from '../../verify/answer/leap-seconds.js';
import { encodeBracket, MAX_BRACKET_RECORDS } from '../../verify/moment/bracket.js';
import { readSignedData } from '../../verify/certificate/cms.js';
import { decodeMembershipSteps } from '../../verify/members/membership-chain.js';
import { settlesAt } from '../../verify/moment/issuing.js';
import { readRestriction } from '../../verify/moment/restriction.js';
import { decodeStatement, type TimeAuditStatement } from '../../verify/certificate/statement.js';
import type { SaltedUnits } from '../../verify/moment/units.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { LogReader } from '../../operator/log-reader.js';
import { checkpointIn, fetchProvenLeaf } from './leaf-proof.js';
import { restrictionsAfter, restrictionsBetween, restrictionsUntil } from './late-restrictions.js';
import {
  firstAt,
  nextMeasurement,
  receiptUnder,
  witnessedCheckpoint,
  type CertifiedAudit,
  type LogSource,
  type WithLeafIndex,
} from './receipt.js';
import { commonOf } from '../../authority/records/index.js';

export type BracketSource = LogSource & Pick<LogReader, 'body'>;

/** Leaves per read when searching backwards. */
const PAGE = 256;

/** A relevant record, and the time from which it was in effect. */
interface EffectiveRecord {
  readonly index: number;
  readonly from: bigint;
}

/** Audits are certified or voided within minutes. */
const CERTIFIED_WITHIN = 3_600n * NS_PER_S;

/**
 * @param lastSequence number of the device's last audit, if known; the search ends there
 * @throws RpcError NOT_FOUND if the device was never audited; ProofError if the node's answer does not verify
 */
export async function bracketFromLog(
  reader: BracketSource,
  device: string,
  when: TaiInterval | UtcMoment,
  lastSequence = Infinity,
): Promise<Uint8Array> {
  const size = await reader.size();
  const found = await locate(reader, device, when, size, lastSequence);
  const { audits, before, after, inForce, moment } = found;
  // An audit by token counts from its measurement, whenever its certificate came.
  const isByToken = before?.measured.tokenAudit != null;
  const first = isByToken ? before : inForce;
  const settled = settlesAt(moment, isByToken && after !== null ? statementOf(after).measuredAt : null);
  const late = first === null ? [] : await laterRecords(reader, first, settled, size);
  const records = limitRecords(found.failures(), [...found.restrictions(), ...late], moment);
  const indexes = records.map(({ index }) => index);
  if (audits.length + records.length === 0)
    throw new RpcError('NOT_FOUND', `the log holds no audit of ${device} around that time`);
  const published = await witnessedCheckpoint(
    reader,
    Math.max(...indexes, ...audits.map(({ issued }) => issued.index)) + 1,
    audits.map(({ measured }) => measured.node),
  );
  const checkpoint = checkpointIn(published.note);
  const { members } = published;
  return encodeBracket({
    checkpoint: published.note,
    members: members.length === 0 ? undefined : decodeMembershipSteps(members),
    receipts: await mapSequentially(audits, (audit) => receiptUnder(reader, published, audit)),
    records: await mapSequentially(indexes, (index) => fetchProvenLeaf(reader, index, checkpoint)),
    units: await readUnits(reader, before?.measured.standing?.units ?? null),
  });
}

/** The first search may show only that a leap second was announced, and the second that it took place. */
const MAX_SEARCHES = 3;

/** The TAI − UTC offset of a moment is known only from the audits around it, so the search is repeated if they shift the moment. */
async function locate(
  reader: LogSource,
  device: string,
  when: TaiInterval | UtcMoment,
  size: number,
  lastSequence: number,
): Promise<BracketSearch> {
  let moment = 'read' in when ? when.read : when;
  for (let search = 1; ; search++) {
    const found = new BracketSearch(device, moment);
    const start = await firstAt(reader, moment.earliest, size);
    await found.readBackwards(reader, start);
    await found.readForwards(reader, start, size, lastSequence);
    const stated = 'read' in when ? taiOf(when, found.audits.map(statementOf)) : when;
    const isSame = stated.earliest === moment.earliest && stated.latest === moment.latest;
    if (isSame || search === MAX_SEARCHES) return found;
    moment = stated;
  }
}

/** Sequential, because a node limits the number of concurrent requests. */
async function mapSequentially<T, U>(
  items: readonly T[],
  work: (item: T) => Promise<U>,
): Promise<readonly U[]> {
  const made: U[] = [];
  for (const item of items) made.push(await work(item));
  return made;
}

/** Collects one device's records around a moment. */
class BracketSearch {
  readonly #device: string;
  readonly moment: TaiInterval;
  /** Keyed by the leaf of the measurement. */
  readonly #certificates = new Map<number, WithLeafIndex<CertificateRecord>>();
  readonly #passes = new Map<number, WithLeafIndex<MeasurementRecord>>();
  readonly #certified: CertifiedAudit[] = [];
  readonly #failures: WithLeafIndex<MeasurementRecord>[] = [];
  readonly #restrictions: EffectiveRecord[] = [];
  /** The highest and the lowest number of an audit so far. */
  #newest = 0;
  #oldest = Infinity;

  constructor(device: string, moment: TaiInterval) {
    this.#device = device;
    this.moment = moment;
  }

  /** The last audit that was passed before the moment. */
  get before(): CertifiedAudit | null {
    return this.#last((audit) => earliestOf(audit) <= this.moment.earliest);
  }

  /** The last audit certified before the moment: the one that gave the permission. */
  get inForce(): CertifiedAudit | null {
    return this.#last(({ issued }) => (issued.time ?? 0n) <= this.moment.earliest);
  }

  get after(): CertifiedAudit | null {
    return this.#certified.find((audit) => earliestOf(audit) >= this.moment.latest) ?? null;
  }

  /** The audits that form the bracket, in sequence order and without duplicates. */
  get audits(): readonly CertifiedAudit[] {
    const found = [this.inForce, this.before, this.after].filter((audit) => audit !== null);
    return [...new Set(found)].sort((a, b) => a.measured.sequence - b.measured.sequence);
  }

  /** Reads until the first audit passed after the moment has its certificate, or no such certificate can follow any more. */
  async readForwards(reader: LogSource, start: number, size: number, lastSequence: number): Promise<void> {
    const end = this.moment.latest + CERTIFIED_WITHIN;
    for await (const { index, leaf } of reader.leaves(start, size)) {
      if (this.#read(index, leaf) && this.after !== null) return;
      if (this.#newest >= lastSequence && (commonOf(recordOf(leaf)).time ?? 0n) > end) return;
    }
  }

  /** Reads until it finds an audit that was certified before the moment. */
  async readBackwards(reader: LogSource, start: number): Promise<void> {
    for (let end = start; end > 0 && this.inForce === null && this.#oldest > 1; end -= PAGE) {
      const page: { readonly index: number; readonly leaf: Uint8Array }[] = [];
      for await (const item of reader.leaves(Math.max(0, end - PAGE), end)) page.push(item);
      for (const { index, leaf } of page.reverse()) if (this.#read(index, leaf)) break;
    }
  }

  /** The first failed audit after each of `before` and `inForce`. Later failures restrict nothing further. */
  failures(): readonly EffectiveRecord[] {
    const to = this.after?.measured.index ?? Infinity;
    const first = [this.before, this.inForce].flatMap((audit) => {
      const from = audit?.measured.index ?? -1;
      const failed = this.#failures.filter(({ index }) => from < index && index < to);
      return failed.sort((a, b) => a.index - b.index).slice(0, 1);
    });
    return first.map(({ index, time }) => ({ index, from: time ?? 0n }));
  }

  restrictions(): readonly EffectiveRecord[] {
    const [from, to] = [this.inForce?.measured.index ?? 0, this.after?.measured.index ?? Infinity];
    return this.#restrictions.filter(({ index }) => from < index && index < to);
  }

  #last(matches: (audit: CertifiedAudit) => boolean): CertifiedAudit | null {
    return this.#certified.findLast(matches) ?? null;
  }

  /** @returns whether this leaf completes the two records of a certified audit */
  #read(index: number, leaf: Uint8Array): boolean {
    const measured = readMeasurementRecord(leaf);
    const issued = readCertificateRecord(leaf);
    const restriction = readRestriction(leaf, index);
    if ((measured ?? issued ?? restriction)?.device !== this.#device) return false;
    this.#newest = Math.max(this.#newest, measured?.sequence ?? 0);
    this.#oldest = Math.min(this.#oldest, measured?.sequence ?? Infinity);
    if (restriction !== null) this.#restrictions.push({ index, from: restriction.from });
    if (measured?.judgement.verdict === 'fail') this.#failures.push({ ...measured, index });
    if (measured?.judgement.verdict === 'pass') this.#passes.set(index, { ...measured, index });
    if (issued !== null) this.#certificates.set(issued.measurement, { ...issued, index });
    const place = issued?.measurement ?? index;
    const [pass, certificate] = [this.#passes.get(place), this.#certificates.get(place)];
    if (pass === undefined || certificate === undefined) return false;
    this.#certified.push({ measured: pass, issued: certificate });
    this.#certified.sort((a, b) => a.measured.sequence - b.measured.sequence);
    return true;
  }
}

const statementOf = ({ issued }: CertifiedAudit): TimeAuditStatement =>
  decodeStatement(readSignedData(issued.der).content);

const earliestOf = (audit: CertifiedAudit): bigint => statementOf(audit).measuredAt.earliest;

/** The first measurement from the time at which the answer is settled, and the restrictions that it counts. */
async function laterRecords(
  reader: LogSource,
  { measured }: CertifiedAudit,
  settled: bigint,
  size: number,
): Promise<readonly EffectiveRecord[]> {
  const { device, standing, index } = measured;
  const end = await firstAt(reader, settled, size);
  if (standing === null)
    return mapSequentially(await restrictionsUntil(reader, device, index, end), readEffectiveRecord(reader));
  const from = { index, restrictions: standing.restrictions };
  const next = await nextMeasurement(reader, device, end, size);
  if (next?.standing == null)
    return mapSequentially(await restrictionsAfter(reader, device, from, end), readEffectiveRecord(reader));
  const to = { index: next.index, restrictions: next.standing.restrictions };
  const restrictions = await restrictionsBetween(reader, device, from, to);
  return [
    ...(await mapSequentially(restrictions, readEffectiveRecord(reader))),
    { index: next.index, from: 0n },
  ];
}

const readEffectiveRecord =
  (reader: LogSource) =>
  async (index: number): Promise<EffectiveRecord> => {
    for await (const { leaf } of reader.leaves(index, index + 1))
      return { index, from: readRestriction(leaf, index)?.from ?? 0n };
    return { index, from: 0n };
  };

/** As many records as fit into a bracket, in log order. Those in effect by the moment take priority over later ones. */
function limitRecords(
  failures: readonly EffectiveRecord[],
  others: readonly EffectiveRecord[],
  { latest }: TaiInterval,
): readonly EffectiveRecord[] {
  const unique = new Map([...failures, ...others].map((record) => [record.index, record]));
  const all = [...unique.values()].sort((a, b) => a.index - b.index);
  const early = all.filter(({ from }) => from <= latest);
  const late = all.filter(({ from }) => from > latest);
  return [...early, ...late].slice(0, MAX_BRACKET_RECORDS).sort((a, b) => a.index - b.index);
}

/** Null if the device has no units, or if their detached body was erased. */
async function readUnits(reader: BracketSource, hash: Uint8Array | null): Promise<SaltedUnits | null> {
  if (hash === null) return null;
  try {
    return await reader.body(hash);
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return null;
    throw error;
  }
}
