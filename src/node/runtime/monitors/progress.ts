/**
 * Checks that this node's work advances, whatever may hold it up, and raises DISK_STALLED, DISK_SLOW or WORK_STALLED otherwise. The monitor
 * also tells the peers what this node can contribute to the service, so that the leader can work out which sites the service could do
 * without. The monitor only changes what operators are told: elections and repairs do not depend on it.
 */

import type { ClockStatus, PeerStatus } from '#clock/index.js';
import { STALL_SECONDS, StallTimer, type Progress } from '../../core/health/stall-timer.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { stages, type Stage } from '../../core/health/work.js';
import type { NodeCore } from '../../core/node.js';
import { clockRefusal } from '../../core/sessions/admission.js';
import { durNs, NS_PER_MS, NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Contribution } from '#platform/wire/peers/link-report.js';
import type { Refusal } from '#platform/wire/messages.js';
import type { ErrorReason } from '#platform/wire/reasons.js';
import { clockObstacle } from '../timekeeping/restart-safety.js';
import type { DiskProbe } from './disk-probe.js';
import type { LinkMonitor } from './links.js';
import type { ReplicationMonitor } from './replication.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';

const CHECK_INTERVAL = durNs(NS_PER_S);
/** Whoever has waited for this node to be ready asks the leader next, which should know by then. */
const IMPAIRED_INTERVAL = durNs(100n * NS_PER_MS);
/** Short enough for the leader to know of a hung disk within 30 s. */
const PROBE_INTERVAL = 3n * NS_PER_S;

const LINKS_AND_DISKS = 'look for a stalled or slow disk at each node, and for a slow link between the nodes';
const stallTexts: Readonly<Record<Stage, string>> = {
  commit: `no entry was committed, because no majority makes it durable; ${LINKS_AND_DISKS}`,
  apply: 'no committed entry was applied; check the disk of this node, and restart it',
  command: `no command of this node was committed in time; ${LINKS_AND_DISKS}`,
  certificate:
    'no audit of this node was certified; taactl clock status shows whether the peers or the reference confirm its clock',
  verdict: `no TSA that asked here got a verdict, because each step took too long; ${LINKS_AND_DISKS}`,
};

/** Impairments with which a node still votes and cosigns, given its log key. With any other, it is not counted on. */
const AUDITS_ONLY = /^(CLOCK_|LEAP_|ISSUING_|NO_ISSUING_KEY$|SERVICE_SUSPENDED$|SIGNER_UNAVAILABLE$)/;

export interface ProgressMonitorOptions {
  readonly core: NodeCore;
  readonly dataDirectory: string;
  readonly probeDisk: DiskProbe;
  readonly clockPeers: () => readonly Pick<PeerStatus, 'name' | 'silent'>[];
  /** Default: none. */
  readonly clockStatus?: () => Pick<ClockStatus, 'delayOfRestartNs' | 'referenceJumpNs'> | null;
  readonly replication: Pick<ReplicationMonitor, 'impairment'>;
  readonly links: Pick<LinkMonitor, 'announce' | 'contributionOf'>;
}

export class ProgressMonitor {
  readonly #options: ProgressMonitorOptions;
  readonly #timers = new Map<string, StallTimer>();
  readonly #alarms: Readonly<Record<'DISK_STALLED' | 'WORK_STALLED' | 'DISK_SLOW', CheckAlarm>>;
  /** `prompt` counts the probes that were synced within an election timeout. */
  readonly #probes = { begun: null as MonoNs | null, isWaiting: false, synced: 0, prompt: 0, error: '' };
  #stalledStage: Stage | undefined;
  /** On the leader: the members that answer heartbeats, but acknowledge no entries. */
  #stalledPeers: readonly string[] = [];
  #cancel: () => void;

