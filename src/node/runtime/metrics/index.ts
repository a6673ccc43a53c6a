/**
 * The Prometheus metrics of a node. Its state is read at each scrape; calls and durations are observed as they happen. Names
 * have the form taa_<area>_<what>_<unit>. Label values come from closed lists or from the configuration (nodes, sources), never
 * from clients.
 */

import {
  collectDefaultMetrics,
  Counter,
  Gauge,
  Histogram,
  Registry,
  type HistogramConfiguration,
} from 'prom-client';
import type { AdmissionCounts } from '../../core/sessions/admission-queue.js';
import type { NodeCore, Observer } from '../../core/node.js';
import type { TokenKeyStatus } from '../../core/signing/supervised-signer.js';
import type { RaftStatus } from '#raft/driver-api.js';
import type { CallEvent } from '#rpc/authorize.js';
import type { PeerLaneStatistics } from '#rpc/peers/peers.js';
import type { DurNs } from '#base/time/types.js';
import { criticalSites as criticalSitesOf, votersOf, type BrokenLink } from '#evidence/members/membership.js';
import type { CertificateExpiry } from '../keys/certificate-expiry.js';
import type { Expiry } from '#state-machine/expiry/expiry.js';
import { expiryMetrics } from '../monitors/expiry.js';
import type { ShownFinding } from '../findings/board.js';
import { findingMetrics } from '../findings/shown.js';
import type { ServiceFigures } from '../monitors/service.js';
import type { RestartObstacle } from '../timekeeping/restart-safety.js';
import { clockMetrics, type ClockSnapshot } from './clock.js';
import type { DeviceCounts } from './device-counts.js';
import type { IntegrityFigures } from '../integrity/monitor.js';
import { backupMetrics, type BackupState } from '../monitors/backups.js';
import type { DiskSpace } from '../monitors/disk-space.js';
import { complianceMetrics, type Compliance } from '../monitors/compliance.js';
import type { NtpCounts } from '../ntp/worker-protocol.js';
import { tsaCertificateMetrics, type ClientCertificateEnd } from '../tsa/certificate-monitor.js';
import { flag, perItem, seconds, type PulledMetrics, type Sample } from '#platform/program/pulled-metric.js';
import { tsaFailures } from '#evidence/token/audit.js';

/** What a scrape reads from the node. Counters start at 0 with the process. */
export interface MetricsSnapshot {
  readonly version: string;
  readonly node: string;
  readonly site: string;
  /** Storage engine of the data directory. */
  readonly engine: string;
  /** Impairment reasons, from a fixed list; empty when the node is healthy. */
  readonly impairments: readonly string[];
  readonly certificates: readonly Pick<CertificateExpiry, 'certificate' | 'daysLeft'>[];
  readonly tsaCertificates?: readonly ClientCertificateEnd[];
  /** Seconds since each active alarm was raised, by code. */
  readonly alarmAges: Readonly<Record<string, number>>;
  readonly findings?: readonly ShownFinding[];
  /** Space on the volume of the data directory; null while unknown. */
  readonly space: DiskSpace | null;
  readonly backups: readonly BackupState[];
  readonly integrity: IntegrityFigures;
  readonly unindexedRecords: number;
  readonly raft: RaftStatus;
  readonly voters: number;
  /** Sites whose loss now would stop the service. */
  readonly criticalSites: readonly string[];
  readonly restartObstacles?: readonly RestartObstacle[];
  /** Those that are critical even while every member works. */
  readonly criticalByDesign?: readonly string[];
  readonly brokenLinks: readonly BrokenLink[];
  readonly clock: ClockSnapshot;
  readonly logSize: number;
  readonly publishedSize: number;
  /** Audits whose next step this node has to make. */
  readonly pending: number;
  readonly devices: DeviceCounts;
  readonly service: ServiceFigures;
  readonly publicDevices: number;
  readonly waitingOrders: number;
  /** Age of the oldest notice that is still queued for a contact; 0 if there is none. */
  readonly oldestWaitingNoticeNs: bigint;
  /** Absent or empty if the signing keys are files. */
  readonly tokenKeys?: readonly TokenKeyStatus[];
  readonly outcomes: NodeCore['outcomeCounts'];
  readonly sessions: number;
  readonly arrivals: AdmissionCounts;
  readonly lanes: readonly PeerLaneStatistics[];
  readonly compliance: Compliance | null;
  readonly expiries: readonly Expiry[];
  /** Absent without an NTP listener. */
  readonly ntp?: NtpCounts | undefined;
}

