/** Builds the real `Environment` of a `NodeCore` from the resources that ./bootstrap.ts opened, the peer network, and further files such as the spool. */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { statementCodec } from '#state-machine/audits/statements.js';
import { DEFAULT_LIMITS, LAN_TIMING, WAN_TIMING } from '#raft/timing.js';
import { durNs, NS_PER_S, monoNs, type DurNs, type MonoNs, type Timers } from '#base/time/types.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { DocumentFiles } from '../store/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { FileWatcher } from '#platform/files/file-watcher.js';
import { addressText } from '#platform/wire/host-port.js';
import { NodeCore, type NodeCoreOptions } from '../core/node.js';
import type { Environment } from '../core/environment.js';
import { announcementOf, PeerAddressesFile } from './peer-addresses-file.js';
import { connectClockPeers, type ClockPeers } from './timekeeping/peers.js';
import type { StoreMaintenance } from './config/index.js';
import { KnownCertificatesFile } from './keys/known-certificates.js';
import { IssuingKeys } from './keys/issuing-keys.js';
import { SigningKeys } from './keys/signing-keys.js';
import { isTableDamage, requestRebuild } from '../store/damage/rebuild.js';
import { watchReads } from './integrity/suspicions.js';
import { Metrics } from './metrics/index.js';
import { suspectLog } from './node-store.js';
import { LinkMonitor } from './monitors/links.js';
import { PeerMonitor } from './monitors/peers.js';
import { randomness } from './process/randomness.js';
import { SpoolFile } from './spool-file.js';
import type { Bootstrap, BootstrapOptions } from './bootstrap.js';
import { TsaClient } from './tsa/client.js';
import { WatchedAccess } from './tsa/watched-access.js';
import { reportHungFiles } from './watched-files.js';
import { mergeRoundRequests } from './timekeeping/round-requests.js';

/** The node's monotonic clock, and its Timers interface on Node's event loop. */
const hostMono = (): MonoNs => monoNs(process.hrtime.bigint());

const hostTimers: Timers = {
  after(delay: DurNs, task: () => void): () => void {
    if (delay <= 0n) {
      const handle = setImmediate(task);
      return () => clearImmediate(handle);
    }
    // Node truncates fractions and counts from its cached loop time, so round up. A task that wakes early would only have to wait again.
    const handle = setTimeout(task, Math.ceil(Number(delay) / 1e6) + 1);
    return () => clearTimeout(handle);
  },
};

export interface HostOptions extends BootstrapOptions {
  readonly version: string;
  /** The file that `config` was read from. */
  readonly configFile: string;
  /** The disk failed or an invariant broke: the process must end. */
  readonly fatal: (error: Error) => void;
  /** The node must stop cleanly and start again, to rebuild its ledger. */
  readonly restart: () => void;
  /** The node was removed from the cluster: the process must stop cleanly and not be restarted. */
  readonly removed: (detail: string) => void;
}

export async function openHostEnvironment({ config, logger }: HostOptions, bootstrap: Bootstrap) {
  const { genesis, tls, keySources, store, clock, leapList } = bootstrap;
  const peerWatch = new PeerMonitor(() => network.statistics().map(({ peer }) => peer), logger);
  const knownCertificates = new KnownCertificatesFile(config.dataDirectory);
  const announcements = new PeerAddressesFile(config.dataDirectory);
  const network = createPeerNetwork({
    node: config.node,
    clusterId: genesis.clusterId,
    genesisHash: bootstrap.genesisHash,
    incarnation: store.identity.incarnation,
    peers: config.peers.map(({ node, address }) => ({ node, ...address })),
    tls,
    administration: addressText(config.listen.administration),
    clients: addressText(config.advertise.clients),
    announcement: announcementOf(config),
    announcements,
    knownCertificates,
    onEvent: (event) => {
      peerWatch.onEvent(event);
      if (event.kind === 'opened' && event.lane === 'control') clockPeers.followAddresses();
    },
  });
  const links = new LinkMonitor({
    node: config.node,
    connections: () =>
      new Map(
        network
          .statistics()
          .filter(({ lane }) => lane === 'control')
          .map(({ peer, receiving }) => [peer, receiving]),
      ),
    send: (to, lane, kind, bytes) => network.send(to, lane, kind, bytes),
    redial: (peer) => network.redialIfSilent(peer, 'append'),
    sharedNames: () => network.sharedNames(),
    logger,
  });
  const signingKeys = new SigningKeys(config);
  const names = { cluster: genesis.clusterId, node: config.node, peers: config.peers };
  const clockPeers: ClockPeers = connectClockPeers(network, clock, names, (peer) =>
    network.announcedClockOf(peer),
  );
  const fileWatcher = new FileWatcher();
  reportHungFiles(fileWatcher, logger);
  // Files behind one that hangs are not read, so those for the audits come first. Mail, webhooks and the safe follow (./components.ts).
  const tsaAccess = config.tsaAccess.map((access) => new WatchedAccess(access, fileWatcher, logger));
  return {
    ...bootstrap,
    announcements,
    knownCertificates,
    spool: new SpoolFile(join(store.directory.spool, 'records')),
    documents: await DocumentFiles.open(store.directory.documents, (hash) =>
      bootstrap.suspicions.add({ kind: 'document', hash }),
    ),
    clockPeers,
    /** The leap-second list in use; it may be replaced while the node runs. */
    usedLeapList: () => leapList,
    network,
    peerWatch,
    links,
    fileWatcher,
    tsaAccess,
    tsaClient: new TsaClient(tsaAccess, process.env),
    metrics: new Metrics(),
    signingKeys,
    logKey: signingKeys.open('log', keySources.log),
    issuingKeys: new IssuingKeys(config, keySources.issuing, signingKeys, logger),
  };
}

