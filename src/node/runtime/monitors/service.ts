/**
 * Raises SERVICE_LOST for the operator when the TSAs have lost their leases, counts which sites the TSAs can reach, and tracks which TSAs
 * report that they refuse their customers. Every part of a node may work while a firewall keeps all TSAs away, so this monitor looks at the
 * leases and not at the node's parts. It never makes the node unready (`/readyz`), because a load balancer would then keep the TSAs away, and
 * they could never be served again.
 */

import { calledOff } from '../../core/health/check-alarm.js';
import { HeldLeases } from '../../core/health/held-leases.js';
import { lastLeases, type DeviceLease } from './last-leases.js';
import type { NodeCore } from '../../core/node.js';
import { max } from '#base/time/arithmetic.js';
import { clockReason, durNs, NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Closures } from '#platform/wire/closures.js';
import { countsFor, isUnreachable, sumTallies, type ReachCounts } from '#platform/wire/peers/reach-tally.js';
import { parseIdentity } from '#evidence/identity.js';
import {
  countLeased,
  findServiceLoss,
  haveEndedBefore,
  type ServiceLoss,
} from '#reporting/diagnosis/service-loss.js';
import type { FindingBoard } from '../findings/board.js';
import { ShutDownNotes } from '../findings/shut-down-notes.js';
import type { LinkMonitor } from './links.js';
import type { ReplicationMonitor } from './replication.js';

const CHECK_INTERVAL = durNs(5n * NS_PER_S);
/** Time for the TSAs to come back after the cluster has started, or after their stop was released. */
const LOST_AFTER = 30n * NS_PER_S;

const LOST = 'SERVICE_LOST';
/** A note whose data is the time of the dismissal, so that a restart does not find the same loss again. */
const DISMISSED = 'SERVICE_LOSS_DISMISSED';

export interface ServiceFigures {
  /** The devices that should have a lease, and those of them that have one now. */
  readonly expected: number;
  readonly leased: number;
  /** The TSAs that have a session anywhere in the cluster. */
  readonly connected: number;
  /** For each member that audits. */
  readonly reach: readonly (ReachCounts & { readonly node: string })[];
}

export interface ServiceMonitorOptions {
  readonly core: NodeCore;
  readonly findings: Pick<FindingBoard, 'notify' | 'active' | 'onDismissed'>;
  readonly replication: Pick<ReplicationMonitor, 'impairment'>;
  readonly links: Pick<LinkMonitor, 'announceReach' | 'peerReach' | 'announceClosures' | 'peerClosures'>;
}

export class ServiceMonitor {
  readonly held: HeldLeases;
  readonly #options: ServiceMonitorOptions;
  readonly #shutDowns: ShutDownNotes;
  /** The newest cluster time, and when this node first saw it. */
  #seen: { readonly time: bigint; readonly at: MonoNs };
  #lostSince: MonoNs | null = null;
  #cancel: () => void;

  constructor(options: ServiceMonitorOptions) {
    const { core, findings } = options;
    const { environment } = core.options;
    this.#options = options;
    this.held = new HeldLeases(core);
    this.#shutDowns = new ShutDownNotes(core, findings);
    this.#seen = { time: core.clusterTimeNow, at: environment.mono() };
    findings.onDismissed((code) => {
      if (code === LOST) this.#noteDismissal();
    });
    this.#cancel = environment.timers.after(durNs(0n), () => this.#check());
  }

