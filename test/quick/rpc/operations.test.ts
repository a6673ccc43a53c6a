import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'ava';
import { startOperationsListener } from '#rpc/http.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { durNs } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { answerOf, startFake, unobserved } from '../../support/rpc/fake-node.js';
import { snapshot } from '../../support/rpc/metrics-snapshot.js';

async function get(
  port: number | null,
  path: string,
  method = 'GET',
): Promise<{ status: number; text: string; type: string }> {
  const response = await fetch(`http://127.0.0.1:${port ?? 0}${path}`, { method });
  return {
    status: response.status,
    text: await response.text(),
    type: response.headers.get('content-type') ?? '',
  };
}

test.serial('/livez answers while the process does; /readyz says why the node is not ready', async (t) => {
  let reasons: readonly string[] = [];
  const { servers } = await startFake(t, { unready: () => reasons });
  const { metrics: port } = servers.ports;
  t.like(await get(port, '/livez'), { status: 200, text: 'ok\n' });
  t.like(await get(port, '/readyz?verbose'), { status: 200, text: 'ok\n' });
  reasons = ['NO_QUORUM', 'CLOCK_DISRUPTED'];
  t.like(await get(port, '/readyz'), { status: 503, text: 'NO_QUORUM\nCLOCK_DISRUPTED\n' });
  t.like(await get(port, '/livez'), { status: 200 });
  t.like(await get(port, '/'), { status: 404 });
  t.like(await get(port, '/metrics', 'POST'), { status: 405 });
});

test.serial('/readyz says below the reasons what to do', async (t) => {
  const listener = await startOperationsListener({
    listen: { host: '127.0.0.1', port: 0 },
    metrics: unobserved.metrics,
    unready: () => ['NO_QUORUM'],
    unreadyDetails: () => ['NO_QUORUM: open port 7401'],
  });
  t.teardown(() => listener.close());
  t.like(await get(listener.port, '/readyz'), {
    status: 503,
    text: 'NO_QUORUM\n\nNO_QUORUM: open port 7401\n',
  });
});

test.serial('a metric that throws gives the status 500, and the node is told why', async (t) => {
  const bug = new Error('a planted bug');
  const told: unknown[] = [];
  const listener = await startOperationsListener({
    listen: { host: '127.0.0.1', port: 0 },
    metrics: { contentType: 'text/plain', render: () => Promise.reject(bug) },
    unready: () => [],
    onAnswerError: (path, error) => told.push([path, error]),
  });
  t.teardown(() => listener.close());
  const { status, text } = await get(listener.port, '/metrics');
  t.is(status, 500);
  t.false(text.includes(bug.message));
  t.deepEqual(told, [['/metrics', bug]]);
  t.like(await get(listener.port, '/readyz'), { status: 200 });
});

test.serial('connections that say nothing do not keep a supervisor from /readyz', async (t) => {
  const listener = await startOperationsListener({
    listen: { host: '127.0.0.1', port: 0 },
    metrics: unobserved.metrics,
    unready: () => [],
  });
  t.teardown(() => listener.close());
  const silent = Array.from({ length: 64 }, () => connect(listener.port, '127.0.0.1').resume());
  await Promise.all(silent.map((socket) => once(socket, 'connect')));
  t.like(await get(listener.port, '/readyz'), { status: 200 });
});

