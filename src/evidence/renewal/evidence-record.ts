/**
 * Evidence records (RFC 4998): time-stamps over a group of data objects, in which each time-stamp covers the earlier ones. Such a record
 * keeps evidence valid after the original certificates have expired or the algorithms have become weak.
 *
 * A record is a sequence of chains, and a chain is a list of time-stamps with one hash algorithm. A *time-stamp renewal* appends to the last
 * chain, and needs only that chain's tokens. A *hash-tree renewal* begins a new chain, which hashes the data objects and all earlier chains
 * again.
 */

import { concat, equalBytes } from '#base/bytes.js';
import { recordDigest, type ForeignHash, type TokenHash } from '#base/crypto.js';
import { context, DerError, DerReader, encode, integer, octetString, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { foreignHashIds, hashNameOf } from '../token/algorithms.js';
import { listOf } from '../validity/signed.js';
import { readOutsideToken, refusal, type OutsideToken, type Refusal } from './outside-token.js';
import { compareBytes, toDer } from './to-der.js';

export type RecordHash = TokenHash | ForeignHash;

const hashIds: Readonly<Record<RecordHash, string>> = { ...oids, ...foreignHashIds };

export interface ArchiveTimeStamp {
  readonly hash: RecordHash;
  readonly der: Uint8Array;
  /** The contents of the AlgorithmIdentifier of its hash algorithm. */
  readonly algorithm: Uint8Array;
  /** The reduced hash tree. Its first list holds the hashes that the time-stamp protects. */
  readonly lists: readonly (readonly Uint8Array[])[];
  readonly token: OutsideToken;
  readonly tokenDer: Uint8Array;
}

export interface TimeStampChain {
  readonly hash: RecordHash;
  /** At least one. */
  readonly stamps: readonly ArchiveTimeStamp[];
}

export interface EvidenceRecord {
  /** Oldest first; empty before the first time-stamp. */
  readonly chains: readonly TimeStampChain[];
  /** The DER of `cryptoInfos`, in which other programs keep certificates and revocation lists; empty if absent. */
  readonly cryptoInfos: Uint8Array;
}

export const EMPTY_RECORD: EvidenceRecord = { chains: [], cryptoInfos: new Uint8Array(0) };

/** Returns the hash of one data object under any algorithm of the record. */
export type DataObject = (hash: RecordHash) => Uint8Array;

/** Weakest first. */
export const recordHashes = ['sha256', 'sha384', 'sha512'] as const satisfies readonly TokenHash[];

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Unlike `sequence`, this takes more items than a call can have arguments. */
const sequenceOf = (items: readonly Uint8Array[]): Uint8Array => encode(Tag.sequence, concat(items));

const encodeChains = (chains: readonly TimeStampChain[]): Uint8Array =>
  sequenceOf(chains.map(({ stamps }) => sequenceOf(stamps.map(({ der }) => der))));

export function encodeEvidenceRecord({ chains, cryptoInfos }: EvidenceRecord): Uint8Array {
  const algorithms = [...new Set(chains.map(({ hash }) => hash))].map((hash) => sequence(oid(hashIds[hash])));
  return sequence(integer(1), sequenceOf(algorithms), cryptoInfos, encodeChains(chains));
}

/** The record may be sound, but this program cannot verify it. */
class UnsupportedError extends Error {}

/** @param bytes DER or BER @returns the record, or why it cannot be read; never throws */
export function readEvidenceRecord(bytes: Uint8Array): EvidenceRecord | Refusal {
  if (/^\s*<[?\w]/.test(new TextDecoder().decode(bytes.subarray(0, 64))))
    return refusal('unsupported', 'it is XML, and records of RFC 6283 are not read');
  try {
    const record = DerReader.whole(toDer(bytes), Tag.sequence);
    if (record.count() !== 1) throw new UnsupportedError('its version is not 1');
    record.element(Tag.sequence);
    const cryptoInfos = record.optional(context(0, true))?.bytes ?? new Uint8Array(0);
    if (record.nextTag === context(1, true)) throw new UnsupportedError('it is about encrypted data');
    const list = record.into(Tag.sequence);
    record.end();
    const chains = listOf(list, () => readChain(list.into(Tag.sequence)));
    if (chains.length === 0) throw new DerError('it has no time-stamp');
    return { chains, cryptoInfos };
  } catch (error) {
    if (error instanceof UnsupportedError) return refusal('unsupported', error.message);
    if (error instanceof DerError) return refusal('damaged', error.message);
    throw error;
  }
}

function readChain(chain: DerReader): TimeStampChain {
  const stamps = listOf(chain, () => readArchiveTimeStamp(chain.element(Tag.sequence).bytes));
  const hash = stamps[0]?.hash;
  if (hash === undefined) throw new DerError('a chain is empty');
  if (stamps.some((stamp) => stamp.hash !== hash))
    throw new UnsupportedError('a chain has more than one hash algorithm');
  return { hash, stamps };
}

/** @param algorithm the contents of an AlgorithmIdentifier */
function readHash(algorithm: Uint8Array): RecordHash {
  const id = new DerReader(algorithm).oid();
  const hash = hashNameOf(id);
  if (hash === undefined) throw new UnsupportedError(`the hash algorithm ${id} is not known`);
  return hash;
}

function readArchiveTimeStamp(der: Uint8Array): ArchiveTimeStamp {
  const stamp = DerReader.whole(der, Tag.sequence);
  const algorithm = stamp.optional(context(0, true))?.content;
  stamp.optional(context(1, true));
  const tree = stamp.intoOptional(context(2, true));
  const tokenDer = stamp.element(Tag.sequence).bytes;
  stamp.end();
  const token = readOutsideToken(tokenDer);
  if (typeof token === 'string') throw new DerError(token);
  const hash = readHash(token.algorithm);
  if (algorithm !== undefined && readHash(algorithm) !== hash)
    throw new UnsupportedError('a hash tree has another algorithm than its time-stamp');
  const readList = (list: DerReader): readonly Uint8Array[] => listOf(list, () => list.octets());
  const lists = tree === undefined ? [[token.digest]] : listOf(tree, () => readList(tree.into(Tag.sequence)));
  // With values of other lengths, one concatenation could be split into different lists.
  if (lists.some((list) => list.some(({ length }) => length !== token.digest.length)))
    throw new DerError('a hash tree holds a value of the wrong length');
  return { hash, der, algorithm: algorithm ?? token.algorithm, lists, token, tokenDer };
}

// ---- hashing (RFC 4998 §4.3, §5.2) ---------------------------------------------------------------------------------

/** A single value is not hashed again. */
function combine(hash: RecordHash, values: readonly Uint8Array[]): Uint8Array {
  const [first] = values;
  if (first !== undefined && values.length === 1) return first;
  return recordDigest(hash, concat([...values].sort(compareBytes)));
}

/**
 * Whether the hash tree leads to the imprint of the token. Programs differ in whether they hash a single value again, sort a list, and
 * repeat the result of a list in the next one. Under each reading the imprint depends on every value of the first list, so all are sound.
 */
export function isTreeStamped({ hash, lists: [first = [], ...above], token }: ArchiveTimeStamp): boolean {
  const readings: readonly ((values: readonly Uint8Array[]) => Uint8Array)[] = [
    (values) => combine(hash, values),
    (values) => recordDigest(hash, concat([...values].sort(compareBytes))),
    (values) => recordDigest(hash, concat(values)),
  ];
  return readings.some((nodeOf) =>
    [false, true].some((isRepeated) => {
      const parent = (node: Uint8Array, list: readonly Uint8Array[]): Uint8Array =>
        nodeOf(isRepeated && list.some((value) => equalBytes(value, node)) ? list : [node, ...list]);
      return equalBytes(above.reduce(parent, nodeOf(first)), token.digest);
    }),
  );
}

/** Returns the function that gives the values by which a chain may protect a data object. New records get the first. */
export function leafHasher(
  hash: RecordHash,
  earlier: readonly TimeStampChain[],
): (object: DataObject) => readonly [Uint8Array, ...Uint8Array[]] {
  if (earlier.length === 0) return (object) => [object(hash)];
  const chains = recordDigest(hash, encodeChains(earlier));
  // The text of §5.2 puts the object's hash first, and its figure sorts the two. Both have been implemented.
  return (object) => [
    recordDigest(hash, concat([object(hash), chains])),
    combine(hash, [object(hash), chains]),
  ];
}

// ---- renewal -------------------------------------------------------------------------------------------------------

export interface Renewal {
  readonly kind: 'initial' | 'timeStamp' | 'hashTree';
  readonly hash: TokenHash;
  /** What the service has to time-stamp. */
  readonly digest: Uint8Array;
  /** @param token DER @returns the record with this token, unverified @throws DerError */
  readonly complete: (token: Uint8Array) => EvidenceRecord;
}

/** Plans a time-stamp renewal if `hash` is the algorithm of the last chain, and a new chain otherwise. */
export function planRenewal(
  record: EvidenceRecord,
  hash: TokenHash,
  objects: readonly DataObject[],
): Renewal {
  const { chains } = record;
  const last = chains.at(-1);
  const continued = last?.hash === hash ? last.stamps : [];
  const earlier = continued.length === 0 ? chains : chains.slice(0, -1);
  // RFC 4998 requires only the last token of the chain, but BouncyCastle looks for all of them.
  const values =
    continued.length === 0
      ? objects.map(leafHasher(hash, earlier)).map(([value]) => value)
      : continued.map(({ tokenDer }) => recordDigest(hash, tokenDer));
  const list = sequenceOf([...values].sort(compareBytes).map(octetString));
  const tree = values.length === 1 ? [] : [encode(context(2, true), list)];
  // Services write the identifier with or without a NULL parameter, and BouncyCastle requires the same bytes throughout a chain.
  const algorithm = encode(context(0, true), continued[0]?.algorithm ?? oid(oids[hash]));
  return {
    kind: last === undefined ? 'initial' : continued.length === 0 ? 'hashTree' : 'timeStamp',
    hash,
    digest: combine(hash, values),
    complete: (token) => {
      const stamps = [...continued, readArchiveTimeStamp(sequence(algorithm, ...tree, token))];
      return { ...record, chains: [...earlier, { hash, stamps }] };
    },
  };
}