/** The part of the snapshot that comes from the node's core. */
export const coreSnapshot = (core: NodeCore) => ({
  version: core.options.version,
  node: core.options.node,
  site: core.site,
  raft: core.raft.status(),
  voters: votersOf(core.stateMachine.membership().current).length,
  criticalByDesign: criticalSitesOf(core.stateMachine.membership().current),
  logSize: core.ledger.size,
  publishedSize: core.publication.publishedSize,
  pending: core.stateMachine.pending(core.options.node).length,
  publicDevices: core.stateMachine.publicDeviceCount(),
  waitingOrders: core.stateMachine.waitingOrders().length,
  tokenKeys: core.signer.status(),
  outcomes: core.outcomeCounts,
  sessions: core.sessionCount,
  arrivals: core.arrivals,
});

const raftRoles = ['follower', 'preCandidate', 'candidate', 'leader'] as const;

const perLane = perItem(['peer', 'lane'], ({ lanes }: MetricsSnapshot) =>
  lanes.map((link) => [{ peer: link.peer, lane: link.lane }, link] as const),
);

const perTokenKey = perItem(['key'], ({ tokenKeys = [] }: MetricsSnapshot) =>
  tokenKeys.map((status) => [{ key: status.key }, status] as const),
);

const pulled: PulledMetrics<MetricsSnapshot> = {
  taa_node_info: [
    'Always 1; the labels identify the node and its software.',
    ({ version, node, site, engine }) => [[{ version, node, site, engine }, 1]],
    ['version', 'node', 'site', 'engine'],
  ],
  taa_node_impairments: [
    'Number of reasons why the node cannot do all of its work (see /readyz); 0 if it is healthy.',
    ({ impairments }) => impairments.length,
  ],
  taa_node_impairment: [
    '1 for each reason why the node cannot do all of its work.',
    ({ impairments }) => impairments.map((reason) => [{ reason }, 1] as const),
    ['reason'],
  ],
  taa_node_alarm_age_seconds: [
    'Time since the last alarm with this code in the journal; no value once it is called off.',
    ({ alarmAges }) => Object.entries(alarmAges).map(([code, age]) => [{ code }, age] as const),
    ['code'],
  ],
  ...findingMetrics,
  taa_node_certificate_left_days: [
    'Days until this certificate of the node (tls or issuing) expires. Renew it below 60.',
    ({ certificates }) =>
      certificates.map(({ certificate, daysLeft }) => [{ certificate }, daysLeft] as const),
    ['certificate'],
  ],
  taa_node_certificate_left_seconds: [
    'Time until this certificate of the node (tls or issuing) expires, counted in whole days.',
    ({ certificates }) =>
      certificates.map(({ certificate, daysLeft }) => [{ certificate }, daysLeft * 86_400] as const),
    ['certificate'],
  ],
  ...tsaCertificateMetrics,
  ...perTokenKey({
    taa_node_signer_available: [
      '1 while this key (issuing or log) signs on its PKCS#11 token. A key in a file has no value.',
      ({ isAvailable }) => flag(isAvailable),
    ],
    taa_node_signer_latency_seconds: [
      'Moving average of the time that the token of this key needs for a signature.',
      ({ latency }) => seconds(latency),
    ],
    taa_node_signer_queued_signatures: [
      'Signatures that wait for the token of this key.',
      ({ queued }) => queued,
    ],
    taa_node_signer_failures_total: [
      'Signatures of this key that failed, came too late or did not verify.',
      ({ failures }) => failures,
    ],
  }),
  taa_storage_data_directory_free_bytes: [
    'Free space for the data directory. The ledger only grows; a node that cannot write stops.',
    ({ space }) => (space === null ? [] : [[{}, space.free]]),
  ],
  taa_storage_data_directory_size_bytes: [
    'Size of the volume with the data directory.',
    ({ space }) => (space === null ? [] : [[{}, space.total]]),
  ],
  taa_storage_damaged_pieces: [
    'Tiles, bundles, bodies, checkpoints and documents that are damaged and not repaired yet.',
    ({ integrity }) => integrity.damagedPieces,
  ],
  taa_storage_damage_age_seconds: [
    'Time since damage was last found, even if it has been repaired; absent if none ever was.',
    ({ integrity: { damageAgeSeconds } }) => (damageAgeSeconds === null ? [] : [[{}, damageAgeSeconds]]),
  ],
  taa_storage_scrub_age_seconds: [
    'Time since the current reading of the whole ledger and all documents began. It should not exceed 30 days.',
    ({ integrity }) => integrity.passAgeSeconds,
  ],
  taa_storage_unindexed_records: [
    'Records that the index of past audits has yet to read before it answers queries; 0 while it answers.',
    ({ unindexedRecords }) => unindexedRecords,
  ],
  ...backupMetrics,
  taa_raft_role: [
    '1 for the current Raft role of the node, 0 for the others.',
    ({ raft }) => raftRoles.map((role) => [{ role }, flag(role === raft.role)] as const),
    ['role'],
  ],
  taa_raft_term: ['Current term. If it grows quickly, elections keep repeating.', ({ raft }) => raft.term],
  taa_raft_has_leader: ['1 while the node knows a leader.', ({ raft }) => flag(raft.leader !== null)],
  taa_raft_voters: ['Members that vote.', ({ voters }) => voters],
  taa_raft_critical_site: [
    '1 for each site whose loss would stop the service. Only the leader takes into account who is down.',
    ({ criticalSites }) => criticalSites.map((site) => [{ site }, 1] as const),
    ['site'],
  ],
  taa_raft_critical_site_by_design: [
    '1 for each site whose loss would stop the service even if every member worked.',
    ({ criticalByDesign = [] }) => criticalByDesign.map((site) => [{ site }, 1] as const),
    ['site'],
  ],
  taa_node_restart_unsafe: [
    '1 for each site that is not safe to restart, by reason: critical, history, requests or reference. Only the leader knows all of them.',
    ({ restartObstacles = [] }) => restartObstacles.map(({ site, reason }) => [{ site, reason }, 1] as const),
    ['site', 'reason'],
  ],
  taa_link_broken: [
    '1 for each direction between two running members in which log entries cannot travel, as far as this node knows.',
    ({ brokenLinks }) => brokenLinks.map(({ from, to }) => [{ from, to }, 1] as const),
    ['from', 'to'],
  ],
  taa_raft_last_index: ['Index of the last entry in the log.', ({ raft }) => raft.lastIndex],
  taa_raft_commit_index: ['Index of the last entry known to be committed.', ({ raft }) => raft.commitIndex],
  taa_raft_applied_index: [
    'Index of the last entry applied to the state machine.',
    ({ raft }) => raft.appliedIndex,
  ],
  taa_raft_peer_match_index: [
    'On the leader: highest index that the peer is known to have stored durably.',
    ({ raft }) => raft.peers.map(({ id, match }) => [{ peer: id }, match] as const),
    ['peer'],
  ],
  taa_raft_peer_active: [
    'On the leader: 1 if the peer has answered within an election timeout.',
    ({ raft }) => raft.peers.map((peer) => [{ peer: peer.id }, flag(peer.recentlyActive)] as const),
    ['peer'],
  ],
  ...clockMetrics,
  taa_clock_ntp_requests_total: [
    'Datagrams at the NTP listener: served, unsynchronised (answered with leap indicator 3), unauthenticated or malformed.',
    ({ ntp }) => Object.entries(ntp ?? {}).map(([outcome, count]) => [{ outcome }, count] as const),
    ['outcome'],
  ],
  taa_audit_log_leaves: ["Leaves in this node's tree.", ({ logSize }) => logSize],
  taa_audit_published_leaves: [
    'Size of the newest published checkpoint known to this node.',
    ({ publishedSize }) => publishedSize,
  ],
  taa_audit_pending: ['Audits in progress on this node.', ({ pending }) => pending],
  taa_audit_outcomes_total: [
    'Audits measured by this node, by outcome.',
    ({ outcomes }) => Object.entries(outcomes).map(([outcome, count]) => [{ outcome }, count] as const),
    ['outcome'],
  ],
  taa_audit_devices: [
    'TSAs by state: certified (a current certificate), closed (it has a lease, but says that it refuses its customers), expired, failed (a wrong clock or signer), stopped, or new (never audited).',
    ({ devices }) => Object.entries(devices.states).map(([state, count]) => [{ state }, count] as const),
    ['state'],
  ],
  taa_audit_shut_down_devices: [
    'TSAs in the state expired of taa_audit_devices that their owners shut down in order less than three days ago.',
    ({ devices }) => devices.shutDown,
  ],
  taa_audit_expected_leases: [
    'TSAs that should have a lease: their policy gives one, and they are not stopped, suspended or failing their audits.',
    ({ service }) => service.expected,
  ],
  taa_audit_leases: [
    'TSAs among taa_audit_expected_leases that have a lease now. Only the leader surely knows the newest leases.',
    ({ service }) => service.leased,
  ],
  taa_link_failing_tsas: [
    'Connected TSAs that report that they cannot connect to this member.',
    ({ service }) => service.reach.map(({ node, failed }) => [{ to: node }, failed] as const),
    ['to'],
  ],
  taa_audit_public_devices: [
    'TSAs that have opted in to public evidence, which taactl coverage publish must keep up to date.',
    ({ publicDevices }) => publicDevices,
  ],
  taa_audit_oldest_certificate_age_seconds: [
    'Age of the oldest certificate whose lease runs.',
    ({ devices: { oldestCertificate: age } }) => (age === null ? [] : [[{}, seconds(age)]]),
  ],
  taa_audit_recorded_tokens_total: [
    'Tokens that each TSA has recorded in the log, the same on every node. One that was sent again counts twice.',
    ({ devices }) =>
      Object.entries(devices.recordedTokens).map(([device, count]) => [{ device }, count] as const),
    ['device'],
  ],
  taa_node_waiting_orders: ['Orders that wait for more signatures.', ({ waitingOrders }) => waitingOrders],
  taa_node_oldest_waiting_notice_age_seconds: [
    'Age of the oldest notice that has not been sent to an e-mail address or webhook of a subscriber yet; 0 if none waits.',
    ({ oldestWaitingNoticeNs }) => seconds(oldestWaitingNoticeNs),
  ],
  ...complianceMetrics,
  ...expiryMetrics,
  taa_rpc_sessions: ['Open client sessions on this node.', ({ sessions }) => sessions],
  taa_rpc_arriving_sessions: [
    'Clients until the verdict of their first audit (`entering`, at most 16), and those that wait to be let in.',
    ({ arrivals }) => [
      [{ stage: 'entering' }, arrivals.entering],
      [{ stage: 'waiting' }, arrivals.waiting],
    ],
    ['stage'],
  ],
  taa_rpc_postponed_sessions_total: [
    'Clients that were told to come back later, because many connected at once.',
    ({ arrivals }) => arrivals.turnedAway,
  ],
  ...perLane({
    taa_rpc_peer_receiving: [
      '1 while this node is subscribed to messages of the peer on this lane.',
      ({ receiving }) => flag(receiving),
    ],
    taa_rpc_peer_sending: [
      '1 while the peer is subscribed to messages of this node on this lane.',
      ({ sending }) => flag(sending),
    ],
    taa_rpc_peer_sent_bytes_total: ['Bytes accepted for sending to the peer.', ({ sentBytes }) => sentBytes],
    taa_rpc_peer_received_bytes_total: [
      'Bytes received from the peer.',
      ({ receivedBytes }) => receivedBytes,
    ],
    taa_rpc_peer_dropped_messages_total: [
      'Messages dropped because the peer was not subscribed or the queue was full.',
      ({ dropped }) => dropped,
    ],
    taa_rpc_peer_queued_bytes: ['Bytes that wait to be sent to the peer.', ({ queuedBytes }) => queuedBytes],
  }),
};

