/**
 * Builds list files (src/evidence/moment/list-file.ts) from the log. A list file proves that a token is on record. `taactl check` and
 * `taactl cert get` need the file of one token, and `taactl coverage publish` needs the file of one hour.
 */

import { commonOf, recordAs } from '#state-machine/records/index.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { encode } from '#base/cbor.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { NS_PER_S } from '#base/time/types.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { hasFeature, introducesFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { Checkpoint } from '#evidence/log/checkpoint.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { MAX_NOTE_BYTES } from '#evidence/log/note.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import {
  encodeTokenListsFile,
  MAX_TOKEN_LISTS_BYTES,
  periodOfHour,
  readProvenLists,
  verifyTokenLists,
  type VerifiedTokenLists,
} from '#evidence/moment/list-file.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import {
  CERTIFYING_FOR,
  certifyingAfter,
  delayStart,
  windowStart,
  type Certifying,
} from '#evidence/token-lists.js';
import type { ListAnchors } from './anchored-lists.js';
import { ListScans, MAX_LISTS_OF_TOKEN } from './list-scans.js';
import { checkpointFields, checkpointIn, fetchProvenLeaf, requireProven } from '../leaf-proof.js';
import { indexOrScan } from '../../scanning.js';
import {
  findRecords,
  timeAt,
  type Log,
  type RecordSearch,
  type TokenSearch,
  type FetchedCheckpoint,
} from '../../../cluster-client/log/log.js';

/** Covers leap seconds that this program does not know. */
const MARGIN = 3n * NS_PER_S;

