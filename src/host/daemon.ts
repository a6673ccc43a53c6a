/**
 * A node on the real world: configuration, keys, disk, clock, network, listeners around one NodeCore. What goes wrong
 * while starting is an error with a code and a remedy; what goes wrong with the disk later ends the process.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { statementCodec } from '../authority/statements.js';
import { startClock, type ClockService } from '../clock/index.js';
import { makeDirectory } from '../files/atomic-file.js';
import { nodeSigner } from '../pki/signer.js';
import type { TlsMaterial } from '../pki/tls.js';
import { DEFAULT_LIMITS, LAN_TIMING, WAN_TIMING } from '../raft/timing.js';
import { durNs, NS_PER_S } from '../time/types.js';
import { createPeerNetwork } from '../rpc/peers.js';
import { startServers, type RunningServers } from '../rpc/server.js';
import { asked, DocumentFiles, historyIn, type DataDirectory } from '../store/index.js';
import { indexedLog } from '../report/indexed.js';
import { leapTableDaysLeft, type LeapTable } from '../time/leap-table.js';
import { hexOf } from '../base/bytes.js';
import { nodeVerifier, sha256 } from '../base/crypto.js';
import { memberOf, type Member } from '../verify/membership.js';
import { NodeCore, type NodeCoreOptions } from '../node/node.js';
import type { Environment, Notifier } from '../node/environment.js';
import { AlarmAges } from './alarm-ages.js';
import { BackupRecords } from './backup-records.js';
import { connectClockPeers } from './clock-peers.js';
import { ClockEventCounts } from './clock-counts.js';
import { isLeapListApproved } from './clock-status.js';
import { certificateEnds, EndsTeller, type CertificateEnd } from './certificate-ends.js';
import { ClockRecords, collectEvents } from './clock-records.js';
import { ComplianceWatch, lookAt } from './compliance-watch.js';
import type { NodeConfig, StoreUpkeep } from './config.js';
import { issuingFilesIn, openCredentials } from './credentials.js';
import { contentsOf, CredentialsRenewal } from './credentials-renewal.js';
import { countDevices } from './device-counts.js';
import { DiskWatch, diskSpace } from './disk-space.js';
import { ServedNode } from './served-node.js';
import { readGenesis, requireFits } from './genesis-file.js';
import { KnownCertificatesFile } from './known-certificates.js';
import type { LastEnd } from './last-end.js';
import { IssuingKeys } from './issuing-keys.js';
import { inLaboratory, LeapList, readLeapList } from './leap-list.js';
import { tryListeners } from './listen-trial.js';
import { coreSnapshot, Metrics } from './metrics.js';
import { MonthlyReports } from './monthly-reports.js';
import { NodeHistory } from './node-history.js';
import { reportDaily } from './node-report.js';
import { hasRunBefore, openStore, suspectLog } from './node-store.js';
import { deliverNotices } from './notice-delivery.js';
import { PeerWatch } from './peer-watch.js';
import { PracticeWatch } from './practice-watch.js';
import { randomness } from './randomness.js';
import { ServingWatch } from './serving-watch.js';
import { SpoolFile } from './spool-file.js';
import { StaffMail } from './staff-mail.js';
import { hostMono, hostTimers } from './timers.js';

/** Calls that are still open at a clean stop get this long. */
const STOP_GRACE_MS = 1000;

export interface DaemonOptions {
  readonly config: NodeConfig;
  readonly version: string;
  /** Told how this process ends, if it can say it. */
  readonly lastEnd: LastEnd;
  /** One line of JSON a notice. */
  readonly notifier: Notifier;
  /** The disk failed or an invariant broke: the process must end. */
  readonly fatal: (error: Error) => void;
  /** The node was removed from the cluster: a clean stop, and nothing to start again. */
  readonly removed: (detail: string) => void;
}

export interface Daemon {
  readonly core: NodeCore;
  /** Takes up a new TLS certificate, and reports anew; the notifier is told what came of it. */
  reload(): Promise<void>;
  /** Hands leadership over, ends sessions, closes everything. */
  stop(): Promise<void>;
}

export async function startDaemon(given: DaemonOptions): Promise<Daemon> {
  const alarms = new AlarmAges(given.notifier);
  const options = { ...given, notifier: alarms };
  const world = await openWorld(options);
  const core = coreIn(world, options);
  await new Promise<void>((resolve) => core.start(resolve));
  return serve(options, core, world, alarms);
}

