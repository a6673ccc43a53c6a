/**
 * The I/O shell around the client's state machine (core/session.ts): it carries out effects on connections and files, feeds in timer ticks
 * and messages, and emits events to the program. It makes no decisions.
 */

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { nodeVerifier } from '../base/crypto.js';
import { cachingVerifier } from '../base/signature-cache.js';
import { expiryWarning } from '../verify/certificate-expiry.js';
import { isIssuedUnder } from '../verify/roots.js';
import { CertificateStore } from './certificate-store.js';
import { Directory, type Endpoint } from './core/directory.js';
import { DirectoryStore } from './directory-store.js';
import { probeDirectory } from './durable-file.js';
import { FailureStore, failureOf } from './failure-store.js';
import { DisciplinedClock, type ServedTime } from './core/disciplined-clock.js';
import type {
  ClientEffect,
  ClientEvent,
  ClientNotification,
  ClientPorts,
  Connection,
  ErrorNotification,
  OwnReading,
  VerdictEvent,
  VerifiedCertificate,
} from './core/events.js';
import type { LocalClocks, Permission, Stop } from './core/interlock.js';
import { readReceiptOf, subscriberIn, verifyClaim } from './core/receipts.js';
import { ClientSession } from './core/session.js';
import { OwnClock } from './own-clock.js';
import { SdkError, sdkErrorCode } from './errors.js';
import { monotonicNow, readLocalClocks } from './local-clocks.js';
import { Listeners, type ClientState, type Listener, type TsaClientEvents } from './listeners.js';
import { MissedCertificates } from './missed-certificates.js';
import { NewestCertificate } from './newest-certificate.js';
import type { NodeChannel, SessionStream } from './node-channel.js';
import { NoticeInbox } from './notice-inbox.js';
import { FIRST_SURVEY_MS, NodePool } from './node-pool.js';
import { checkOptions, type CheckedOptions, type ConnectOptions } from './options.js';
import { waitForPermission } from './permission-wait.js';
import { fetchReport, type Report } from './reports.js';
import { StoreLockHolder } from './store-lock-holder.js';
import { StopStore } from './stop-store.js';
import { StoreLock } from './store-lock.js';
import { TICK_MS, everyTick } from './ticks.js';
import { parseHostPort } from '../wire/host-port.js';
import type { MembersMessage, NoticeMessage, SessionRequest } from '../wire/messages.js';
import { NS_PER_MS, durNs, DAY_MS, type DurNs } from '../time/types.js';
import { formatUtcOf } from '../time/utc-label.js';

/**
 * Interval of surveys, which ask the other nodes for their round trip and whether they can certify. The first comes at a random time in the
 * second interval, and later pauses double. So surveys do not delay the first audits when hundreds of TSAs start together.
 */
const SURVEY_MS = 60_000;
const LONGEST_SURVEY_MS = 8 * SURVEY_MS;

/** Shared by the clients of a program. */
const verifier = cachingVerifier(nodeVerifier);

/** The connection of one TSA to the cluster, made by `connect`: its time, its audits, and whether it may issue. */
export class TsaClient {
  readonly #options: CheckedOptions;
  readonly #session: ClientSession;
  readonly #clock: DisciplinedClock;
  readonly #directory: Directory;
  readonly #directoryStore: DirectoryStore;
  readonly #nodes: NodePool;
  readonly #streams = new Map<number, SessionStream>();
  readonly #stops: StopStore;
  readonly #certificates: CertificateStore;
  readonly #failures: FailureStore;
  readonly #missed: MissedCertificates;
  readonly #lockHolder: StoreLockHolder;
  readonly #newest: NewestCertificate;
  readonly #inbox: NoticeInbox;
  readonly #listeners = new Listeners();
  readonly #emitError = (error: SdkError): void => this.#listeners.emit('error', error);
  readonly #timers: NodeJS.Timeout[] = [];
  #nextSurvey: NodeJS.Timeout | undefined;
  #stopTicks: () => void = () => undefined;
  /** Ticks since the last one that was passed to the state machine. */
  #ticks = 0;
  #connection: Connection = { kind: 'disconnected' };
  /** The last error since the interlock was open: usually the reason why it is closed. */
  #lastError: ErrorNotification | null = null;
  #closed = false;
  readonly #ended = new AbortController();
  /** Reports are fetched one at a time, because two requests may write the same file. */
  #lastReport: Promise<unknown> = Promise.resolve();
  #closing: Promise<void> | null = null;
  /** Writes in progress; `close` waits for them. */
  readonly #writing = new Set<Promise<void>>();

