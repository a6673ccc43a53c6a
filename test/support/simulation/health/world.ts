/**
 * Compares the health that simulated nodes report with the service that their TSAs get, under lasting faults of disks, links, client ports,
 * signers and clocks.
 *
 *  - ReadyServes: a node whose TSA has asked in vain for 30 s is not ready, unless a firewall hides that TSA from the node.
 *  - OutageIsReported: 45 s after most TSAs have lost their leases together, the loss of service is a finding, or no leader is ready.
 *  - NoFalseOutage: the loss of service is a finding only if service was really lost.
 *  - SiteMayFail: after 30 s of unchanged faults, a site that the leader does not call critical can be stopped, and the service goes on.
 *  - FindingsEnd: two minutes after healing, with the clocks released, no finding is left.
 */
import { Prng } from '../prng.js';
import { MS, S } from '../units.js';
import { demand } from '../violation.js';
import { LEASE_S, MonitoredCluster } from './cluster.js';
import type { Site } from './site.js';

interface Target {
  readonly cluster: MonitoredCluster;
  readonly site: Site;
  /** One or both of the other nodes. */
  readonly peers: readonly string[];
  readonly prng: Prng;
}

const faults = {
  frozenVolume: ({ site }) => site.freeze(),
  slowDisk: ({ site, prng }) => (site.node.disk.faults.stall = prng.pick([50, 200, 500, 2_000, 8_000]) * MS),
  cutLink: ({ site, peers }) => peers.forEach((peer) => site.cutTowards.add(peer)),
  smallMtu: ({ site, peers }) => peers.forEach((peer) => site.smallTowards.add(peer)),
  closedUdp: ({ cluster, site, peers }) => cluster.udp.cut(peers.map((peer) => `${site.node.id}>${peer}`)),
  brokenSigner: ({ site, prng }) =>
    site.brokenKeys.set(
      prng.pick(['log', 'issuing'] as const),
      prng.pick(['absent', 'silent', 'wrong'] as const),
    ),
  lostReference: ({ site }) => (site.node.host.reachable = false),
  racingClock: ({ site }) => {
    site.node.clock?.assumptionBroke();
    site.node.host.setRateError(20_000_000);
  },
} satisfies Record<string, (target: Target) => unknown>;
const faultKinds = Object.keys(faults) as (keyof typeof faults)[];

/** Faults that have one cause at several sites, such as a firewall rule or a storage system. Each part of a node still works. */
const sharedFaults = {
  closedClientPorts: (sites) => sites.forEach((site) => (site.isClientPortClosed = true)),
  stutteringVolumes: (sites, prng) => {
    const period = prng.pick([4, 7, 12, 18]) * S;
    const moment = prng.pick([5, 30, 200]) * MS;
    for (const site of sites) site.stutter(period, moment);
  },
} satisfies Record<string, (sites: readonly Site[], prng: Prng) => unknown>;
const sharedFaultKinds = Object.keys(sharedFaults) as (keyof typeof sharedFaults)[];

const IN_VAIN_S = 30;
const REPORTED_AFTER_S = 45;
/** A node looks at the leases every 5 s. */
const CALLED_OFF_AFTER_S = 12;

class HealthWorld {
  readonly cluster: MonitoredCluster;
  readonly story: string[] = [];
  /** The nodes that were rightly not ready. */
  readonly unserving = new Set<Site>();

  /** When a node could last have been right about a loss of service. Unit: s. */
  #lostAt = -Infinity;

  /** Runs until the faults have not changed for 30 s. */
  constructor(seed: number, trace?: (line: string) => void) {
    const prng = new Prng(seed ^ 0x4ea1);
    const cluster = new MonitoredCluster(seed, trace);
    this.cluster = cluster;
    if (prng.chance(0.7)) cluster.startTsas();
    else this.story.push('idle');
    // A generator of its own, so that the other worlds stay the same.
    const shared = new Prng(seed ^ 0x5a4e);
    const hasSharedFault = shared.chance(0.4);
    if (hasSharedFault) this.#addSharedFault(shared);
    let kind = prng.pick(faultKinds);
    for (let left = hasSharedFault ? shared.between(0, 1) : prng.between(1, 4); left > 0; left -= 1) {
      this.run(prng.between(0, 3));
      const site = prng.pick(cluster.sites);
      const others = cluster.sites.filter((other) => other !== site).map(({ node }) => node.id);
      const peers = prng.chance(0.5) ? others : [prng.pick(others)];
      faults[kind]({ cluster, site, peers, prng });
      this.story.push(`${kind} at ${site.node.id} (${site.node.role}; ${peers.join()})`);
      // Sites are built alike, so they often fail alike.
      if (prng.chance(0.6)) kind = prng.pick(faultKinds);
    }
    this.run(IN_VAIN_S);
  }