/** Finds the lists of one device that hold a token: through the index of the log, or else by a scan. */
export class TokenListFinder {
  readonly #log: Log;
  readonly #device: string;
  readonly #scans: ListScans;
  readonly #read = remembering(
    (published: FetchedCheckpoint) => ({
      checkpoint: checkpointIn(published.note),
      fields: checkpointFields(published),
    }),
    ({ note, members }) => contentKey(encode([note, members])),
    1,
  );

  constructor(log: Log, device: string) {
    this.#log = log;
    this.#device = device;
    this.#scans = new ListScans(log, device);
  }

  /** Names the tokens whose lists may be sought next, so that one scan can serve them all. */
  expect(tokens: readonly TimeStampToken[]): void {
    this.#scans.expect(tokens.flatMap((token) => searchOfToken(token) ?? []));
  }

  /** The list file with the published lists that hold the token; it is empty if there is none. @throws RpcError; ProofError; SearchCutShort */
  async fileOf(token: TimeStampToken): Promise<Uint8Array> {
    const { checkpoint, fields } = this.#read(await this.#log.checkpoint());
    const records = await this.recordsOf(token, checkpoint);
    return encodeTokenListsFile({ ...fields, device: this.#device, token: tokenHash(token), records });
  }

  /** The same lists, proven under this checkpoint. @throws as `fileOf` */
  async recordsOf(token: TimeStampToken, checkpoint: Checkpoint): Promise<readonly ProvenLeaf[]> {
    const end = checkpoint.size;
    const tokens = searchOfToken(token);
    if (tokens === null) return [];
    const filter = { type: 'tokenList', device: this.#device };
    const search = { filter, tokens, end };
    return indexOrScan(
      this.#log,
      async () => {
        const lists = await findRecords(this.#log, search);
        return lists.slice(0, MAX_LISTS_OF_TOKEN).map((entry) => requireProven(entry, checkpoint));
      },
      async () => {
        const lists: ProvenLeaf[] = [];
        for (const index of await this.#scans.leavesOf(tokens, end))
          lists.push(await fetchProvenLeaf(this.#log, index, checkpoint));
        return lists;
      },
    );
  }
}

/**
 * Makes a function that finds and verifies the lists of a token. Each checkpoint is verified once, and each list is proved against that
 * checkpoint. The function gives null for a checkpoint that does not verify, or for a record that is no list of the device. It throws what
 * `TokenListFinder` throws, such as a ProofError for a wrong proof.
 */
export function verifiedListsFinder(
  trust: BundleTrust,
  verifier: SignatureVerifier,
): (log: Log, device: string, token: TimeStampToken) => Promise<VerifiedTokenLists | null> {
  const verify = (published: FetchedCheckpoint) => ({
    checkpoint: checkpointIn(published.note),
    empty: verifyTokenLists({ ...checkpointFields(published), device: '', records: [] }, trust, verifier),
  });
  const verified = new WeakMap<FetchedCheckpoint, ReturnType<typeof verify>>();
  return async (log, device, token) => {
    const published = await log.checkpoint();
    const { checkpoint, empty } = verified.get(published) ?? verify(published);
    verified.set(published, { checkpoint, empty });
    if (!empty.ok) return null;
    const records = await new TokenListFinder(log, device).recordsOf(token, checkpoint);
    const file = readProvenLists({ ...empty, device, token: tokenHash(token), records }, empty.signedAt);
    return file.ok ? file : null;
  };
}

/** Null if the token claims a time that no list can have. */
export function searchOfToken(token: TimeStampToken): TokenSearch | null {
  const genTime = token.made.earliest + token.accuracy;
  const from = genTime - MARGIN;
  const to = genTime + MARGIN;
  return from <= 0n || to !== BigInt.asIntN(64, to) ? null : { from, to, hash: tokenHash(token) };
}

/** The `since` of a list of the device that is recorded right after `end` leaves. No later list has an earlier one. @throws RpcError */
export async function windowStartAfter(
  log: Log,
  genesis: Genesis,
  device: string,
  end: number,
): Promise<bigint> {
  const now = await timeAt(log, end - 1);
  const certifiedAt = (await findCertificate(log, { start: 0, end, newest: true }, device))?.time ?? 0n;
  // Outages can only move the other bound back, so there is usually no need to look for them.
  const withoutDelay = windowStart(certifiedAt, [], now);
  if (windowStart(certifiedAt, undefined, now) === withoutDelay) return withoutDelay;
  return windowStart(certifiedAt, await certifyingInLog(log, genesis, end, now), now);
}

/** Walks back through the certificates of all devices, and skips those that lie between two others of the same hour. */
async function certifyingInLog(
  log: Log,
  genesis: Genesis,
  end: number,
  now: bigint,
): Promise<Certifying | undefined> {
  const raises = await findRecords(log, { filter: { type: 'versionRaised' }, end });
  const raise = raises.find(({ leaf }) =>
    introducesFeature(recordAs('versionRaised', recordOf(leaf))?.version, 'outageGrace'),
  );
  const start = hasFeature(genesis.stateMachineVersion ?? 1, 'outageGrace') ? 0 : (raise?.index ?? end);
  const times: bigint[] = [];
  let found = await findCertificate(log, { start, end, newest: true });
  while (found !== null) {
    times.unshift(found.time);
    if (delayStart(times.reduce<Certifying>(certifyingAfter, []), now) > 0n) break;
    const hourBefore = Math.max(start, await log.firstAt(found.time - CERTIFYING_FOR, end));
    found =
      (await findCertificate(log, { start: hourBefore, end: found.index, newest: false })) ??
      (await findCertificate(log, { start, end: hourBefore, newest: true }));
  }
  return times.reduce<Certifying | undefined>(certifyingAfter, undefined);
}

async function findCertificate(
  log: Log,
  range: Pick<RecordSearch, 'start' | 'end' | 'newest'>,
  device?: string,
): Promise<{ readonly index: number; readonly time: bigint } | null> {
  const [found] = await findRecords(log, { filter: { type: 'certificate', device }, ...range, limit: 1 });
  return found === undefined ? null : { index: found.index, time: commonOf(recordOf(found.leaf)).time ?? 0n };
}

/** Room for the encoding of a leaf, and for a path in a tree of any real size. */
const PROOF_BYTES = 48 * HASH_BYTES;

/**
 * The lists are proved under an anchor, if there is one by now.
 * @param published a checkpoint from after the hour was settled
 * @param service the only one whose anchors count
 * @returns null if the lists do not fit into one file
 * @throws RpcError; ProofError
 */
export async function listFileOfHour(
  log: Log,
  device: string,
  hour: number,
  published: FetchedCheckpoint,
  anchors: ListAnchors,
  service?: string,
): Promise<Uint8Array | null> {
  const room = MAX_TOKEN_LISTS_BYTES - MAX_NOTE_BYTES - published.members.length;
  const listsUnder = (tree: Checkpoint) => listsOfHour(log, device, hour, tree, room);
  const records = await listsUnder(checkpointIn(published.note));
  if (records === null) return null;
  const file = { ...checkpointFields(published), device, hour, records };
  return encodeTokenListsFile(
    await anchors.underOne(file, periodOfHour(hour), async (tree) => (await listsUnder(tree)) ?? [], service),
  );
}

/** Null if they take more than `room` bytes. */
async function listsOfHour(
  log: Log,
  device: string,
  hour: number,
  checkpoint: Checkpoint,
  room: number,
): Promise<readonly ProvenLeaf[] | null> {
  const { earliest: from, latest: to } = periodOfHour(hour);
  const search = {
    filter: { type: 'tokenList', device },
    tokens: { from, to },
    end: checkpoint.size,
    limit: Infinity,
    newest: false,
  };
  const records: ProvenLeaf[] = [];
  let bytes = 0;
  for (let start: number | null = 0; start !== null;) {
    const { entries, next } = await log.findPage({ ...search, start });
    for (const entry of entries) {
      bytes += entry.leaf.length + PROOF_BYTES;
      if (bytes > room) return null;
      records.push(requireProven(entry, checkpoint));
    }
    start = next;
  }
  return records;
}
