/** Lists the expected values of each panel of the Grafana dashboard: for a healthy cluster, and for the fault that the panel exists to show. */

/** The values of each series in promtool's notation, one a minute for an hour. Null removes a healthy series. */
export type Series = Readonly<Record<string, string | null>>;

/** The value of each line by its legend. A panel that lists texts has 1 for each text. */
export type Shown = Readonly<Record<string, number>>;

export interface PanelStory {
  readonly healthy: Shown;
  readonly fault: Series;
  readonly faulty: Shown;
}

const seriesOf =
  (job: string, instance: string) =>
  (name: string, labels = ''): string =>
    `${name}{job="${job}",instance="${instance}",${labels}}`;

const tokyo = seriesOf('taa', 'tokyo');
const osaka = seriesOf('taa', 'osaka');
const agent = seriesOf('tsa-agent', 'tsa-1');
const secondAgent = seriesOf('tsa-agent', 'tsa-2');
const thirdAgent = seriesOf('tsa-agent', 'tsa-3');

const steady = (value: number): string => `${value}+0x60`;
const growing = (perMinute: number): string => `0+${perMinute}x60`;
const DAY = 86_400;
const NICT = 'source="nict",role="reference"';
const MONITOR = 'source="gps",role="monitor"';

/** All observations lie between 0 and 10 ms, or between 10 ms and 1 s. */
const histogram = (node: typeof tokyo, name: string, isSlow: boolean): Series => ({
  [node(`${name}_bucket`, 'le="0.01"')]: growing(isSlow ? 0 : 100),
  [node(`${name}_bucket`, 'le="1"')]: growing(100),
  [node(`${name}_bucket`, 'le="+Inf"')]: growing(100),
});

const healthyNode = (node: typeof tokyo, peer: string, leads: boolean): Series => ({
  [node('up')]: steady(1),
  [node('taa_node_impairments')]: steady(0),
  [node('taa_node_findings', 'code="clock",level="note"')]: steady(1),
  [node('taa_node_alarm_age_seconds', 'code="DISK_SLOW"')]: steady(2 * DAY),
  [node('taa_node_certificate_left_days', 'certificate="tls"')]: steady(200),
  [node('taa_raft_role', 'role="leader"')]: steady(leads ? 1 : 0),
  [node('taa_raft_role', 'role="follower"')]: steady(leads ? 0 : 1),
  [node('taa_raft_voters')]: steady(3),
  [node('taa_raft_term')]: steady(7),
  [node('taa_clock_state', 'state="synchronised"')]: steady(1),
  [node('taa_clock_state', 'state="quarantined"')]: steady(0),
  [node('taa_clock_uncertainty_seconds')]: steady(0.002),
  [node('taa_clock_limit_seconds', 'limit="alarm"')]: steady(0.02),
  [node('taa_clock_limit_seconds', 'limit="stop"')]: steady(0.05),
  [node('taa_clock_peer_difference_seconds', `peer="${peer}"`)]: steady(leads ? 0.001 : -0.001),
  [node('taa_clock_peer_difference_uncertainty_seconds', `peer="${peer}"`)]: steady(0.004),
  [node('taa_clock_source_offset_seconds', NICT)]: steady(-0.001),
  [node('taa_clock_source_uncertainty_seconds', NICT)]: steady(0.002),
  [node('taa_clock_source_age_seconds', NICT)]: steady(100),
  [node('taa_clock_source_offset_seconds', MONITOR)]: steady(0.009),
  [node('taa_clock_source_uncertainty_seconds', MONITOR)]: steady(0.009),
  [node('taa_clock_source_age_seconds', MONITOR)]: steady(10),
  [node('taa_clock_reference_age_seconds')]: steady(100),
  // Only the leader surely knows the newest audits.
  [node('taa_audit_devices', 'state="certified"')]: steady(leads ? 3 : 2),
  [node('taa_audit_devices', 'state="expired"')]: steady(leads ? 0 : 1),
  [node('taa_audit_oldest_certificate_age_seconds')]: steady(leads ? 50 : 110),
  [node('taa_audit_outcomes_total', 'outcome="pass"')]: growing(2),
  [node('taa_audit_log_leaves')]: growing(10),
  [node('taa_audit_published_leaves')]: growing(10),
  ...histogram(node, 'taa_raft_commit_duration_seconds', false),
  ...histogram(node, 'taa_storage_sync_duration_seconds', false),
  [node('taa_storage_data_directory_free_bytes')]: steady(5e9),
  [node('taa_storage_backup_age_seconds', 'kind="local"')]: steady(3_600),
  [node('process_cpu_seconds_total')]: growing(6),
  [node('process_resident_memory_bytes')]: steady(2e8),
});

