/**
 * The main thread's part in the checks of tokens. It passes on to the TAA what the gate has found and which units people have announced,
 * keeps faults on disk until they are recorded, and logs each finding when it begins and ends.
 */

import { rmSync } from 'node:fs';
import { includesUnit } from '../../sdk/core/device-reports.js';
import { builtinLeapTable, formatUtc, taiNs, type TsaClient } from '../../sdk/index.js';
import type { TokenFault } from '../../verify/device-reports.js';
import type { Units } from '../../verify/moment/units.js';
import type { AgentConfig } from '../config.js';
import { finding, tokenFindings } from '../core/findings.js';
import { withFault, type ProbingState } from '../core/probing.js';
import { signerProblemOf } from '../core/signers.js';
import type { AgentStatus, Finding, TokenStatus } from '../core/status.js';
import type { TsaCondition } from '../core/token-check.js';
import { formatOffset } from '../core/tokens.js';
import { errorText, throttled, type Log } from '../log.js';
import { fingerprintOf, listAnnouncedFiles, readTokenState, readUnitFile, writeTokenState } from './files.js';
import type { GateUpdate } from './prober.js';

const REFRESH_MS = 2_000;
/** An unchanged state is written this often, which shows `taa-agent check` that the agent runs. */
export const REWRITE_MS = 60_000;

type Client = Pick<TsaClient, 'announceUnits' | 'deviceState' | 'reportTokenFault'>;

export class TokenMonitor {
  readonly #directory: string;
  readonly #hasGate: boolean;
  readonly #client: Client;
  readonly #log: Log;
  readonly #logThrottled: Log;
  #tsa: TsaCondition;
  #faults: readonly TokenFault[] = [];
  #findings: readonly Finding[] = [];
  /** Why the agent is closed, as a finding for `taa-agent check`. */
  #closure: Finding | null = null;
  #loggedCodes: readonly string[] = [];
  /** Null unless it runs. An agent that fails to start must not touch the files, which may be those of a running one. */
  #timer: NodeJS.Timeout | null = null;
  #written = { key: '', atMs: 0 };
  #writing: Promise<void> = Promise.resolve();

  constructor({ directory, gate }: AgentConfig, client: Client, log: Log) {
    this.#directory = directory;
    this.#hasGate = gate !== null;
    this.#client = client;
    this.#log = log;
    this.#logThrottled = throttled(log);
    this.#tsa = { probing: this.#load(), lastRound: null, hasWrongTokens: false, sightings: [] };
  }

  get probing(): ProbingState {
    return this.#tsa.probing;
  }