/** Everything that a node stands on: checked first, and opened only then. */
async function openWorld({ config, notifier, lastEnd }: DaemonOptions) {
  const { genesisBytes, genesis: verified } = readGenesis(config);
  requireFits(config, verified);
  const { genesis } = verified;
  // Of the files with the credentials, before they are read.
  const contents = await contentsOf(config);
  const { keys, tls } = openCredentials(config, genesis);
  const listed = readLeapList(config.clock.leapSeconds);
  const leapList = genesis.lab ? inLaboratory(listed) : listed;
  const store = await openStore(config, verified, genesisBytes, notifier);
  const howItEnded = lastEnd.begin();
  if (howItEnded !== null)
    notifier.notify({ severity: 'info', code: 'LAST_END', message: `the last process ended ${howItEnded}` });
  await tryListeners(config.listen);
  const clock = await startNodeClock(config, store, leapList);
  const clockEvents = collectEvents(clock);
  const peerWatch = new PeerWatch(() => network.statistics().map(({ peer }) => peer), notifier);
  const knownCertificates = new KnownCertificatesFile(config.dataDirectory);
  const network = createPeerNetwork({
    node: config.node,
    clusterId: genesis.clusterId,
    genesisHash: verified.hash,
    incarnation: store.identity.incarnation,
    peers: config.peers.map(({ node, address }) => ({ node, ...address })),
    tls,
    knownCertificates,
    onEvent: (event) => peerWatch.happened(event),
  });
  const names = { cluster: genesis.clusterId, node: config.node, peers: config.peers };
  return {
    genesis,
    genesisBytes,
    keys,
    tls,
    contents,
    knownCertificates,
    store,
    howItEnded,
    spool: new SpoolFile(join(store.directory.spool, 'records')),
    documents: await DocumentFiles.open(store.directory.documents),
    clock,
    clockEvents,
    clockPeers: connectClockPeers(network, clock, names),
    leapList,
    /** The list that is used now; it may be replaced while the node runs. */
    usedLeapList: () => leapList,
    network,
    peerWatch,
    metrics: new Metrics(),
    issuingKeys: new IssuingKeys(config, issuingFilesIn(keys), notifier),
  };
}

type World = Awaited<ReturnType<typeof openWorld>>;

function coreIn(world: World, options: DaemonOptions): NodeCore {
  const { config, notifier } = options;
  const { store, spool, clock, keys, issuingKeys } = world;
  const environment: Environment = {
    mono: hostMono,
    random: randomness,
    timers: hostTimers,
    transport: world.clockPeers.network,
    storage: {
      log: store.log,
      ledger: store.ledger,
      witness: store.witness,
      spool,
      suspect: store.suspect === null ? null : suspectLog(store.suspect),
    },
    signer: {
      ...nodeSigner(keys.signer('issuing'), keys.signer('log')),
      issue: (message, done) => issuingKeys.issue(message, done),
      issuesWith: (issuingKey) => issuingKeys.issuesWith(issuingKey),
    },
    documents: world.documents,
    verifier: nodeVerifier,
    clockReading: () => clock.reading(),
    requestPeerRounds: (rounds) => clock.requestPeerRounds(rounds),
    releaseClock: (what, number) => clock.release(what, number),
    releasesOnRecord: (releases) => clock.releasesOnRecord(releases),
    notifier,
  };
  return new NodeCore({
    environment,
    genesis: world.genesis,
    node: config.node,
    incarnation: store.identity.incarnation,
    timing: config.timing === 'lan' ? LAN_TIMING : WAN_TIMING,
    seed: randomBytes(4).readUInt32BE(),
    version: options.version,
    lastEnd: world.howItEnded,
    statements: statementCodec,
    observer: world.metrics,
    notices: { leapTable: () => world.usedLeapList(), contact: config.notices.contact },
    ...upkeepOptions(config.upkeep),
    hooks: { fatal: options.fatal, removed: options.removed },
  });
}

async function serve(
  options: DaemonOptions,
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
    raft: () =>
      core.impairments().some((reason) => ['SHUTTING_DOWN', 'LOG_SUSPECT'].includes(reason))
        ? null
        : core.raft,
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
    leapList: () => leap.list,
    certificateEnds: ends,
    disk,
    peers: world.peerWatch,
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

async function closeWorld({ lastEnd }: DaemonOptions, world: World): Promise<void> {
  world.clockPeers.close();
  world.peerWatch.close();
  world.network.close();
  await world.knownCertificates.close();
  await world.clock.stop();
  await world.spool.close();
  await world.documents.close();
  await world.store.close();
  await lastEnd.stopped();
}

const upkeepOptions = (upkeep: StoreUpkeep): Pick<NodeCoreOptions, 'limits' | 'ledgerSync' | 'pullRate'> => ({
  limits: {
    ...DEFAULT_LIMITS,
    trailingEntries: upkeep.keepEntries,
    trimBytes: upkeep.trimMiB * 1024 * 1024,
    trimIntervalNs: upkeep.trimSeconds * 1e9,
  },
  ledgerSync: durNs(BigInt(upkeep.syncSeconds) * NS_PER_S),
  pullRate: upkeep.pullMiBPerSecond * 1024 * 1024,
});

async function startNodeClock(
  config: NodeConfig,
  store: DataDirectory,
  list: LeapTable,
): Promise<ClockService> {
  await makeDirectory(store.directory.clock);
  return startClock({
    sources: config.clock.sources,
    profile: config.clock.profile,
    rho: { floorPpb: BigInt(config.clock.rhoFloorPpb) },
    // The clock remembers what operators entered; the log says it again later.
    leap: { list, entries: [] },
    memoryPath: join(store.directory.clock, 'memory'),
    hasRunBefore: await hasRunBefore(store),
    peering: {
      listen: config.listen.peerClock,
      peers: config.peers.map(({ node, clock }) => ({ name: node, votes: true, ...clock })),
      votes: true,
    },
  });
}
