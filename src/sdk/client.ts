/**
 * `TsaClient` is the object through which a TSA's program uses the SDK: it tells the time, says whether a
 * time-stamp may be issued, and records tokens.
 *
 * The decisions are made by a state machine without I/O (./core/session.ts). This file feeds it timer ticks
 * and the events of the network and the disk, carries out its effects through ./connections.ts and
 * ./store/client-store.ts, and emits events to the program.
 */

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { expiryWarning } from '#evidence/certificate-expiry.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { verifyTokenListProof } from '#evidence/token-lists.js';
import { Directory, type Endpoint } from './core/directory.js';
import { DisciplinedClock, type ServedTime } from './core/disciplined-clock.js';
import type {
  ClientEffect,
  ClientEvent,
  ClientNotification,
  ClientPorts,
  Connection,
  ErrorNotification,
  OwnReading,
  VerifiedCertificate,
} from './core/events.js';
import { InterlockClosedError, type LocalClocks, type Permission } from './core/interlock.js';
import { viewOf } from './core/log-watch.js';
import { readReceiptOf, subscriberIn, verifyClaim } from './core/receipts.js';
import { ClientSession } from './core/session.js';
import type { SecondSite } from './core/site-comparison.js';
import { entryOfFreshToken, type TokenEntry } from './core/tokens/token-entry.js';
import type { AcceptedTokens, TokenLogStatus } from './core/tokens/token-log.js';
import { OwnClock } from './own-clock.js';
import { SdkError, sdkErrorCode } from './errors.js';
import { HostClock } from './host-clock.js';
import { monotonicNow, readLocalClocks } from './local-clocks.js';
import { LogWatcher } from './log-watcher.js';
import { RecordCheck, placeIn } from './records/record-check.js';
import { CertificateRenewal } from './renewal.js';
import { Listeners, withToJson, type ClientState, type Listener, type TsaClientEvents } from './listeners.js';
import { MissedCertificates } from './store/missed-certificates.js';
import { NewestCertificate } from './store/newest-certificate.js';
import { checkOptions, type CheckedOptions, type ConnectOptions } from './options.js';
import { waitForPermission } from './permission-wait.js';
import { fetchReport, type Report } from './reports.js';
import { SlewWatch } from './slew-watch.js';
import { TICK_MS, everyTick } from './ticks.js';
import { isClosureCode } from '#platform/wire/closures.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import {
  checkEntries,
  checkFault,
  checkRequestedAt,
  checkWrongTokens,
  parseUnits,
  type UnitFiles,
} from './units.js';
import type { SignerProblem, TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { DeviceStateMessage, SessionRequest } from '#platform/wire/messages.js';
import { NS_PER_MS, durNs, DAY_MS, type DurNs } from '#base/time/types.js';
import { Connections } from './connections.js';
import { ClientStore } from './store/client-store.js';

/** The signature verifier, whose cache all clients of a program share. */
const verifier = cachingVerifier(nodeVerifier);
/** How long `close` waits for the last tokens to be recorded. */
const DRAIN_MS = 5_000;

/** The connection of one TSA to the cluster, made by `connect`: its time, its audits, and whether it may issue. */
export class TsaClient {
  readonly #options: CheckedOptions;
  readonly #session: ClientSession;
  readonly #clock: DisciplinedClock;
  readonly #directory: Directory;
  readonly #connections: Connections;
  readonly #store: ClientStore;
  readonly #missed: MissedCertificates;
  readonly #log: LogWatcher;
  readonly #records: RecordCheck;
  readonly #newest: NewestCertificate;
  readonly #renewal: CertificateRenewal;
  readonly #slew: SlewWatch | null;
  readonly #locked: Promise<void>;
  readonly #listeners = new Listeners();
  readonly #emitError = (error: SdkError): void => this.#listeners.emit('error', error);
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #stopTicks: () => void;
  /** The store is locked and read, and the state machine gets its ticks. */
  #isStarted = false;
  /** Ticks since the last one that was passed to the state machine. */
  #ticks = 0;
  /** The last error since the interlock was open: usually the reason why it is closed. */
  #lastError: ErrorNotification | null = null;
  #deviceState: DeviceStateMessage | null = null;
  /** The calls of `recordTokenHashes` that have no answer yet, by their numbers. */
  readonly #recordings = new Map<number, (result: AcceptedTokens) => void>();
  #lastRecording = 0;
  #closed = false;
  readonly #ended = new AbortController();
  /** Reports are fetched one at a time, because two requests may write the same file. */
  #lastReport: Promise<unknown> = Promise.resolve();
  #closing: Promise<void> | null = null;

  /** Use `connect`. @throws SdkError for options that cannot work */
  constructor(given: ConnectOptions) {
    const options = checkOptions(given);
    this.#options = options;
    const handle = (event: ClientEvent): void => this.#handle(event);
    this.#directory = new Directory({ ...options, verifier, isAddress });
    this.#store = new ClientStore(options, this.#directory, {
      handle,
      error: this.#emitError,
      notice: (notice) => this.#listeners.emit('notice', notice),
    });
    const damage = this.#store.loadDirectory();
    this.#connections = new Connections(options, this.#directory, {
      handle,
      notice: (message, acknowledge) =>
        this.#listeners.whenNoticeIsHeard(message.notice, () => {
          if (!this.#closed) this.#store.receiveNotice(message, acknowledge);
        }),
      directoryChanged: () => this.#store.saveDirectory(),
      rootDistrusted: this.#warnOfOwnRoot,
    });
    this.#renewal = new CertificateRenewal(options, this.#directory, this.#connections, this.#emitError);
    this.#newest = new NewestCertificate(this.#store.certificates, options.trust, this.#emitError);
    this.#missed = new MissedCertificates({
      store: this.#store.certificates,
      fetch: (device, sequence) => this.#connections.fetchReceipt(device, sequence),
      keep: (receipt, device, sequence) => this.#storeMissed(receipt, device, sequence),
    });
    this.#records = new RecordCheck(options.store, {
      sites: () => this.#directory.sites,
      prove: (node, first, second) => this.#connections.fetchConsistencyProof(node, first, second),
      findLists: (node, search) => this.#connections.findTokenLists(node, search),
      listLost: (tokens) => this.#store.listLost(tokens),
      error: this.#emitError,
    });
    this.#log = new LogWatcher(options, this.#directory, this.#connections, this.#records, this.#emitError);
    this.#slew = options.slew && new SlewWatch(options.slew, { handle, error: this.#emitError });
    this.#clock = new DisciplinedClock(options.rateErrorPpb);
    this.#session = new ClientSession(
      {
        cluster: options.cluster,
        software: options.software,
        nodes: this.#directory.nodes,
        auditEvery: options.auditEvery,
        hasOwnClock: options.clock !== null,
        acknowledgesStops: options.acknowledgesStops,
        canBeSlewed: process.platform === 'linux',
        cadence: durNs(BigInt(TICK_MS) * NS_PER_MS),
      },
      this.#ports(),
      this.#clock,
      this.#store.readStop(),
    );
    // The first errors are deferred, so that the program can add its listeners.
    if (damage !== null) this.#timers.push(setTimeout(this.#emitError, 0, damage));
    this.#timers.push(setTimeout(this.#warnOfExpiry, 0), setInterval(this.#warnOfExpiry, DAY_MS));
    this.#timers.push(setTimeout(this.#warnOfOwnRoot, 0), setInterval(this.#warnOfOwnRoot, DAY_MS));
    this.#stopTicks = everyTick(this.#tick);
    this.#locked = this.#store.lock();
    void this.#start();
  }

  /**
   * Returns distributed time, which is the time that the client has learned from the TAA. The true time lies
   * in [earliest, latest]. `best` never goes back, unless the state was `unsynchronised` in between. The
   * state is also `unsynchronised` until a node has answered. Returns at once and never throws. The instants
   * count TAI: `dateOf` gives UTC. `JSON.stringify` writes them as decimal strings.
   *
   * The client first serves the time, and has it audited, once the time is known to within half of the
   * policy's limit, or else after eight slow answers in a row. A correction changes the rate by at most 5 %,
   * but steps forward if it exceeds 128 ms. An error of more than half the limit is never corrected
   * gradually: the time steps forward, or is `unsynchronised` for a moment and then set back.
   */
  now(): ServedTime {
    return withToJson(this.#clock.now(monotonicNow()));
  }

  /**
   * Call it right before each time-stamp is signed, and do not cache the answer: a stop order, a failed audit or a clock jump
   * ends the permission long before `until`. Returns at once.
   * @throws InterlockClosedError with code, reason and remedy: nothing may be issued
   */
  assertMayIssue(): Permission {
    try {
      return this.#session.assertMayIssue();
    } catch (error) {
      this.#carryOut(this.#session.refused());
      throw error;
    }
  }

  /** Returns the status of the interlock and the connection without throwing, e.g. for status pages. */
  state(): ClientState {
    const connection: Connection = this.#closed ? { kind: 'disconnected' } : this.#connections.session;
    return withToJson({ interlock: this.#session.interlock.status(readLocalClocks()), connection });
  }

  /** How far the policy lets the TSA's clock be from UTC(NICT), in nanoseconds; null until the time has been learned. */
  limit(): DurNs | null {
    return this.#session.limit;
  }

  /** What the last comparison of distributed time with a second site found. */
  secondSite(): SecondSite {
    return this.#session.secondSite;
  }

  /**
   * Resolves when this program holds the lock of the store. Never resolves if the client is closed before
   * that.
   */
  storeLocked(): Promise<void> {
    return this.#locked;
  }

  /** When the TLS certificate in use expires, in POSIX milliseconds. A renewal moves it. */
  credentialEndMs(): number {
    return this.#options.credential.endMs();
  }

  /**
   * The device's registered units and its reports on record, as a node last stated them; null until a node
   * has done so.
   */
  deviceState(): DeviceStateMessage | null {
    return this.#deviceState;
  }

  /**
   * States the X.509 certificates with which this TSA signs tokens, or soon will. The client announces those
   * that are not registered to the TAA, four at a time, for people to approve. Each call replaces the
   * previous one.
   * @param signerProblem tells the TAA that tokens are already being signed with such a certificate
   * @throws SdkError OPTIONS_INVALID
   */
  announceUnits(units: UnitFiles, signerProblem: SignerProblem | null = null): void {
    this.#handle({ kind: 'announce', certificates: parseUnits(units), signerProblem });
  }

  /**
   * Reports that tokens were issued with a wrong time, which puts them in doubt. The client keeps the report
   * in the store until it is on record. That is the case once `deviceState().lastFault` has reached
   * `fault.at`.
   * @throws SdkError OPTIONS_INVALID
   */
  reportTokenFault(fault: TokenFault): void {
    this.#handle({ kind: 'tokenFault', fault: checkFault(fault) });
  }

  /**
   * Requests the next audit at once. Call it when `interlockReport` no longer reports a probe with a wrong
   * time, because the next audit ends the doubt that the probe has caused.
   */
  auditNow(): void {
    this.#handle({ kind: 'auditNow' });
  }

  /**
   * Reports that tokens were withheld because their time was wrong. The report proposes a doubt, unless all
   * units of the device record their tokens. Each call replaces the previous one. The report is on record
   * once `deviceState().lastWrongTokens` has reached `report.at`. The client does not keep the report in the
   * store.
   * @throws SdkError OPTIONS_INVALID
   */
  reportWrongTokens(report: WrongTokens): void {
    this.#handle({ kind: 'wrongTokens', report: checkWrongTokens(report) });
  }

  /**
   * Tells the TAA that this program refuses its customers although the interlock is open, so that the TAA's screens do not count the TSA as
   * issuing. The client tells of a closed interlock by itself. The TAA hears only of a closure that lasts five seconds, and records none.
   * @param code the cause, such as `TSA_DOWN`: up to 40 capitals, digits and underscores. Null once the program serves again
   * @throws SdkError OPTIONS_INVALID
   */
  reportClosure(code: string | null): void {
    if (code !== null && (typeof code !== 'string' || !isClosureCode(code)))
      throw new SdkError('OPTIONS_INVALID', '`reportClosure` takes null, or a code such as TSA_DOWN');
    this.#session.stateClosure(code);
  }

  /**
   * Puts a token on record. Call it right after signing, and send the token only if the call resolves: the
   * token's hash is then on disk, and reaches the log within about an audit interval. The call also checks
   * the interlock and the token's time. Until the device has a recording unit, it makes only these checks.
   * Calls at the same time share one sync of the disk.
   * @param token the token, or the TimeStampResp that holds it
   * @param requestedAt `process.hrtime.bigint()` when the request arrived. If it is given, `genTime` must not
   *   be earlier, and the token can be confirmed. Otherwise ten seconds are allowed for signing
   * @throws InterlockClosedError; SdkError TOKEN_INVALID, TOKEN_TIME_WRONG or a `TokenRefusal`;
   *   OPTIONS_INVALID without `recordsTokens`
   */
  async recordToken(token: Uint8Array, requestedAt?: bigint): Promise<void> {
    if (this.#options.interlockReport()?.records !== true)
      throw new SdkError('OPTIONS_INVALID', '`recordToken` needs the option `recordsTokens: true`');
    if (!(token instanceof Uint8Array)) throw new SdkError('TOKEN_INVALID', 'the token is not a Uint8Array');
    if (requestedAt !== undefined) checkRequestedAt(requestedAt, monotonicNow());
    this.assertMayIssue();
    const at = monotonicNow();
    const now = this.#clock.now(at);
    const limit = this.limit();
    if (now.state === 'unsynchronised' || limit === null)
      throw new InterlockClosedError(
        'NOT_YET_AUDITED',
        'distributed time is not known, so the token cannot be checked',
      );
    const entry = entryOfFreshToken(token, now, limit, { at, requestedAt });
    if ('code' in entry) throw new SdkError(entry.code, entry.detail);
    const { refusal } = await this.recordTokenHashes([entry]);
    if (refusal !== null) throw new SdkError(refusal, 'the token was not recorded', { retryable: true });
    this.assertMayIssue();
  }

  /**
   * Like `recordToken`, for a program that checks the interlock and its tokens itself. Only a token with a `check` can be
   * confirmed or refuted. Do not change the entries afterwards.
   * @throws SdkError OPTIONS_INVALID for a malformed entry; every other refusal is in the result
   */
  recordTokenHashes(tokens: readonly TokenEntry[]): Promise<AcceptedTokens> {
    if (this.#closed) return Promise.resolve({ accepted: 0, refusal: 'TOKEN_NOT_STORED' });
    return new Promise((resolve) => {
      const event = {
        kind: 'recordTokens',
        request: ++this.#lastRecording,
        tokens: checkEntries(tokens),
      } as const;
      this.#recordings.set(event.request, resolve);
      this.#handle(event);
    });
  }

  /**
   * How many tokens are waiting to be recorded, how many have been recorded, and whether the next token would
   * be refused.
   */
  tokenLog(): TokenLogStatus {
    return this.#records.addTo(this.#session.tokenLog());
  }

  /**
   * The folders in the store that hold evidence of a rewritten log, oldest first. Each stays until people move it away.
   * @throws the system's error if the store cannot be read
   */
  logConflicts(): Promise<readonly string[]> {
    return this.#log.files.conflicts();
  }

  /**
   * The nodes that this client connects to: those in the options and those that it has learnt from the
   * cluster, except for nodes that were removed.
   */
  endpoints(): readonly Endpoint[] {
    return this.#directory.endpoints;
  }

  /**
   * The newest audit certificate of this run. Before the first one arrives, it is the newest one in the store
   * that verifies, or null if there is none. The first call may read the store.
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
      nodes: () => this.#connections.reportSources(),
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

  /** Adds a listener for the next such event only. */
  once<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): this {
    this.#listeners.add(event, listener, 'once');
    return this;
  }

  /** The same as `off`. `once` and `on` of `node:events` call it. */
  removeListener<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): this {
    return this.off(event, listener);
  }

  off<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): this {
    this.#listeners.remove(event, listener);
    return this;
  }

  /**
   * Closes the interlock for good, and ends the session. The call first waits up to five seconds until the
   * last tokens are on record. It resolves when all received audit certificates are on disk. A write that
   * failed is tried once more; if it fails again, a last error, CERTIFICATE_NOT_STORED, says how many
   * certificates are lost. Never rejects.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close({ shutsDown: true });
    return this.#closing;
  }

  /**
   * Like `close`, for a program that ends because of an error. `close` tells the TAA that the owner has shut
   * the TSA down, so that the TAA raises no alarm. After this call, the TAA goes on expecting the TSA.
   */
  closeAfterFailure(): Promise<void> {
    this.#closing ??= this.#close({ shutsDown: false });
    return this.#closing;
  }

  /** Calls `close`, for `await using client = connect(options)`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close({ shutsDown }: { readonly shutsDown: boolean }): Promise<void> {
    if (this.tokenLog().waiting > 0) await this.#drain();
    this.#closed = true;
    this.#ended.abort();
    if (shutsDown) this.#connections.announceShutDown();
    const signedOff = this.#connections.signOff();
    this.#handle({ kind: 'close' });
    for (const timer of this.#timers) clearInterval(timer);
    this.#stopTicks();
    this.#slew?.close();
    this.#connections.stop();
    await Promise.all([this.#renewal.close(), this.#log.close(), this.#records.close()]);
    await this.#store.close();
    await signedOff;
    this.#connections.close();
    await this.#lastReport;
  }

  /**
   * Waits briefly until the last tokens are on record. If the TSA then stays shut down for days, it would be
   * too late to record them at its next start.
   */
  async #drain(): Promise<void> {
    this.#handle({ kind: 'drain' });
    const endMs = performance.now() + DRAIN_MS;
    while (this.tokenLog().waiting > 0 && performance.now() < endMs) await delay(TICK_MS);
    const { waiting } = this.tokenLog();
    if (waiting > 0)
      this.#emitError(
        new SdkError('TOKENS_WAITING', `the client was closed before ${waiting} tokens were on record`),
      );
  }

  // ---- running -----------------------------------------------------------------------------------------------------

  async #start(): Promise<void> {
    await this.#locked;
    // chrony's file is judged before the first connection, so that no audit can pass earlier.
    await Promise.all([this.#store.restore(), this.#log.restore(), this.#slew?.poll()]);
    await this.#connections.start();
    if (this.#closed) return;
    this.#isStarted = true;
    this.#handle({ kind: 'tick', ticks: 1 });
  }

  readonly #tick = (clocks: LocalClocks): void => {
    if (!this.#isStarted) {
      // The wait for the store's lock may take days. Keep reading the clocks meanwhile, so that the wait does
      // not look like a pause of this program.
      this.#session.interlock.observe(clocks);
      return;
    }
    this.#ticks += 1;
    if (this.#closed || !this.#session.isDue(this.#ticks, clocks)) return;
    this.#handle({ kind: 'tick', ticks: this.#ticks });
    this.#ticks = 0;
  };

  #ports(): ClientPorts {
    const { clock, credential, trust } = this.#options;
    const own = clock === null ? null : new OwnClock(clock, this.#ownClockFailed);
    return {
      clocks: readLocalClocks,
      ownClock: () => (own === null ? this.#servedReading() : own.read()),
      random: (length) => new Uint8Array(randomBytes(length)),
      sign: credential.sign,
      sites: () => this.#directory.sites,
      interlockReport: this.#options.interlockReport,
      verifyList: (proof) => verifyTokenListProof(proof, trust, verifier),
      // Only a new audit certificate must rest on a root that is still trusted. Earlier ones stay valid as
      // evidence.
      verify: (receipt, claim) => {
        const trustAnchors = this.#directory.remainingRoots ?? trust.trustAnchors;
        return verifyClaim(receipt, claim, { ...trust, trustAnchors }, verifier);
      },
    };
  }

  #servedReading(): OwnReading | null {
    const served = this.#clock.now(monotonicNow());
    return served.state === 'unsynchronised' ? null : { tai: served.best, timescale: 'tai' };
  }

  #handle(event: ClientEvent): void {
    if (event.kind === 'received' && event.message.kind === 'inLine') this.#log.watch.defer();
    this.#carryOut(this.#session.handle(event));
    const { clock } = this.#options;
    const bringsTime = event.kind === 'tick' || (event.kind === 'received' && event.message.kind === 'time');
    if (bringsTime && clock instanceof HostClock) clock.learnLeapSeconds(this.now());
  }

  #carryOut(effects: readonly ClientEffect[]): void {
    // Effects that nodes wait for come first, because the program's listeners may be slow.
    for (const effect of effects) if (effect.kind !== 'notify') this.#execute(effect);
    for (const effect of effects) if (effect.kind === 'notify') this.#onNotification(effect.notice);
  }

  #execute(effect: Exclude<ClientEffect, { readonly kind: 'notify' }>): void {
    switch (effect.kind) {
      case 'dial':
        this.#connections.dial(effect.link, effect.node);
        break;
      case 'hangUp':
        this.#connections.hangUp(effect.link);
        break;
      case 'send':
        this.#connections.send(effect.link, this.#withNotices(effect.message));
        break;
      case 'survey':
        void this.#connections.survey();
        break;
      case 'connect':
        this.#connections.connect(effect.node);
        break;
      case 'askTime':
        void this.#connections.askTime(effect.round, effect.node);
        break;
      case 'storeFaults':
        this.#store.storeFaults(effect.faults);
        break;
      case 'appendTokens':
        this.#store.appendTokens(effect.segment, effect.tokens, effect.open);
        break;
      case 'noteTokens':
        this.#store.noteTokens(effect.note, effect.segment, effect.tokens);
        break;
      case 'listExpired':
        this.#store.listExpired(effect.tokens);
        break;
      case 'keepProven':
        this.#records.keep({ ...placeIn(effect.proof), time: effect.time, tokens: () => effect.tokens });
        break;
      case 'lookUpTokens':
        this.#records.lookUp(effect.tokens);
        break;
      case 'dropTokens':
        this.#store.dropTokens(effect.segment, this.#records.written);
        break;
      case 'markTokens':
        this.#store.markTokens(effect.tokens);
        break;
      case 'clearMarks':
        this.#store.clearMarks();
        break;
      case 'watchLog': {
        const view = viewOf(effect.certificate);
        void this.#records.certified(view, effect.arrival, effect.certificate.hasRecordingUnit === true);
        this.#log.watch.certified(view, effect.arrival);
        break;
      }
      case 'storeStop':
        this.#store.storeStop(effect.stop);
        break;
      case 'clearStop':
        this.#store.clearStop();
        break;
      case 'storeCertificate':
        this.#store.storeCertificate(effect.certificate);
        break;
    }
  }

  /** Asks for notices in Hello only if the program listens for them. Otherwise they would be lost. */
  #withNotices(message: SessionRequest): SessionRequest {
    return message.kind === 'hello' ? { ...message, notices: this.#listeners.has('notice') } : message;
  }

  /**
   * Verifies and stores an audit certificate that the client missed when it was issued. It is kept as
   * evidence, and does not open the interlock.
   */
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
    await this.#store.storeMissedCertificate(certificate);
    this.#onNotification({ kind: 'certificate', certificate });
  }

  // ---- events ------------------------------------------------------------------------------------------------------

  /** Updates the client's own state before emitting, because a listener may read it. */
  #onNotification(notification: ClientNotification): void {
    switch (notification.kind) {
      case 'certificate':
        this.#newest.stored(notification.certificate);
        // The promise rejects only with an SdkError of the certificate store.
        this.#missed.fetchBefore(notification.certificate).catch(this.#emitError);
        this.#listeners.emit('certificate', notification.certificate);
        break;
      case 'verdict':
        this.#missed.onOutcome(notification.verdict.outcome);
        this.#store.storeFailure(notification.verdict, this.now());
        this.#listeners.emit('verdict', notification.verdict);
        break;
      case 'stop':
        this.#listeners.emit('stop', notification.stop);
        break;
      case 'tokensAccepted': {
        const { request, accepted, refusal } = notification;
        this.#recordings.get(request)?.({ accepted, refusal });
        this.#recordings.delete(request);
        break;
      }
      case 'deviceState':
        this.#deviceState = notification;
        this.#listeners.emit('deviceState', notification);
        break;
      case 'connection':
        this.#connections.session = notification.connection;
        this.#records.sessionChanged();
        if (notification.connection.kind === 'connected') this.#renewal.start();
        this.#listeners.emit('state', this.state());
        break;
      case 'interlock':
        if (notification.status.open) this.#lastError = null;
        // Read the current state, because an earlier listener may have closed the client.
        this.#listeners.emit('state', this.state());
        break;
      case 'error':
        this.#lastError = notification;
        this.#emitError(errorOf(notification));
        break;
    }
  }

  /**
   * Reports that the TSA's clock cannot be read. The error is deferred, because the clock is read in the
   * middle of a decision of the session, and a listener must not call into the session then.
   */
  readonly #ownClockFailed = (detail: string, cause: unknown): void => {
    setImmediate(() =>
      this.#onNotification({ kind: 'error', code: 'CLOCK_UNREADABLE', detail, retryable: true, cause }),
    );
  };

  /**
   * Warns if the TSA's TLS certificate was issued under a root that is now distrusted. The nodes will refuse
   * the next TLS handshake, and a failed handshake cannot say why.
   */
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

/**
 * Whether an address that a node has sent is usable. The check is stricter than for configured addresses,
 * because the text goes into a gRPC target and into log lines.
 */
const isAddress = (text: string): boolean =>
  /^[\w.:[\]-]{1,259}$/.test(text) && (parseHostPort(text)?.port ?? 0) > 0;

const errorOf = ({ code, detail, retryable, cause }: ErrorNotification): SdkError =>
  new SdkError(sdkErrorCode(code), detail, { retryable, cause });
