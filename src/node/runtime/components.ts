/**
 * Sets up the parts of a running node outside `NodeCore`: clock records, health monitors, delivery of notices, the history index and the
 * gRPC backends.
 */

import { join } from 'node:path';
import { readPassphrase } from '#platform/pki/key-store.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { promisifyCall, historyDirectoryOf } from '../store/index.js';
import { indexedLog } from '#reporting/reports/indexed.js';
import { memberOf, type Member } from '#evidence/members/membership.js';
import type { NodeCore } from '../core/node.js';
import type { AlarmAges } from './metrics/alarm-ages.js';
import type { FindingBoard } from './findings/board.js';
import type { FindingFile } from './findings/file.js';
import { posixOf } from './backup/last-runs.js';
import { BackupMonitor } from './monitors/backups.js';
import { SafeMonitor } from './monitors/safe.js';
import { ArchiveMonitor } from './backup/archive-monitor.js';
import { BackupRecorder } from './backup/records.js';
import { ClockEventCounts } from './timekeeping/counts.js';
import { isLeapListApproved } from './timekeeping/status.js';
import { certificateExpiries, type CertificateExpiry } from './keys/certificate-expiry.js';
import { ClockRecorder } from './timekeeping/records.js';
import { ComplianceMonitor, createComplianceReader, recordFinder } from './monitors/compliance.js';
import { CredentialsRenewal } from './keys/credentials-renewal.js';
import { NodeExpiryBackend } from './backends/expiry.js';
import { startExpiryLog } from './monitors/expiry.js';
import { warningsOf } from '#state-machine/expiry/texts.js';
import { countDevices } from './metrics/device-counts.js';
import { IntegrityMonitor } from './integrity/monitor.js';
import { DiskMonitor, diskSpace } from './monitors/disk-space.js';
import { NodeBackendAdapter } from './backends/node.js';
import { LeapList, readApprovedList } from './timekeeping/leap-list.js';
import { coreSnapshot } from './metrics/index.js';
import { DailyCoverage } from './reporting/daily-coverage.js';
import { MonthlyReports } from './reporting/monthly-reports.js';
import { MissingNtpKeys } from './ntp/missing-keys.js';
import { NtpService } from './ntp/service.js';
import { indexRefusal } from './monitors/history-copies.js';
import { NodeHistory } from './backends/node-history.js';
import { startNoticeDelivery, oldestWaitingAge, type Delivery } from './delivery/index.js';
import { ReplicationMonitor } from './monitors/replication.js';
import { diskProbeIn } from './monitors/disk-probe.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';
import { ProgressMonitor } from './monitors/progress.js';
import { RecordFloodMonitor } from './monitors/record-floods.js';
import { ServiceMonitor } from './monitors/service.js';
import { RebuildSpaceMonitor } from './monitors/rebuild-space.js';
import { currentSiteSafety } from './backends/node-status.js';
import { requireSpaceForMove } from '../store/ledger/directory.js';
import { parseCertificateCached } from '#base/x509.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { TrustedRoots } from './keys/trusted-roots.js';
import { StaffReminders } from './delivery/staff-mail.js';
import { AlarmMailer } from './delivery/alarm-mailer.js';
import { createUnitNamer } from './delivery/unit-namer.js';
import { OutageMonitor } from './findings/outages.js';
import { reportOf } from './findings/node-report.js';
import { staffAddresses } from './config/notices.js';
import { TsaCertificateMonitor } from './tsa/certificate-monitor.js';
import { RevocationMonitor } from './revocation/monitor.js';
import { atEachPoll } from './watched-files.js';
import type { HostEnvironment, HostOptions } from './environment.js';
import type { Closers } from './process/closers.js';

/** What every component, listener and job is made from. */
export interface RunningNode {
  readonly options: HostOptions;
  readonly core: NodeCore;
  readonly hostEnvironment: HostEnvironment;
  readonly alarms: AlarmAges;
  /** The same object as `options.logger`. */
  readonly findings: FindingBoard;
  readonly findingFile: FindingFile;
  readonly closers: Closers;
}