  constructor(options: ProgressMonitorOptions) {
    const { logger, timers } = options.core.options.environment;
    this.#options = options;
    this.#alarms = {
      DISK_STALLED: new CheckAlarm('DISK_STALLED', logger),
      WORK_STALLED: new CheckAlarm('WORK_STALLED', logger),
      DISK_SLOW: new CheckAlarm('DISK_SLOW', logger),
    };
    this.#cancel = timers.after(durNs(0n), () => this.#check());
  }

  /** Each detail begins with its reason. */
  get impairments(): readonly Refusal[] {
    return (['DISK_STALLED', 'WORK_STALLED'] as const satisfies readonly ErrorReason[]).flatMap((reason) =>
      this.#alarms[reason].warnings.map(({ message }) => ({ reason, detail: message })),
    );
  }

  get warnings(): readonly NodeWarning[] {
    return this.#alarms.DISK_SLOW.warnings;
  }

  /** Null for a member that has not reported lately. */
  contributionOf(member: string): Contribution | null {
    const { core, links } = this.#options;
    if (member === core.options.node) return this.#ownContribution();
    return this.#stalledPeers.includes(member) ? 'nothing' : links.contributionOf(member);
  }

  close(): void {
    this.#cancel();
  }

  #check(): void {
    const { core, replication, links, clockStatus } = this.#options;
    this.#probe();
    const isDiskStalled = this.#checkDisk();
    const work = core.work();
    [this.#stalledStage] = stages.filter((stage) => this.#isStalled(stage, work[stage]));
    // A known cause has the better message, and already makes the node unready.
    const isExplained = isDiskStalled || replication.impairment !== null || core.impairments().length > 0;
    this.#alarms.WORK_STALLED.update(
      this.#stalledStage === undefined || isExplained
        ? null
        : `for ${STALL_SECONDS} s, ${stallTexts[this.#stalledStage]}`,
    );
    this.#checkPeers();
    const obstacle = clockObstacle(clockStatus?.() ?? null, core.options.environment.clockReading());
    links.announce(this.#ownContribution(), obstacle);
    const interval = isExplained || this.#stalledStage !== undefined ? IMPAIRED_INTERVAL : CHECK_INTERVAL;
    this.#cancel = core.options.environment.timers.after(interval, () => this.#check());
  }

  #isStalled(name: string, progress: Progress): boolean {
    const timer = this.#timers.get(name) ?? new StallTimer();
    this.#timers.set(name, timer);
    return timer.sample(progress, this.#options.core.options.environment.mono());
  }

  /** One at a time, because a hung write occupies a thread. */
  #probe(): void {
    const { environment, timing } = this.#options.core.options;
    const probes = this.#probes;
    const begun = environment.mono();
    if (probes.isWaiting || (probes.begun !== null && begun - probes.begun < PROBE_INTERVAL)) return;
    probes.begun = begun;
    probes.isWaiting = true;
    this.#options.probeDisk((error) => {
      probes.isWaiting = false;
      probes.error = error === null ? '' : ` (${error.message})`;
      if (error !== null) return;
      probes.synced += 1;
      if (environment.mono() - begun < timing.electionMin) probes.prompt += 1;
    });
  }

  /** @returns whether it is stalled */
  #checkDisk(): boolean {
    const { core, dataDirectory } = this.#options;
    const { isWaiting, synced, prompt, error } = this.#probes;
    const writes = core.writes();
    // Under load the probe may wait behind other work. Synced writes of the log prove the disk just as well.
    const probe = { isWaiting: isWaiting || error !== '', position: synced + writes.log.position };
    const stalled = Object.entries({ ...writes, probe }).filter(([name, each]) =>
      this.#isStalled(name, each),
    );
    const isSlow = this.#isStalled('prompt probe', { isWaiting: probe.isWaiting, position: prompt });
    const disk = `the disk of ${dataDirectory}`;
    this.#alarms.DISK_STALLED.update(
      stalled.length === 0
        ? null
        : `${disk} has not finished a write for ${STALL_SECONDS} s${error}; see the kernel log, and whether the volume is frozen or detached`,
    );
    this.#alarms.DISK_SLOW.update(
      !isSlow || stalled.length > 0
        ? null
        : `${disk} does not sync within ${core.options.timing.electionMin / NS_PER_MS} ms${error}, so a vote of this node may come too late for an election; take other load off the disk and the machine`,
    );
    return stalled.length > 0;
  }

  #checkPeers(): void {
    const { peers, lastIndex, term } = this.#options.core.raft.status();
    this.#stalledPeers = peers
      .filter(
        ({ id, match, recentlyActive }) =>
          // The term is added so that a new leadership starts a new wait.
          this.#isStalled(`peer ${id}`, {
            isWaiting: recentlyActive && match < lastIndex,
            position: term + match,
          }) && recentlyActive,
      )
      .map(({ id }) => id);
  }

  #ownContribution(): Contribution {
    const { core, replication, clockPeers, links } = this.#options;
    const { DISK_STALLED, DISK_SLOW } = this.#alarms;
    const reasons = core.impairments();
    const stage = this.#stalledStage;
    const takesPart =
      DISK_STALLED.warnings.length + DISK_SLOW.warnings.length === 0 &&
      (stage === undefined || stage === 'certificate') &&
      replication.impairment === null &&
      reasons.every((reason) => AUDITS_ONLY.test(reason)) &&
      core.signer.isAvailable('log');
    if (!takesPart) return 'nothing';
    const reading = core.options.environment.clockReading();
    if (clockRefusal(reading, core.stateMachine.policy().taaStop) !== null) return 'votes';
    // Without its reference only the peers confirm this node's audits, and the one that is left may be the one that it cannot ask.
    const mayLackConfirmation =
      reading.state === 'holdover' &&
      clockPeers().some(({ name, silent }) => silent && links.contributionOf(name) !== null);
    return reasons.length > 0 || stage !== undefined || mayLackConfirmation ? 'dates' : 'all';
  }
}
