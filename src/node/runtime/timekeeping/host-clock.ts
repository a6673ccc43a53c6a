/**
 * Monitors the host's clock (criterion S5). It records a comparison with the TAA clock every minute, and checks that chronyd disciplines
 * the host: at the start, then every ten minutes, or every minute while there is a problem. Changes in the findings are logged and
 * recorded. They stop nothing, because the TAA clock does not follow the host's, and detects any disturbance itself.
 */

import { abs } from '#base/time/arithmetic.js';
import {
  checkHostClock,
  measureWallOffsetRange,
  type ClockService,
  type HostClockFinding,
} from '#clock/index.js';
import { posixNsFromTai } from '#base/time/leap-table.js';
import { durNs, HOUR_MS, type ClockReading } from '#base/time/types.js';
import type { Logger } from '../../core/environment.js';
import type { NodeCore } from '../../core/node.js';
import type { Comparison } from '../../core/proposing/node-commands.js';
import type { ClockConfig } from '../config/clock.js';

const COMPARE_MS = 60_000;
const CHECK_MS = 600_000;
/** Shorter, because an operator who is fixing the problem wants to see the effect. */
const CHECK_AGAIN_MS = 60_000;
/** Beyond this offset the host's clock is wrong. No disciplined clock is that far off, even at a leap second, which both clocks repeat. */
const WRONG_NS = 1_000_000_000n;
/** The retry delay while the TAA clock does not know the time. */
const COMPARE_RETRY_MS = 5_000;
/** A chronyd that has just started needs 70 minutes for its first correction, and longer if a packet is lost. */
const SETTLING_MS = 3 * HOUR_MS;

/** Host's clock − TAA clock, nanoseconds: within offset ± uncertainty. */
export interface HostClockOffset {
  readonly offsetNs: bigint;
  readonly uncertaintyNs: bigint;
}

/** Null while the TAA clock does not know the time. */
export function hostClockOffset(
  reading: ClockReading,
  wallMinusMono: { readonly lo: bigint; readonly hi: bigint },
  clock: Pick<ClockService, 'leapTable'>,
): HostClockOffset | null {
  if (reading.state !== 'synchronised' && reading.state !== 'holdover') return null;
  const posix = posixNsFromTai(reading.best, clock.leapTable);
  const below = reading.best - reading.earliest;
  const above = reading.latest - reading.best;
  const middle = (wallMinusMono.lo + wallMinusMono.hi) / 2n;
  return {
    offsetNs: reading.mono + middle - posix,
    uncertaintyNs: (below > above ? below : above) + (wallMinusMono.hi - wallMinusMono.lo) / 2n + 1n,
  };
}