test.serial('/metrics tells state, durations and refusals in the exposition format', async (t) => {
  const { servers, client, metrics } = await startFake(t);
  const admin = client('taa.v1.AdminService', 'administration', ['admin', 'alice']);
  t.false((await answerOf((done) => admin.GetStatus({}, done))) instanceof RpcError);
  const intruder = client('taa.v1.AdminService', 'administration', ['client', 'tsa-1']);
  t.true((await answerOf((done) => intruder.GetStatus({}, done))) instanceof RpcError);
  metrics.synced(durNs(400_000n));
  const { status, text, type } = await get(servers.ports.metrics, '/metrics');
  t.is(status, 200);
  t.regex(type, /^text\/plain; version=0\.0\.4/);
  for (const line of [
    'taa_node_info{version="0.1.0",node="n1",site="tokyo",engine="memory"} 1',
    'taa_node_certificate_left_days{certificate="tls"} 59',
    'taa_node_impairment{reason="NO_QUORUM"} 1',
    'taa_node_alarm_age_seconds{code="MEMBER_SUSPECT"} 90',
    'taa_storage_data_directory_free_bytes 5000000000',
    'taa_storage_data_directory_size_bytes 80000000000',
    'taa_raft_voters 3',
    'taa_node_waiting_orders 2',
    'taa_raft_critical_site{site="osaka"} 1',
    'taa_clock_limit_seconds{limit="alarm"} 0.01',
    'taa_clock_limit_seconds{limit="stop"} 0.05',
    'taa_audit_devices{state="certified"} 2',
    'taa_audit_oldest_certificate_age_seconds 61',
    'taa_raft_role{role="leader"} 1',
    'taa_raft_role{role="follower"} 0',
    'taa_raft_commit_index 11',
    'taa_raft_peer_match_index{peer="n2"} 9',
    'taa_clock_state{state="synchronised"} 1',
    'taa_clock_uncertainty_seconds 0.00025',
    'taa_clock_samples_failed_total{source="nict",role="reference",test="innovation"} 1',
    'taa_clock_source_reach{source="nict",role="reference"} 7',
    'taa_clock_reference_age_seconds 1',
    'taa_clock_rate_ratio -0.0000125',
    'taa_clock_anomalies_total{code="suspectSample"} 2',
    'taa_clock_transitions_total{reason="emptyIntersection"} 1',
    'taa_clock_kiss_codes_total{code="RATE"} 3',
    'taa_clock_empty_intersections_total 1',
    'taa_clock_disruptions_total 1',
    'taa_clock_epoch 0',
    'taa_clock_suspends_total 0',
    'taa_clock_wall_steps_total 0',
    'taa_clock_corrections_day_seconds 0.0025',
    'taa_clock_to_synchronisation_seconds 0',
    'taa_clock_peers{verdict="agree"} 1',
    'taa_clock_peer_rounds_total 12',
    'taa_clock_peer_verdict{peer="n2",verdict="agree"} 1',
    'taa_clock_peer_silent{peer="n3"} 1',
    'taa_clock_peer_answers_total{peer="n2"} 41',
    'taa_clock_peer_missed_total{peer="n3"} 7',
    'taa_clock_peer_difference_seconds{peer="n2"} 0.001',
    'taa_clock_peer_difference_uncertainty_seconds{peer="n2"} 0.002',
    'taa_clock_peer_delay_seconds{peer="n2"} 0.00007',
    'taa_clock_tai_offset_seconds 37',
    'taa_clock_leap_state{state="announced"} 1',
    'taa_clock_leap_table_left_days 59',
    'taa_clock_leap_table_approved 1',
    'taa_clock_source_offset_seconds{source="nict",role="reference"} -0.000012',
    'taa_clock_samples_accepted_total{source="never",role="monitor"} 0',
    'taa_audit_outcomes_total{outcome="certified"} 5',
    'taa_storage_sync_duration_seconds_bucket{le="0.0005"} 1',
    'taa_rpc_denials_total{listener="administration",reason="ROLE_NOT_ALLOWED"} 1',
    'taa_rpc_call_duration_seconds_count{listener="administration",method="/taa.v1.AdminService/GetStatus",status="OK"} 1',
    'taa_rpc_call_duration_seconds_count{listener="administration",method="/taa.v1.AdminService/GetStatus",status="PERMISSION_DENIED"} 1',
  ]) {
    t.true(
      text.split('\n').includes(line),
      `${line}\n${text
        .split('\n')
        .filter((l) => l.startsWith(line.slice(0, 18)))
        .join('\n')}`,
    );
  }
  t.regex(text, /^process_cpu_seconds_total /m);
  // A source that never gave a sample has no offset, rather than one of zero.
  t.notRegex(text, /taa_clock_source_offset_seconds\{source="never"/);
  t.notRegex(text, /taa_clock_peer_(difference|delay)[a-z_]*\{peer="n3"/);
});

test('an unknown value has no sample: a clock that waits for an operator is not 0 s from serving', async (t) => {
  const known = await new Metrics().render(snapshot);
  const reading = { ...snapshot.clock.reading, rhoPpb: 0 };
  const clock = { ...snapshot.clock, reading, status: null, hostOffsetNs: null };
  const text = await new Metrics().render({ ...snapshot, clock });
  for (const name of [
    'taa_clock_to_synchronisation_seconds',
    'taa_clock_host_offset_seconds',
    'taa_clock_reference_age_seconds',
    'taa_clock_uncertainty_seconds',
    'taa_clock_rate_error_ratio',
    'taa_clock_rate_ratio',
    'taa_clock_rate_skew_ratio',
  ]) {
    const sample = new RegExp(`^${name} `, 'm');
    t.regex(known, sample);
    t.notRegex(text, sample);
  }
  t.notRegex(known, /^taa_clock_monitor_spread_seconds /m, 'no monitor, no spread');
});

test('every metric is described, named by area with its unit, and scraping twice does not add up', async (t) => {
  const metrics = new Metrics();
  const once = await metrics.render(snapshot);
  const twice = await metrics.render(snapshot);
  const ours = (text: string): string[] => text.split('\n').filter((line) => line.startsWith('taa_'));
  t.deepEqual(ours(once), ours(twice));
  const helps = [...twice.matchAll(/^# HELP (taa_\S+) (.+)$/gm)];
  const types = new Map(
    [...twice.matchAll(/^# TYPE (taa_\S+) (\S+)$/gm)].map(([, name, type]) => [name, type]),
  );
  t.true(helps.length >= 35);
  for (const [, name = '', help = ''] of helps) {
    t.regex(
      name,
      /^taa_(node|raft|link|clock|audit|rpc|storage|compliance)_[a-z_]+$/,
      'Name the metric taa_AREA_WHAT_UNIT, or add its new area to this pattern',
    );
    t.true(help.length >= 15, `Say in a sentence what ${name} measures`);
    t.is(
      types.get(name) === 'counter',
      name.endsWith('_total'),
      `Only a counter's name ends in _total, so rename ${name}`,
    );
  }
});

test('the meaning of every metric is a sentence that fits a table (docs/reference/metrics.md)', (t) => {
  for (const { name, help } of new Metrics().list()) {
    t.regex(
      help,
      /^[A-Z0-9][^|\n]*\.$/,
      `Describe ${name} in one line without |, from a capital to a full stop`,
    );
  }
});