export type Components = ReturnType<typeof openComponents>;

/** Null while the node takes no part in consensus. */
export const participantOf = (core: NodeCore): NodeCore['raft'] | null =>
  core.impairments().some((reason) => ['SHUTTING_DOWN', 'LOG_SUSPECT'].includes(reason)) ? null : core.raft;

export function openComponents(
  { options, core, hostEnvironment, alarms, findings, findingFile, closers }: RunningNode,
  renewListeners: (tls: TlsMaterial) => void,
) {
  const { config, logger } = options;
  const { fileWatcher } = hostEnvironment;
  // The clock events that were buffered while the node started.
  const earlier = hostEnvironment.clockEvents();
  const records = closers.add(new ClockRecorder(core, hostEnvironment.clock, config.clock, logger, earlier));
  const counts = new ClockEventCounts(hostEnvironment.clock, earlier);
  const leap = closers.add(
    new LeapList({
      initial: hostEnvironment.leapList,
      clockDirectory: hostEnvironment.store.directory.clock,
      clock: hostEnvironment.clock,
      readApproved: (table) => readApprovedList(core, table),
      logger,
    }),
  );
  core.useLeapList(leap);
  hostEnvironment.usedLeapList = () => leap.list;
  const delivery: Delivery = closers.add(
    startNoticeDelivery(core, config.notices, fileWatcher, logger, () => served.backend.subscriberIndex),
  );
  const roots = closers.add(new TrustedRoots(core, logger));
  const useTls = (material: TlsMaterial): void => {
    const tls = roots.restrict(material);
    renewListeners(tls);
    hostEnvironment.network.renew(tls);
  };
  const renewal = new CredentialsRenewal({
    config,
    // A new certificate must not rest on a distrusted root.
    get genesis() {
      return { ...hostEnvironment.genesis, trustAnchors: roots.roots };
    },
    tls: hostEnvironment.tls,
    contents: hostEnvironment.contents,
    registeredKey: () => ownMember(core)?.tlsKey ?? null,
    use: useTls,
    logger,
  });
  const expiries = (): readonly CertificateExpiry[] => expiriesOf(core, renewal.tls);
  const disk = closers.add(
    new DiskMonitor(
      () => diskSpace(config.dataDirectory),
      () => hostEnvironment.store.unreadable,
      logger,
    ),
  );
  const backups = closers.add(
    new BackupMonitor({
      configFile: options.configFile,
      dataDirectory: config.dataDirectory,
      recordedUntil: () => {
        const last = core.stateMachine.backups().get(config.node);
        return last === undefined ? null : Math.max(0, posixOf(last.until));
      },
      logger,
    }),
  );
  const safe = new SafeMonitor({
    configFile: options.configFile,
    dataDirectory: config.dataDirectory,
    node: config.node,
    publicKeys: () => publicKeysOf(core, renewal.tls),
    isClosed: () => core.stateMachine.closing() !== null,
    logger,
  });
  atEachPoll(fileWatcher, () => void safe.check());
  closers.add(new ArchiveMonitor(config.dataDirectory, logger));
  const tsaCertificates = new TsaCertificateMonitor(hostEnvironment.tsaAccess, logger);
  atEachPoll(fileWatcher, () => tsaCertificates.check());
  const integrity = new IntegrityMonitor({
    core,
    store: hostEnvironment.store,
    suspicions: hostEnvironment.suspicions,
    periodMs: 1000 * config.maintenance.scrubSeconds,
    logger,
    restart: options.restart,
  });
  const serving = closers.add(
    new ReplicationMonitor({
      raft: () => participantOf(core),
      isCatchingUp: () => core.impairments().includes('CATCHING_UP'),
      peers: () => hostEnvironment.network.statistics(),
      links: hostEnvironment.links,
      port: config.listen.peers.port,
      logger,
    }),
  );
  const progress: ProgressMonitor = closers.add(
    new ProgressMonitor({
      core,
      dataDirectory: config.dataDirectory,
      probeDisk: diskProbeIn(config.dataDirectory),
      clockPeers: () => served.clockStatus?.peers ?? [],
      clockStatus: () => served.clockStatus,
      replication: serving,
      links: hostEnvironment.links,
    }),
  );
  const service = closers.add(
    new ServiceMonitor({ core, findings, replication: serving, links: hostEnvironment.links }),
  );
  closers.add(new RecordFloodMonitor(core, logger));
  const rebuildSpace = closers.add(
    new RebuildSpaceMonitor(
      () =>
        requireSpaceForMove(hostEnvironment.store.directory, 'the ledger could not be rebuilt after damage'),
      logger,
    ),
  );
  const history = closers.add(
    new NodeHistory({
      directory: historyDirectoryOf(config.dataDirectory),
      ledger: () => core.ledger,
      store: hostEnvironment.store.ledger,
      onGrowth: (listener) => core.onGrowth(listener),
      refusal: () => indexRefusal(core),
      logger,
    }),
  );
  const { ntpFile, passphraseFile } = config.keys;
  const ntp =
    config.listen.ntp &&
    closers.add(
      new NtpService({
        listen: config.listen.ntp,
        keys: { path: ntpFile, passphrase: passphraseFile === null ? null : readPassphrase(passphraseFile) },
        usageFile: join(config.dataDirectory, 'ntp-usage'),
        clientsOnRecord: () => core.stateMachine.expiry().ntpClientsOf(config.node),
        node: core,
        clock: hostEnvironment.clock,
        logger,
      }),
    );
  if (ntp !== null)
    closers.add(
      new MissingNtpKeys({
        name: config.node,
        node: core,
        find: (query) => recordFinder(core.ledger, history)(query),
        logger,
      }),
    );
  const revocation = closers.add(
    new RevocationMonitor({
      config: config.revocation,
      node: core,
      find: (query) => recordFinder(core.ledger, history)(query),
      body: (hash) => served.backend.log.body(hash),
      findings,
    }),
  );
  // A laboratory is switched off at will, and skips whole weeks.
  if (!hostEnvironment.genesis.lab)
    closers.add(
      new OutageMonitor({
        core,
        find: (query) => recordFinder(core.ledger, history)(query),
        leapTable: () => leap.list,
        file: join(config.dataDirectory, 'outages-searched'),
        findings,
        findingFile,
      }),
    );
  const expiry: NodeExpiryBackend = closers.add(
    new NodeExpiryBackend({
      core,
      dataDirectory: config.dataDirectory,
      credentials: renewal,
      body: (hash) => served.backend.log.body(hash),
      leapList: () => leap.list,
      logger,
    }),
  );
  closers.add(startExpiryLog(() => expiry.list(), logger, core.faults));
  const served = closers.add(
    new NodeBackendAdapter(core, hostEnvironment.clock, {
      genesisFile: hostEnvironment.genesisBytes,
      storageEngine: hostEnvironment.store.identity.engine,
      sourceName: core.stateMachine.policy().sourceName,
      reportIssuer: config.notices.issuer,
      leapList: () => leap.list,
      certificateEnds: expiries,
      expiry,
      roots,
      alarms,
      findings,
      findingFile,
      // Every node has the same table, and a laboratory seeks no accreditation.
      criteriaNotes: (): readonly NodeWarning[] =>
        hostEnvironment.genesis.lab || core.raft.status().role !== 'leader' ? [] : compliance.notes,
      disk,
      backups,
      safe,
      peers: hostEnvironment.peerWatch,
      links: hostEnvironment.links,
      administrationOf: (peer) => hostEnvironment.network.administrationOf(peer),
      clocks: records,
      notices: delivery,
      serving,
      progress,
      service,
      rebuildSpace,
      integrity,
      history,
      ntp,
    }),
  );
  core.noticeRenderer.useUnitNames(createUnitNamer(served.backend));
  closers.add(
    new MonthlyReports(core, records, (size) =>
      indexedLog(
        (start, count) => promisifyCall((done) => core.ledger.leaves(start, count, done)),
        history,
        size,
      ),
    ),
  );
  closers.add(new DailyCoverage(core));
  closers.add(new BackupRecorder(config.dataDirectory, core, served.backend.log));
  if (delivery.smtp !== null && config.notices.staff.length > 0)
    closers.add(
      new AlarmMailer({
        cluster: hostEnvironment.genesis.clusterId,
        node: config.node,
        smtp: delivery.smtp,
        staff: staffAddresses(config.notices),
        file: join(config.dataDirectory, 'alarm-mails'),
        observe: () => reportOf({ core, raft: participantOf(core), served, service, logged: findings.all }),
        faults: core.faults,
        logger,
      }),
    );
  const staff = new StaffReminders({ smtp: delivery.smtp, staff: config.notices.staff }, logger);
  const compliance: ComplianceMonitor = closers.add(
    new ComplianceMonitor(
      createComplianceReader(core, history, () => hostEnvironment.links.broken),
      logger,
      async (made) => {
        if (core.raft.status().role === 'leader')
          await staff.remind(made, warningsOf(expiry.list(), Date.now() / 1000));
        else staff.onLeadershipLost();
      },
    ),
  );
  return {
    records,
    counts,
    leap,
    renewal,
    roots,
    useTls,
    ends: expiries,
    tsaCertificates,
    disk,
    backups,
    safe,
    history,
    integrity,
    progress,
    service,
    rebuildSpace,
    served,
    compliance,
    revocation,
    ntp,
  };
}

