/**
 * The main thread of `taa-agent` (docs/guides/tsa/agent.md), the program that runs the SDK beside any TSA. This thread answers the nodes'
 * requests for clock readings, and serves no clients, because that would delay the readings. The thread publishes the SDK's state to the two
 * other threads twice a second, and at once when that state changes.
 *
 *   main thread ── snapshot in shared memory ──┬─► ./gate-worker.ts      the reverse proxy, and the probes of the TSA
 *   (SDK, inbox, pruning, TLS files)           └─► ./outputs-worker.ts   status, NTP, SignServer, commands, watchdog
 */

import { packageVersion } from '#platform/program/version.js';
import { CertificateStore, HostClock, InterlockClosedError, connect } from '#sdk/index.js';
import type { TsaClient, TsaClock, VerifiedCertificate } from '#sdk/index.js';
import { monotonicNow, readLocalClocks } from '#sdk/local-clocks.js';
import { everyTick } from '#sdk/ticks.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { DAY_MS, NS_PER_MS, type MonoNs } from '#base/time/types.js';
import { noteOutputs } from './closing.js';
import { canStopTsa, type AgentConfig } from './config.js';
import type { CertificateUser } from './core/certificates.js';
import { closureToReport, healthStatus } from './core/health.js';
import { closedBy, nextSnapshot, serviceStatus, statusAt, statusWords } from './core/status.js';
import type { AgentStatus, SdkState, Snapshot, Statistics } from './core/status.js';
import { chronyConfigurationOf, connectOptionsOf, readIdentity } from './identity.js';
import { Inbox } from './inbox.js';
import { KeyPairs } from './key-pairs.js';
import { errorText, throttled, type AgentEvent, type Log } from './log.js';
import { closeOutputs } from './outputs/index.js';
import { pruneReceipts } from './pruning.js';
import { SharedState } from './shared-state.js';
import { startThread, type Thread, type ThreadContext } from './threads.js';
import { tokenFiles } from './tokens/files.js';
import { JournalWatch, tryJournalFolder } from './tokens/journal-watch.js';
import { TokenMonitor } from './tokens/monitor.js';
import { hostTimers, type GateUpdate } from './tokens/ports.js';
import { unpackBatch } from './tokens/recorder.js';

/** A snapshot lives for 2 s, so the agent stays open even if a publication comes late. */
const PUBLISH_EVERY = 500n * NS_PER_MS;
const INBOX_RETRY_MS = 600_000;
const CONFLICTS_EVERY_MS = 2_000;
/** The reason of a stop order is cut to this length, because a person writes it and the snapshot has a fixed size. */
const MAX_REASON = 2_000;

export interface AgentEnvironment {
  readonly log: Log;
  /** A thread of the agent has failed. The agent has closed its outputs and stopped by then. */
  readonly fatal: (error: unknown) => void;
  /** If given, the agent has this clock audited, instead of the clock that the configuration names. */
  readonly clock?: TsaClock;
}

/** Resolves when every listener is bound; the agent opens later, with the first audit that is passed. */
export async function startAgent(config: AgentConfig, environment: AgentEnvironment): Promise<Agent> {
  const agent = new Agent(config, environment);
  try {
    await noteOutputs(config);
    await agent.startThreads();
  } catch (error) {
    await agent.stopAfterFailure();
    throw error;
  }
  return agent;
}

export class Agent {
  readonly client: TsaClient;
  readonly #config: AgentConfig;
  readonly #environment: AgentEnvironment;
  readonly #identity: string;
  readonly #logThrottled: Log;
  /** Null if the TSA reads distributed time. */
  readonly #auditedClock: TsaClock | null;
  readonly #shared = new SharedState();
  readonly #inbox: Inbox;
  readonly #tokens: TokenMonitor;
  readonly #journal: JournalWatch;
  readonly #keyPairs: KeyPairs;
  readonly #monitorStarted: Promise<void>;
  readonly #receipts: string;
  readonly #stopping = new AbortController();
  readonly #endTicks: () => void;
  #gate: Thread | null = null;
  #outputs: Thread | null = null;
  #snapshot: Snapshot | null = null;
  #statistics: Omit<Statistics, 'credentialEndMs'>;
  /** The code and the remedy of the last status that was logged. */
  #logged = '';
  /** When these jobs are next due, by `performance.now()`. */
  readonly #due = { inboxMs: 0, pruningMs: 0, conflictsMs: Infinity };
  #stopped: Promise<void> | null = null;
  #failed: Promise<void> | null = null;
  #isDraining = false;

