/**
 * Collects on the agent's main thread what the gate, the probes and ../core/clock-watch.ts have found about the TSA's tokens. The class turns
 * these results into findings for people and reports for the TAA, and passes on to the TAA the units that the TSA's operator wants to have
 * registered. A fault stays on disk until the TAA has recorded it. Each finding is logged when it begins and when it ends.
 */

import { isDeepStrictEqual } from 'node:util';
import { includesUnit } from '#evidence/moment/units.js';
import type { TokenLogStatus } from '#sdk/core/tokens/token-log.js';
import { builtinLeapTable, formatUtc, taiNs } from '#sdk/index.js';
import type { TokenFault } from '#evidence/device-reports.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import { accuracyFindings, probedOffsetField } from '../core/accuracy.js';
import { judgeCertificate, type CertificateInUse, type CertificateUser } from '../core/certificates.js';
import { ClockWatch } from '../core/clock-watch.js';
import { sumOfWrongTokens, withFault } from '../core/faults.js';
import {
  closureFinding,
  doubtFindings,
  recordingFindings,
  secondSiteFindings,
  serviceFindings,
  tokenFindings,
} from '../core/findings.js';
import { OtherProgramWatch } from '../core/other-program.js';
import { confirmsClock, wrongProbeField, type ProbingState } from '../core/probing.js';
import { reportsAfter, type WaitingReports } from '../core/reports.js';
import { signerProblemOf } from '../core/signers.js';
import {
  serviceStatus,
  statusAt,
  type AgentFinding,
  type GateFault,
  type Snapshot,
  type TokenStatus,
} from '../core/status.js';
import type { TsaCondition } from '../core/token-check.js';
import { formatOffset } from '../core/tokens.js';
import { errorText } from '../log.js';
import { fingerprintOf } from './files.js';
import type { GateUpdate, MonitorPorts, TokenState } from './ports.js';
import { StateWriter } from './state-writer.js';

const REFRESH_MS = 2_000;

export interface MonitorSettings {
  readonly hasGate: boolean;
  /** A gate always has them. */
  readonly hasProbes: boolean;
  readonly isPlainClock?: boolean;
  readonly requireRegisteredUnit?: boolean;
}