function formatDuration(ns: bigint): string {
  const seconds = Number(ns / 1_000_000_000n);
  if (seconds < 120) return `${(Number(ns) / 1e9).toFixed(1)} seconds`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} minutes` : `${Math.round(seconds / 3_600)} hours`;
}

/** A finding if the host's clock is certainly wrong; null if it may be right. */
export function wrongClockFinding({ offsetNs, uncertaintyNs }: HostClockOffset): HostClockFinding | null {
  if (abs(offsetNs) - uncertaintyNs <= WRONG_NS) return null;
  return {
    code: 'hostClockWrong',
    detail:
      `the clock of this host is ${formatDuration(abs(offsetNs))} ${offsetNs > 0n ? 'ahead of' : 'behind'} the TAA clock. ` +
      'Audits and the log do not depend on it, but this journal, the dates of files and the checks of certificates do. ' +
      'See "chronyc sources" for why nothing has corrected it. If chronyd has a good source, run "chronyc makestep"',
  };
}

export class HostClockMonitor {
  readonly #core: NodeCore;
  readonly #clock: ClockService;
  readonly #config: ClockConfig;
  readonly #logger: Logger;
  readonly #nowMs: () => number;
  #checking: NodeJS.Timeout | null = null;
  #comparing: NodeJS.Timeout;
  /** The findings of the last check of chronyd; null before the first. */
  #disciplineFindings: readonly HostClockFinding[] | null = null;
  /** What the last comparison found. */
  #wrong: HostClockFinding | null = null;
  /** The findings that were reported last; null before the first report. */
  #findings: readonly HostClockFinding[] | null = null;
  /** Since when chronyd has been without a source, as after its start; null if it is not. */
  #settlingSinceMs: number | null = null;
  /** Severity and code of those findings. */
  #logged = new Set<string>();
  #closed = false;

  constructor(
    core: NodeCore,
    clock: ClockService,
    config: ClockConfig,
    logger: Logger,
    nowMs = (): number => performance.now(),
  ) {
    this.#nowMs = nowMs;
    this.#core = core;
    this.#clock = clock;
    this.#config = config;
    this.#logger = logger;
    void this.check();
    this.#comparing = setTimeout(() => this.#compare(), COMPARE_RETRY_MS);
  }

  /** What is wrong with the host's clock, for metrics and status. */
  get findings(): readonly HostClockFinding[] {
    return this.#findings ?? [];
  }

  sentences(): Readonly<Record<'warnings' | 'notes', readonly string[]>> {
    const textsOf = (isNote: boolean): readonly string[] =>
      this.findings.flatMap((finding) => (this.#isNote(finding) === isNote ? [finding.detail] : []));
    return { warnings: textsOf(false), notes: textsOf(true) };
  }

  /** A chronyd that may still be settling needs no action, and becomes a warning after three hours. */
  #isNote({ maySettle = false }: HostClockFinding): boolean {
    return maySettle && this.#nowMs() - (this.#settlingSinceMs ?? this.#nowMs()) < SETTLING_MS;
  }

  /** The current offset. Sampling the host's clock takes a millisecond. */
  offset(): HostClockOffset | null {
    return hostClockOffset(this.#clock.reading(), measureWallOffsetRange(), this.#clock);
  }

  /** Checks how the host's clock is disciplined, and reports what has changed since the last check. */
  async check(): Promise<void> {
    const { hostClock, rhoFloorPpb } = this.#config;
    if (hostClock === null) return;
    const { chronyd, configuration } = hostClock;
    const findings = await checkHostClock({
      address: chronyd.host,
      port: chronyd.port,
      configuration,
      rhoFloorPpb,
    });
    if (this.#closed) return;
    this.#disciplineFindings = findings;
    const maySettle = findings.some((finding) => finding.maySettle === true);
    this.#settlingSinceMs = maySettle ? (this.#settlingSinceMs ?? this.#nowMs()) : null;
    this.#reportChanges();
    if (this.#checking !== null) clearTimeout(this.#checking);
    this.#checking = setTimeout(() => void this.check(), findings.length === 0 ? CHECK_MS : CHECK_AGAIN_MS);
  }

  close(): void {
    this.#closed = true;
    if (this.#checking !== null) clearTimeout(this.#checking);
    clearTimeout(this.#comparing);
  }

  #compare(): void {
    const offset = this.offset();
    this.#comparing = setTimeout(() => this.#compare(), offset === null ? COMPARE_RETRY_MS : COMPARE_MS);
    if (offset === null) return;
    // A laboratory has a calendar of its own, which says nothing against the clock of its user's computer.
    if (this.#config.hostClock !== null) this.#wrong = wrongClockFinding(offset);
    this.#reportChanges();
    const reading = this.#clock.reading();
    const comparison: Comparison = {
      source: 'host clock',
      address: 'localhost',
      role: 'monitor',
      authenticated: false,
      // Records say TAA − source, like those of every other source.
      offset: durNs(-offset.offsetNs),
      uncertainty: durNs(offset.uncertaintyNs),
      delay: durNs(0n),
      state: reading.state,
      sample: 0,
    };
    this.#core.nodeCommands.clockComparison(comparison, reading);
  }

  #reportChanges(): void {
    // Do not report "in order" before the first check of chronyd, which a laboratory never makes by default.
    if (this.#disciplineFindings === null && this.#wrong === null && this.#findings === null) return;
    const findings = [...(this.#wrong === null ? [] : [this.#wrong]), ...(this.#disciplineFindings ?? [])];
    const before = this.#findings;
    this.#findings = findings;
    const logged = this.#logged;
    this.#logged = new Set();
    for (const finding of findings) {
      const { code, detail } = finding;
      const severity = code === 'hostClockWrong' ? 'alarm' : this.#isNote(finding) ? 'info' : 'warning';
      this.#logged.add(`${severity} ${code}`);
      if (!logged.has(`${severity} ${code}`))
        this.#logger.notify({ severity, code: 'HOST_CLOCK', message: detail });
      if (!before?.some((earlier) => earlier.code === code))
        this.#core.nodeCommands.clockAnomaly(code, 'host clock', detail);
    }
    if (findings.length > 0 || before?.length === 0) return;
    const isChecked = this.#disciplineFindings !== null;
    const detail = isChecked
      ? 'the host is disciplined by chronyd, within the slew bound that is assumed'
      : 'the clock of this host agrees with the TAA clock again';
    this.#logger.notify({ severity: 'info', code: 'HOST_CLOCK', message: detail });
    if (isChecked) this.#core.nodeCommands.clockAnomaly('hostClockInOrder', 'host clock', detail);
  }
}