  /** Use `connect`. @throws SdkError for options that cannot work */
  constructor(given: ConnectOptions) {
    const options = checkOptions(given);
    this.#options = options;
    makeStore(options.store);
    this.#stops = new StopStore(options.store, options.cluster);
    this.#certificates = new CertificateStore(options.store, options);
    this.#failures = new FailureStore(options.store);
    this.#newest = new NewestCertificate(this.#certificates, options.trust, this.#emitError);
    this.#missed = new MissedCertificates({
      store: this.#certificates,
      fetch: (device, sequence) => this.#fetchReceipt(device, sequence),
      keep: (receipt, device, sequence) => this.#storeMissed(receipt, device, sequence),
    });
    this.#inbox = new NoticeInbox({
      store: options.store,
      cluster: options.cluster,
      sign: options.credential.sign,
      tell: (notice) => this.#listeners.emit('notice', notice),
    });
    this.#lockHolder = new StoreLockHolder(new StoreLock(options.store), (other) =>
      this.#handle({ kind: 'storeUser', other }),
    );
    this.#directory = new Directory({ ...options, verifier, isAddress });
    this.#directoryStore = new DirectoryStore(options.store, this.#directory);
    this.#loadDirectory();
    this.#clock = new DisciplinedClock(options.rateErrorPpb);
    this.#session = new ClientSession(
      {
        cluster: options.cluster,
        software: options.software,
        nodes: this.#directory.nodes,
        auditEvery: options.auditEvery,
        hasOwnClock: options.clock !== null,
        cadence: durNs(BigInt(TICK_MS) * NS_PER_MS),
      },
      this.#ports(),
      this.#clock,
      this.#stops.read(),
    );
    this.#nodes = new NodePool(options, this.#directory, (event) => {
      if (!this.#closed) this.#handle(event);
    });
    // The first check is deferred, so that the program can add its listeners.
    this.#timers.push(setTimeout(this.#warnOfExpiry, 0), setInterval(this.#warnOfExpiry, DAY_MS));
    this.#timers.push(setTimeout(this.#warnOfOwnRoot, 0), setInterval(this.#warnOfOwnRoot, DAY_MS));
    void this.#start();
  }

  /**
   * Returns distributed time. The true time lies in [earliest, latest]. `best` never goes back unless the state was `unsynchronised` in
   * between, as it is until a node has answered. Returns at once and never throws.
   */
  now(): ServedTime {
    return this.#clock.now(monotonicNow());
  }

  /**
   * Call it right before each time-stamp is signed, and do not cache the answer: a stop order, a failed audit or a clock jump
   * ends the permission long before `until`. Returns at once.
   * @throws InterlockClosedError with code, reason and remedy: nothing may be issued
   */
  assertMayIssue(): Permission {
    return this.#session.assertMayIssue();
  }

  /** Returns the status of the interlock and the connection without throwing, e.g. for status pages. */
  state(): ClientState {
    const connection: Connection = this.#closed ? { kind: 'disconnected' } : this.#connection;
    return { interlock: this.#session.interlock.status(readLocalClocks()), connection };
  }

  /** How far the policy lets the TSA's clock be from UTC(NICT), in nanoseconds; null until the time has been learned. */
  limit(): DurNs | null {
    return this.#session.limit;
  }

  /** The nodes that this client connects to: the configured and the learnt ones, without those that were removed from the cluster. */
  endpoints(): readonly Endpoint[] {
    return this.#directory.endpoints;
  }

  /**
   * The newest certificate of this run or, before the first, the newest one in the store that verifies; null if there is none. The
   * first call may read the store.
   */
  lastCertificate(): VerifiedCertificate | null {
    return this.#newest.get();
  }

  /**
   * Waits until the interlock is open, for example at the start of the program.
   * @param timeoutMs in milliseconds; 0, the default, waits without a limit
   * @throws SdkError NOT_PERMITTED_IN_TIME, which says what keeps the interlock closed; at once if the client is closed
   */
  permitted(timeoutMs = 0): Promise<Permission> {
    const waited = {
      listeners: this.#listeners,
      interlock: () => this.state().interlock,
      lastError: () => (this.#lastError === null ? null : errorOf(this.#lastError)),
    };
    return waitForPermission(waited, timeoutMs);
  }

  /**
   * Fetches a monthly report of this device's subscriber, verifies it and stores it: call it on the notice `reportMade`.
   * @param month in UTC, e.g. 2026-11
   * @param number of the report; by default the newest that the node has
   * @throws SdkError NOT_FOUND if there is none; VERIFICATION_FAILED, STORE_UNUSABLE; a retryable one if no node gave it in five attempts
   */
  report(month: string, number?: number): Promise<Report> {
    const { store, trust } = this.#options;
    const subscriber = (): string | null => {
      const certificate = this.lastCertificate();
      return certificate && subscriberIn(certificate.receipt, trust, verifier);
    };
    const deps = {
      store,
      trust,
      verifier,
      subscriber,
      nodes: this.#reportSources,
      closed: this.#ended.signal,
    };
    const fetching = this.#lastReport.then(() => fetchReport(deps, month, number ?? null));
    this.#lastReport = fetching.catch(() => undefined);
    return fetching;
  }

  /** Adds a listener. Listeners are called synchronously: one that blocks delays the answers to probes. */
  on<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): this {
    this.#listeners.add(event, listener);
    return this;
  }

  off<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): this {
    this.#listeners.remove(event, listener);
    return this;
  }

  /**
   * Closes the interlock for good, ends the session, and resolves when all received certificates are durable. A write that failed is
   * tried once more; if it fails again, a last error, CERTIFICATE_NOT_STORED, says how many certificates are lost. Never rejects.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#closed = true;
    this.#ended.abort();
    this.#handle({ kind: 'close' });
    for (const timer of this.#timers) clearInterval(timer);
    clearTimeout(this.#nextSurvey);
    this.#stopTicks();
    for (const stream of this.#streams.values()) stream.hangUp();
    // A finished write may start the next one.
    while (this.#writing.size > 0) await Promise.all(this.#writing);
    await this.#lockHolder.close();
    this.#nodes.close();
    await this.#lastReport;
  }

  // ---- running -----------------------------------------------------------------------------------------------------

  async #start(): Promise<void> {
    await this.#lockHolder.start();
    const surveyTimeout = new AbortController();
    await Promise.race([
      this.#nodes.findNearest(),
      delay(FIRST_SURVEY_MS, undefined, { signal: surveyTimeout.signal }).catch(() => undefined),
    ]);
    surveyTimeout.abort();
    if (this.#closed) return;
    // Start the timers before the first event, because a listener may call `close`, which stops them.
    this.#stopTicks = everyTick(this.#tick);
    this.#scheduleSurvey((1 + Math.random()) * SURVEY_MS, SURVEY_MS);
    this.#handle({ kind: 'tick', ticks: 1 });
  }

  readonly #tick = (clocks: LocalClocks): void => {
    this.#ticks += 1;
    if (this.#closed || !this.#session.isDue(this.#ticks, clocks)) return;
    this.#handle({ kind: 'tick', ticks: this.#ticks });
    this.#ticks = 0;
  };

  #scheduleSurvey(afterMs: number, pauseMs: number): void {
    this.#nextSurvey = setTimeout(() => {
      void this.#survey();
      this.#scheduleSurvey(pauseMs, Math.min(2 * pauseMs, LONGEST_SURVEY_MS));
    }, afterMs);
  }

  /** Surveys all nodes except that of the session, which answers time queries anyway. */
  async #survey(): Promise<void> {
    await this.#nodes.survey(this.#connection.kind === 'connected' ? this.#connection.node : null);
    this.#saveDirectory();
  }

  #ports(): ClientPorts {
    const { clock, credential, trust } = this.#options;
    const own = clock === null ? null : new OwnClock(clock, this.#ownClockFailed);
    return {
      clocks: readLocalClocks,
      ownClock: () => (own === null ? this.#servedReading() : own.read()),
      random: (length) => new Uint8Array(randomBytes(length)),
      sign: credential.sign,
      // Only a new certificate must rest on a root that is still trusted: earlier ones stay valid as evidence.
      verify: (receipt, claim) => {
        const trustAnchors = this.#directory.remainingRoots ?? trust.trustAnchors;
        return verifyClaim(receipt, claim, { ...trust, trustAnchors }, verifier);
      },
    };
  }

  #servedReading(): OwnReading | null {
    const served = this.now();
    return served.state === 'unsynchronised' ? null : { tai: served.best, timescale: 'tai' };
  }

  #handle(event: ClientEvent): void {
    const effects = this.#session.handle(event);
    // Effects that nodes wait for come first, because the program's listeners may be slow.
    for (const effect of effects) if (effect.kind !== 'notify') this.#execute(effect);
    for (const effect of effects) if (effect.kind === 'notify') this.#onNotification(effect.notice);
  }

  #execute(effect: Exclude<ClientEffect, { readonly kind: 'notify' }>): void {
    switch (effect.kind) {
      case 'dial':
        this.#dial(effect.link, effect.node);
        break;
      case 'hangUp':
        this.#streams.get(effect.link)?.hangUp();
        this.#streams.delete(effect.link);
        break;
      case 'send':
        this.#streams.get(effect.link)?.send(this.#withNotices(effect.message));
        break;
      case 'storeStop':
        this.#storeStop(effect.stop);
        break;
      case 'clearStop':
        this.#write(this.#stops.clear(), undefined, (cause) => {
          this.#emitError(
            new SdkError('STORE_UNUSABLE', `${this.#stops.file} could not be removed`, { cause }),
          );
        });
        break;
      case 'checkHistory':
        void this.#checkHistory(effect.link, effect.node, effect.order);
        break;
      case 'storeCertificate':
        this.#storeCertificate(effect.certificate);
        break;
      case 'survey':
        void this.#survey();
        break;
    }
  }

  #dial(link: number, node: string): void {
    const stream = this.#nodes.openSession(node, {
      received: (message) => {
        if (message.kind === 'notice') this.#onNotice(message, stream);
        else if (message.kind === 'members') this.#onMembers(message, node);
        else if (message.kind === 'rootDistrusted') this.#onRootDistrusted(message.proof, node);
        else this.#handle({ kind: 'received', link, message });
      },
      lost: (failure) => {
        this.#streams.delete(link);
        this.#handle({ kind: 'linkLost', link, failure });
      },
    });
    this.#streams.set(link, stream);
  }

  async #checkHistory(link: number, node: string, order: number): Promise<void> {
    // If a recovery lost this order, the log reaches the order's leaf index again only after that recovery.
    const wasRecovered = await this.#nodes.channelTo(node).wasRecovered(order + 1);
    this.#handle({ kind: 'historyChecked', link, order, wasRecovered });
  }

  /** Requests notices only if the program listens for them; otherwise they would be lost. */
  #withNotices(message: SessionRequest): SessionRequest {
    return message.kind === 'hello' ? { ...message, notices: this.#listeners.has('notice') } : message;
  }

  #onNotice(message: NoticeMessage, from: SessionStream): void {
    this.#write(
      this.#inbox.received(message, (answer) => from.send(answer)),
      undefined,
      (cause) => {
        const detail = `${this.#inbox.file} could not be written; the notice comes again`;
        this.#emitError(new SdkError('STORE_UNUSABLE', detail, { cause, retryable: true }));
      },
    );
  }

  #onMembers({ history, addresses }: MembersMessage, from: string): void {
    this.#directory.learn(history, addresses);
    this.#handle({ kind: 'nodesChanged', nodes: this.#directory.nodes });
    this.#nodes.closeFormer(from);
    this.#saveDirectory();
  }

  #onRootDistrusted(proof: Uint8Array, from: string): void {
    if (!this.#directory.distrust(proof)) return;
    this.#nodes.closeAllBut([from]);
    this.#saveDirectory();
    this.#warnOfOwnRoot();
  }

  // ---- the store ---------------------------------------------------------------------------------------------------

  /** A damaged file costs only what was learnt: the first session replaces it. */
  #loadDirectory(): void {
    const fault = this.#directoryStore.load();
    if (fault === null) return;
    const detail = `${this.#directoryStore.file} ${fault}; the client begins with its configured endpoints`;
    // Deferred, so that the program can add its listeners.
    const report = (): void => this.#emitError(new SdkError('STORE_UNUSABLE', detail, { retryable: true }));
    this.#timers.push(setTimeout(report, 0));
  }

  #saveDirectory(): void {
    // Only the program that holds the lock of the store has a session.
    if (this.#closed || this.#connection.kind !== 'connected') return;
    this.#write(this.#directoryStore.save(), undefined, (cause) => {
      const detail = `${this.#directoryStore.file} could not be written, so a restart would forget the members`;
      this.#emitError(new SdkError('STORE_UNUSABLE', detail, { cause, retryable: true }));
    });
  }

  #storeStop(stop: Stop): void {
    const { order } = stop;
    this.#write(
      this.#stops.store(stop),
      () => this.#handle({ kind: 'stopStored', order }),
      (cause) => this.#handle({ kind: 'stopNotStored', order, cause }),
    );
  }

  #storeCertificate(certificate: VerifiedCertificate): void {
    this.#write(
      this.#certificates.store(certificate),
      () => this.#handle({ kind: 'certificateStored', certificate }),
      (cause) => this.#handle({ kind: 'certificateNotStored', certificate, cause }),
    );
  }

  #storeFailure(verdict: VerdictEvent): void {
    const time = this.now();
    const utc = time.state === 'unsynchronised' ? new Date().toISOString() : formatUtcOf(time);
    const failure = failureOf(verdict, utc);
    if (failure === null) return;
    this.#write(this.#failures.store(failure), undefined, (cause) => {
      const detail = `a failed audit could not be noted in ${this.#failures.directory}: ${String(cause)}`;
      this.#emitError(new SdkError('STORE_UNUSABLE', detail, { cause, retryable: true }));
    });
  }

  /** The nodes to ask for a report. The session's node is first, because it may have the report before the others. */
  readonly #reportSources = () => {
    const first = this.#connection.kind === 'connected' ? [this.#connection.node] : [];
    const names = new Set([...first, ...this.#directory.nodes]);
    return [...names].map(
      (node) => (request: Parameters<NodeChannel['reportPart']>[0]) =>
        this.#closed
          ? Promise.reject(new SdkError('CANCELLED', 'the client was closed'))
          : this.#nodes.channelTo(node).reportPart(request),
    );
  };

  async #fetchReceipt(device: string, sequence: number): Promise<Uint8Array | null> {
    if (this.#connection.kind !== 'connected' || this.#closed)
      throw new SdkError('UNREACHABLE', 'there is no session', { retryable: true });
    return this.#nodes.channelTo(this.#connection.node).receipt(device, sequence);
  }

  /** Verifies and stores a missed certificate as evidence. It does not open the interlock. */
  async #storeMissed(receipt: Uint8Array, device: string, sequence: number): Promise<void> {
    if (this.#closed) return;
    let certificate: VerifiedCertificate;
    try {
      certificate = readReceiptOf(receipt, { device, sequence }, this.#options.trust, verifier);
    } catch (cause) {
      const detail = `the receipt of the missed audit ${sequence} does not verify`;
      this.#emitError(new SdkError('VERIFICATION_FAILED', detail, { cause }));
      return;
    }
    const storing = this.#certificates.store(certificate);
    this.#write(storing, undefined, () => undefined);
    await storing;
    this.#onNotification({ kind: 'certificate', certificate });
  }

  #write(task: Promise<unknown>, done: (() => void) | undefined, failed: (cause: unknown) => void): void {
    const writing = task.then(() => done?.(), failed).finally(() => this.#writing.delete(writing));
    this.#writing.add(writing);
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  /** Updates the client's own state before emitting, because a listener may read it. */
  #onNotification(notice: ClientNotification): void {
    this.#updateState(notice);
    this.#emit(notice);
  }

  #updateState(notice: ClientNotification): void {
    switch (notice.kind) {
      case 'certificate':
        this.#newest.stored(notice.certificate);
        // The promise rejects only with an SdkError of the certificate store.
        this.#missed.fetchBefore(notice.certificate).catch(this.#emitError);
        break;
      case 'verdict':
        this.#missed.onOutcome(notice.verdict.outcome);
        this.#storeFailure(notice.verdict);
        break;
      case 'connection':
        this.#connection = notice.connection;
        break;
      case 'interlock':
        if (notice.status.open) this.#lastError = null;
        break;
      case 'error':
        this.#lastError = notice;
        break;
      case 'stop':
        break;
    }
  }

  #emit(notice: ClientNotification): void {
    switch (notice.kind) {
      case 'certificate':
        this.#listeners.emit('certificate', notice.certificate);
        break;
      case 'verdict':
        this.#listeners.emit('verdict', notice.verdict);
        break;
      case 'stop':
        this.#listeners.emit('stop', notice.stop);
        break;
      case 'connection':
      case 'interlock':
        // Read the current state, because an earlier listener may have closed the client.
        this.#listeners.emit('state', this.state());
        break;
      case 'error':
        this.#emitError(errorOf(notice));
        break;
    }
  }

  /** The error is deferred, because the clock is read in the middle of a session's decision, which a listener must not re-enter. */
  readonly #ownClockFailed = (detail: string, cause: unknown): void => {
    setImmediate(() =>
      this.#onNotification({ kind: 'error', code: 'CLOCK_UNREADABLE', detail, retryable: true, cause }),
    );
  };

  /** The nodes will refuse the next handshake, which cannot say why. */
  readonly #warnOfOwnRoot = (): void => {
    const roots = this.#directory.remainingRoots;
    if (roots === null || isIssuedUnder(this.#options.credential.chain, roots, Date.now() / 1000, verifier))
      return;
    const detail =
      'the certificate of this TSA is issued under a distrusted root, so it cannot connect again';
    this.#emitError(new SdkError('ROOT_DISTRUSTED', detail));
  };

  /** Warns that the TSA's TLS certificate expires soon, which nothing else would reveal in time. */
  readonly #warnOfExpiry = (): void => {
    const warning = expiryWarning(this.#options.credential.daysLeft());
    if (warning !== null)
      this.#emitError(new SdkError('CERTIFICATE_ENDS', `the certificate of this TSA ${warning}`));
  };
}

/** Stricter than for configured addresses: these come from a node, and go into a gRPC target and into log lines. */
const isAddress = (text: string): boolean =>
  /^[\w.:[\]-]{1,259}$/.test(text) && (parseHostPort(text)?.port ?? 0) > 0;

const errorOf = ({ code, detail, retryable, cause }: ErrorNotification): SdkError =>
  new SdkError(sdkErrorCode(code), detail, { retryable, cause });

function makeStore(directory: string): void {
  try {
    probeDirectory(directory);
  } catch (cause) {
    // The system's message names the errno and the path.
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new SdkError('STORE_UNUSABLE', `${directory} cannot be written: ${why}`, { cause });
  }
}
