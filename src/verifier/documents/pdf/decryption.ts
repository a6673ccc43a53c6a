/**
 * Decrypts the strings and streams of a PDF that opens without a password (ISO 32000-2 §7.6). What cannot be decrypted, or what viewers
 * decrypt in different ways, is null, and the caller must then conclude nothing from it.
 */

import { concat } from '#base/bytes.js';
import { aesCbc } from '#base/crypto.js';
import { needsPassword, notDecrypted, type PdfError } from './errors.js';
import { fileKeyOf, objectKeyOf } from './file-key.js';
import {
  isDictionary,
  isList,
  isString,
  type Dictionary,
  type Entry,
  type PdfString,
  type Reference,
  type Stream,
  type Value,
} from './objects.js';
import { rc4 } from './rc4.js';

type Resolve = (entry: Entry) => Promise<Value>;

/** Decrypts the successive parts of one string or stream. The padding of AES stays. */
export type Decrypter = (part: Uint8Array) => Uint8Array;

type Cipher = 'identity' | 'rc4' | 'aes128' | 'aes256' | 'unknown';

interface Ciphers {
  readonly strings: Cipher;
  readonly streams: Cipher;
  /** Streams whose `/Type` is a key of this map have another cipher. */
  readonly byType: ReadonlyMap<Value, Cipher>;
}

/** The revisions `/R` of the handler that go with each algorithm `/V`. */
const REVISIONS = new Map<Value, readonly number[]>([
  [1, [2, 3]],
  [2, [2, 3]],
  [4, [4]],
  [5, [5, 6]],
]);

const BLOCK_BYTES = 16;
const isAes = (cipher: Cipher): boolean => cipher === 'aes128' || cipher === 'aes256';

export class Decryption {
  /** Decrypts nothing. */
  static readonly locked = new Decryption(
    { strings: 'unknown', streams: 'unknown', byType: new Map() },
    null,
  );

  readonly #ciphers: Ciphers;
  readonly #key: Uint8Array | null;

  private constructor(ciphers: Ciphers, key: Uint8Array | null) {
    this.#ciphers = ciphers;
    this.#key = key;
  }

  /** @param resolve need not decrypt, because these entries are never encrypted @throws PdfError */
  static async of(trailer: Dictionary, resolve: Resolve): Promise<Decryption> {
    const settings = await resolve(trailer.get('Encrypt'));
    const get = (key: string): Promise<Value> => entryOf(settings, key, resolve);
    const version = await get('V');
    const revision = await get('R');
    const permissions = await get('P');
    const isKnown =
      (await get('Filter')) === 'Standard' &&
      typeof revision === 'number' &&
      typeof permissions === 'number' &&
      REVISIONS.get(version)?.includes(revision) === true;
    const bits = version === 1 ? 40 : version === 2 ? ((await get('Length')) ?? 40) : 128;
    if (!isKnown || typeof bits !== 'number' || bits < 40 || bits > 128 || bits % 8 !== 0)
      return Decryption.locked;
    const ids = await resolve(trailer.get('ID'));
    const encryptsMetadata = (await get('EncryptMetadata')) !== false;
    const key = fileKeyOf({
      revision,
      keyBytes: bits / 8,
      owner: bytesIn(await get('O')),
      user: bytesIn(await get('U')),
      wrappedKey: bytesIn(await get('UE')),
      permissions,
      encryptsMetadata,
      id: bytesIn(isList(ids) ? await resolve(ids[0]) : null),
    });
    return new Decryption(await readCiphers(settings, encryptsMetadata, resolve), key);
  }

  /** Why something could not be decrypted. */
  failure(): PdfError {
    return this.#key === null && this !== Decryption.locked ? needsPassword() : notDecrypted();
  }

  string({ bytes, owner }: PdfString): Uint8Array | null {
    // Many writers leave an empty string as it is.
    return owner === null || bytes.length === 0 ? bytes : this.#whole(this.#ciphers.strings, owner, bytes);
  }

  /** @returns a function that takes all data of the stream, removes the padding too, and throws `failure()` in place of null */
  async wholeDecrypter(stream: Stream, resolve: Resolve): Promise<(data: Uint8Array) => Uint8Array> {
    const cipher = await this.#cipherOf(stream, resolve);
    return (data) => {
      const plain = this.#whole(cipher, stream.owner, data);
      if (plain === null) throw this.failure();
      return plain;
    };
  }