export type HostEnvironment = Awaited<ReturnType<typeof openHostEnvironment>>;

export function createCore(host: HostEnvironment, options: HostOptions, roleChanged: () => void): NodeCore {
  const { config, logger } = options;
  const { store, spool, clock, logKey, issuingKeys } = host;
  const environment: Environment = {
    mono: hostMono,
    random: randomness,
    timers: hostTimers,
    transport: { ...host.clockPeers.network, onMessage: host.links.attach(host.clockPeers.network) },
    losesLargeMessages: () =>
      host.links.broken.some(
        ({ from, to, passesSmallMessages }) => passesSmallMessages && [from, to].includes(config.node),
      ),
    clientAddressOf: (node) =>
      node === config.node ? addressText(config.advertise.clients) : host.network.clientAddressOf(node),
    storage: {
      log: store.log,
      ledger: watchReads(store.ledger, host.suspicions),
      witness: store.witness,
      spool,
      suspect: store.suspect === null ? null : suspectLog(store.suspect),
    },
    signer: {
      cosign: (message, done) => logKey.sign(message, done),
      signCommand: (message, done) => logKey.sign(message, done),
      tokenOf: (key) => (key === 'log' ? logKey : issuingKeys).token,
      issue: (message, done) => issuingKeys.issue(message, done),
      issuesWith: (issuingKey) => issuingKeys.issuesWith(issuingKey),
    },
    documents: host.documents,
    tsa: host.tsaClient,
    verifier: nodeVerifier,
    clockReading: () => clock.reading(),
    requestPeerRounds: mergeRoundRequests((rounds) => clock.requestPeerRounds(rounds)),
    releaseClock: (what, number) => clock.release(what, number),
    releasesOnRecord: (releases) => clock.releasesOnRecord(releases),
    logger,
  };
  const fatal = (error: Error): void => {
    if (isTableDamage(error)) requestRebuild(store.directory);
    options.fatal(error);
  };
  return new NodeCore({
    environment,
    genesis: host.genesis,
    node: config.node,
    incarnation: store.identity.incarnation,
    timing: config.timing === 'lan' ? LAN_TIMING : WAN_TIMING,
    seed: randomBytes(4).readUInt32BE(),
    version: options.version,
    lastEnd: host.howItEnded,
    statements: statementCodec,
    observer: host.metrics,
    notices: { leapTable: () => host.usedLeapList(), contact: config.notices.contact },
    ...maintenanceOptions(config.maintenance),
    hooks: { fatal, removed: options.removed, role: roleChanged },
  });
}

export async function closeHostEnvironment({ lastEnd }: HostOptions, host: HostEnvironment): Promise<void> {
  host.fileWatcher.close();
  host.signingKeys.close();
  host.clockPeers.close();
  host.peerWatch.close();
  host.links.close();
  host.tsaClient.close();
  host.network.close();
  await host.knownCertificates.close();
  await host.announcements.close();
  await host.clock.stop();
  await host.spool.close();
  await host.documents.close();
  await host.store.close();
  await lastEnd.recordCleanStop();
}

const maintenanceOptions = (
  maintenance: StoreMaintenance,
): Pick<NodeCoreOptions, 'limits' | 'ledgerSync' | 'pullRate'> => ({
  limits: {
    ...DEFAULT_LIMITS,
    trailingEntries: maintenance.keepEntries,
    trimBytes: maintenance.trimMiB * 1024 * 1024,
    trimIntervalNs: maintenance.trimSeconds * 1e9,
  },
  ledgerSync: durNs(BigInt(maintenance.syncSeconds) * NS_PER_S),
  pullRate: maintenance.pullMiBPerSecond * 1024 * 1024,
});
