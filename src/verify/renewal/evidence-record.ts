/**
 * Evidence records (RFC 4998): time-stamps over a group of data objects, each of which covers those before it. They keep evidence valid
 * after the certificates and algorithms that it was made with have aged.
 *
 * A record is a sequence of chains, and a chain is a list of time-stamps with one hash algorithm. A *time-stamp renewal* appends to the last
 * chain, and needs only its tokens. A *hash-tree renewal* begins a new chain, which hashes the data objects and all earlier chains again.
 */

import { concat, equalBytes } from '../../base/bytes.js';
import { tokenDigest, type TokenHash } from '../../base/crypto.js';
import {
  context,
  DerError,
  DerReader,
  encode,
  integer,
  octetString,
  oid,
  sequence,
  Tag,
} from '../../base/der.js';
import { oids } from '../../base/oids.js';
import { tokenHashes } from '../token/algorithms.js';
import { listOf, readOutsideToken, type OutsideToken } from './outside-token.js';
import { compareBytes, toDer } from './to-der.js';

export interface ArchiveTimeStamp {
  readonly der: Uint8Array;
  /** The contents of the AlgorithmIdentifier of its hash algorithm. */
  readonly algorithm: Uint8Array;
  /** The reduced hash tree. Its first list holds the hashes that the time-stamp protects. */
  readonly lists: readonly (readonly Uint8Array[])[];
  readonly token: OutsideToken;
  readonly tokenDer: Uint8Array;
}

export interface TimeStampChain {
  readonly hash: TokenHash;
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
export type DataObject = (hash: TokenHash) => Uint8Array;

/** Weakest first. */
export const recordHashes = ['sha256', 'sha384', 'sha512'] as const satisfies readonly TokenHash[];

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Unlike `sequence`, this takes more items than a call can have arguments. */
const sequenceOf = (items: readonly Uint8Array[]): Uint8Array => encode(Tag.sequence, concat(items));

const encodeChains = (chains: readonly TimeStampChain[]): Uint8Array =>
  sequenceOf(chains.map(({ stamps }) => sequenceOf(stamps.map(({ der }) => der))));

export function encodeEvidenceRecord({ chains, cryptoInfos }: EvidenceRecord): Uint8Array {
  const algorithms = [...new Set(chains.map(({ hash }) => hash))].map((hash) => sequence(oid(oids[hash])));
  return sequence(integer(1), sequenceOf(algorithms), cryptoInfos, encodeChains(chains));
}

/** @param bytes DER or BER @returns the record, or a clause that says why it cannot be read; never throws */
export function readEvidenceRecord(bytes: Uint8Array): EvidenceRecord | string {
  try {
    const record = DerReader.whole(toDer(bytes), Tag.sequence);
    if (record.count() !== 1) throw new DerError('its version is not 1');
    record.element(Tag.sequence);
    const cryptoInfos = record.optional(context(0, true))?.bytes ?? new Uint8Array(0);
    if (record.nextTag === context(1, true)) throw new DerError('it is about encrypted data');
    const list = record.into(Tag.sequence);
    record.end();
    const chains = listOf(list, () => readChain(list.into(Tag.sequence)));
    if (chains.length === 0) throw new DerError('it has no time-stamp');
    return { chains, cryptoInfos };
  } catch (error) {
    if (error instanceof DerError) return error.message;
    throw error;
  }
}

function readChain(chain: DerReader): TimeStampChain {
  const stamps = listOf(chain, () => readArchiveTimeStamp(chain.element(Tag.sequence).bytes));
  const hash = stamps[0]?.token.hash;
  if (hash === undefined || stamps.some(({ token }) => token.hash !== hash))
    throw new DerError('a chain is empty, or has more than one hash algorithm');
  return { hash, stamps };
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
  if (algorithm !== undefined && tokenHashes[new DerReader(algorithm).oid()] !== token.hash)
    throw new DerError('a hash tree has another algorithm than its time-stamp');
  const readList = (list: DerReader): readonly Uint8Array[] => listOf(list, () => list.octets());
  const lists = tree === undefined ? [[token.digest]] : listOf(tree, () => readList(tree.into(Tag.sequence)));
  // With values of other lengths, one concatenation could be split into different lists.
  if (lists.some((list) => list.some(({ length }) => length !== token.digest.length)))
    throw new DerError('a hash tree holds a value of the wrong length');
  return { der, algorithm: algorithm ?? token.algorithm, lists, token, tokenDer };
}

// ---- hashing (RFC 4998 §4.3, §5.2) ---------------------------------------------------------------------------------

/** A single value is not hashed again. */
function combine(hash: TokenHash, values: readonly Uint8Array[]): Uint8Array {
  const [first] = values;
  if (first !== undefined && values.length === 1) return first;
  return tokenDigest(hash, concat([...values].sort(compareBytes)));
}

/** Whether the hash tree leads to the imprint of the token. */
export function isTreeStamped({ lists: [first = [], ...above], token }: ArchiveTimeStamp): boolean {
  const root = above.reduce((node, list) => combine(token.hash, [node, ...list]), combine(token.hash, first));
  return equalBytes(root, token.digest);
}

/** Returns the function that gives the value by which a chain protects a data object. */
export function leafHasher(
  hash: TokenHash,
  earlier: readonly TimeStampChain[],
): (object: DataObject) => Uint8Array {
  if (earlier.length === 0) return (object) => object(hash);
  const chains = tokenDigest(hash, encodeChains(earlier));
  // The text of §5.2 puts the object's hash first, and its figure sorts the two. Other implementations follow the text.
  return (object) => tokenDigest(hash, concat([object(hash), chains]));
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
      ? objects.map(leafHasher(hash, earlier))
      : continued.map(({ tokenDer }) => tokenDigest(hash, tokenDer));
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