  run(seconds: number, isDone = (): boolean => false): void {
    const { cluster } = this;
    for (let step = 0; step < 4 * seconds && !isDone(); step += 1) {
      cluster.run(0.25);
      this.#checkOutage();
      for (const site of cluster.sites) {
        if (cluster.secondsInVain(site) < IN_VAIN_S || site.isClientPortClosed) continue;
        this.#demand(
          site.unready.length > 0,
          'ReadyServes',
          `${site.node.id} is ready, but certifies nothing`,
        );
        this.unserving.add(site);
      }
    }
  }

  stop(at: number): void {
    const { cluster } = this;
    cluster.sites[at]?.node.kill('is stopped');
    cluster.startTsas();
    // Certificates that were already on their way do not count.
    this.run(2);
    const serves = (): boolean => cluster.sites.some((site) => cluster.secondsInVain(site) < 1);
    this.run(IN_VAIN_S, serves);
    this.#demand(serves(), 'SiteMayFail', `site${at + 1} was not critical, but the service ended with it`);
  }

  heal(): void {
    const { cluster } = this;
    const isWell = (): boolean =>
      cluster.findings.length === 0 && cluster.sites.every((site) => cluster.secondsInVain(site) < 4);
    cluster.heal();
    for (let seconds = 0; seconds < 120 && !isWell(); seconds += 5) {
      for (const { node } of cluster.sites) node.clock?.release();
      cluster.run(5);
    }
    this.#demand(isWell(), 'FindingsEnd', cluster.findings.join() || 'a TSA is not served');
  }

  #addSharedFault(prng: Prng): void {
    const { sites } = this.cluster;
    this.run(5);
    const kind = prng.pick(sharedFaultKinds);
    const spared = prng.chance(0.7) ? prng.pick(sites) : null;
    const affected = sites.filter((site) => site !== spared);
    sharedFaults[kind](affected, prng);
    this.story.push(`${kind} at ${affected.map(({ node }) => `${node.id} (${node.role})`).join(' and ')}`);
  }

  #checkOutage(): void {
    const { sites, certifiedAt, now, leader } = this.cluster;
    const certified = [...certifiedAt.values()];
    const lapsedFor = (seconds: number): number[] => certified.filter((at) => now - at > LEASE_S + seconds);
    // A lease counts from the measurement, which may be seconds before the TSA has its certificate.
    if (2 * lapsedFor(-5).length > certified.length) this.#lostAt = now;
    const reporting = sites.filter((site) => site.reportsLostService);
    this.#demand(
      now - this.#lostAt <= CALLED_OFF_AFTER_S || reporting.every(({ unready }) => unready.length > 0),
      'NoFalseOutage',
      'the service is reported as lost, but most TSAs are served',
    );
    const lapsed = lapsedFor(REPORTED_AFTER_S);
    const isTogether = Math.max(...lapsed) - Math.min(...lapsed) < LEASE_S / 2;
    if (2 * lapsed.length <= certified.length || !isTogether) return;
    this.#demand(
      reporting.length > 0 || leader === undefined || leader.unready.length > 0,
      'OutageIsReported',
      'most TSAs have no lease, and no node says so',
    );
  }

  #demand(holds: boolean, rule: string, problem: string): void {
    demand(holds, rule, () => `${problem}, after ${this.story.join(', ')}`);
  }
}

/** @returns how often ReadyServes and SiteMayFail were put to the test @throws Violation */
export function runHealthWorld(
  seed: number,
  trace?: (line: string) => void,
): { unserving: number; stopped: number } {
  const world = new HealthWorld(seed, trace);
  const { leader, sites } = world.cluster;
  // Without a connected TSA the leader says that the way to the sites is not checked, which promises nothing.
  const isUnchecked = sites.some((site) => site.isClientPortClosed) && leader?.service.connected === 0;
  const critical = isUnchecked ? undefined : leader?.criticalSites;
  const spare = [0, 1, 2].filter((at) => critical?.includes(`site${at + 1}`) === false);
  world.cluster.startTsas();
  world.run(IN_VAIN_S + 2);
  world.heal();
  // The seed replays the same world for each site.
  for (const at of spare) new HealthWorld(seed, trace).stop(at);
  return { unserving: world.unserving.size, stopped: spare.length };
}

/**
 * A sound cluster whose TSAs are switched off and on, one at a time, and never all.
 * @returns for how many seconds a TSA was without a lease @throws Violation
 */
export function runChurnWorld(seed: number): number {
  const prng = new Prng(seed ^ 0xc4a2);
  const cluster = new MonitoredCluster(seed);
  const { sites, switchedOff } = cluster;
  let withoutLease = 0;
  cluster.startTsas();
  cluster.run(4);
  for (let change = 0; change < 5; change += 1) {
    const site = prng.pick(sites);
    if (!switchedOff.delete(site) && switchedOff.size < sites.length - 1) switchedOff.add(site);
    // TSAs that leave within one lease have lost it together.
    for (let left = prng.between(LEASE_S + 5, 60); left > 0; left -= 1) {
      cluster.run(1);
      demand(cluster.findings.length === 0, 'SoundIsOk', () => cluster.findings.join());
      if (sites.some((each) => cluster.secondsInVain(each) > LEASE_S)) withoutLease += 1;
    }
  }
  return withoutLease;
}
