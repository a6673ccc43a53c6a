/** A node that runs: its core, the listeners, and all that watches and tells beside them. */

import type { TlsMaterial } from '../pki/tls.js';
import { startServers, type RunningServers } from '../rpc/server.js';
import { asked, historyIn } from '../store/index.js';
import { indexedLog } from '../report/indexed.js';
import { leapTableDaysLeft } from '../time/leap-table.js';
import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { memberOf, type Member } from '../verify/members/membership.js';
import type { NodeCore } from '../node/node.js';
import type { AlarmAges } from './metrics/alarm-ages.js';
import { BackupRecords } from './backup/records.js';
import { ClockEventCounts } from './timekeeping/counts.js';
import { isLeapListApproved } from './timekeeping/status.js';
import { certificateEnds, EndsTeller, type CertificateEnd } from './keys/certificate-expiry.js';
import { ClockRecords } from './timekeeping/records.js';
import { ComplianceWatch, lookAt } from './monitors/compliance.js';
import { CredentialsRenewal } from './keys/credentials-renewal.js';
import { countDevices } from './metrics/device-counts.js';
import { DiskWatch, diskSpace } from './monitors/disk-space.js';
import { ServedNode } from './backends/node.js';
import { LeaderWatch } from './monitors/leader.js';
import { LeapList } from './timekeeping/leap-list.js';
import { coreSnapshot } from './metrics/index.js';
import { MonthlyReports } from './reporting/monthly-reports.js';
import { NodeHistory } from './backends/node-history.js';
import { reportDaily } from './reporting/node-report.js';
import { deliverNotices, oldestWaitingAge } from './delivery/index.js';
import { PracticeWatch } from './monitors/practice-statement.js';
import { ServingWatch } from './monitors/replication.js';
import { StaffMail } from './delivery/staff-mail.js';
import type { Ground } from './bootstrap.js';
import { closeWorld, coreIn, openWorld, type World, type WorldOptions } from './environment.js';

/** Calls that are still open at a clean stop get this long. */
const STOP_GRACE_MS = 1000;

export interface Daemon {
  readonly core: NodeCore;
  /** Takes up a new TLS certificate, and reports anew; the notifier is told what came of it. */
  reload(): Promise<void>;
  /** Hands leadership over, ends sessions, closes everything. */
  stop(): Promise<void>;
}

export async function runOn(ground: Ground, options: WorldOptions, alarms: AlarmAges): Promise<Daemon> {
  const world = await openWorld(options, ground);
  let leaders: LeaderWatch | null = null;
  const core = coreIn(world, options, () => leaders?.look());
  await new Promise<void>((resolve) => core.start(resolve));
  leaders = new LeaderWatch({ status: () => participantOf(core)?.status() ?? null, notifier: alarms });
  leaders.look();
  return serve(options, core, world, alarms);
}

/** Null while the node takes no part in consensus. */
const participantOf = (core: NodeCore): NodeCore['raft'] | null =>
  core.impairments().some((reason) => ['SHUTTING_DOWN', 'LOG_SUSPECT'].includes(reason)) ? null : core.raft;

