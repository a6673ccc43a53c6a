/** The directory in which a client keeps its files. Writes run in the background, and each reports its result as an event or an error. */

import { messageOf } from '#base/thrown.js';
import { probeDirectory } from './durable-file.js';
import { SdkError } from '../errors.js';
import type { ClientEvent, VerifiedCertificate, VerdictEvent } from '../core/events.js';
import { type Notice, NoticeInbox } from './notice-inbox.js';
import { CertificateStore } from './certificate-store.js';
import { StopStore } from './stop-store.js';
import { FailureStore, failureOf } from './failure-store.js';
import { FaultStore } from './fault-store.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { TokenJournal } from './token-journal.js';
import type { OpenComparison, TokenEntry, TokenNote } from '../core/tokens/token-entry.js';
import { DirectoryStore } from './directory-store.js';
import { StoreLockHolder } from './store-lock-holder.js';
import type { CheckedOptions } from '../options.js';
import type { Directory } from '../core/directory.js';
import { StoreLock } from './store-lock.js';
import type { Stop } from '../core/interlock.js';
import type { ServedTime } from '../core/disciplined-clock.js';
import { formatUtcOf } from '#base/time/utc-label.js';
import type { NoticeMessage, SessionRequest } from '#platform/wire/messages.js';

export interface StoreListener {
  /** Gets what the client's state machine must know: the result of a write, or that another program uses the store. */
  readonly handle: (event: ClientEvent) => void;
  readonly error: (error: SdkError) => void;
  readonly notice: (notice: Notice) => void;
}

export class ClientStore {
  readonly certificates: CertificateStore;
  readonly #stops: StopStore;
  readonly #failures: FailureStore;
  readonly #faults: FaultStore;
  readonly #journal: TokenJournal;
  readonly #directory: DirectoryStore;
  readonly #inbox: NoticeInbox;
  readonly #lockHolder: StoreLockHolder;
  readonly #listener: StoreListener;
  /** Writes in progress; `close` waits for them. */
  readonly #writing = new Set<Promise<void>>();
  /** False until the files of the last run are read. Before that they may belong to another program. */
  #isRestored = false;
  #hasListedLost = false;
  #unstoredFaults: readonly TokenFault[] | null = null;

