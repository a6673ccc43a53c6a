/**
 * Builds the evidence about a moment from the log, for `taactl check`, `taactl cert get` and the console. The bracket
 * (src/evidence/moment/bracket.ts) and its supplement hold the last audit that a device passed before the moment, the first one after it, and
 * the records between them. A token of a recording unit also gets its list file.
 *
 * A verifier concludes that a bracket was made for another moment if it holds records that this file would not choose
 * (src/evidence/moment/objections/own-bracket.ts). So any change to the choice of records must follow the rules there.
 */

import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { constantContentKey, contentKey, remembering } from '#base/caches/remember.js';
import type { TaiInterval } from '#base/time/types.js';
import { taiOf, type UtcMoment } from '#evidence/moment/question/leap-seconds.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import { encodeBracket, MAX_BRACKET_RECEIPTS, MAX_BRACKET_RECORDS } from '#evidence/moment/bracket.js';
import { settlesAt } from '#evidence/moment/issuing.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import {
  encodeSupplement,
  MAX_SUPPLEMENT_LISTS,
  MAX_SUPPLEMENT_RECEIPTS,
  MAX_SUPPLEMENT_RECORDS,
} from '#evidence/moment/supplement.js';
import type { SaltedUnits } from '#evidence/moment/units.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { isStampSignedBy } from '#evidence/token/response.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  BracketSearch,
  findSettlement,
  statementIn,
  type DatedLeaf,
  type FoundAudit,
  type FoundDeviceState,
} from './bracket-search.js';
import { memoize } from './cached-log.js';
import { decodeLeaf, DeviceSearch } from './device-search.js';
import { restrictionsAfter, restrictionsBetween, restrictionsUntil } from './late-restrictions.js';
import { checkpointFields, checkpointIn, fetchProvenLeaf } from './leaf-proof.js';
import { receiptUnder, witnessedCheckpoint } from './receipt.js';
import { TokenListFinder } from './lists/token-lists.js';
import type { Log, FetchedCheckpoint } from '../../cluster-client/log/log.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';

export interface MomentFiles {
  readonly bracket: Uint8Array;
  /** Null if the bracket holds everything. */
  readonly supplement: Uint8Array | null;
  /** The list file; null without a token, or if the device had no recording unit. */
  readonly tokens: Uint8Array | null;
  /** Whether the records name all devices that shared the device's units at the moment, as from state machine version 8 on. */
  readonly namesGroup: boolean;
}

export interface BracketOptions {
  /** The token whose moment it is. Of audits by token, those of its unit are then chosen. */
  readonly token?: TimeStampToken | null;
  readonly verifier?: SignatureVerifier;
  /** The number of the device's last audit, if known; the search ends there. */
  readonly lastSequence?: number;
}

/** The records that the search for one moment has chosen. Tokens between the same two audits mostly choose the same records. */
interface Selection {
  readonly main: readonly FoundAudit[];
  readonly further: readonly FoundAudit[];
  /** The leaves of the records beside the audits. */
  readonly indexes: readonly number[];
  readonly units: readonly (Uint8Array | null)[];
  readonly moment: TaiInterval;
}

/** The first search may show only that a leap second was announced, and the second that it took place. */
const MAX_SEARCHES = 3;
/** The brackets that are kept for later tokens. */
const MAX_BRACKETS = 64;
/** The search for a bracket reads about eight records. */
const MAX_RECORDS = 8 * MAX_BRACKETS;

/** Builds the brackets of one device from one log. Each moment gets its own search, but what the searches share is decoded and proven once. */
export class BracketBuilder {
  readonly lists: TokenListFinder;
  readonly #log: Log;
  readonly #device: string;
  readonly #decode = remembering(decodeLeaf, constantContentKey, MAX_RECORDS);
  readonly #readStatement = remembering(statementIn, constantContentKey, MAX_BRACKETS);
  readonly #readNote = remembering(readCheckpoint, constantContentKey, 1);
  readonly #prove = memoize(
    (published: FetchedCheckpoint, selection: Selection) => prove(this.#log, published, selection),
    keyOfSelection,
    MAX_BRACKETS,
  );