export function renderMetrics(
  { core, hostEnvironment, alarms }: RunningNode,
  {
    records,
    counts,
    leap,
    ends,
    tsaCertificates,
    disk,
    backups,
    integrity,
    served,
    compliance,
    ntp,
    progress,
    service,
    history,
  }: Components,
): Promise<string> {
  const reading = hostEnvironment.clock.reading();
  const { host } = records;
  const { taaAlarm: alarm, taaStop: stop } = core.stateMachine.policy();
  const { now } = service;
  return hostEnvironment.metrics.render({
    ...coreSnapshot(core),
    brokenLinks: hostEnvironment.links.broken,
    ...currentSiteSafety(core, hostEnvironment.links, progress, service),
    service: service.figures,
    unindexedRecords: history.backlog,
    engine: hostEnvironment.store.identity.engine,
    impairments: served.impairments(),
    certificates: ends(),
    tsaCertificates: tsaCertificates.ends,
    expiries: served.backend.expiry.list(),
    alarmAges: alarms.ages,
    findings: served.findings(),
    space: disk.space,
    backups: backups.states,
    integrity: integrity.figures,
    devices: countDevices(core.stateMachine, now, service.held, service.shutDownTimes, service.closures),
    oldestWaitingNoticeNs: oldestWaitingAge(core.stateMachine, now),
    clock: {
      reading,
      status: served.clockStatus,
      counts: counts.counts,
      limits: { alarm, stop },
      leapTableDaysLeft: leap.daysLeft(reading.best),
      leapTableApproved: isLeapListApproved(leap.list, core.stateMachine.leap()),
      hostOffsetNs: host.offset()?.offsetNs ?? null,
      hostFindings: host.findings.map(({ code }) => code),
    },
    lanes: hostEnvironment.network.statistics(),
    compliance: compliance.last,
    ntp: ntp?.counts,
  });
}

/** This node as a member in force; undefined while it is none. */
export const ownMember = ({ stateMachine, options }: NodeCore): Member | undefined =>
  memberOf(stateMachine.membership().current, options.node);

function publicKeysOf(core: NodeCore, { chain: [certificate] }: TlsMaterial) {
  const member = ownMember(core);
  const tls = certificate && parseCertificateCached(certificate).spki;
  return { tls, issuing: member?.issuingKey, log: member && ed25519Spki(member.logKey) };
}

function expiriesOf(core: NodeCore, { chain }: TlsMaterial): readonly CertificateExpiry[] {
  const member = ownMember(core);
  const issuing = member === undefined || member.kind === 'witness' ? null : member.issuingCertificate;
  return certificateExpiries(core.options.node, chain, issuing, Math.floor(Date.now() / 1000));
}