  /** @throws SdkError STORE_UNUSABLE if the directory cannot be written */
  constructor(options: CheckedOptions, directory: Directory, listener: StoreListener) {
    const { store, cluster, credential } = options;
    requireWritable(store);
    this.certificates = new CertificateStore(store, options);
    this.#stops = new StopStore(store, cluster);
    this.#failures = new FailureStore(store);
    this.#faults = new FaultStore(store);
    this.#journal = new TokenJournal(store);
    this.#directory = new DirectoryStore(store, directory);
    this.#inbox = new NoticeInbox({ store, cluster, sign: credential.sign, deliver: listener.notice });
    this.#lockHolder = new StoreLockHolder(new StoreLock(store), (other) =>
      listener.handle({ kind: 'storeUser', other }),
    );
    this.#listener = listener;
  }

  /** Resolves when this program holds the lock of the store. */
  lock(): Promise<void> {
    return this.#lockHolder.start();
  }

  /** Hands the state machine what the last run could not put on record. Needs the lock. Never rejects. */
  restore(): Promise<unknown> {
    const restoring = Promise.all([this.#restoreFaults(), this.#restoreJournal()]);
    this.#write(restoring, () => undefined);
    return restoring;
  }

  async #restoreJournal(): Promise<void> {
    const { segments, faults } = await this.#journal.read();
    const [marked, notes, open] = await Promise.all([
      this.#journal.readMarks(segments),
      this.#journal.readNotes(),
      this.#journal.readOpenComparisons(),
    ]);
    this.#listener.handle({ kind: 'journalRead', segments, marked, notes, open });
    for (const fault of faults) this.#listener.error(new SdkError('TOKENS_EXPIRED', fault));
  }

  async #restoreFaults(): Promise<void> {
    try {
      const stored = await this.#faults.read();
      // A client that was closed meanwhile takes no events, and its own faults must not replace these.
      if (this.#unstoredFaults !== null) this.#unstoredFaults = [...stored, ...this.#unstoredFaults];
      for (const fault of stored) this.#listener.handle({ kind: 'tokenFault', fault });
    } catch (cause) {
      const detail = `${this.#faults.file} cannot be read; it named tokens with a wrong time, so tell the operator of the TAA`;
      this.#reportUnusable(detail, { cause });
    }
    this.#isRestored = true;
    if (this.#unstoredFaults !== null) this.storeFaults(this.#unstoredFaults);
  }

  storeFaults(faults: readonly TokenFault[]): void {
    if (!this.#isRestored) {
      this.#unstoredFaults = faults;
      return;
    }
    this.#write(this.#faults.store(faults), (cause) => {
      const detail = `${this.#faults.file} could not be written, so a restart would forget a fault that is not on record`;
      this.#reportUnusable(detail, { cause, retryable: true });
    });
  }

  appendTokens(segment: number, tokens: readonly TokenEntry[], open: readonly OpenComparison[]): void {
    const done = (failure: string | null): void => this.#listener.handle({ kind: 'tokensAppended', failure });
    this.#write(
      this.#journal.append(segment, tokens, open),
      (cause) => done(`${this.#journal.directory} cannot be written: ${messageOf(cause)}`),
      () => done(null),
    );
  }

  noteTokens(note: TokenNote, segment: number, tokens: readonly TokenEntry[]): void {
    this.#write(this.#journal.note(note, segment, tokens), (cause) => {
      const detail = `the comparison of ${tokens.length} tokens could not be stored, so a crash would leave them unconfirmed: ${messageOf(cause)}`;
      this.#reportUnusable(detail, { cause, retryable: true });
    });
  }

  listExpired(tokens: readonly TokenEntry[]): void {
    this.#write(this.#journal.listExpired(tokens), (cause) =>
      this.#reportUnusable(`the tokens that get no record could not be listed: ${messageOf(cause)}`, {
        cause,
      }),
    );
  }

  /** Like `listExpired`, but rejects if that fails. The first call of a run may repeat the last call before a crash. */
  async listLost(tokens: readonly TokenEntry[]): Promise<void> {
    const unlisted = this.#hasListedLost ? tokens : await this.#journal.notListed(tokens);
    this.#hasListedLost = false;
    await this.#journal.listExpired(unlisted);
    this.#hasListedLost = true;
  }

  markTokens(tokens: readonly TokenEntry[]): void {
    this.#write(this.#journal.mark(tokens), (cause) => {
      const detail = `${tokens.length} contradicted tokens could not be marked, so a restart would record them: ${messageOf(cause)}`;
      this.#reportUnusable(detail, { cause });
    });
  }

  clearMarks(): void {
    this.#write(this.#journal.clearMarks(), (cause) =>
      this.#reportUnusable(`the marks of contradicted tokens could not be removed: ${messageOf(cause)}`, {
        cause,
      }),
    );
  }

  /** @param kept resolves when the hashes are stored elsewhere */
  dropTokens(segment: number, kept: Promise<void>): void {
    this.#write(
      kept.then(() => this.#journal.drop(segment)),
      (cause) =>
        this.#reportUnusable(`a file of recorded tokens could not be removed: ${messageOf(cause)}`, {
          cause,
        }),
    );
  }

  /** Waits for all writes, and releases the lock. Never rejects. */
  async close(): Promise<void> {
    // A finished write may start the next one.
    while (this.#writing.size > 0) await Promise.all(this.#writing);
    await this.#journal.close();
    await this.#lockHolder.close();
  }

  readStop(): ReturnType<StopStore['read']> {
    return this.#stops.read();
  }

  storeStop(stop: Stop): void {
    const { order } = stop;
    this.#write(
      this.#stops.store(stop),
      (cause) => this.#listener.handle({ kind: 'stopNotStored', order, cause }),
      () => this.#listener.handle({ kind: 'stopStored', order }),
    );
  }

  clearStop(): void {
    this.#write(this.#stops.clear(), (cause) =>
      this.#reportUnusable(`${this.#stops.file} could not be removed`, { cause }),
    );
  }

  storeCertificate(certificate: VerifiedCertificate): void {
    this.#write(
      this.certificates.store(certificate),
      (cause) => this.#listener.handle({ kind: 'certificateNotStored', certificate, cause }),
      () => this.#listener.handle({ kind: 'certificateStored', certificate }),
    );
  }

  /** Stores a certificate only as evidence: the state machine is not told, so the interlock does not open. Rejects if the write fails. */
  storeMissedCertificate(certificate: VerifiedCertificate): Promise<unknown> {
    const storing = this.certificates.store(certificate);
    this.#write(storing, () => undefined);
    return storing;
  }

  /** Notes the audit if it ended without a certificate. */
  storeFailure(verdict: VerdictEvent, time: ServedTime): void {
    const failure = failureOf(
      verdict,
      time.state === 'unsynchronised' ? new Date().toISOString() : formatUtcOf(time),
    );
    if (failure === null) return;
    this.#write(this.#failures.store(failure), (cause) => {
      const detail = `a failed audit could not be noted in ${this.#failures.directory}: ${String(cause)}`;
      this.#reportUnusable(detail, { cause, retryable: true });
    });
  }

  /** @param acknowledge sends to the node that the notice came from */
  receiveNotice(message: NoticeMessage, acknowledge: (answer: SessionRequest) => void): void {
    this.#write(this.#inbox.received(message, acknowledge), (cause) => {
      const detail = `${this.#inbox.file} could not be written; the notice comes again`;
      this.#reportUnusable(detail, { cause, retryable: true });
    });
  }

  /** A damaged file costs only what was learnt: the first session replaces it. @returns the error to report, if any */
  loadDirectory(): SdkError | null {
    const fault = this.#directory.load();
    if (fault === null) return null;
    const detail = `${this.#directory.file} ${fault}; the client begins with its configured endpoints`;
    return new SdkError('STORE_UNUSABLE', detail, { retryable: true });
  }

  saveDirectory(): void {
    this.#write(this.#directory.save(), (cause) => {
      const detail = `${this.#directory.file} could not be written, so a restart would forget the members`;
      this.#reportUnusable(detail, { cause, retryable: true });
    });
  }

  #write(task: Promise<unknown>, failed: (cause: unknown) => void, done?: () => void): void {
    const writing = task.then(() => done?.(), failed).finally(() => this.#writing.delete(writing));
    this.#writing.add(writing);
  }

  #reportUnusable(detail: string, options: { readonly cause: unknown; readonly retryable?: boolean }): void {
    this.#listener.error(new SdkError('STORE_UNUSABLE', detail, options));
  }
}

function requireWritable(directory: string): void {
  try {
    probeDirectory(directory);
  } catch (cause) {
    // The system's message names the errno and the path.
    const why = messageOf(cause);
    throw new SdkError('STORE_UNUSABLE', `${directory} cannot be written: ${why}`, { cause });
  }
}