/** Two nodes and one agent. The node of another cluster is in trouble, which no panel may show. */
export const healthySeries: Series = {
  ...healthyNode(tokyo, 'osaka', true),
  ...healthyNode(osaka, 'tokyo', false),
  ...healthyNode(seriesOf('taa-other', 'sapporo'), 'sendai', true),
  [seriesOf('taa-other', 'sendai')('up')]: steady(0),
  [agent('up')]: steady(1),
  [agent('taa_agent_open')]: steady(1),
  [agent('taa_agent_tsa_down')]: steady(0),
  [agent('taa_agent_finding', 'code="UNIT_EXPIRES",level="note"')]: steady(1),
  [agent('taa_agent_clock_error_seconds')]: steady(0.003),
  [agent('taa_agent_clock_limit_seconds')]: steady(0.5),
  [agent('taa_agent_gate_requests_total', 'outcome="granted"')]: growing(600),
  [agent('taa_agent_tokens_waiting')]: steady(40),
  [agent('taa_agent_tokens_expired_total')]: steady(0),
};

/** A panel with one line for each node, of which the fault changes that of Osaka. */
const ofOsaka = (healthy: number, fault: Series, faulty: number): PanelStory => ({
  healthy: { tokyo: healthy, osaka: healthy },
  fault,
  faulty: { tokyo: healthy, osaka: faulty },
});

const LIMITS = { 'alarm limit': 0.02, 'stop limit': 0.05 };

