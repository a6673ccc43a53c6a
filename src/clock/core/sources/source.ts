/** One time source: its configuration, its polling schedule, and its counters and last measurement for the status. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { MonoNs } from '#base/time/types.js';
import { questionsLeft } from '../budget.js';
import type { RejectionTest, SourceRole, SourceFaultCode } from '../events.js';
import { judgeHostReport, type HostReport, type HostTest } from '../host-clock/host-report.js';
import { nearLeap } from '../leap/leap-policy.js';
import type { SourceMemory } from '../memory.js';
import type { MonitorView } from './monitors.js';
import { SourcePolling } from './polling.js';
import { RefusalMonitor } from './refusal-monitor.js';
import type { ClockProfile } from '../profile.js';
import { makeSample, makeStandardSample, type Sample } from '../sample.js';
import type { Comparison } from '../tracker.js';
import { validateResponse, type Exchange, type PacketTest } from '../packet-tests.js';

export interface SourceConfig {
  /** Unique; names the source in records and in the memory. */
  readonly name: string;
  readonly role: SourceRole;
  readonly profile: ClockProfile;
  /** The organisation that runs the source, used to count independent monitors. Default: the source's name. */
  readonly operator?: string;
  /** Expected refid letters, or null. */
  readonly refid: string | null;
  /**
   * For the host's chronyd only: addresses and refids. While chronyd follows one of them, it is a reference.
   */
  readonly references?: readonly string[];
  /** For a frequency standard only: the largest rate error that the operator declares, parts per billion. */
  readonly ratePpb?: bigint;
  /** For a frequency standard only: the stratum that the operator expects. */
  readonly stratum?: number;
  /** For a reference only: the error that is assumed of it whenever it states a smaller one. */
  readonly leastErrorNs?: bigint;
}

interface SourceFault {
  readonly code: SourceFaultCode;
  readonly detail: string;
}

export interface SourceStatus {
  readonly name: string;
  readonly role: SourceRole;
  readonly operator?: string | undefined;
  readonly addresses: readonly string[];
  readonly accepted: number;
  readonly rejected: number;
  readonly unanswered: number;
  /** Rejections by test. */
  readonly rejectedBy: Readonly<Record<string, number>>;
  readonly lastOffsetNs: bigint;
  readonly lastUncertaintyNs: bigint;
  readonly lastDelayNs: bigint;
  /** Shortest round trip of an accepted sample; null if there was none. */
  readonly leastDelayNs: bigint | null;
  /** Monotonic instant of the last accepted sample, null if there was none. */
  readonly lastMono: MonoNs | null;
  /** Why the latest attempt to get an address or NTS keys failed. Absent once an attempt has succeeded. */
  readonly fault?: string;
  readonly questionsLeft: number;
  /** The last eight requests, the newest in bit 0: 1 if the response gave a sample that was used. */
  readonly reach: number;
  /** Whether the last accepted sample was authenticated. */
  readonly authenticated: boolean;
  /** Factor by which the polling interval is longer than usual, because the source demanded it. */
  readonly pollFactor: number;
  /** The longer interval at which the source is asked, because it seems to drop requests at the configured one. */
  readonly rateLimitedPollNs?: bigint | undefined;
  /** Addresses that refused service, or that most others contradicted, and until when (wall clock) they are not asked. */
  readonly refusals: readonly {
    readonly address: string;
    readonly untilWallNs: bigint;
    readonly denied: boolean;
  }[];
}

/** The result of judging one datagram. */
export type SourceResponse =
  | { readonly kind: 'sample'; readonly sample: Sample; readonly authenticated: boolean }
  | { readonly kind: 'kiss'; readonly code: string; readonly authenticated: boolean }
  | { readonly kind: 'rejected'; readonly test: PacketTest | HostTest };

export class TimeSource {
  readonly config: SourceConfig;
  readonly polling: SourcePolling;
  readonly refusals = new RefusalMonitor();
  /** For a monitor: its last interval, and how many samples in a row have contradicted this clock. */
  monitor: MonitorView | undefined = undefined;
  #role: SourceRole;
  /** The source that chronyd followed last. */
  #follows: string | null = null;
  #isReceiver = false;
  #fault: SourceFault | null = null;
  readonly #rejectedBy = new Map<RejectionTest, number>();
  #accepted = 0;
  #last: { readonly comparison: Comparison | null; readonly delay: bigint; readonly mono: MonoNs } | null =
    null;
  #exhausted = false;
  #reach = 0;
  #authenticated = false;
  #leastDelay: bigint | null = null;

  constructor(config: SourceConfig, memory: SourceMemory | undefined, mono: MonoNs, wallNs: bigint) {
    this.config = config;
    this.#role = config.role;
    this.polling = new SourcePolling(config.profile, memory, mono, wallNs);
  }

