/**
 * Finds broken links between members, including links that consensus does not use at present. A link that loses only large packets passes
 * heartbeats and pings, so every node sends each peer a small report on the control lane and a large probe on the append lane. A report says
 * what its sender receives, so that every node knows the links of the whole cluster.
 *
 * Delays are counted in checks and not in seconds: a pause of this process must not look like a fault of the network.
 */

import type { PeerStatus } from '#clock/index.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';
import type { StatusMessage } from '#rpc/backend.js';
import type { BrokenLink } from '#evidence/members/membership.js';
import {
  decodeLinkReport,
  encodeLinkReport,
  type ClockObstacle,
  type Contribution,
  type LinkReport,
  type Reception,
} from '#platform/wire/peers/link-report.js';
import type { Closures } from '#platform/wire/closures.js';
import type { ReachTally } from '#platform/wire/peers/reach-tally.js';
import type { LinkFault, NodeWarning } from '#platform/wire/facts/findings.js';

const LINK_CHECK_MS = 2_000;
/** More than two packets of an Ethernet, so that TCP sends at least one of the full size. */
const PROBE = new Uint8Array(4_096);
/** A fault must last for so many checks, and a report is believed for as many. */
const CHECKS = 4;
/**
 * After so many missed probes, the append lane is dialled again. A firewall may have forgotten only that connection, so the link counts as
 * broken only if the probes miss the new one too.
 */
const REDIAL_AT_MISSED = CHECKS - 1;
/** A link that has come back twice within so many checks is slow: a closed port or a wrong MTU would pass no large message at all. */
const UNSTEADY_CHECKS = 30;

interface Peer {
  isConnected: boolean;
  /** Null if none has arrived lately. */
  report: LinkReport | null;
  checksSinceReport: number;
  /** Checks before which a report arrived, since the last large message. */
  missedProbes: number;
  hasSentLarge: boolean;
  /** The last two checks at which large messages came back; null before the first has arrived. It outlives connections. */
  returns: readonly number[] | null;
}

interface LinkProblem {
  readonly kind: LinkFault;
  /** The cause and the remedy, for the operator. */
  readonly message: string;
}

export interface LinkMonitorOptions {
  readonly node: string;
  /** The other members, and whether this node is subscribed to the control lane of each. */
  readonly connections: () => ReadonlyMap<string, boolean>;
  readonly send: PeerNetwork['send'];
  /** Dials the append lane from a peer again, unless bytes are arriving on it. Default: nothing. */
  readonly redial?: (peer: string) => void;
  /** The members under whose name two processes run, with their addresses. Default: none. */
  readonly sharedNames?: () => ReadonlyMap<string, readonly string[]>;
  readonly logger: Logger;
}

export class LinkMonitor {
  readonly #options: LinkMonitorOptions;
  readonly #peers = new Map<string, Peer>();
  readonly #timer: NodeJS.Timeout;
  /** For how many checks each link has seemed broken, by `nameOf`. */
  #suspected = new Map<string, number>();
  #broken: readonly BrokenLink[] = [];
  /** The finding about each member whose name is shared. */
  #clones: ReadonlyMap<string, string> = new Map();
  readonly #cloneAlarm: CheckAlarm;
  #logged = '';
  #checks = 0;
  #contribution: Contribution = 'nothing';
  #obstacle: ClockObstacle | null = null;
  #reach: ReachTally | null = null;
  #closures: Closures = new Map();

  constructor(options: LinkMonitorOptions) {
    this.#options = options;
    this.#cloneAlarm = new CheckAlarm('NAME_SHARED', options.logger);
    this.#timer = setInterval(() => this.check(), LINK_CHECK_MS);
  }

  /** The broken links of the cluster. Those from a node that nobody hears are left out: that node is down, for all we know. */
  get broken(): readonly BrokenLink[] {
    return this.#broken;
  }