  /** For a stream of any length. Each part must consist of whole blocks of 16 bytes, unless it is the last. */
  async decrypter(stream: Stream, resolve: Resolve): Promise<Decrypter | null> {
    return this.#decrypter(await this.#cipherOf(stream, resolve), stream.owner, stream.end - stream.start);
  }

  async #cipherOf({ dictionary }: Stream, resolve: Resolve): Promise<Cipher> {
    const listOf = async (key: string): Promise<readonly Value[]> => {
      const value = await resolve(dictionary.get(key));
      return isList(value) ? value : [value];
    };
    for (const [i, filter] of (await listOf('Filter')).entries()) {
      if ((await resolve(filter)) !== 'Crypt') continue;
      const name = await entryOf(await resolve((await listOf('DecodeParms'))[i]), 'Name', resolve);
      // Some viewers take every filter of a single stream for the identity.
      return (name ?? 'Identity') === 'Identity' ? 'identity' : 'unknown';
    }
    return this.#ciphers.byType.get(await resolve(dictionary.get('Type'))) ?? this.#ciphers.streams;
  }

  #whole(cipher: Cipher, owner: Reference, bytes: Uint8Array): Uint8Array | null {
    const plain = this.#decrypter(cipher, owner, bytes.length)?.(bytes) ?? null;
    return plain !== null && isAes(cipher) ? withoutPadding(plain) : plain;
  }

  #decrypter(cipher: Cipher, owner: Reference, length: number): Decrypter | null {
    if (cipher === 'identity') return (part) => part;
    if (cipher === 'unknown' || this.#key === null) return null;
    const key = cipher === 'aes256' ? this.#key : objectKeyOf(this.#key, owner, isAes(cipher));
    if (cipher === 'rc4') return rc4(key);
    return length % BLOCK_BYTES === 0 && length >= 2 * BLOCK_BYTES ? aesDecrypter(key) : null;
  }
}

const bytesIn = (value: Value): Uint8Array => (isString(value) ? value.bytes : new Uint8Array(0));

const entryOf = (dictionary: Value, key: string, resolve: Resolve): Promise<Value> =>
  resolve(isDictionary(dictionary) ? dictionary.get(key) : null);

/** From `/V 4` on, crypt filters name the ciphers (§7.6.6). */
async function readCiphers(settings: Value, encryptsMetadata: boolean, resolve: Resolve): Promise<Ciphers> {
  const get = (key: string, dictionary = settings): Promise<Value> => entryOf(dictionary, key, resolve);
  const version = await get('V');
  const cipherOf = async (name: Value): Promise<Cipher> => {
    if (version === 1 || version === 2) return 'rc4';
    if (name === null || name === 'Identity') return 'identity';
    const method = typeof name === 'string' ? await get('CFM', await get(name, await get('CF'))) : null;
    if (version === 5) return method === 'AESV3' ? 'aes256' : 'unknown';
    return method === 'AESV2' ? 'aes128' : method === 'V2' ? 'rc4' : 'unknown';
  };
  const strings = await cipherOf(await get('StrF'));
  const streams = await cipherOf(await get('StmF'));
  const attachments = await cipherOf((await get('EFF')) ?? (await get('StmF')));
  const byType = new Map<Value, Cipher>([
    ['XRef', 'identity'],
    ['Metadata', encryptsMetadata ? streams : 'identity'],
    ['EmbeddedFile', attachments === streams ? streams : 'unknown'],
  ]);
  return { strings, streams, byType };
}

/** The first block is the initialisation vector, and the last block of each part is that of the next part. */
function aesDecrypter(key: Uint8Array): Decrypter {
  let lastBlock: Uint8Array = new Uint8Array(0);
  return (part) => {
    const blocks = concat([lastBlock, part]);
    lastBlock = blocks.subarray(-BLOCK_BYTES);
    return aesCbc('decrypt', key, blocks.subarray(0, BLOCK_BYTES), blocks.subarray(BLOCK_BYTES));
  };
}

/** RFC 8018 §6.2.1. */
function withoutPadding(plain: Uint8Array): Uint8Array | null {
  const count = plain.at(-1) ?? 0;
  const isPadded =
    count >= 1 && count <= BLOCK_BYTES && plain.subarray(-count).every((byte) => byte === count);
  return isPadded ? plain.subarray(0, -count) : null;
}
