/**
 * The user's cache of the files that `taactl check` downloads. The cache is not trusted: every file is verified again when it is read.
 *
 *   indexes/HASH                       the index of the address with this hash
 *   crls/HASH                          the CRL, OCSP response or issuer's certificate at the address with this hash
 *   revocations/HASH                   the list that revokes the certificate with this hash
 *   FINGERPRINT/genesis
 *   FINGERPRINT/DEVICE.evidence
 *   FINGERPRINT/lists/DEVICE.HOUR.tokens
 *   FINGERPRINT/doubts/HASH.HASH       the doubts files that no later one continues, by device and contents
 *   unfinished/                        the files that are being written
 *
 * Several checks may share the cache without a lock. Each file is replaced in one step. A doubts file is named by its contents, so it is
 * never replaced, and is removed only after a file that continues it has been written.
 */

import { randomUUID } from 'node:crypto';
import { readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { orNull, type CborReader } from '#base/cbor-reader.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { messageOf } from '#base/thrown.js';
import { DAY_MS, taiNs, type TaiNs } from '#base/time/types.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { MAX_EVIDENCE_BYTES } from '#evidence/coverage/file.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import { isListName } from '#evidence/published/names.js';
import { doubtsFilesToKeep, type KeptDoubts } from '#evidence/published/versions.js';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';

/** A file as a server gave it. */
export interface Copy {
  readonly bytes: Uint8Array;
  readonly etag?: string | undefined;
  /** The ETag counts only for this URL. */
  readonly url: string;
  readonly fetchedAt: TaiNs;
}

const COPY_LIMITS = { maxBytes: 2 * MAX_EVIDENCE_BYTES, maxDepth: 2 };

const digestOf = (bytes: Uint8Array): string => hexOf(sha256(bytes));

/** Paths in the cache. All names must be safe, as those of `readIndex` and `maxBytesOfPublished` are. */
export const places = {
  index: (address: string): string => join('indexes', digestOf(bytesOf(address))),
  crl: (address: string): string => join('crls', digestOf(bytesOf(address))),
  revocation: (certificate: string): string => join('revocations', digestOf(bytesOf(certificate))),
  genesis: (fingerprint: string): string => join(fingerprint, 'genesis'),
  evidence: (fingerprint: string, device: string): string => join(fingerprint, `${device}.evidence`),
  list: (fingerprint: string, name: string): string => join(fingerprint, 'lists', name),
} as const;

const doubtsFolderOf = (fingerprint: string): string => join(fingerprint, 'doubts');
/** The id of a device is only signed text, so its hash stands for it. */
const prefixOf = (device: string): string => `${digestOf(bytesOf(device)).slice(0, 16)}.`;
const DOUBTS_NAME = /^[\da-f]{16}\.[\da-f]{64}$/;
const UNFINISHED = 'unfinished';

/** A list that a power cut has damaged is fetched again, and a sync for each of a year's lists would take longer than their download. */
const needsSync = (place: string): boolean => !isListName(basename(place));

/** No method rejects: a check that has the server needs no cache. */
export class EvidenceCache {
  readonly #folder: string | null;
  #fault: string | null = null;

  /** @param folder null if the user has no place for a cache */
  constructor(folder: string | null) {
    this.#folder = folder;
  }

  get folder(): string | null {
    return this.#folder;
  }

  /** Why a file could not be kept; null if all could. */
  get fault(): string | null {
    return this.#fault;
  }

  /** Null if there is none, or it is damaged. */
  async read(place: string): Promise<Copy | null> {
    const file = await this.#read(place).catch(() => null);
    return file && orNull(() => decodeFile(file, 'copy', readCopy, COPY_LIMITS));
  }

  async write(place: string, { bytes, url, fetchedAt, etag }: Copy): Promise<void> {
    await this.#write(place, encode({ v: 1, bytes, url, fetchedAt, etag }));
  }

  /** Removes what killed checks have left. A younger file may belong to a check that still runs. */
  async removeLeftovers(): Promise<void> {
    for (const name of await this.#list(UNFINISHED)) {
      const path = this.#pathOf(join(UNFINISHED, name));
      const found = await stat(path).catch(() => null);
      const isOld = found !== null && found.mtimeMs < performance.timeOrigin - DAY_MS;
      if (isOld) await rm(path).catch(() => undefined);
    }
  }

  /** The kept doubts files of a TAA, unverified. */
  async doubtsOf(fingerprint: string): Promise<readonly Uint8Array[]> {
    return [...(await this.#readDoubts(fingerprint, '')).values()];
  }

  /** Adds a doubts file, and removes those of its device that are continued or damaged. */
  async keepDoubts(fingerprint: string, trust: BundleTrust, { device, bytes }: KeptDoubts): Promise<void> {
    const name = prefixOf(device) + digestOf(bytes);
    if (!(await this.#write(join(doubtsFolderOf(fingerprint), name), bytes))) return;
    const files = await this.#readDoubts(fingerprint, prefixOf(device));
    const verified = [...files.values()].flatMap((file) => {
      const doubts = verifyDoubts(file, trust, nodeVerifier);
      return doubts.ok ? { ...doubts, bytes: file } : [];
    });
    const kept = new Set(doubtsFilesToKeep(verified));
    for (const [place, file] of files)
      if (!kept.has(file)) await rm(this.#pathOf(place), { force: true }).catch(() => undefined);
  }

  /** By their places. The order is that of their names, so that of two equal files all checks keep the same one. */
  async #readDoubts(fingerprint: string, prefix: string): Promise<ReadonlyMap<string, Uint8Array>> {
    const folder = doubtsFolderOf(fingerprint);
    const list = async (): Promise<readonly string[]> =>
      (await this.#list(folder)).filter((name) => DOUBTS_NAME.test(name) && name.startsWith(prefix)).sort();
    const names = await list();
    const files = new Map<string, Uint8Array>();
    for (const name of names) {
      const file = await this.#read(join(folder, name)).catch(() => null);
      if (file !== null) files.set(join(folder, name), file);
      // Another check has removed the file for a later one, which the first listing may lack.
      else if (!(await list()).includes(name)) return this.#readDoubts(fingerprint, prefix);
    }
    return files;
  }

  async #list(place: string): Promise<readonly string[]> {
    try {
      return await readdir(this.#pathOf(place));
    } catch {
      return [];
    }
  }

  async #read(place: string): Promise<Uint8Array> {
    const { buffer, byteOffset, length } = await readFile(this.#pathOf(place));
    return new Uint8Array(buffer, byteOffset, length);
  }

  /** @returns whether the file is kept */
  async #write(place: string, bytes: Uint8Array): Promise<boolean> {
    try {
      await this.#replace(place, bytes);
      return true;
    } catch (error) {
      this.#fault ??= messageOf(error);
      return false;
    }
  }

  async #replace(place: string, bytes: Uint8Array): Promise<void> {
    const path = this.#pathOf(place);
    // Two checks must not write into one temporary file.
    const own = this.#pathOf(join(UNFINISHED, randomUUID()));
    await makeDirectory(dirname(own));
    await makeDirectory(dirname(path));
    try {
      await writeFile(own, bytes, { flag: 'wx', mode: 0o600, flush: needsSync(place) });
      await rename(own, path);
    } catch (error) {
      await rm(own, { force: true }).catch(() => undefined);
      throw error;
    }
    if (needsSync(place)) await syncDirectory(dirname(path));
  }

  #pathOf(place: string): string {
    if (this.#folder === null) throw new Error('this account has no home directory of its own');
    return join(this.#folder, place);
  }
}

function readCopy(reader: CborReader): Copy {
  reader.version(1);
  // Copies of earlier releases have this key.
  reader.optionalText('lastModified');
  return {
    bytes: reader.bytes('bytes'),
    url: reader.text('url'),
    fetchedAt: taiNs(reader.int64('fetchedAt')),
    etag: reader.optionalText('etag'),
  };
}