  /** About the links towards this node; the other nodes warn of theirs. */
  get warnings(): readonly NodeWarning[] {
    return this.#broken
      .filter(({ to }) => to === this.#options.node)
      .map((link) => ({ ...this.describe(link), peer: link.from }));
  }

  describe(link: BrokenLink): LinkProblem {
    const { from, to } = link;
    const clone = this.#cloneProblem(from, to);
    if (clone !== null) return clone;
    const [earlier, later] = this.#peers.get(from === this.#options.node ? to : from)?.returns ?? [];
    return earlier !== undefined && later !== undefined && this.#checks - earlier < UNSTEADY_CHECKS
      ? {
          kind: 'unsteady',
          message: `the link from ${from} to ${to} is slow or unsteady: it has failed and come back twice within a minute; check its bandwidth, and whether one of the two machines is overloaded or keeps restarting`,
        }
      : this.#describeFault(link);
  }

  /** Sets what this node reports of itself. A change is sent at once. */
  announce(contribution: Contribution, obstacle: ClockObstacle | null = null): void {
    if (contribution === this.#contribution && obstacle === this.#obstacle) return;
    this.#contribution = contribution;
    this.#obstacle = obstacle;
    this.#sendReport();
  }

  /** Sets what this node reports of its sessions, from the next report on. */
  announceReach(reach: ReachTally): void {
    this.#reach = reach;
  }

  /** Sets which TSAs of this node's sessions are reported as closed, from the next report on. */
  announceClosures(closures: Closures): void {
    this.#closures = closures;
  }

  /** What the peers have reported of their sessions lately. */
  get peerReach(): readonly ReachTally[] {
    return [...this.#peers.values()].flatMap(({ report }) => report?.reach ?? []);
  }

  /** The TSAs that the peers have lately reported as closed. */
  get peerClosures(): Closures {
    return new Map([...this.#peers.values()].flatMap(({ report }) => [...(report?.closures ?? [])]));
  }

  /** What a peer has reported of itself lately; null if nothing. */
  contributionOf(peer: string): Contribution | null {
    return this.#peers.get(peer)?.report?.contribution ?? null;
  }

  /** What a member, or this node, has lately reported against a restart of its clock; null if nothing. */
  obstacleOf(member: string): ClockObstacle | null {
    return member === this.#options.node
      ? this.#obstacle
      : (this.#peers.get(member)?.report?.obstacle ?? null);
  }

  /** `network` without the reports and probes, which end here. */
  attach(network: Pick<PeerNetwork, 'onMessage'>): PeerNetwork['onMessage'] {
    return (handler) =>
      network.onMessage((from, kind, bytes) => {
        const peer = this.#peers.get(from);
        // Entries count as well, because under load a probe may wait behind many of them.
        if (peer !== undefined && bytes.length >= PROBE.length && (kind === 'raft' || kind === 'linkProbe'))
          this.#receivedLarge(peer);
        if (peer !== undefined && kind === 'linkReport') {
          peer.report = decodeLinkReport(bytes);
          peer.checksSinceReport = 0;
        }
        if (kind !== 'linkReport' && kind !== 'linkProbe') handler(from, kind, bytes);
      });
  }

  check(): void {
    const { connections, send, redial } = this.#options;
    const connected = connections();
    this.#checks += 1;
    for (const name of this.#peers.keys()) if (!connected.has(name)) this.#peers.delete(name);
    for (const [name, isConnected] of connected) {
      const known = this.#peers.get(name);
      const peer = known !== undefined && isConnected ? known : newPeer(known?.returns ?? null);
      peer.isConnected = isConnected;
      if (peer.report !== null && peer.checksSinceReport === 0) {
        peer.missedProbes += 1;
        if (peer.missedProbes === REDIAL_AT_MISSED) redial?.(name);
      }
      peer.checksSinceReport += 1;
      if (peer.checksSinceReport > CHECKS) peer.report = null;
      this.#peers.set(name, peer);
    }
    this.#sendReport();
    for (const name of connected.keys()) send(name, 'append', 'linkProbe', PROBE);
    this.#findClones();
    this.#judge(this.#receptions());
    this.#logChange();
  }

  /** What this node receives from each other member. */
  statuses(clocks: readonly Pick<PeerStatus, 'name' | 'silent' | 'answered'>[]): StatusMessage['links'] {
    const to = this.#options.node;
    // A node that has just started is still dialling its peers.
    const isStarting = this.#checks < CHECKS;
    return [...this.#peers].map(([from, peer]) => {
      const reception = receptionOf(peer);
      const clock = clocks.find(({ name }) => name === from);
      const hasAnswered = (clock?.answered ?? 0) > 0;
      const isClockSilent = clock?.silent === true && !isStarting;
      const isDialling = isStarting && !peer.isConnected;
      const fault = { from, to, passesSmallMessages: reception === 'small' };
      let problem: LinkProblem | null = null;
      // A peer that has crashed twice looks like a slow link, but a slow link still passes the datagrams of the clock.
      if (isClockSilent && reception !== 'small')
        problem =
          this.#cloneProblem(from, to) ??
          (reception === 'none' ? this.#describeFault(fault) : describeSilentClock(fault, hasAnswered));
      else if (reception !== 'all' && !isDialling) problem = this.describe(fault);
      return {
        peer: from,
        connection: checkOf(!peer.isConnected && !isDialling, peer.isConnected),
        largeMessages: checkOf(reception === 'small', peer.hasSentLarge && peer.report !== null),
        clockDatagrams: checkOf(isClockSilent, hasAnswered),
        problem: problem?.message ?? '',
        fault: problem?.kind ?? '',
      };
    });
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #describeFault(link: BrokenLink): LinkProblem {
    const { from, to } = link;
    if (link.passesSmallMessages)
      return {
        kind: 'losesLargeMessages',
        message: `the link from ${from} to ${to} passes small messages but not large ones; unless it is only slow, correct the MTU on that path, or set net.ipv4.tcp_mtu_probing = 1 at both ends`,
      };
    // A link counts as broken only while some member hears its sender.
    const advice = this.#broken.some((broken) => nameOf(broken) === nameOf(link))
      ? `although ${from} runs; check that address, the firewalls and the MTU`
      : `so check first that ${from} runs, and then that address and the firewalls`;
    return {
      kind: 'passesNothing',
      message: `the link from ${from} to ${to} passes nothing over TCP: ${to} cannot connect to listen.peers of ${from}, ${advice}`,
    };
  }

  #findClones(): void {
    const shared = [...(this.#options.sharedNames?.() ?? [])];
    this.#clones = new Map(shared.map(([name, addresses]) => [name, describeClone(name, addresses)]));
    this.#cloneAlarm.updateAll(this.#clones);
  }

  /** Two processes that take each other's connections look like a slow link or a closed port, whose remedies would mislead. */
  #cloneProblem(from: string, to: string): LinkProblem | null {
    const name = [from, to].find((end) => this.#clones.has(end));
    return name === undefined
      ? null
      : {
          kind: 'sharedName',
          message: `the link from ${from} to ${to} fails, because two processes use the name ${name}; see NAME_SHARED`,
        };
  }

  #receivedLarge(peer: Peer): void {
    if (peer.returns === null) peer.returns = [];
    else if (!peer.hasSentLarge || peer.missedProbes > CHECKS)
      peer.returns = [...peer.returns.slice(-1), this.#checks];
    peer.missedProbes = 0;
    peer.hasSentLarge = true;
  }

  #receptions(): ReadonlyMap<string, Reception> {
    return new Map([...this.#peers].map(([name, peer]) => [name, receptionOf(peer)]));
  }

  #sendReport(): void {
    const report = encodeLinkReport({
      receptions: this.#receptions(),
      contribution: this.#contribution,
      ...(this.#obstacle && { obstacle: this.#obstacle }),
      reach: this.#reach,
      closures: this.#closures,
    });
    for (const name of this.#peers.keys()) this.#options.send(name, 'control', 'linkReport', report);
  }

  #judge(own: ReadonlyMap<string, Reception>): void {
    const { node } = this.#options;
    const reports = new Map([[node, own]]);
    for (const [name, { report }] of this.#peers) if (report !== null) reports.set(name, report.receptions);
    const isRunning = (name: string): boolean =>
      name === node ||
      (own.has(name) && [...reports.values()].some((report) => (report.get(name) ?? 'none') !== 'none'));
    const seen = [...reports].flatMap(([to, report]) =>
      [...report]
        .filter(([from, reception]) => reception !== 'all' && isRunning(from))
        .map(([from, reception]) => ({ from, to, passesSmallMessages: reception === 'small' })),
    );
    const before = this.#suspected;
    this.#suspected = new Map(seen.map((link) => [nameOf(link), (before.get(nameOf(link)) ?? 0) + 1]));
    // A node that has just started is heard by one peer before the other. Lost probes have been waited for already.
    this.#broken = seen
      .filter((link) => link.passesSmallMessages || (this.#suspected.get(nameOf(link)) ?? 0) >= CHECKS)
      .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
  }

  #logChange(): void {
    const message = this.warnings.map((warning) => warning.message).join('. ');
    if (message === this.#logged) return;
    this.#logged = message;
    this.#options.logger.notify(
      message === ''
        ? { severity: 'info', code: 'LINK_BROKEN', message: 'no link to this node is known to be broken now' }
        : { severity: 'alarm', code: 'LINK_BROKEN', message },
    );
  }
}

const newPeer = (returns: Peer['returns']): Peer => ({
  returns,
  isConnected: false,
  report: null,
  checksSinceReport: 0,
  missedProbes: 0,
  hasSentLarge: false,
});

const receptionOf = ({ isConnected, missedProbes }: Peer): Reception =>
  !isConnected ? 'none' : missedProbes > CHECKS ? 'small' : 'all';

const nameOf = ({ from, to }: BrokenLink): string => `${from} ${to}`;

const checkOf = (hasFailed: boolean, wasTried: boolean): StatusMessage['links'][number]['connection'] =>
  hasFailed ? 'LINK_CHECK_FAILED' : wasTried ? 'LINK_CHECK_OK' : 'LINK_CHECK_UNSPECIFIED';

const describeClone = (name: string, addresses: readonly string[]): string =>
  `two processes use one name: ${name} runs at ${addresses.join(' and at ')}, as after a machine was cloned, and could vote and sign twice. Stop the copy and destroy its keys. Once taactl status shows the other nodes as ok, replace ${name} (taactl node replace)`;

const describeSilentClock = ({ from, to }: BrokenLink, hasAnswered: boolean): LinkProblem => ({
  kind: 'silentClock',
  message: hasAnswered
    ? `${from} does not answer the clock of ${to} any more, although TCP passes; check whether the link or the machine is slow, or a firewall now drops UDP on listen.peers`
    : `${from} does not answer the clock of ${to}, although TCP passes; check that its port listen.peers is open for UDP as well`,
});