/** By the panel's title. */
export const panelStories: Readonly<Record<string, PanelStory>> = {
  'Do all nodes work?': {
    healthy: { problems: 0 },
    fault: {
      [tokyo('taa_node_impairments')]: steady(1),
      [osaka('up')]: steady(0),
      [osaka('taa_node_impairments')]: null,
    },
    faulty: { problems: 2 },
  },
  'Who leads?': {
    healthy: { tokyo: 1 },
    fault: { [tokyo('taa_raft_role', 'role="leader"')]: steady(0) },
    faulty: {},
  },
  'Sites that must not be lost now': {
    healthy: { sites: 0 },
    fault: {
      [tokyo('taa_raft_critical_site', 'site="east"')]: steady(1),
      [osaka('taa_raft_critical_site', 'site="east"')]: steady(1),
    },
    faulty: { sites: 1 },
  },
  'TSAs that may not issue': {
    healthy: { TSAs: 0 },
    fault: {
      [tokyo('taa_audit_devices', 'state="expired"')]: steady(1),
      [tokyo('taa_audit_devices', 'state="failed"')]: steady(2),
      [tokyo('taa_audit_devices', 'state="stopped"')]: steady(4),
      [tokyo('taa_audit_devices', 'state="closed"')]: steady(8),
    },
    faulty: { TSAs: 11 },
  },
  'What is wrong?': {
    healthy: {},
    fault: {
      [tokyo('taa_node_impairment', 'reason="NO_QUORUM"')]: steady(1),
      [tokyo('taa_node_findings', 'code="BACKUP_KEYS_MISSING",level="problem"')]: steady(1),
      [tokyo('taa_node_findings', 'code="DISK_SLOW",level="problem"')]: steady(1),
      [tokyo('taa_node_alarm_age_seconds', 'code="DISK_SLOW"')]: steady(60),
      [tokyo('taa_node_alarm_age_seconds', 'code="MEMBER_CONTRADICTS"')]: steady(60),
      [osaka('up')]: steady(0),
    },
    faulty: {
      'tokyo: NO_QUORUM': 1,
      'tokyo: BACKUP_KEYS_MISSING': 1,
      'tokyo: DISK_SLOW': 1,
      'tokyo: MEMBER_CONTRADICTS': 1,
      'osaka does not answer': 1,
    },
  },
  'How certain is each clock?': {
    healthy: { tokyo: 0.002, osaka: 0.002, ...LIMITS },
    fault: { [osaka('taa_clock_uncertainty_seconds')]: steady(0.04) },
    faulty: { tokyo: 0.002, osaka: 0.04, ...LIMITS },
  },
  'How far are the clocks apart?': {
    healthy: { 'tokyo to osaka: at most': 0.005, 'osaka to tokyo: at most': 0.005 },
    fault: { [osaka('taa_clock_peer_difference_seconds', 'peer="tokyo"')]: steady(-0.1) },
    faulty: {
      'tokyo to osaka: at most': 0.005,
      'osaka to tokyo: at most': 0.104,
      'osaka to tokyo: at least': 0.096,
    },
  },
  'State of each clock': {
    healthy: { 'tokyo: synchronised': 1, 'osaka: synchronised': 1 },
    fault: {
      [osaka('taa_clock_state', 'state="synchronised"')]: steady(0),
      [osaka('taa_clock_state', 'state="quarantined"')]: steady(1),
    },
    faulty: { 'tokyo: synchronised': 1, 'osaka: quarantined': 1 },
  },
  'How far is each clock from the reference?': {
    healthy: {
      'tokyo - nict': -0.001,
      'osaka - nict': -0.001,
      'tokyo: at most': 0.003,
      'osaka: at most': 0.003,
    },
    fault: {
      [tokyo('taa_clock_source_age_seconds', NICT)]: steady(7_200),
      [osaka('taa_clock_source_offset_seconds', NICT)]: steady(-0.03),
    },
    faulty: { 'osaka - nict': -0.03, 'osaka: at most': 0.032 },
  },
  'Time since the last sample of the reference': ofOsaka(
    100,
    { [osaka('taa_clock_reference_age_seconds')]: growing(60) },
    3_600,
  ),
  'TSAs by state': {
    healthy: { certified: 3, expired: 0 },
    fault: {
      [tokyo('taa_audit_devices', 'state="certified"')]: steady(1),
      [tokyo('taa_audit_devices', 'state="expired"')]: steady(2),
    },
    faulty: { certified: 1, expired: 2 },
  },
  'Age of the oldest certificate in force': {
    healthy: { oldest: 50 },
    fault: { [tokyo('taa_audit_oldest_certificate_age_seconds')]: steady(170) },
    faulty: { oldest: 170 },
  },
  'Audits a minute, by outcome': {
    healthy: { pass: 4 },
    fault: { [osaka('taa_audit_outcomes_total', 'outcome="fail"')]: growing(1) },
    faulty: { pass: 4, fail: 1 },
  },
  'Records that are not published yet': ofOsaka(
    0,
    { [osaka('taa_audit_published_leaves')]: steady(100) },
    500,
  ),
  'Time until a record is agreed on': ofOsaka(
    0.0099,
    histogram(osaka, 'taa_raft_commit_duration_seconds', true),
    0.9901,
  ),
  'Time to write to disk': ofOsaka(
    0.0099,
    histogram(osaka, 'taa_storage_sync_duration_seconds', true),
    0.9901,
  ),
  'Elections in the last hour': {
    healthy: { elections: 0 },
    // Osaka is a new member, whose term begins at 0.
    fault: {
      [tokyo('taa_raft_term')]: '7+0x40 8 9 12+0x17',
      [osaka('taa_raft_term')]: '_x30 0 7+0x11 12+0x17',
    },
    faulty: { elections: 5 },
  },
  'Free disk space': ofOsaka(5e9, { [osaka('taa_storage_data_directory_free_bytes')]: steady(1e6) }, 1e6),
  Processor: ofOsaka(0.1, { [osaka('process_cpu_seconds_total')]: growing(60) }, 1),
  Memory: ofOsaka(2e8, { [osaka('process_resident_memory_bytes')]: steady(3e9) }, 3e9),
  'Age of the backups': {
    healthy: { 'tokyo: local': 3_600, 'osaka: local': 3_600 },
    fault: { [osaka('taa_storage_backup_age_seconds', 'kind="offsite"')]: steady(3 * DAY) },
    faulty: { 'tokyo: local': 3_600, 'osaka: local': 3_600, 'osaka: offsite': 3 * DAY },
  },
  'Days until certificates end': {
    healthy: { 'tokyo: tls': 200, 'osaka: tls': 200 },
    fault: { [osaka('taa_node_certificate_left_days', 'certificate="tls"')]: steady(20) },
    faulty: { 'tokyo: tls': 200, 'osaka: tls': 20 },
  },
  'May each TSA issue?': {
    healthy: { 'tsa-1: open': 1 },
    fault: {
      [agent('taa_agent_open')]: steady(0),
      [agent('taa_agent_closed', 'code="LEASE_EXPIRED"')]: steady(1),
      [secondAgent('up')]: steady(0),
      [thirdAgent('taa_agent_open')]: steady(1),
      [thirdAgent('taa_agent_tsa_down')]: steady(1),
      [thirdAgent('taa_agent_gate_fault', 'code="TOKEN_NOT_STORED"')]: steady(1),
      [thirdAgent('taa_agent_finding', 'code="NO_VALID_UNIT",level="problem"')]: steady(1),
    },
    faulty: {
      'tsa-1: LEASE_EXPIRED': 1,
      'tsa-2 does not answer': 1,
      'tsa-3: open': 1,
      'tsa-3: its TSA gives no tokens': 1,
      'tsa-3: TOKEN_NOT_STORED': 1,
      'tsa-3: NO_VALID_UNIT': 1,
    },
  },
  'How far is each TSA from UTC(NICT)?': {
    healthy: { 'tsa-1': 0.003, limit: 0.5 },
    fault: { [agent('taa_agent_clock_error_seconds')]: steady(0.4) },
    faulty: { 'tsa-1': 0.4, limit: 0.5 },
  },
  'Requests to the gates a minute, by outcome': {
    healthy: { granted: 600 },
    fault: { [agent('taa_agent_gate_requests_total', 'outcome="wrongTime"')]: growing(30) },
    faulty: { granted: 600, wrongTime: 30 },
  },
  'Tokens without a record': {
    healthy: { 'tsa-1: waiting': 40 },
    fault: {
      [agent('taa_agent_tokens_waiting')]: growing(600),
      [agent('taa_agent_tokens_expired_total')]: steady(18),
    },
    faulty: { 'tsa-1: waiting': 36_000, 'tsa-1: expired since the start': 18 },
  },
};