  judge(exchange: Exchange, table: LeapTable): SourceResponse {
    const { profile, refid, leastErrorNs } = this.config;
    const isStandard = this.#role === 'standard';
    const judgement = validateResponse(exchange, {
      isStandard,
      profile,
      refid,
      nearLeap: (posixNs) => nearLeap(table, posixNs),
    });
    switch (judgement.kind) {
      case 'rejected':
        return { kind: 'rejected', test: judgement.failed };
      case 'kiss':
        return judgement;
      case 'accepted': {
        const { decoded, times } = judgement;
        const sample = isStandard
          ? makeStandardSample(exchange, decoded, times)
          : makeSample(exchange, decoded, times, table, leastErrorNs);
        return { kind: 'sample', sample, authenticated: exchange.authentication === 'good' };
      }
    }
  }

  /** The configured role. For the host's chronyd it depends on the source that chronyd has selected. */
  get role(): SourceRole {
    return this.#role;
  }

  get follows(): string | null {
    return this.#follows;
  }

  /** Whether this is the host's chronyd, and it follows a reference clock such as a GNSS receiver. */
  get isReceiver(): boolean {
    return this.#isReceiver;
  }

  /** Judges a report of the host's chronyd. An accepted report may change the role of this source. */
  judgeHost(report: HostReport, table: LeapTable): SourceResponse {
    const { profile, references = [] } = this.config;
    const judgement = judgeHostReport(report, {
      profile,
      references,
      table,
      nearLeap: (posixNs) => nearLeap(table, posixNs),
    });
    if (judgement.kind === 'rejected') return { kind: 'rejected', test: judgement.failed };
    this.#role = judgement.role;
    this.#follows = judgement.follows;
    this.#isReceiver = report.selected?.mode === 'referenceClock';
    // Samples taken while the source was a monitor no longer count as votes against the reference.
    if (judgement.role === 'reference') this.monitor = undefined;
    return { kind: 'sample', sample: judgement.sample, authenticated: false };
  }

  /** Sets the source's current fault; null clears it. @returns whether the fault is new and should be reported */
  setFault(fault: SourceFault | null): boolean {
    const isNew = fault !== null && fault.code !== this.#fault?.code;
    this.#fault = fault;
    return isNew;
  }

  asked(): void {
    this.#reach = (this.#reach << 1) & 0xff;
  }

  countAccepted(sample: Sample, comparison: Comparison | null, authenticated: boolean): void {
    this.#accepted++;
    this.#reach |= 1;
    this.#authenticated = authenticated;
    if (this.#leastDelay === null || sample.delay < this.#leastDelay) this.#leastDelay = sample.delay;
    this.#last = { comparison, delay: sample.delay, mono: sample.m4 };
  }

  countRejected(test: RejectionTest): void {
    this.#rejectedBy.set(test, (this.#rejectedBy.get(test) ?? 0) + 1);
  }

  /** True once each time the budget runs out. */
  budgetJustExhausted(): boolean {
    const before = this.#exhausted;
    this.#exhausted = this.polling.exhausted;
    return this.#exhausted && !before;
  }

  /** Whether a sample was accepted lately. */
  hasRecentSample(now: MonoNs): boolean {
    return this.#last !== null && now - this.#last.mono <= this.polling.staleAfter();
  }

  status(): SourceStatus {
    const unanswered = this.#rejectedBy.get('answered') ?? 0;
    let rejected = 0;
    for (const count of this.#rejectedBy.values()) rejected += count;
    return {
      name: this.config.name,
      role: this.#role,
      operator: this.config.operator,
      addresses: this.polling.addresses,
      accepted: this.#accepted,
      rejected: rejected - unanswered,
      unanswered,
      rejectedBy: Object.fromEntries(this.#rejectedBy),
      lastOffsetNs: this.#last?.comparison?.offset ?? 0n,
      lastUncertaintyNs: this.#last?.comparison?.uncertainty ?? 0n,
      lastDelayNs: this.#last?.delay ?? 0n,
      leastDelayNs: this.#leastDelay,
      lastMono: this.#last?.mono ?? null,
      ...(this.#fault && { fault: this.#fault.detail }),
      questionsLeft: questionsLeft(this.polling.budget),
      reach: this.#reach,
      authenticated: this.#authenticated,
      pollFactor: this.polling.backOff.pollFactor,
      rateLimitedPollNs: this.polling.rateLimitedPollNs,
      refusals: Object.entries(this.polling.backOff.notBefore).map(([address, untilWallNs]) => ({
        address,
        untilWallNs,
        denied: this.polling.backOff.denied?.includes(address) ?? false,
      })),
    };
  }
}
