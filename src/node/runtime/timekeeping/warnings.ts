/**
 * Collects what the operator should know about the node's clock before the clock fails: sources that give no usable time, and sources whose
 * limit on polls was used up by repeated starts. `taactl status` shows each warning for as long as its cause lasts.
 */

import type { AnomalyEvent, ClockService, ClockStatus } from '#clock/index.js';
import { profiles } from '#clock/core/profile.js';
import { formatAtMost } from '#base/time/duration-text.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import type { Logger } from '../../core/environment.js';
import { ClockAlarms } from './alarms.js';

const CHECK_MS = 10_000;
/** A start takes up to this long anyway. */
const MIN_REPORTED_DELAY_NS = 120n * NS_PER_S;

export interface BudgetWarning {
  /** True if the clock is waiting for the budget now; false if only a restart would have to wait. */
  readonly isWaiting: boolean;
  readonly message: string;
}

/** @param serves whether the clock serves time now */
export function budgetWarning(
  {
    sources,
    toSynchronisationNs,
    delayOfRestartNs,
  }: Pick<ClockStatus, 'sources' | 'toSynchronisationNs' | 'delayOfRestartNs'>,
  serves: boolean,
): BudgetWarning | null {
  const wait = serves ? delayOfRestartNs : toSynchronisationNs;
  if (wait === null || delayOfRestartNs === null || delayOfRestartNs === 0n) return null;
  if (!serves && wait <= MIN_REPORTED_DELAY_NS) return null;
  const left = sources
    .filter(({ role }) => role === 'reference')
    .map(({ name, questionsLeft }) => `${name} may be asked ${questionsLeft} more times now`)
    .join(', ');
  const why = `the polling budget of its references is used up (${left}), as after many starts in a row`;
  const message = serves
    ? `this node is not safe to restart: ${why}. After a reboot it would be without time for ${formatAtMost(wait)} longer than usual`
    : `this node serves time within ${formatAtMost(wait)} if its references answer: ${why}. Do not restart it: a restart does not shorten the wait`;
  return { isWaiting: !serves, message };
}

function rateLimitNote(pollNs: bigint): string {
  const seconds = Number(pollNs / NS_PER_S);
  const orSlower = pollNs <= profiles.leased.pollNs ? `, or set pollSeconds to ${seconds}` : '';
  return `the server seems to limit its rate, and is asked only every ${seconds} s; exempt this host from the limit (ntpd: "restrict" without "limited")${orSlower}`;
}

/** Why sources give a wider bound than their configuration asks for. */
export const sourceNotes = ({
  sources,
  kernelStamps,
}: Pick<ClockStatus, 'sources' | 'kernelStamps'>): readonly string[] => [
  ...(kernelStamps ?? []).flatMap(({ source, note }) => (note === null ? [] : `${source}: ${note}`)),
  ...sources.flatMap(({ name, rateLimitedPollNs: pollNs }) =>
    pollNs === undefined ? [] : `${name}: ${rateLimitNote(pollNs)}`,
  ),
];

export class ClockWarnings {
  readonly #clock: Pick<ClockService, 'status' | 'reading'>;
  readonly #logger: Logger;
  readonly #alarms: ClockAlarms;
  readonly #timer: NodeJS.Timeout;
  /** By source, why its responses are not used. */
  readonly #refused = new Map<string, string>();
  /** By source, why it cannot be asked at all, and since when. */
  readonly #faults = new Map<string, Pick<AnomalyEvent, 'detail' | 'mono'>>();
  #budget: BudgetWarning | null = null;
  #sourceNotes: readonly string[] = [];

  constructor(clock: Pick<ClockService, 'status' | 'reading'>, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
    this.#alarms = new ClockAlarms(logger, clock.reading().mono);
    this.#timer = setInterval(() => void this.check(), CHECK_MS);
  }

  get warnings(): readonly string[] {
    const budget = this.#budget?.isWaiting === true ? [this.#budget.message] : [];
    const faults = [...this.#faults].map(([source, { detail }]) => [source, detail] as const);
    return [...budget, ...[...this.#refused, ...faults].map(([source, detail]) => `${source}: ${detail}`)];
  }

  /** A budget that only a restart would have to wait for refills by itself. A clock with a wider bound is as right as before. */
  get notes(): readonly string[] {
    return [...(this.#budget?.isWaiting === false ? [this.#budget.message] : []), ...this.#sourceNotes];
  }

  onAnomaly({ code, source, detail, mono }: AnomalyEvent): void {
    if (source === null) return;
    if (code === 'sourceUnresolved' || code === 'keysNotEstablished')
      this.#faults.set(source, { detail, mono });
    if (code === 'sourceRefused') this.#refused.set(source, detail);
    if (code === 'sourceUsable') this.#refused.delete(source);
  }

  async check(): Promise<void> {
    // A worker that has stopped ends the process.
    const status = await this.#clock.status().catch(() => null);
    if (status === null) return;
    const { state, mono } = this.#clock.reading();
    this.#alarms.update(status, mono, BigInt(Date.now()) * NS_PER_MS);
    for (const source of status.sources) this.#updateFault(source);
    this.#sourceNotes = sourceNotes(status);
    const before = this.#budget;
    this.#budget = budgetWarning(status, state === 'synchronised' || state === 'holdover');
    if (this.#budget?.isWaiting !== true || before?.isWaiting === true) return;
    this.#logger.notify({ severity: 'warning', code: 'CLOCK_SOURCE', message: this.#budget.message });
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /**
   * The clock reports a fault only when it begins, so its end and a change of its cause come from the status. A sample also ends the
   * warning, because a source whose name no longer resolves is still asked at its known addresses.
   */
  #updateFault({ name, fault, lastMono }: ClockStatus['sources'][number]): void {
    const since = this.#faults.get(name)?.mono;
    if (since === undefined) return;
    if (fault === undefined || (lastMono !== null && lastMono > since)) this.#faults.delete(name);
    else this.#faults.set(name, { detail: fault, mono: since });
  }
}
