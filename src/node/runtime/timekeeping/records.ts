/**
 * Turns clock events into records: every change of state with its reason, every anomaly and outage, and a periodic TAA − UTC(NICT) for
 * each source, even when no TSA asks. The clock starts before the node, so its early events are buffered here.
 */

import type { AnomalyEvent, ClockEvent, ClockService, ComparisonEvent } from '#clock/index.js';
import type { LeapEvent } from '#clock/core/events.js';
import { isServing } from '#clock/core/peer-relation.js';
import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import { allowListExceptions } from '#base/allow-list.js';
import type { NodeCore } from '../../core/node.js';
import {
  HOLDOVER_REPORT_INTERVAL,
  HoldoverReports,
  isHoldingOver,
} from '../../core/cluster-time/holdover-reports.js';
import type { Logger } from '../../core/environment.js';
import type { ClockConfig } from '../config/clock.js';
import { ClockWarnings } from './warnings.js';
import { HostClockMonitor } from './host-clock.js';
import { followPolicy } from './policy-limits.js';

/** Anomalies that need an operator are also logged, because without a quorum their records cannot be read. */
const loggedAnomalies: Partial<
  Record<AnomalyEvent['code'], { readonly severity: 'info' | 'warning' | 'alarm'; readonly code: string }>
> = {
  memoryRejected: { severity: 'warning', code: 'CLOCK_MEMORY' },
  persistFailed: { severity: 'warning', code: 'CLOCK_MEMORY' },
  persistRecovered: { severity: 'info', code: 'CLOCK_MEMORY' },
  sourceUnresolved: { severity: 'warning', code: 'CLOCK_SOURCE' },
  sourceRefused: { severity: 'warning', code: 'CLOCK_SOURCE' },
  sourceUsable: { severity: 'info', code: 'CLOCK_SOURCE' },
  keysNotEstablished: { severity: 'warning', code: 'CLOCK_SOURCE' },
  tooFewAddresses: { severity: 'warning', code: 'CLOCK_SOURCE' },
  peerSocketFailed: { severity: 'warning', code: 'CLOCK_PEERS' },
  sourceRoleChanged: { severity: 'info', code: 'CLOCK_SOURCE' },
  highWaterAhead: { severity: 'alarm', code: 'CLOCK_STATE' },
  leapTableExpiring: { severity: 'warning', code: 'LEAP_TABLE_STALE' },
  leapTableExpired: { severity: 'warning', code: 'LEAP_TABLE_STALE' },
  leapContradiction: { severity: 'alarm', code: 'LEAP_TABLE_STALE' },
};

/** A source is recorded at most this often. The samples in between still enter the estimate. */
const COMPARISON_INTERVAL = 10n * NS_PER_S;
const HOLDOVER_CHECK_MS = 1_000;

/**
 * Buffers the clock's events from now on, for listeners that do not exist yet.
 * @returns a function that stops buffering and returns the events in order
 */
export function bufferClockEvents(clock: ClockService): () => readonly ClockEvent[] {
  const told: ClockEvent[] = [];
  const end = clock.on((event) => told.push(event));
  return () => {
    end();
    return told;
  };
}

export class ClockRecorder {
  readonly #core: NodeCore;
  readonly #clock: ClockService;
  readonly #logger: Logger;
  readonly #unsubscribe: () => void;
  readonly #recorded = new Map<string, MonoNs>();
  readonly #holdover = new HoldoverReports(() => this.#core.nodeCommands);
  readonly #timer = setInterval(() => void this.#checkHoldover(), HOLDOVER_CHECK_MS);
  #lastLeapEvent: LeapEvent | null = null;
  #isClosed = false;

  readonly host: HostClockMonitor;
  readonly #concerns: ClockWarnings;