  /** Callers use `startAgent`, which also starts the threads. @throws NamedFileError, AgentError, SdkError */
  constructor(config: AgentConfig, environment: AgentEnvironment) {
    const options = connectOptionsOf(config);
    const clock = environment.clock ?? (config.clock === 'host' ? new HostClock() : null);
    const chronyConfiguration = chronyConfigurationOf(config);
    const log: Log = (event) => this.#record(event);
    this.#auditedClock = clock;
    this.#config = config;
    this.#environment = environment;
    this.#identity = readIdentity(options);
    this.#logThrottled = throttled(environment.log);
    this.client = connect({
      ...options,
      software: `taa-agent/${packageVersion()}`,
      interlockReport: () => this.#tokens.interlockReport,
      acknowledgesStops: canStopTsa(config),
      ...(clock && { clock }),
      ...(chronyConfiguration !== undefined && { chronyConfiguration }),
    });
    this.#receipts = new CertificateStore(options.store).directory;
    this.#inbox = new Inbox(config.inbox, config.directory, this.client, log);
    this.#statistics = {
      connection: { kind: 'disconnected' },
      audits: { pass: 0, fail: 0, inconclusive: 0 },
      certificate: null,
      errors: {},
      logConflicts: 0,
    };
    this.#journal = new JournalWatch({
      timers: hostTimers,
      tryWrite: () => tryJournalFolder(options.store),
      changed: () => this.#publish(),
    });
    this.#tokens = new TokenMonitor(
      {
        hasGate: config.gate !== null,
        hasProbes: config.probe !== null,
        isPlainClock: config.plainClock,
        requireRegisteredUnit: config.gate?.requireRegisteredUnit ?? false,
      },
      {
        timers: hostTimers,
        wallMs: () => Date.now(),
        uptime: () => readLocalClocks().uptime,
        log,
        client: this.client,
        store: tokenFiles(config.directory, log),
        isJournalBroken: () => this.#journal.isBroken,
        onFindings: () => this.#publish(),
      },
    );
    this.#keyPairs = new KeyPairs(config, {
      log,
      onRenewal: (user) => this.#sendKeyPair(user),
      onCertificate: (certificate) => {
        this.#tokens.certificateChanged(certificate);
        this.#publish();
      },
    });
    // The first audit may pass before the threads run, and must not open an agent that the last run left closed.
    this.#monitorStarted = this.client.storeLocked().then(() => {
      if (this.#stopped === null) this.#tokens.start();
    });
    this.#listen();
    this.#publish();
    // The agent uses the SDK's timer, because a second timer would wake an idle process more often.
    this.#endTicks = everyTick(({ after }) => {
      if (this.#isPublicationDue(after)) this.#publish();
      if (performance.now() >= this.#due.conflictsMs) void this.#countConflicts();
    });
  }

  /** Starts the gate's thread first, because the thread of the outputs tells systemd that the agent is ready. */
  async startThreads(): Promise<void> {
    await this.#keyPairs.start();
    const onGateUpdate = (update: GateUpdate): void => {
      this.#tokens.gateUpdated(update);
      this.#publish();
    };
    const contextFor = (user: CertificateUser): ThreadContext => ({
      config: this.#config,
      shared: this.#shared,
      keyPair: this.#keyPairs.inUse(user),
      log: (event) => this.#record(event),
      onGateUpdate,
      onBatch: (batch) => void this.#recordTokens(batch),
      onStall: (isStalled) => this.#journal.setStalled(isStalled),
    });
    const failed = (error: unknown): void => void this.fail(error);
    if (this.#config.probe !== null)
      this.#gate = await startThread(
        new URL('./gate-worker.js', import.meta.url),
        contextFor('gate'),
        failed,
      );
    this.#sendUnits();
    void this.#monitorStarted.then(() => {
      if (this.#stopped === null) this.#gate?.send({ probing: this.#tokens.probing });
    });
    this.#outputs = await startThread(
      new URL('./outputs-worker.js', import.meta.url),
      contextFor('signServer'),
      failed,
    );
    // A pair may have been renewed while its thread was starting.
    this.#sendKeyPair('gate');
    this.#sendKeyPair('signServer');
  }

  /** Reads the certificates of the gate and for SignServer at once. */
  reload(): void {
    void this.#keyPairs.reload();
  }

  /**
   * The stop that the owner has asked for. Lets the gate finish its requests, closes all outputs, waits for the closing command, and tells
   * the nodes that the TSA is shut down on purpose. Never rejects.
   */
  async stop(): Promise<void> {
    this.#stopped ??= this.#stop(() => this.client.close());
    await this.#stopped;
    // The caller ends the process as a success, so a failure must have been reported before.
    await this.#failed;
  }

  /** Like `stop`, but the nodes go on expecting this TSA, so that its failure can raise their alarms. */
  stopAfterFailure(): Promise<void> {
    this.#stopped ??= this.#stop(() => this.client.closeAfterFailure());
    return this.#stopped;
  }

  /** Stops after an error that nobody handled. The thread that closes the outputs may be the one that failed, so they are closed from here. */
  fail(error: unknown): Promise<void> {
    this.#failed = this.#fail(error);
    return this.#failed;
  }

  async #fail(error: unknown): Promise<void> {
    this.#stopping.abort();
    this.#publish();
    const stopped = this.stopAfterFailure();
    await this.#outputs?.stop();
    const keyPair = this.#keyPairs.inUse('signServer');
    await Promise.all([stopped, closeOutputs(this.#config, this.#environment.log, keyPair)]);
    this.#environment.fatal(error);
  }

  async #stop(closeClient: () => Promise<void>): Promise<void> {
    this.#keyPairs.close();
    this.#isDraining = true;
    this.#publish();
    await this.#gate?.stop();
    this.#journal.stop();
    this.#stopping.abort();
    this.#publish();
    // The clock is watched until the TSA has stopped, and the store stays locked until the last write.
    await this.#outputs?.stop();
    await new Promise<void>((resolve) => this.#tokens.stop(resolve));
    await closeClient();
    this.#endTicks();
  }

  async #recordTokens(batch: Uint8Array): Promise<void> {
    const result = await this.client.recordTokenHashes(unpackBatch(batch));
    this.#journal.batchEnded(result);
    if (result.refusal !== null) this.#publish();
    this.#gate?.send(result);
  }

  #sendKeyPair(user: CertificateUser): void {
    const keyPair = this.#keyPairs.inUse(user);
    const thread = user === 'gate' ? this.#gate : this.#outputs;
    if (keyPair !== null) thread?.send({ keyPair });
  }

  #sendUnits(): void {
    const device = this.client.deviceState();
    if (device !== null) this.#gate?.send({ units: device.registered, stolen: device.stolen ?? [] });
  }

  #listen(): void {
    const { client } = this;
    const undecided = this.#config.plainClock
      ? 'the audit decided nothing'
      : 'the audit decided nothing, and unless another passes, the TSA must stop when its lease ends';
    client.on('state', ({ connection }) => {
      this.#statistics = { ...this.#statistics, connection };
      this.#publish();
    });
    client.on('verdict', ({ node, outcome: { verdict, reason } }) => {
      const { audits } = this.#statistics;
      this.#statistics = { ...this.#statistics, audits: { ...audits, [verdict]: audits[verdict] + 1 } };
      if (verdict === 'pass') return;
      const message = `the audit by ${node} gave no certificate: ${reason}`;
      this.#logThrottled(
        verdict === 'fail'
          ? { severity: 'alarm', code: 'AUDIT_FAILED', message }
          : { severity: 'warning', code: 'AUDIT_INCONCLUSIVE', message: `${message}; ${undecided}` },
      );
    });
    client.on('certificate', (certificate) => this.#certified(certificate));
    client.on('deviceState', () => {
      // The snapshot is published first, so that the gate records the tokens of a new unit as soon as it lets them pass.
      this.#publish();
      this.#sendUnits();
      setImmediate(() => this.#tokens.refresh());
    });
    client.on('error', ({ code }) => {
      if (code === 'LOG_CONFLICT') void this.#countConflicts();
    });
    client.on('notice', (notice) => void this.#inbox.receive(notice));
    client.on('error', ({ code, detail, remedy, retryable }) =>
      this.#record(
        // A planned stop needs nobody here. If no other node takes over, that is an error of its own.
        code === 'SHUTTING_DOWN'
          ? { severity: 'info', code, message: `${detail}. The agent connects anew` }
          : { severity: retryable ? 'warning' : 'alarm', code, message: `${detail}. ${remedy}` },
        true,
      ),
    );
  }

  /**
   * Counts the stored evidence of conflicts in the TAA's log. After the first conflict the count is repeated, because people may move that
   * evidence away, and a full disk may delay its writing.
   */
  async #countConflicts(): Promise<void> {
    this.#due.conflictsMs = Infinity;
    const folders = await this.client.logConflicts().catch(() => null);
    this.#statistics = { ...this.#statistics, logConflicts: folders?.length ?? 1 };
    this.#due.conflictsMs = performance.now() + CONFLICTS_EVERY_MS;
    this.#publish();
  }

  /** Logs an event, and notes an error for the metrics. @param isRepeated it comes again every second while its cause lasts */
  #record(event: AgentEvent, isRepeated = false): void {
    if (isRepeated || event.severity === 'alarm') {
      const errors = { ...this.#statistics.errors, [event.code]: Date.now() };
      this.#statistics = { ...this.#statistics, errors };
    }
    (isRepeated ? this.#logThrottled : this.#environment.log)(event);
  }

  /** Runs the jobs that need a reachable node and the right time, which a new audit certificate proves. */
  #certified({ low, high, measuredAt }: VerifiedCertificate): void {
    this.#statistics = { ...this.#statistics, certificate: { low, high } };
    const nowMs = performance.now();
    if (nowMs >= this.#due.inboxMs) {
      this.#due.inboxMs = nowMs + INBOX_RETRY_MS;
      void this.#inbox.catchUp();
    }
    const { keepReceiptsS } = this.#config;
    if (keepReceiptsS === null || nowMs < this.#due.pruningMs) return;
    this.#due.pruningMs = nowMs + DAY_MS;
    // Today's date is the earlier of the host's and the certificate's, so that one wrong clock cannot delete evidence.
    const todayMs = Math.min(Date.now(), Number(posixNsFromTai(measuredAt, builtinLeapTable) / NS_PER_MS));
    pruneReceipts(this.#receipts, todayMs - 1000 * keepReceiptsS, this.#stopping.signal).then(
      (folders) => {
        for (const folder of folders)
          this.#record({ severity: 'info', code: 'RECEIPTS_PRUNED', message: `${folder} was deleted` });
      },
      (error: unknown) =>
        this.#record({ severity: 'alarm', code: 'PRUNING_FAILED', message: errorText(error) }),
    );
  }

  #isPublicationDue(now: MonoNs): boolean {
    if (this.#snapshot === null) return true;
    const { clocks, sdk } = this.#snapshot;
    // The SDK has no event for a renewed lease, which the other threads must know before the old one ends.
    const isLeaseEnding = sdk.interlock.open && sdk.interlock.permission.until - now < PUBLISH_EVERY;
    return isLeaseEnding || now - clocks.after >= PUBLISH_EVERY;
  }

  #publish(): void {
    const before = monotonicNow();
    const wallMs = Date.now();
    const sdk = { interlock: this.#interlock(), limit: this.client.limit(), time: this.client.now() };
    const reading = this.#auditedClock?.now() ?? null;
    const clocks = { before, wallMs, after: monotonicNow() };
    this.#snapshot = nextSnapshot(this.#snapshot, {
      clocks,
      sdk,
      statistics: { ...this.#statistics, credentialEndMs: this.client.credentialEndMs() },
      tokens: this.#tokens.status,
      isDraining: this.#isDraining,
      identity: this.#identity,
    });
    this.#shared.publish(this.#snapshot);
    const status = serviceStatus(statusAt(this.#snapshot, clocks), this.#snapshot);
    this.#announce(status);
    this.client.reportClosure(closureToReport(healthStatus(status, this.#snapshot, clocks)));
    this.#tokens.published(this.#snapshot, reading);
  }

  /** Tells the other threads and the log if the status has changed. */
  #announce(status: AgentStatus): void {
    const code = status.open ? 'OPEN' : status.code;
    // The node may say only after the stop order that the service has ended.
    const news = status.open ? code : `${code} ${status.remedy}`;
    if (news === this.#logged) return;
    const isRoutine = status.open || ['NOT_CONFIRMED', 'NOT_YET_AUDITED', 'AGENT_STOPPED'].includes(code);
    this.#logged = news;
    // The outputs are told first, because writing to the log may block.
    this.#outputs?.send('changed');
    this.#gate?.send('changed');
    const words = statusWords(this.#config.plainClock);
    this.#environment.log({
      severity: isRoutine ? 'info' : 'alarm',
      code,
      message: status.open
        ? `${words.open}, by audit ${status.permission.sequence} of device ${status.permission.device}`
        : `${words.closed}: ${status.reason}; ${status.remedy}`,
    });
  }

  /** Asks `assertMayIssue` and not `state()`, because only the former compares the TSA's clock with distributed time once more. */
  #interlock(): SdkState['interlock'] {
    if (this.#stopping.signal.aborted) return closedBy('AGENT_STOPPED');
    try {
      return { open: true, permission: this.client.assertMayIssue() };
    } catch (error) {
      if (!(error instanceof InterlockClosedError)) throw error;
      // Only the host's own configuration may open the agent without a lease: a node's word must never admit clients to a TSA.
      if (error.code === 'NO_LEASE' && this.#config.plainClock) {
        const { interlock } = this.client.state();
        if (!interlock.open && interlock.certified) return { open: true, permission: interlock.certified };
      }
      return {
        open: false,
        code: error.code,
        reason: error.reason.slice(0, MAX_REASON),
        remedy: error.remedy,
      };
    }
  }
}