  constructor(log: Log, device: string) {
    this.#log = log;
    this.#device = device;
    this.lists = new TokenListFinder(log, device);
  }

  /** @throws RpcError NOT_FOUND if the log says nothing of the device; ProofError if the node's answer does not verify; SearchCutShort */
  async momentFiles(when: TaiInterval | UtcMoment, options: BracketOptions = {}): Promise<MomentFiles> {
    const log = this.#log;
    const size = await log.size();
    const found = await this.#locate(when, size, options);
    const { moment, deviceStates } = found;
    const [main, further] = selectAudits(found);
    const audits = [...main, ...further].map(({ records }) => records);
    const later = await laterRecords(log, this.#newSearch(), found, size);
    const indexes = [...new Set([...recordsAround(found), ...later])];
    if (audits.length + indexes.length === 0)
      throw new RpcError('NOT_FOUND', `the log holds no audit of ${this.#device} around that time`);
    const published = await witnessedCheckpoint(
      log,
      Math.max(...indexes, ...audits.map(({ issued }) => issued.index)) + 1,
      audits.map(({ measured }) => measured.node),
      this.#readNote,
    );
    return {
      ...(await this.#prove(published, { main, further, indexes, units: unitHashes(found), moment })),
      tokens: options.token && found.hasRecordingUnit ? await this.lists.fileOf(options.token) : null,
      namesGroup: deviceStates.findLast(({ time }) => time <= moment.earliest)?.changes != null,
    };
  }

  #newSearch(): DeviceSearch {
    return new DeviceSearch(this.#log, this.#device, this.#decode);
  }

  /** The TAI − UTC offset of a moment is known only from the audits around it, so the search is repeated if they shift the moment. */
  async #locate(
    when: TaiInterval | UtcMoment,
    size: number,
    { token = null, verifier = nodeVerifier, lastSequence = Infinity }: BracketOptions,
  ): Promise<BracketSearch> {
    const isSigner = token && signerTest(token, verifier);
    let moment = 'read' in when ? when.read : when;
    for (let search = 1; ; search++) {
      const found = new BracketSearch(this.#device, moment, isSigner, this.#readStatement);
      await found.read(this.#newSearch(), await this.#log.firstAt(moment.earliest, size), size, lastSequence);
      const statements = found.audits.map(({ statement }) => statement);
      const stated = 'read' in when ? taiOf(when, statements) : when;
      const isSame = stated.earliest === moment.earliest && stated.latest === moment.latest;
      if (isSame || search === MAX_SEARCHES) return found;
      moment = stated;
    }
  }
}

/** The files for one moment alone. @throws as `BracketBuilder.momentFiles` */
export const momentFilesFromLog = (
  log: Log,
  device: string,
  when: TaiInterval | UtcMoment,
  options?: BracketOptions,
): Promise<MomentFiles> => new BracketBuilder(log, device).momentFiles(when, options);

/** Names everything on which the result of `prove` depends. The checkpoint fixes the contents of the leaves. */
function keyOfSelection({ note, members }: FetchedCheckpoint, selection: Selection): string {
  const { main, further, indexes, units, moment } = selection;
  const leavesOf = (audits: readonly FoundAudit[]) =>
    audits.map(({ records }) => [records.measured.index, records.issued.index]);
  // The moment decides only which records give way if the files have no room for all.
  const isCrowded = indexes.length > Math.min(MAX_BRACKET_RECORDS, MAX_SUPPLEMENT_RECORDS);
  const chosen = [leavesOf(main), leavesOf(further), indexes, units, isCrowded ? moment.latest : null];
  return contentKey(encode([note, members, ...chosen]));
}

/** Fetches and verifies the proofs of the selected records under one checkpoint, and writes the two files. */
async function prove(
  reader: Log,
  published: FetchedCheckpoint,
  { main, further, indexes, units: hashes, moment }: Selection,
): Promise<Pick<MomentFiles, 'bracket' | 'supplement'>> {
  const checkpoint = checkpointIn(published.note);
  const proof = checkpointFields(published);
  const receipts = await mapSequentially([...main, ...further], ({ records }) =>
    receiptUnder(reader, published, records),
  );
  const leaves = await mapSequentially(indexes, (index) => fetchProvenLeaf(reader, index, checkpoint));
  const [records, furtherRecords] = divideRecords(leaves, moment);
  const [units = null, ...lists] = await mapSequentially(hashes, (hash) => readUnits(reader, hash));
  const rest = {
    receipts: receipts.slice(main.length),
    records: furtherRecords,
    units: lists.filter((list) => list !== null),
  };
  return {
    bracket: encodeBracket({ ...proof, receipts: receipts.slice(0, main.length), records, units }),
    supplement: Object.values(rest).every(({ length }) => length === 0)
      ? null
      : encodeSupplement({ ...proof, ...rest }),
  };
}

/** Verifies the signature once for each key. */
function signerTest(token: TimeStampToken, verifier: SignatureVerifier): (key: Uint8Array) => boolean {
  const results = new Map<string, boolean>();
  return (key) => {
    const name = hexOf(key);
    const isSigner = results.get(name) ?? isStampSignedBy(token, key, verifier);
    results.set(name, isSigner);
    return isSigner;
  };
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

const leafOf = (audit: FoundAudit | null): number | undefined => audit?.records.measured.index;

/** The leaves of the first and the last audit that matter. Without such an audit, that end is open. */
const spanOf = ({ nearest, chosen }: BracketSearch): readonly [first: number, last: number] => [
  Math.min(leafOf(nearest.inForce) ?? -1, leafOf(chosen.before) ?? Infinity),
  leafOf(chosen.after) ?? Infinity,
];

/** The audits of the bracket, and the others between them, which go into the supplement. */
function selectAudits(found: BracketSearch): readonly [readonly FoundAudit[], readonly FoundAudit[]] {
  const [first, last] = spanOf(found);
  const { before, after } = found.chosen;
  const all = found.audits.filter(
    ({ records: { measured } }) => first <= measured.index && measured.index <= last,
  );
  const main = new Set([all[0], before, after].filter((audit) => audit != null));
  // A free place goes to the audit that extends the lease furthest.
  const leaseEnd = before === null ? 0n : before.measured.earliest + before.statement.lease;
  const renewal = all.findLast((audit) => !main.has(audit) && audit.issued <= leaseEnd);
  if (renewal !== undefined && main.size < MAX_BRACKET_RECEIPTS) main.add(renewal);
  return [
    all.filter((audit) => main.has(audit)),
    all.filter((audit) => !main.has(audit)).slice(0, MAX_SUPPLEMENT_RECEIPTS),
  ];
}

/** The leaves of the records between those audits that the answer needs. */
function recordsAround(found: BracketSearch): readonly number[] {
  const { moment, nearest, chosen } = found;
  const [first, last] = spanOf(found);
  const inSpan = (leaves: readonly number[]): readonly number[] =>
    leaves.filter((leaf) => first < leaf && leaf < last);
  // Only the first failure after an audit restricts anything.
  const failed = inSpan(found.failures).toSorted((a, b) => a - b);
  const failures = [nearest.inForce, nearest.before, chosen.before].map((audit) =>
    failed.find((leaf) => leaf > (leafOf(audit) ?? -1)),
  );
  const deviceStates = found.deviceStates.filter(({ changes }) => changes !== null);
  const earlier = deviceStates.filter(({ time }) => time <= moment.earliest);
  const later = deviceStates.filter(({ time }) => time >= moment.latest);
  const isChange = (deviceState: FoundDeviceState): boolean => deviceState.isChange;
  const needed = [
    earlier.findLast(isChange),
    ...deviceStates.filter(({ time }) => moment.earliest < time && time < moment.latest).filter(isChange),
    later.find(isChange),
    // Without an audit on one side, other records show how the device stood there.
    nearest.inForce === null ? earlier.at(-1) : undefined,
    ...(nearest.after === null ? [later[0], later.find(({ lapse }) => lapse !== null)] : []),
  ];
  const acknowledgements = deviceStates.some(({ group }) => group.length > 0) ? found.acknowledgements : [];
  const leaves = [
    ...failures,
    ...found.restrictions,
    ...[...acknowledgements, ...needed, ...datingRecords(found)].map((record) => record?.leaf),
  ];
  return inSpan(leaves.filter((leaf) => leaf !== undefined));
}

/** For each undated restriction, the device's first record with a later time. A No needs one from before the moment. */
function datingRecords({
  undated,
  acknowledgements,
  deviceStates,
  moment,
}: BracketSearch): readonly DatedLeaf[] {
  if (undated.length === 0) return [];
  const candidates = [...acknowledgements, ...deviceStates]
    .filter(({ time }) => time <= moment.earliest)
    .sort((a, b) => a.leaf - b.leaf);
  return undated.flatMap(
    (restriction) =>
      candidates.find(({ leaf, time }) => leaf > restriction.leaf && time > restriction.time) ?? [],
  );
}

/** The leaves of the record that settles the answer, and of the restrictions that it counts. */
async function laterRecords(
  reader: Log,
  search: DeviceSearch,
  { moment, chosen, audits }: BracketSearch,
  size: number,
): Promise<readonly number[]> {
  const { before, after, inForce } = chosen;
  // An audit by token counts from its measurement, whenever its certificate came.
  const isByToken = before?.tokenAudit != null;
  const first = isByToken
    ? before
    : (inForce ?? audits.find(({ issued }) => issued <= moment.latest) ?? null);
  if (first === null) return [];
  const { standing: history, index } = first.records.measured;
  const end = await reader.firstAt(settlesAt(moment, isByToken ? (after?.measured ?? null) : null), size);
  if (history === null) return restrictionsUntil(search, index, end);
  const from = { index, restrictions: history.restrictions };
  const settlement = await findSettlement(search, end, size);
  if (settlement === null) return restrictionsAfter(search, from, end);
  const to = { index: settlement.leaf, restrictions: settlement.restrictions };
  return [...(await restrictionsBetween(search, from, to)), settlement.leaf];
}

/** The records of the bracket and those of the supplement, each in log order. Restrictions after the moment come last if there is no room. */
function divideRecords(
  leaves: readonly ProvenLeaf[],
  { latest }: TaiInterval,
): readonly [readonly ProvenLeaf[], readonly ProvenLeaf[]] {
  const ranked = leaves
    .map((record) => {
      const restriction = readRestriction(record.leaf, record.index);
      const fitsBracket = (restriction ?? readMeasurementRecord(record.leaf)) !== null;
      return { record, fitsBracket, isLater: restriction !== null && restriction.from > latest };
    })
    .sort((a, b) => Number(a.isLater) - Number(b.isLater) || a.record.index - b.record.index);
  const main = ranked.filter(({ fitsBracket }) => fitsBracket).slice(0, MAX_BRACKET_RECORDS);
  const further = ranked.filter((one) => !main.includes(one)).slice(0, MAX_SUPPLEMENT_RECORDS);
  const inOrder = (some: typeof ranked) => some.map(({ record }) => record).sort((a, b) => a.index - b.index);
  return [inOrder(main), inOrder(further)];
}

/** The hash of the units that the audit before the moment names, and then those of the other lists that counted during the moment. */
function unitHashes({
  chosen,
  nearest,
  deviceStates,
  moment,
}: BracketSearch): readonly (Uint8Array | null)[] {
  const start = deviceStates.findLastIndex(({ time }) => time <= moment.earliest);
  const during = deviceStates.filter(
    ({ time, changes }, i) => i >= start && time <= moment.latest && changes !== null,
  );
  const ofAudits = [chosen, nearest].map(({ before }) => before?.records.measured.standing);
  const hashes = [...ofAudits, ...during].map((history) => history?.units ?? null);
  return [...new Map(hashes.map((hash) => [hash && hexOf(hash), hash])).values()].slice(
    0,
    1 + MAX_SUPPLEMENT_LISTS,
  );
}

/** Null if the device has no units, or if their detached body was erased. */
const readUnits = async (reader: Log, hash: Uint8Array | null): Promise<SaltedUnits | null> =>
  hash && (await reader.body(hash).catch(nullIfNotFound));