  get figures(): ServiceFigures {
    const now = this.#now();
    const leases = this.#leases(now).filter(({ isRefused }) => !isRefused);
    return { expected: leases.length, leased: countLeased(leases, now), ...this.#reach() };
  }

  /** The time by which leases are judged, which runs on while no clock serves. A lower bound in TAI ns. */
  get now(): bigint {
    return max(this.#now(), this.#options.core.clusterTimeNow);
  }

  /** For `taactl doctor`, which reports a loss without this monitor's delay, and must excuse the same TSAs. */
  get shutDowns(): { tsas: string[]; othersEndedBefore: boolean } {
    const { ids, lastQuiet } = this.#shutDowns;
    if (ids.size === 0) return { tsas: [], othersEndedBefore: false };
    const now = this.#now();
    const leases = this.#leases(now);
    return {
      tsas: leases.filter(({ id }) => ids.has(id)).map(({ device }) => parseIdentity(device.identity).name),
      othersEndedBefore: haveEndedBefore(this.#ofRunningTsas(leases), now, lastQuiet),
    };
  }

  /** When each TSA was shut down by its owner, by id, in TAI ns. A TSA that runs is absent or null. */
  get shutDownTimes(): ReadonlyMap<string, bigint | null> {
    return this.#shutDowns.times;
  }

  /** The TSAs that say so to any node. A session of this node is newer than a peer's report. No loss of service is judged by them. */
  get closures(): Closures {
    const { core, links } = this.#options;
    return onlyClosed(new Map([...links.peerClosures, ...core.closures]));
  }

  /** The members that most connected TSAs have tried in vain. */
  get unreachable(): readonly string[] {
    const { connected, reach } = this.#reach();
    return reach.filter((counts) => isUnreachable(counts, connected)).map(({ node }) => node);
  }

  /** The node has stopped by now, and its next process will not apply the last shutdowns again. */
  close(): void {
    this.#cancel();
    this.#noteAppliedShutDowns();
  }

  #leases(now: bigint): readonly DeviceLease[] {
    return lastLeases(this.#options.core.stateMachine, this.held, now);
  }

  /** Leaves out the TSAs that nobody expects to have a lease: those that the TAA refuses one, and those that are shut down. */
  #ofRunningTsas(leases: readonly DeviceLease[]): readonly DeviceLease[] {
    const { ids } = this.#shutDowns;
    return leases.filter(({ id, isRefused }) => !isRefused && !ids.has(id));
  }

  #reach(): Pick<ServiceFigures, 'connected' | 'reach'> {
    const { core, links } = this.#options;
    const tally = sumTallies([core.reach, ...links.peerReach]);
    const auditing = core.stateMachine.membership().current.members.filter(({ kind }) => kind === 'full');
    return {
      connected: tally.connected,
      reach: auditing.map(({ id }) => ({ node: id, ...countsFor(tally, id) })),
    };
  }

  /** A lower bound in TAI ns. Cluster time stands still while no clock serves, but leases end all the same. */
  #now(): bigint {
    const { clusterTimeNow: time, options } = this.#options.core;
    const mono = options.environment.mono();
    if (time !== this.#seen.time) this.#seen = { time, at: mono };
    const carried = time + (mono - this.#seen.at);
    const { state, earliest } = options.environment.clockReading();
    return clockReason(state) === null ? earliest : carried;
  }

  #check(): void {
    const { core, links, replication } = this.#options;
    this.#cancel = core.options.environment.timers.after(CHECK_INTERVAL, () => this.#check());
    links.announceReach(core.reach);
    links.announceClosures(onlyClosed(core.closures));
    this.held.sample();
    const now = this.#now();
    // A node that is cut off sees every lease end, although the other nodes may renew them.
    const isBehind = core.impairments().some((reason) => BEHIND.includes(reason));
    if (isBehind || replication.impairment !== null) {
      this.#lostSince = null;
      this.#noteAppliedShutDowns();
    } else if (!core.work().apply.isWaiting) this.#judge(now);
  }

  /** For a node that cannot judge the service. Unless it has applied a shutdown or a session, its state may be older than its notes. */
  #noteAppliedShutDowns(): void {
    if (this.#options.core.shutDowns.size > 0) this.#noteShutDowns(this.#leases(this.#now()));
  }

  #noteShutDowns(leases: readonly DeviceLease[]): void {
    this.#shutDowns.update(leases, (running, at) => this.#findLoss(running, at) !== null);
  }

  #judge(now: bigint): void {
    const { core, findings } = this.#options;
    const all = this.#leases(now);
    this.#noteShutDowns(all);
    const leases = this.#ofRunningTsas(all);
    const [raised] = findings.active(LOST);
    if (findings.active(DISMISSED).length > 0 && findServiceLoss(leases, now) === null)
      findings.notify(calledOff(DISMISSED));
    const loss = this.#findLoss(leases, now);
    if (loss === null) {
      this.#lostSince = null;
      if (raised !== undefined) findings.notify(calledOff(LOST));
      return;
    }
    const mono = core.options.environment.mono();
    this.#lostSince ??= mono;
    const message = describeLoss(loss);
    if (mono - this.#lostSince >= LOST_AFTER && message !== raised?.message)
      findings.notify({ severity: 'alarm', code: 'SERVICE_LOST', message });
  }

  /** The loss that neither a dismissal nor an orderly shutdown accounts for. */
  #findLoss(leases: readonly DeviceLease[], now: bigint): ServiceLoss | null {
    const [dismissal] = this.#options.findings.active(DISMISSED);
    const loss = findServiceLoss(leases, now, BigInt(dismissal?.data[0] ?? 0));
    return loss !== null && haveEndedBefore(leases, now, this.#shutDowns.lastQuiet) ? null : loss;
  }

  #noteDismissal(): void {
    this.#lostSince = null;
    this.#options.findings.notify({
      severity: 'warning',
      code: 'SERVICE_LOSS_DISMISSED',
      message:
        'a person has dismissed SERVICE_LOST, but most of those TSAs still have no lease; taactl client list names them',
      data: [String(this.#now())],
    });
  }
}

function onlyClosed(connected: ReadonlyMap<string, string | null>): Closures {
  const closures = new Map<string, string>();
  for (const [device, code] of connected) if (code !== null) closures.set(device, code);
  return closures;
}

/** With one of these impairments, a node does not know the present state of the cluster. */
export const BEHIND: readonly string[] = [
  'NO_QUORUM',
  'CATCHING_UP',
  'SHUTTING_DOWN',
  'LOG_SUSPECT',
  'NOT_A_MEMBER',
];

function describeLoss({ lost, kept }: ServiceLoss): string {
  const who =
    lost === 1 ? 'the only TSA has lost its lease' : `${lost} of ${lost + kept} TSAs have lost their leases`;
  return `${who}, and may not issue. taactl client list shows since when. Mend any other problem first. Then check that the TSAs run and can reach listen.clients of each site. This finding ends by itself when the TSAs are back`;
}