export class TokenMonitor {
  readonly #settings: MonitorSettings;
  readonly #ports: MonitorPorts;
  readonly #writer: StateWriter;
  readonly #otherProgram = new OtherProgramWatch();
  readonly #certificates = new Map<CertificateUser, CertificateInUse>();
  #tsa: TsaCondition = {
    probing: { isClosed: false, trustedAt: null },
    lastRound: null,
    hasWrongTokens: false,
    sightings: [],
  };
  /** Null with a gate, which lets out no token of a wrong clock. */
  #watch: ClockWatch | null = null;
  #reports: WaitingReports = { faults: [] };
  #doubted: readonly TokenFault[] = [];
  /** Distributed time in the last snapshot. */
  #now: bigint | null = null;
  /** When the count of recorded tokens last rose, or none waited. */
  #progress = { recorded: -1, atMs: 0 };
  #findings: readonly AgentFinding[] = [];
  /** Why the agent is closed, as a finding for `taa-agent check`. */
  #closure: AgentFinding | null = null;
  #loggedCodes: readonly string[] = [];
  /** Null unless it runs. */
  #cancelTimer: (() => void) | null = null;

  constructor(settings: MonitorSettings, ports: MonitorPorts) {
    this.#settings = settings;
    this.#ports = ports;
    this.#writer = new StateWriter(ports);
  }

  get probing(): ProbingState {
    return this.#tsa.probing;
  }

  get status(): TokenStatus {
    const { hasGate, hasProbes } = this.#settings;
    const isClosed = hasProbes && this.probing.isClosed && this.probing.trialSince === undefined;
    const tokenLog = this.#ports.client.tokenLog();
    const recording = hasGate && tokenLog.isActive ? tokenLog : null;
    const closed = isClosed ? (hasGate ? 'gate' : 'tsa') : null;
    const gateFault = this.#gateFault(recording);
    const now = Math.floor(this.#ports.wallMs() / 1000);
    const certificates = [...this.#certificates.values()].map((inUse) => judgeCertificate(inUse, now));
    return { closed, findings: this.#findings, outage: this.#tsa.outage, gateFault, certificates, recording };
  }

  #gateFault(recording: TokenLogStatus | null): GateFault | undefined {
    if (this.#ports.isJournalBroken?.() === true) return 'TOKEN_NOT_STORED';
    const refusal = recording?.refusal ?? null;
    // A used-up quota is no fault of the gate, and has a finding of its own.
    if (refusal !== null && refusal !== 'TOKEN_QUOTA_EXCEEDED') return refusal;
    if (this.#settings.requireRegisteredUnit !== true) return undefined;
    const hasNoUnit = this.#findings.some(({ code }) => code === 'UNITS_UNKNOWN' || code === 'NO_VALID_UNIT');
    return hasNoUnit || this.#tsa.hasOnlyWrongSigners === true ? 'NO_REGISTERED_SIGNER' : undefined;
  }

  /** What the agent does at this moment, and not what it could do: a node that hides a recording unit from it then gets it no lease. */
  get interlockReport(): InterlockReport {
    return {
      checks: this.#settings.hasGate ? 'token' : 'hostClock',
      probed: confirmsClock(this.#tsa.lastRound),
      records: this.status.recording !== null,
      ...probedOffsetField(this.#tsa.probed),
      ...(this.#settings.hasProbes && wrongProbeField(this.probing)),
    };
  }

  /** Call it only with the lock of the store: until then, the files may be those of another agent. */
  start(): void {
    this.#load();
    this.#refreshAfter(REFRESH_MS);
    this.refresh();
  }

  /** Call it when the outputs are closed. */
  stop(done: () => void): void {
    if (this.#cancelTimer !== null) {
      this.#cancelTimer();
      this.#cancelTimer = null;
      this.#watch = null;
      this.#save(null);
    }
    this.#writer.whenIdle(done);
  }

  /** @param reading of the audited clock, taken within `clocks` of the snapshot. TAI ns */
  published(snapshot: Snapshot, reading: bigint | null): void {
    const status = serviceStatus(statusAt(snapshot, snapshot.clocks), snapshot);
    this.#now = snapshot.sdk.time.state === 'unsynchronised' ? null : snapshot.sdk.time.earliest;
    this.#otherProgram.update(snapshot.statistics);
    const code = this.#closure?.code;
    const unchecked = this.#watch?.state;
    this.#closure = status.open ? null : closureFinding(status, this.#settings.isPlainClock === true);
    const fault = this.#watch?.compare(snapshot, reading) ?? null;
    if (fault !== null) this.#addFault(fault, 'the audited clock was');
    const hasChanged = fault !== null || code !== this.#closure?.code || unchecked !== this.#watch?.state;
    // Later, because the SDK may be in the middle of the event that has changed the status.
    if (hasChanged && this.#cancelTimer !== null) this.#refreshAfter(0);
  }

  gateUpdated({ condition, fault, wrongTokens }: GateUpdate): void {
    if (wrongTokens !== null)
      this.#reports = {
        ...this.#reports,
        laterWrongTokens: sumOfWrongTokens(this.#reports.laterWrongTokens ?? null, wrongTokens),
      };
    const before = wrongProbeField(this.probing);
    const after = wrongProbeField(condition.probing);
    this.#tsa = condition;
    // Only an audit ends the doubt about a wrong probe, and new tokens are in doubt until then.
    if (before.wrongProbe !== undefined && after.wrongProbe === undefined) this.#ports.client.auditNow();
    if (fault !== null) this.#addFault(fault, 'a probe found the TSA');
    this.refresh();
  }

  certificateChanged(certificate: CertificateInUse): void {
    this.#certificates.set(certificate.user, certificate);
    this.refresh();
  }

  refresh(): void {
    if (this.#cancelTimer === null) return;
    const { client, store } = this.#ports;
    const { hasProbes } = this.#settings;
    const device = client.deviceState();
    const registered = device?.registered ?? [];
    const { sightings, lastRound } = this.#tsa;
    const seen = sightings.flatMap(({ certificate }) => (certificate === null ? [] : [certificate]));
    const filed = store.announcedUnits(registered);
    const announced = [...seen, ...filed].filter((der) => !includesUnit(registered, der));
    const isStolen = (der: Uint8Array): boolean => includesUnit(device?.stolen ?? [], der);
    const awaited = announced.filter((der) => !isStolen(der));
    // Until a probe has seen the TSA, the report of the last run stands.
    const isSignerUnknown = hasProbes && lastRound === null && sightings.length === 0;
    if (!isSignerUnknown || device?.signerProblem === '')
      client.announceUnits(announced, signerProblemOf(sightings));
    if (device !== null) this.#report(device);
    this.#doubted = this.#doubted.filter(({ until }) => until >= (this.#now ?? 0n));
    const aboutTokens = tokenFindings({
      device,
      isPlainClock: this.#settings.isPlainClock === true,
      tsa: hasProbes ? this.#tsa : null,
      awaitedUnits: [...new Set(awaited.map(fingerprintOf))],
      stolenUnits: filed.filter(isStolen).map(fingerprintOf),
      unrecordedFaults: this.#reports.faults.length + (this.#reports.wrongTokens === undefined ? 0 : 1),
      now: Math.floor(this.#ports.wallMs() / 1000),
    });
    const earlier = this.#findings;
    this.#findings = [
      ...aboutTokens,
      ...accuracyFindings(this.#tsa.probed),
      ...doubtFindings(this.#doubted, this.#now),
      ...this.#recordingFindings(device),
      ...secondSiteFindings(client.secondSite()),
      ...this.#otherProgram.findings,
    ];
    const all = [...serviceFindings(this.status), ...this.#findings];
    if (this.#closure === null && !isSignerUnknown) this.#logChanges(all);
    this.#save(this.#closure === null ? all : [this.#closure, ...this.#findings]);
    if (!isDeepStrictEqual(earlier, this.#findings)) this.#ports.onFindings?.();
  }

  #refreshAfter(ms: number): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#ports.timers.after(ms, () => {
      this.#refreshAfter(REFRESH_MS);
      this.refresh();
    });
  }

  #addFault(fault: TokenFault, subject: string): void {
    // With the date of the last record, it would count as recorded.
    const at = fault.at === this.#ports.client.deviceState()?.lastFault ? fault.at + 1n : fault.at;
    this.#reports = { ...this.#reports, faults: withFault(this.#reports.faults, { ...fault, at }) };
    if (!this.#settings.hasGate) this.#doubted = withFault(this.#doubted, fault);
    const [from, until] = [fault.from, fault.until].map((end) => formatUtc(taiNs(end), builtinLeapTable));
    const message = `${subject} ${formatOffset(fault.offset)}; the tokens that claim a time from ${from} to ${until} are reported to the TAA`;
    this.#ports.log({ severity: 'alarm', code: 'TSA_CLOCK_WRONG', message });
  }

  #report(device: DeviceStateMessage): void {
    this.#reports = reportsAfter(this.#reports, device, this.#now, this.probing);
    const { faults, wrongTokens } = this.#reports;
    if (faults[0] !== undefined) this.#ports.client.reportTokenFault(faults[0]);
    if (wrongTokens !== undefined) this.#ports.client.reportWrongTokens(wrongTokens);
  }

  #recordingFindings(device: DeviceStateMessage | null): readonly AgentFinding[] {
    const tokenLog = this.#ports.client.tokenLog();
    const atMs = this.#ports.timers.nowMs();
    const { waiting, recorded } = tokenLog;
    if (waiting === 0 || recorded !== this.#progress.recorded) this.#progress = { recorded, atMs };
    const lacksGate = (device?.tokenLog?.units.length ?? 0) > 0 && !this.#settings.hasGate;
    return recordingFindings({ ...tokenLog, lacksGate, stalledMs: atMs - this.#progress.atMs });
  }

  #load(): void {
    const { hasGate } = this.#settings;
    let stored: Partial<TokenState>;
    try {
      stored = this.#ports.store.read() ?? {};
    } catch (error) {
      const message = `${errorText(error)}. A gate stays closed until its probes have confirmed the TSA's clock`;
      this.#ports.log({ severity: 'alarm', code: 'STORE_UNUSABLE', message });
      // The damaged file may have said that the gate is closed.
      stored = { probing: { isClosed: hasGate, trustedAt: null } };
    }
    this.#tsa = { ...this.#tsa, probing: stored.probing ?? this.probing };
    const { faults = [], wrongTokens, laterWrongTokens } = stored;
    this.#reports = { faults, wrongTokens, laterWrongTokens };
    this.#doubted = stored.doubted ?? [];
    this.#watch = hasGate ? null : new ClockWatch(stored.unchecked ?? null, this.#ports.uptime);
  }

  #logChanges(findings: readonly AgentFinding[]): void {
    const codes = findings.map(({ code }) => code);
    for (const { level, code, message } of findings)
      if (!this.#loggedCodes.includes(code))
        this.#ports.log({ severity: level === 'problem' ? 'alarm' : 'warning', code, message });
    for (const code of this.#loggedCodes)
      if (!codes.includes(code))
        this.#ports.log({ severity: 'info', code: 'RESOLVED', message: `${code} has ended` });
    this.#loggedCodes = codes;
  }

  /** After a crash before the write, the next start finds a lasting fault again, and dates it from an earlier probe or comparison. */
  #save(findings: readonly AgentFinding[] | null): void {
    this.#writer.save({
      probing: this.probing,
      ...this.#reports,
      doubted: this.#doubted,
      unchecked: this.#watch?.state ?? null,
      findings,
    });
  }
}
