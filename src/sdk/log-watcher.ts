/** Does the I/O for ./core/log-watch.ts, which detects a rewritten TAA log: asks the nodes for proofs, keeps the files, and reports conflicts as errors. */

import { nodeVerifier } from '#base/crypto.js';
import { messageOf } from '#base/thrown.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Connections } from './connections.js';
import type { Directory } from './core/directory.js';
import { LogWatch, viewOf, type LogConflict, type LogView } from './core/log-watch.js';
import { readReceipt } from './core/receipts.js';
import { SdkError } from './errors.js';
import type { CheckedOptions } from './options.js';
import type { RecordCheck } from './records/record-check.js';
import { CertificateStore } from './store/certificate-store.js';
import { LogWatchStore } from './store/log-watch-store.js';
import { NewestCertificate } from './store/newest-certificate.js';

/** Null if the store holds no conflict. Never rejects. */
export async function savedConflictsError(files: LogWatchStore): Promise<SdkError | null> {
  try {
    const { length } = await files.conflicts();
    const detail = `the log of the TAA was rewritten, and ${files.conflictsDirectory} holds the evidence`;
    return length === 0 ? null : new SdkError('LOG_CONFLICT', detail);
  } catch (cause) {
    const detail = `conflicts in the log of the TAA cannot be listed: ${messageOf(cause)}`;
    return new SdkError('STORE_UNUSABLE', detail, { cause });
  }
}

export class LogWatcher {
  readonly watch: LogWatch;
  readonly files: LogWatchStore;
  readonly #options: Pick<CheckedOptions, 'store' | 'trust'>;
  readonly #records: RecordCheck;
  readonly #onError: (error: SdkError) => void;
  /** Writes end in their order. */
  #lastWrite: Promise<void> = Promise.resolve();
  #closed = false;

  constructor(
    options: Pick<CheckedOptions, 'store' | 'trust'>,
    directory: Pick<Directory, 'sites'>,
    connections: Pick<Connections, 'fetchConsistencyProof'>,
    records: RecordCheck,
    onError: (error: SdkError) => void,
  ) {
    this.#records = records;
    this.#options = options;
    this.#onError = onError;
    this.files = new LogWatchStore(options.store);
    this.watch = new LogWatch({
      sites: () => directory.sites,
      prove: (node, sizes, done) =>
        void connections.fetchConsistencyProof(node, ...sizes).then((path) => {
          if (!this.#closed) done(path);
        }),
      baseChanged: (base) => this.#track(this.files.storeBase(base)),
      conflict: (conflict) => {
        this.#track(this.files.storeConflict(conflict), this.#conflictError(conflict));
        void records.logChanged();
      },
      recovered: (last) => {
        const detail = `the TAA was recovered after a loss of records, and its log may lack ${auditOf(last)}`;
        const error = new SdkError('LOG_RECOVERED', detail, { retryable: true });
        this.#track(this.files.storeBeforeRecovery(last), error);
        void records.logChanged();
      },
      unchecked: (base) => {
        const detail = `no node proves that the log of the TAA still contains ${auditOf(base)}`;
        onError(new SdkError('LOG_UNCHECKED', detail, { retryable: true }));
      },
    });
  }

  /** Needs the lock of the store. Never rejects. */
  async restore(): Promise<void> {
    const { store, trust } = this.#options;
    const [base, savedConflict] = await Promise.all([this.files.readBase(), savedConflictsError(this.files)]);
    if (this.#closed) return;
    // `lastCertificate` reports damaged receipts to a program that asks for them.
    const newest = new NewestCertificate(new CertificateStore(store), trust, () => undefined).get();
    this.watch.restore(base && this.#verified(base), newest && viewOf(newest));
    await this.#records.restore(newest?.hasRecordingUnit ? viewOf(newest) : null);
    if (savedConflict !== null) this.#onError(savedConflict);
  }

  /** Waits for the writes. The next run repeats a proof that is under way. */
  close(): Promise<void> {
    this.#closed = true;
    return this.#lastWrite;
  }

  #verified(receipt: Uint8Array): LogView | null {
    try {
      return viewOf(readReceipt(receipt, this.#options.trust, nodeVerifier));
    } catch {
      // A power cut can damage the base. The newest receipt then takes its place.
      return null;
    }
  }

  #conflictError({ reason }: LogConflict): SdkError {
    const detail = `the log of the TAA was rewritten: ${reason}; the evidence is in ${this.files.conflictsDirectory}`;
    return new SdkError('LOG_CONFLICT', detail);
  }

  /** @param finding reported after the write, so that a listener finds the evidence */
  #track(write: Promise<void>, finding?: SdkError): void {
    this.#lastWrite = write
      .catch((cause: unknown) => {
        const detail = `what this TSA has seen of the log could not be stored: ${messageOf(cause)}`;
        this.#onError(new SdkError('STORE_UNUSABLE', detail, { cause, retryable: true }));
      })
      .then(() => finding && this.#onError(finding));
  }
}

const auditOf = ({ sequence, measuredAt }: LogView): string =>
  `audit ${sequence} of ${formatUtc(measuredAt, builtinLeapTable)}`;