  get status(): TokenStatus {
    return { isGateClosed: this.#hasGate && this.probing.isClosed, findings: this.#findings };
  }

  start(): void {
    this.#timer = setInterval(() => this.refresh(), REFRESH_MS);
    this.refresh();
  }

  /** Never rejects. */
  stop(): Promise<void> {
    if (this.#timer !== null) {
      clearInterval(this.#timer);
      this.#timer = null;
      this.#save(null);
    }
    return this.#writing;
  }

  statusChanged(status: AgentStatus): void {
    this.#closure = status.open
      ? null
      : finding('problem', status.code, `the TSA must not issue: ${status.reason}; ${status.remedy}`);
    // Later, because the SDK may be in the middle of the event that has changed the status.
    setImmediate(() => this.refresh());
  }

  gateUpdated({ condition, fault }: GateUpdate): void {
    this.#tsa = condition;
    if (fault !== null) {
      this.#faults = withFault(this.#faults, fault);
      const [from, until] = [fault.from, fault.until].map((at) => formatUtc(taiNs(at), builtinLeapTable));
      const message = `a probe found the TSA ${formatOffset(fault.offset)}; the tokens that claim a time from ${from} to ${until} are reported to the TAA`;
      this.#log({ severity: 'alarm', code: 'TSA_CLOCK_WRONG', message });
    }
    this.refresh();
  }

  refresh(): void {
    if (this.#timer === null) return;
    const device = this.#client.deviceState();
    const registered = device?.registered ?? [];
    const { sightings, lastRound } = this.#tsa;
    const seen = sightings.flatMap(({ certificate }) => (certificate === null ? [] : [certificate]));
    const awaited = [...seen, ...this.#readAnnounced(registered)].filter(
      (der) => !includesUnit(registered, der),
    );
    // Until the gate has seen the TSA, the report of the last run stands.
    const isSignerUnknown = this.#hasGate && lastRound === null && sightings.length === 0;
    if (!isSignerUnknown || device?.signerProblem === '')
      this.#client.announceUnits(awaited, signerProblemOf(sightings));
    this.#faults = this.#faults.filter(({ at }) => at > (device?.lastFault ?? 0n));
    const [fault] = this.#faults;
    if (fault !== undefined) this.#client.reportTokenFault(fault);
    this.#findings = tokenFindings({
      device,
      tsa: this.#hasGate ? this.#tsa : null,
      awaitedUnits: [...new Set(awaited.map(fingerprintOf))],
      unrecordedFaults: this.#faults.length,
      now: Math.floor(Date.now() / 1000),
    });
    if (this.#closure === null && !isSignerUnknown) this.#logChanges();
    this.#save(this.#closure === null ? this.#findings : [this.#closure, ...this.#findings]);
  }

  /** A damaged file may have said that the gate is closed. */
  #load(): ProbingState {
    try {
      const stored = readTokenState(this.#directory);
      this.#faults = stored?.faults ?? [];
      return stored?.probing ?? { isClosed: false, trustedAt: null };
    } catch (error) {
      const message = `${errorText(error)}. A gate stays closed until its probes have confirmed the TSA's clock`;
      this.#log({ severity: 'alarm', code: 'STORE_UNUSABLE', message });
      return { isClosed: this.#hasGate, trustedAt: null };
    }
  }

  /** Deletes the files whose units are registered, so that a unit is not announced again after people have removed it. */
  #readAnnounced(registered: Units): Units {
    const orNone = <T>(read: () => readonly T[]): readonly T[] => {
      try {
        return read();
      } catch (error) {
        this.#logThrottled({ severity: 'alarm', code: 'UNIT_INVALID', message: errorText(error) });
        return [];
      }
    };
    return orNone(() => listAnnouncedFiles(this.#directory)).flatMap((file) =>
      orNone(() => {
        const units = readUnitFile(file);
        if (!units.every((der) => includesUnit(registered, der))) return units;
        rmSync(file);
        this.#log({
          severity: 'info',
          code: 'UNIT_REGISTERED',
          message: `the TSA may sign with the unit ${units.map(fingerprintOf).join(', ')}`,
        });
        return [];
      }),
    );
  }

  #logChanges(): void {
    const codes = this.#findings.map(({ code }) => code);
    for (const { level, code, message } of this.#findings)
      if (!this.#loggedCodes.includes(code))
        this.#log({ severity: level === 'problem' ? 'alarm' : 'warning', code, message });
    for (const code of this.#loggedCodes)
      if (!codes.includes(code))
        this.#log({ severity: 'info', code: 'RESOLVED', message: `${code} has ended` });
    this.#loggedCodes = codes;
  }

  /** After a crash before the write, the next start finds a lasting fault again, and dates it from an earlier probe. */
  #save(findings: readonly Finding[] | null): void {
    const { probing } = this;
    const state = { probing, faults: this.#faults, findings, writtenMs: Date.now() };
    const key = [probing.isClosed, probing.trustedAt, state.faults.length, JSON.stringify(findings)].join();
    const atMs = performance.now();
    if (key === this.#written.key && atMs - this.#written.atMs < REWRITE_MS) return;
    this.#written = { key, atMs };
    this.#writing = this.#writing
      .then(() => writeTokenState(this.#directory, state))
      .catch((error: unknown) => {
        this.#written = { key: '', atMs };
        this.#logThrottled({
          severity: 'alarm',
          code: 'STORE_UNUSABLE',
          message: `tokens.json cannot be written: ${errorText(error)}`,
        });
      });
  }
}