  /**
   * Records each NTS source as an exception to the allow-list.
   * @param earlier the events buffered before the node could record them
   */
  constructor(
    core: NodeCore,
    clock: ClockService,
    config: ClockConfig,
    logger: Logger,
    earlier: readonly ClockEvent[],
  ) {
    this.#core = core;
    this.#clock = clock;
    this.#logger = logger;
    this.host = new HostClockMonitor(core, clock, config, logger);
    this.#concerns = new ClockWarnings(clock, logger);
    for (const source of config.sources) if ('nts' in source) this.#recordException(source.name);
    const unsubscribe = [
      clock.on((event) => this.#onEvent(event)),
      clock.onPeerRound(() => core.clockSampled()),
      clock.onPeerQuiet((peer, isQuiet) => core.peerQuiet(peer, isQuiet)),
      followPolicy(core, clock),
    ];
    this.#unsubscribe = () => {
      for (const end of unsubscribe) end();
    };
    for (const event of earlier) this.#onEvent(event);
  }

  /** Warnings for the operator about this node's clocks, one sentence each. */
  get warnings(): readonly string[] {
    return [...this.#concerns.warnings, ...this.host.sentences().warnings];
  }

  /** Like `warnings`, for states that pass by themselves or do no harm. */
  get notes(): readonly string[] {
    return [...this.#concerns.notes, ...this.host.sentences().notes];
  }

  /**
   * Records today's leap-second check once more, with the present reading, for a report that needs TAI − UTC on record.
   * @returns false if the clock has no time, or if the repetition would hide a later leap-second event
   */
  repeatDailyCheck(): boolean {
    const last = this.#lastLeapEvent;
    const reading = this.#clock.reading();
    if (last?.phase !== 'dailyCheck' || !isServing(reading.state)) return false;
    this.#core.nodeCommands.leapCheck(last, reading);
    return true;
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.host.close();
    this.#concerns.close();
    this.#unsubscribe();
  }

  async #checkHoldover(): Promise<void> {
    // A worker that has stopped ends the process.
    const status = isHoldingOver(this.#clock.reading()) ? await this.#clock.status().catch(() => null) : null;
    if (!this.#isClosed) this.#holdover.check(this.#clock.reading(), status?.servesUntilMono ?? null);
  }

  #recordException(source: string): void {
    const [exception] = allowListExceptions;
    const detail = `${exception.name}: ${exception.algorithm} for ${exception.use}; ${exception.reason}`;
    this.#core.nodeCommands.clockAnomaly('allowListException', source, detail);
  }

  #onEvent(event: ClockEvent): void {
    switch (event.kind) {
      case 'comparison':
        this.#onComparison(event);
        break;
      case 'anomaly':
        this.#onAnomaly(event);
        break;
      case 'kod':
        this.#core.nodeCommands.clockAnomaly(
          'kissOfDeath',
          event.source,
          `${event.address} sent ${event.code}`,
        );
        break;
      case 'leap':
        this.#lastLeapEvent = event;
        this.#core.nodeCommands.leapCheck(event, this.#clock.reading());
        break;
      case 'transition':
        this.#core.clockChanged(event);
        break;
      case 'outageEnded':
        this.#holdover.ended(event);
        break;
      case 'sampleRejected':
        break;
    }
  }

  #onAnomaly(event: AnomalyEvent): void {
    const { code, source, detail } = event;
    if (code === 'workerStopped') {
      // Fatal: otherwise time would be served until its bound reached the limit, and audits accepted but never confirmed, with no way to
      // recover.
      this.#core.fail(new Error(detail));
      return;
    }
    this.#concerns.onAnomaly(event);
    const told = loggedAnomalies[code];
    const message = `${source === null ? '' : `${source}: `}${detail}`;
    if (told !== undefined) this.#logger.notify({ ...told, message });
    this.#core.nodeCommands.clockAnomaly(code, source ?? '', detail);
  }

  #onComparison(event: ComparisonEvent): void {
    if (event.role === 'reference') this.#core.clockSampled();
    const last = this.#recorded.get(event.source);
    const isTimeSource = event.role === 'reference' || event.role === 'monitor';
    const interval = isTimeSource ? COMPARISON_INTERVAL : HOLDOVER_REPORT_INTERVAL;
    if (last !== undefined && event.mono - last < interval) return;
    this.#recorded.set(event.source, event.mono);
    this.#core.nodeCommands.clockComparison(event, this.#clock.reading());
  }
}
