/**
 * Makes *gap proofs*: ordinary proof files for the recorded tokens in the gaps of the public evidence (./gaps.ts). The TAA has never seen
 * these tokens, but needs only their hashes, which the token lists hold. A token's exact time is unknown, so each token gets the brackets for
 * the whole period of its list.
 *
 * Brackets show offsets and the reasons for stops, which a TSA has not agreed to publish. Gap proofs are therefore for that TSA alone.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { commonOf } from '#state-machine/records/index.js';
import { taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import type { VerifiedEvidence } from '#evidence/coverage/file.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { readDeviceState } from '#evidence/moment/device-state.js';
import { encodeStamps, MAX_FILES_OF_STAMP, MAX_STAMPS } from '#evidence/proof/file.js';
import { CONFIRMED_MARK, hashCount, tokenListIn, type TokenListRecord } from '#evidence/token-lists.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { memoize } from '../evidence/cached-log.js';
import { SearchCutShort } from '../evidence/device-search.js';
import { checkpointFields, checkpointIn, fetchProvenLeaf } from '../evidence/leaf-proof.js';
import type { EvidenceSource } from '../evidence/source.js';
import { spanOfList, touchesGap } from './gaps.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { findRecords, type Log, type FetchedCheckpoint } from '../../cluster-client/log/log.js';

/** A check reads the whole file for each token in it, so a file ends far below the limit of the format. */
const FULL_FILE_BYTES = 1 << 21;
/** Leaves room for a list file under the anchor of each service. */
const MAX_BRACKETS_OF_LIST = MAX_FILES_OF_STAMP - 32;
const LISTS_PER_PAGE = 256;

export interface GapProofRequest {
  readonly log: Log;
  readonly source: EvidenceSource;
  /** Null if the TSA has no public evidence, so that all its lists are in a gap. */
  readonly evidence: VerifiedEvidence | null;
  /** The final doubts file of each device of this subscriber. No proof holds anything about another device. */
  readonly doubts: ReadonlyMap<string, Uint8Array>;
  /** No further list is begun once the proofs take this much. */
  readonly maxBytes: number;
}

export interface GapProofCounts {
  /** The tokens that got a proof. */
  readonly tokens: number;
  /** The tokens whose list spans more audits than a proof can hold, or whose audits a node did not find in time. */
  readonly skippedTokens: number;
  /** Null unless `maxBytes` was reached. The lists that were recorded until this time then have no proofs. */
  readonly missingUntil: TaiNs | null;
}

/** Begins with the newest list, so that the days before the public evidence come last. @throws RpcError; ProofError */
export async function makeGapProofs(
  request: GapProofRequest,
  write: (proof: Uint8Array) => Promise<void>,
): Promise<GapProofCounts> {
  const { log, source, evidence, maxBytes } = request;
  const published = await log.checkpoint();
  const counts = { tokens: 0, skippedTokens: 0, missingUntil: null as TaiNs | null };
  const sourceOf = memoize((device: string) =>
    device === source.device ? Promise.resolve(source) : source.ofDevice(device),
  );
  const writer = new ProofWriter(write);
  for await (const { index, list } of newestListsFirst(log, source.device, published.size)) {
    const span = spanOfList(list);
    if (span === null || (evidence !== null && !touchesGap(evidence, span))) continue;
    if (writer.bytes >= maxBytes) {
      counts.missingUntil = taiNs(list.time);
      break;
    }
    const files = await filesOfGroup(request, sourceOf, span);
    counts[files === null ? 'skippedTokens' : 'tokens'] += list.count;
    if (files !== null)
      await writer.add(hashesIn(list), [...files, ...(await listFilesOf(request, published, index))]);
  }
  await writer.flush();
  return counts;
}

async function* newestListsFirst(
  log: Log,
  device: string,
  size: number,
): AsyncGenerator<{ readonly index: number; readonly list: TokenListRecord }> {
  for (let end = size; end > 0;) {
    const query = { filter: { type: 'tokenList', device }, end, limit: LISTS_PER_PAGE, newest: true };
    const page = await findRecords(scanning(log, WHOLE_LOG), query);
    for (const { index, leaf } of page.toReversed()) {
      const list = tokenListIn(recordOf(leaf));
      if (list !== null) yield { index, list };
    }
    end = page[0]?.index ?? 0;
  }
}

const hashesIn = (list: TokenListRecord): readonly string[] =>
  Array.from({ length: hashCount(list) }, (_, i) =>
    list.hashes.subarray(i * HASH_BYTES, (i + 1) * HASH_BYTES),
  )
    .filter((hash) => !equalBytes(hash, CONFIRMED_MARK))
    .map((hash) => hexOf(hash));

