/**
 * Stores verified certificates with their receipts, one file each, never deleted:
 * `certificates/<device>/<year>/<month>/<sequence>.receipt`, by the UTC date of the measurement. A file is the receipt bundle as received,
 * so `taactl cert verify` and other verifiers can read it. Optionally the certificate (`<sequence>.p7m`) and its chain (`<sequence>.pem`)
 * are written beside it for OpenSSL.
 */

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { messageOf } from '#base/thrown.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { utcParts } from '#base/time/utc-label.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { opensslFiles } from '#evidence/openssl-files.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import type { VerifiedCertificate } from '../core/events.js';
import { TEMPORARY_SUFFIX } from '#platform/files/atomic-file.js';
import { isMissing, writeDurably } from './durable-file.js';
import { SdkError } from '../errors.js';

const SUFFIX = '.receipt';
/** Digits of a sequence number in a file name, so that names sort like numbers. */
const DIGITS = 10;

/** The file in which the store keeps the receipt of one audit. */
export interface StoredReceipt {
  /** Path of the file. */
  readonly file: string;
  /** Opaque id of the audited device, as the name of its directory. */
  readonly device: string;
  /** Sequence number of the audit. */
  readonly sequence: number;
}

/** The certificates in the `store` of `ConnectOptions`; can also be read while no client runs. */
export class CertificateStore {
  readonly directory: string;
  readonly #opensslFiles: boolean;
  /** Writes run in order, so that no certificate is durable before an earlier one and a crash leaves no gap. */
  #last: Promise<unknown> = Promise.resolve();

  /**
   * @param store the directory that `connect` was given
   * @param options `opensslFiles` as in `ConnectOptions`; applies to the certificates that this object stores
   */
  constructor(store: string, options: { readonly opensslFiles?: boolean } = {}) {
    this.directory = join(store, 'certificates');
    this.#opensslFiles = options.opensslFiles ?? false;
  }

  /** Resolves with the path of the file once it is durable. Storing a certificate again changes nothing. */
  store(certificate: VerifiedCertificate): Promise<string> {
    const next = this.#last.then(() => this.#write(certificate));
    this.#last = next.catch(() => undefined);
    return next;
  }

  async #write(certificate: VerifiedCertificate): Promise<string> {
    const { year, month } = utcParts(certificate.measuredAt, builtinLeapTable);
    const yyyy = year.toString().padStart(4, '0');
    const mm = month.toString().padStart(2, '0');
    const name = fileName(certificate.sequence);
    const file = join(this.directory, directoryName(certificate.device), yyyy, mm, name);
    try {
      await this.#keepReplaced(file, certificate.receipt);
      // Write the receipt last: its presence marks the certificate as stored. After an earlier crash it is stored or fetched again.
      if (this.#opensslFiles) await writeForOpenssl(file.slice(0, -SUFFIX.length), certificate.receipt);
      await writeDurably(file, certificate.receipt);
    } catch (cause) {
      // The system's message names the errno, but often no path, and a TSA has more than one disk.
      const why = messageOf(cause);
      throw new Error(`${this.directory} cannot be written: ${why}`, { cause });
    }
    return file;
  }

  /**
   * Saves a different receipt that is about to be overwritten. After a recovery under state machine version 5 or 6 a sequence number can be
   * reused, and the old receipt is then the only proof of an audit whose records are lost.
   */
  async #keepReplaced(file: string, receipt: Uint8Array): Promise<void> {
    if (!existsSync(file)) return;
    const earlier = await readFile(file);
    const [was, is] = [earlier, receipt].map((bytes) =>
      hexOf(sha256(orNull(() => decodeReceipt(bytes).certificate) ?? bytes)),
    );
    if (was === is) return;
    const name = `${relative(this.directory, file).slice(0, -SUFFIX.length)}-${was?.slice(0, 16)}${SUFFIX}`;
    await writeDurably(join(this.directory, '..', 'replaced', name), earlier);
  }

  /**
   * All complete receipts, device by device, oldest first. The directories are read as the iteration proceeds.
   * @throws SdkError STORE_UNUSABLE when one of them cannot be read
   */
  *list(): Generator<StoredReceipt> {
    for (const device of this.#devices()) {
      for (const file of this.#filesOf(device)) {
        const sequence = Number(/(\d+)\.receipt$/.exec(file)?.[1]);
        if (Number.isSafeInteger(sequence)) yield { file, device, sequence };
      }
    }
  }

  /**
   * The files of each device, newest first. Listed lazily: ten years of audits are millions of files.
   * @throws SdkError as `list`
   */
  newestFirst(): readonly Iterable<string>[] {
    return this.#devices().map((device) => this.#filesOf(device, (names) => names.reverse()));
  }

  /**
   * Whether the certificate is stored; looks only into the last two months that have any.
   * @throws SdkError as `list`
   */
  has(device: string, sequence: number): boolean {
    const directory = join(this.directory, directoryName(device));
    const months = listDirectory(directory)
      .slice(-2)
      .flatMap((year) => listDirectory(join(directory, year)).map((month) => join(directory, year, month)));
    return months.slice(-2).some((month) => existsSync(join(month, fileName(sequence))));
  }

  /** @param file as `list` gives it */
  read(file: string): Uint8Array {
    return new Uint8Array(readFileSync(file));
  }

  /** Skips `lost+found`, which exists if the store has its own volume, and which only root may read. */
  #devices(): string[] {
    return listDirectory(this.directory).filter((name) => name !== 'lost+found');
  }

  *#filesOf(device: string, inOrder = (names: string[]): string[] => names): Generator<string> {
    for (const year of inOrder(listDirectory(join(this.directory, device)))) {
      for (const month of inOrder(listDirectory(join(this.directory, device, year)))) {
        const directory = join(this.directory, device, year, month);
        for (const name of inOrder(listDirectory(directory)))
          if (name.endsWith(SUFFIX)) yield join(directory, name);
      }
    }
  }
}

async function writeForOpenssl(base: string, receipt: Uint8Array): Promise<void> {
  const { certificate, chain } = opensslFiles(decodeReceipt(receipt).certificate);
  await writeDurably(`${base}.p7m`, certificate);
  await writeDurably(`${base}.pem`, bytesOf(chain));
}

const fileName = (sequence: number): string => `${sequence.toString().padStart(DIGITS, '0')}${SUFFIX}`;

/** A device id comes from a node, so an id that could escape the directory is encoded in hexadecimal. */
const directoryName = (device: string): string =>
  /^[A-Za-z0-9][A-Za-z0-9_-]*$/.test(device) ? device : `x.${hexOf(bytesOf(device))}`;

const isNoDirectory = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'ENOTDIR';

/** Lists a directory in sorted order, without hidden or unfinished files. Empty if the path is missing or is a file. @throws SdkError */
export function listDirectory(directory: string): string[] {
  try {
    return readdirSync(directory)
      .filter((name) => !name.startsWith('.') && !name.endsWith(TEMPORARY_SUFFIX))
      .sort();
  } catch (error) {
    if (isMissing(error) || isNoDirectory(error)) return [];
    throw new SdkError('STORE_UNUSABLE', `the store cannot be read: ${String(error)}`, { cause: error });
  }
}