export interface MetricInfo {
  readonly name: string;
  readonly type: string;
  readonly labels: readonly string[];
  readonly help: string;
}

export class Metrics implements Observer {
  readonly #registry = new Registry();
  readonly #declared: MetricInfo[] = [];
  readonly #pulled: readonly ((snapshot: MetricsSnapshot) => void)[];
  readonly #calls: Histogram;
  readonly #streams: Histogram;
  readonly #denials: Counter;
  readonly #syncs: Histogram;
  readonly #commits: Histogram;
  readonly #certificates: Histogram;
  readonly #tokenAudits: Counter;
  readonly #anchorsOverdue: Gauge;
  readonly #tokenRequests: Counter;

  constructor() {
    // The default, 10 ms, wakes an idle node a hundred times a second.
    collectDefaultMetrics({ register: this.#registry, eventLoopMonitoringPrecision: 100 });
    this.#pulled = Object.entries(pulled).map((metric) => this.#pull(metric));
    this.#calls = new Histogram(
      this.#declare('histogram', {
        name: 'taa_rpc_call_duration_seconds',
        help: 'Duration of unary calls, by method and gRPC status.',
        labelNames: ['listener', 'method', 'status'],
        buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
      }),
    );
    this.#streams = new Histogram(
      this.#declare('histogram', {
        name: 'taa_rpc_stream_duration_seconds',
        help: 'Duration of streams that have ended, by method and gRPC status.',
        labelNames: ['listener', 'method', 'status'],
        buckets: [0.1, 1, 10, 60, 600, 3_600, 86_400],
      }),
    );
    this.#denials = new Counter(
      this.#declare('counter', {
        name: 'taa_rpc_denials_total',
        help: 'Calls refused by authentication or authorisation, by reason.',
        labelNames: ['listener', 'reason'],
      }),
    );
    this.#syncs = new Histogram(
      this.#declare('histogram', {
        name: 'taa_storage_sync_duration_seconds',
        help: 'Duration of a synced write to the Raft log.',
        buckets: [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1],
      }),
    );
    this.#commits = new Histogram(
      this.#declare('histogram', {
        name: 'taa_raft_commit_duration_seconds',
        help: 'Time from the proposal of a command on this node until it is applied here.',
        buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5],
      }),
    );
    this.#tokenAudits = new Counter(
      this.#declare('counter', {
        name: 'taa_audit_by_token_total',
        help: 'Audits by token on this node, by outcome: pass, fail, abandoned, or the reason why it was inconclusive.',
        labelNames: ['outcome'],
      }),
    );
    // `increase` does not see the first value of a series, so those that alerts watch begin at 0.
    for (const outcome of ['pass', ...tsaFailures]) this.#tokenAudits.inc({ outcome }, 0);
    this.#tokenRequests = new Counter(
      this.#declare('counter', {
        name: 'taa_audit_token_requests_total',
        help: 'Time-stamp requests that this node sent to audited TSAs, which may charge for each.',
      }),
    );
    this.#anchorsOverdue = new Gauge(
      this.#declare('gauge', {
        name: 'taa_node_anchors_overdue',
        help: 'Outside services of the policy that have given no valid time-stamp on a checkpoint for 30 hours.',
      }),
    );
    this.#certificates = new Histogram(
      this.#declare('histogram', {
        name: 'taa_audit_certificate_duration_seconds',
        help: 'Time from the first probe of an audit until its certificate and receipt are sent.',
        buckets: [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
      }),
    );
  }

  readonly onCall = (event: CallEvent): void => {
    const { listener, method, status } = event;
    (event.stream ? this.#streams : this.#calls).observe({ listener, method, status }, event.seconds);
  };

  readonly onDenied = (listener: string, reason: string): void => {
    this.#denials.inc({ listener, reason });
  };

  readonly synced = (duration: DurNs): void => this.#syncs.observe(seconds(duration));
  readonly committed = (duration: DurNs): void => this.#commits.observe(seconds(duration));
  readonly certified = (duration: DurNs): void => this.#certificates.observe(seconds(duration));
  readonly anchorsOverdue = (count: number): void => this.#anchorsOverdue.set(count);
  readonly tokenAudit = (outcome: string, requests: number): void => {
    this.#tokenAudits.inc({ outcome });
    this.#tokenRequests.inc(requests);
  };

  get contentType(): string {
    return this.#registry.contentType;
  }

  /** Every metric of our own: name, type, labels, meaning. */
  list(): readonly MetricInfo[] {
    return this.#declared;
  }

  /** Enters a metric in the list. @returns its configuration for this registry */
  #declare(type: string, metric: HistogramConfiguration<string>): Omit<typeof metric, 'collect'> {
    this.#declared.push({ name: metric.name, help: metric.help, type, labels: metric.labelNames ?? [] });
    return { ...metric, registers: [this.#registry] };
  }

  /** The text exposition format. */
  render(snapshot: MetricsSnapshot): Promise<string> {
    for (const pull of this.#pulled) pull(snapshot);
    return this.#registry.metrics();
  }

  /** Registers the metric. @returns a function that sets it from a snapshot */
  #pull([name, [help, read, labels = []]]: [string, PulledMetrics<MetricsSnapshot>[string]]): (
    snapshot: MetricsSnapshot,
  ) => void {
    const common = { name, help, labelNames: [...labels] };
    const samples = (snapshot: MetricsSnapshot): readonly Sample[] => {
      const value = read(snapshot);
      return typeof value === 'number' ? [[{}, value]] : value;
    };
    if (name.endsWith('_total')) {
      const counter = new Counter(this.#declare('counter', common));
      return (snapshot) => {
        counter.reset();
        for (const [of, value] of samples(snapshot)) counter.inc(of, value);
      };
    }
    const gauge = new Gauge(this.#declare('gauge', common));
    return (snapshot) => {
      // Without labels, `reset` would leave the value 0 instead of none.
      if (labels.length === 0) gauge.remove();
      else gauge.reset();
      for (const [of, value] of samples(snapshot)) gauge.set(of, value);
    };
  }
}