async function serve(
  options: WorldOptions,
  core: NodeCore,
  world: World,
  alarms: AlarmAges,
): Promise<Daemon> {
  const { config, notifier } = options;
  // What the clock told while the node started.
  const earlier = world.clockEvents();
  const records = new ClockRecords(core, world.clock, config.clock, notifier, earlier);
  const counts = new ClockEventCounts(world.clock, earlier);
  const leap = new LeapList(config.clock.leapSeconds, world.leapList, core, world.clock, notifier);
  world.usedLeapList = () => leap.list;
  const post = deliverNotices(core, config.notices, notifier);
  let servers: RunningServers;
  const renewal = new CredentialsRenewal({
    config,
    genesis: world.genesis,
    tls: world.tls,
    contents: world.contents,
    registeredKey: () => ownMember(core)?.tlsKey ?? null,
    use: (tls) => {
      servers.renew(tls);
      world.network.renew(tls);
    },
    notifier,
  });
  const ends = (): readonly CertificateEnd[] => endsOf(core, renewal.tls);
  const disk = new DiskWatch(
    () => diskSpace(config.dataDirectory),
    () => world.store.unreadable,
    notifier,
  );
  const serving = new ServingWatch({
    raft: () => participantOf(core),
    isCatchingUp: () => core.impairments().includes('CATCHING_UP'),
    peers: () => world.network.statistics(),
    port: config.listen.peers.port,
    notifier,
  });
  const history = new NodeHistory({
    directory: historyIn(config.dataDirectory),
    ledger: () => core.ledger,
    store: world.store.ledger,
    onGrowth: (listener) => core.onGrowth(listener),
    notifier,
  });
  const served = new ServedNode(core, world.clock, {
    genesisFile: world.genesisBytes,
    storageEngine: world.store.identity.engine,
    sourceName: core.authority.policy().sourceName,
    reportIssuer: config.notices.issuer,
    leapList: () => leap.list,
    certificateEnds: ends,
    disk,
    peers: world.peerWatch,
    administrationOf: (peer) => world.network.administrationOf(peer),
    clocks: records,
    notices: post,
    serving,
    history,
  });
  const reports = new MonthlyReports(core, (size) =>
    indexedLog((start, count) => asked((done) => core.ledger.leaves(start, count, done)), history, size),
  );
  const backups = new BackupRecords(config.dataDirectory, core);
  const staff = new StaffMail(config.notices, notifier);
  const compliance = new ComplianceWatch(lookAt(core, history), notifier, async (made) => {
    if (core.raft.status().role === 'leader') await staff.tell(made);
  });
  const render = (): Promise<string> => {
    const reading = world.clock.reading();
    const { host } = records;
    const { taaAlarm: alarm, taaStop: stop } = core.authority.policy();
    // A clock that knows nothing yet reads 0; then the log says how late it is at least.
    const now = reading.best > core.clusterTimeNow ? reading.best : core.clusterTimeNow;
    return world.metrics.render({
      ...coreSnapshot(core),
      engine: world.store.identity.engine,
      impairments: served.impairments(),
      certificates: ends(),
      alarmAges: alarms.ages,
      space: disk.space,
      devices: countDevices(core.authority, now),
      oldestWaitingNoticeNs: oldestWaitingAge(core.authority, now),
      clock: {
        reading,
        status: served.clockStatus,
        counts: counts.counts,
        limits: { alarm, stop },
        leapTableDaysLeft: leapTableDaysLeft(leap.list, reading.best),
        leapTableApproved: isLeapListApproved(leap.list, core.authority.leap()),
        hostOffsetNs: host.offset()?.offsetNs ?? null,
        hostFindings: host.findings.map(({ code }) => code),
      },
      lanes: world.network.statistics(),
      compliance: compliance.last,
    });
  };
  const stopCore = (): Promise<void> => new Promise((resolve) => core.stop(resolve));
  const closeParts = async (): Promise<void> => {
    post.close();
    disk.close();
    serving.close();
    reports.close();
    backups.close();
    compliance.close();
    served.close();
    leap.close();
    records.close();
    await history.close();
    await closeWorld(options, world);
  };
  try {
    servers = await startServers({
      clusterId: world.genesis.clusterId,
      listen: config.listen,
      tls: world.tls,
      doors: served.doors,
      peers: world.network,
      calls: world.metrics,
      metrics: { contentType: world.metrics.contentType, render },
      unready: () => served.impairments(),
      unreadyDetails: () => served.impairmentDetails(),
      onAcceptError: (listener, error) =>
        notifier.notify({
          severity: 'warning',
          code: 'ACCEPT_FAILED',
          message: `listen.${listener} cannot accept connections (${error.message}): this host is short of files or memory; end what uses them up`,
        }),
    });
  } catch (error) {
    await stopCore();
    await closeParts();
    throw error;
  }
  world.network.start();
  renewal.start();
  world.issuingKeys.start({
    inForce: () => ownMember(core)?.issuingKey ?? null,
    toDestroy: () => core.authority.keysToDestroy(config.node),
    destroyed: (key, done) => core.testimony.keyDestroyed(key, done),
  });
  const teller = new EndsTeller(ends, notifier);
  const practice = new PracticeWatch({
    authority: () => core.authority,
    identity: { cluster: world.genesis.clusterId, genesis: hexOf(sha256(world.genesisBytes)) },
    documents: world.documents,
    notifier,
    changed: () => daily.again(),
  });
  const daily = reportDaily({
    practice,
    core,
    config,
    history,
    notifier,
    clock: world.clock,
    host: records.host,
    tls: () => renewal.tls,
  });
  return {
    core,
    reload: async () => {
      await renewal.reload();
      daily.again();
      void compliance.refresh();
    },
    stop: async () => {
      practice.close();
      daily.close();
      renewal.close();
      world.issuingKeys.close();
      await stopCore();
      // The streams of the peers are calls that nobody would end.
      world.network.close();
      await servers.close(STOP_GRACE_MS);
      teller.close();
      await closeParts();
    },
  };
}

/** This node as a member in force; undefined while it is none. */
const ownMember = ({ authority, options }: NodeCore): Member | undefined =>
  memberOf(authority.membership().current, options.node);

function endsOf(core: NodeCore, { chain }: TlsMaterial): readonly CertificateEnd[] {
  const member = ownMember(core);
  const issuing = member === undefined || member.kind === 'witness' ? null : member.issuingCertificate;
  return certificateEnds(core.options.node, chain, issuing, Math.floor(Date.now() / 1000));
}