async function listFilesOf(
  { log, source }: GapProofRequest,
  published: FetchedCheckpoint,
  index: number,
): Promise<readonly Uint8Array[]> {
  const records = [await fetchProvenLeaf(log, index, checkpointIn(published.note))];
  const file = { ...checkpointFields(published), device: source.device, records };
  const anchored = await source.listAnchors.underEachService(file);
  return (anchored.length > 0 ? anchored : [file]).map(encodeTokenListsFile);
}

/** A host may record the tokens of a unit that is registered only for its partner, and then the group answers. Null if files are missing. */
async function filesOfGroup(
  { source, doubts }: GapProofRequest,
  sourceOf: EvidenceSource['ofDevice'],
  span: TaiInterval,
): Promise<readonly Uint8Array[] | null> {
  const group = new Set([source.device]);
  const files = [] as Uint8Array[];
  for (const device of group) {
    const member = await sourceOf(device);
    const doubtsFile = doubts.get(device);
    if (member === null || doubtsFile === undefined) continue;
    const brackets = await bracketsDuring(member, span);
    if (brackets === null || files.push(...brackets, doubtsFile) > MAX_BRACKETS_OF_LIST) return null;
    // The record that settles the answer names the partners of two days later.
    for (const record of recordsIn(brackets).filter((one) => (commonOf(one).time ?? 0n) <= span.latest))
      for (const partner of readDeviceState(record, 0)?.group ?? []) group.add(partner);
  }
  return files;
}

/**
 * The files for both ends of the span, and for the instant after each record between them. One bracket for the whole span would lack what
 * only a shorter moment needs, such as the failure after an audit in the middle. Null if the files cannot all be had.
 */
async function bracketsDuring(
  source: EvidenceSource,
  { earliest, latest }: TaiInterval,
): Promise<readonly Uint8Array[] | null> {
  const files: Uint8Array[] = [];
  try {
    for (let at = earliest; files.length <= MAX_BRACKETS_OF_LIST;) {
      const { bracket, supplement } = await source.momentFiles({ earliest: at, latest: at });
      const found = supplement === null ? [bracket] : [bracket, supplement];
      files.push(...found.filter((one) => !files.some((known) => equalBytes(known, one))));
      if (at === latest) return files;
      at = nextInstant(found, at, latest);
    }
  } catch (error) {
    const isOfThisList =
      error instanceof SearchCutShort || (error instanceof RpcError && error.reason === 'NOT_FOUND');
    if (!isOfThisList) throw error;
  }
  return null;
}

const recordsIn = (files: readonly Uint8Array[]): readonly CborMap[] =>
  files
    .map(openMomentFile)
    .flatMap(({ receipts, excerpt }) => [
      ...receipts.map(decodeReceipt).flatMap(({ measurement, issuance }) => [measurement, issuance]),
      ...(excerpt?.records ?? []),
    ])
    .flatMap(({ leaf }) => recordOf(leaf) ?? []);

const nextInstant = (files: readonly Uint8Array[], after: TaiNs, last: TaiNs): TaiNs =>
  recordsIn(files)
    .map((record) => taiNs((commonOf(record).time ?? 0n) + 1n))
    .reduce((next, time) => (after < time && time < next ? time : next), last);

/** Fills one proof file after the other. Neighbouring lists share most of their parts. */
class ProofWriter {
  readonly #write: (proof: Uint8Array) => Promise<void>;
  readonly #stamps = new Map<string, readonly Uint8Array[]>();
  /** By their digests. */
  readonly #parts = new Map<string, Uint8Array>();
  #pendingBytes = 0;
  #writtenBytes = 0;

  constructor(write: (proof: Uint8Array) => Promise<void>) {
    this.#write = write;
  }

  get bytes(): number {
    return this.#writtenBytes + this.#pendingBytes;
  }

  async add(hashes: readonly string[], files: readonly Uint8Array[]): Promise<void> {
    // A hash is listed again after a crash, and either list may be the one that counts.
    const earlier = (hash: string): readonly Uint8Array[] => this.#stamps.get(hash) ?? [];
    const isFull =
      this.#pendingBytes >= FULL_FILE_BYTES ||
      this.#stamps.size + hashes.length > MAX_STAMPS ||
      hashes.some((hash) => earlier(hash).length + files.length > MAX_FILES_OF_STAMP);
    if (isFull) await this.flush();
    const parts = files.map((file) => this.#shared(file));
    for (const hash of hashes) this.#stamps.set(hash, [...earlier(hash), ...parts]);
  }

  async flush(): Promise<void> {
    if (this.#stamps.size === 0) return;
    const proof = encodeStamps(this.#stamps);
    await this.#write(proof);
    this.#writtenBytes += proof.length;
    this.#pendingBytes = 0;
    this.#stamps.clear();
    this.#parts.clear();
  }

  #shared(file: Uint8Array): Uint8Array {
    const digest = hexOf(sha256(file));
    const known = this.#parts.get(digest);
    if (known !== undefined) return known;
    this.#parts.set(digest, file);
    this.#pendingBytes += file.length;
    return file;
  }
}
