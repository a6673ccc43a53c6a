/** Tests how the agent reports faults that leave its interlock open, such as an exhausted quota, to load balancers and operators. */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import test from 'ava';
import { closureToReport, healthStatus } from '#agent/core/health.js';
import { OtherProgramWatch } from '#agent/core/other-program.js';
import { outputStatus, statusAt } from '#agent/core/status.js';
import { createStatusServer } from '#agent/outputs/status-server.js';
import type { Observation, SharedState } from '#agent/shared-state.js';
import type { TokenRefusal } from '#sdk/core/tokens/token-log.js';
import { createValidUnit, SimulatedAgent } from '../../support/agent/simulated-agent.js';
import { NOON_MS, clocksAt, snapshotOf } from '../../support/agent/snapshots.js';

/** An open agent whose quota last refused a token at noon. */
function observation(ms: number, refusal: TokenRefusal | null): Observation {
  const clocks = clocksAt(ms);
  const open = snapshotOf(clocks);
  const recording = { isActive: true, waiting: 0, recorded: 0, expired: 0, refusal };
  const statistics = { ...open.statistics, errors: { TOKEN_QUOTA_EXCEEDED: NOON_MS } };
  const snapshot = { ...open, statistics, tokens: { closed: null, findings: [], recording } };
  return { snapshot, clocks, status: statusAt(snapshot, clocks) };
}

test('/healthz answers 503 while the gate rejects requests for its quota, and /auth leaves them to the gate', async (t) => {
  let seen = observation(0, null);
  const server = createStatusServer({ observe: () => seen } as SharedState, [], () => undefined);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const get = (path: string) => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  for (const [ms, refusal, expected] of [
    [60_000, 'TOKEN_QUOTA_EXCEEDED', '503 TOKEN_QUOTA_EXCEEDED'],
    // In a flood the quota has room for a single token again and again.
    [1_500, null, '503 TOKEN_QUOTA_EXCEEDED'],
    [3_000, null, '200 OPEN'],
  ] as const) {
    seen = observation(ms, refusal);
    const health = await get('/healthz');
    t.is(`${health.status} ${((await health.json()) as { readonly code: string }).code}`, expected);
    t.is((await get('/auth')).status, 200);
  }
});

test('a TSA that is down shows in /healthz, /status and a metric, and leaves /auth and /livez alone', async (t) => {
  const open = observation(60_000, null);
  const tokens = { closed: null, findings: [], recording: null, outage: 'HTTP status 500' };
  const seen = { ...open, snapshot: { ...open.snapshot, tokens } };
  const server = createStatusServer(
    { observe: () => seen, counted: () => 0 } as unknown as SharedState,
    [],
    () => undefined,
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const get = async (path: string): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
    return `${response.status} ${await response.text()}`;
  };
  t.regex(await get('/healthz'), /^503 {"open":false,"code":"TSA_DOWN","reason":"[^"]*HTTP status 500"/);
  t.regex(await get('/status'), /^200 {"open":true.*"level":"problem","code":"TSA_DOWN"/);
  t.regex(await get('/metrics'), /^taa_agent_open 1$[^]*^taa_agent_tsa_down 1$/m);
  t.deepEqual([await get('/auth'), await get('/livez')], ['200 ', '200 ok\n']);
});

test('a fault of the gate shows in /healthz, /status and a metric, and leaves /auth, /livez and the outputs open', async (t) => {
  let seen = observation(60_000, null);
  const server = createStatusServer(
    { observe: () => seen, counted: () => 0 } as unknown as SharedState,
    [],
    () => undefined,
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const get = (path: string) => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  t.like(await (await get('/status')).json(), { health: 'OPEN' });
  for (const code of ['TOKEN_NOT_STORED', 'TOKENS_NOT_RECORDED', 'NO_REGISTERED_SIGNER'] as const) {
    const tokens = { closed: null, findings: [], recording: null, gateFault: code };
    seen = { ...seen, snapshot: { ...seen.snapshot, tokens } };
    const health = await get('/healthz');
    t.is(health.status, 503);
    t.like(await health.json(), { open: false, code });
    const findings = [{ level: 'problem', code }];
    t.like(await (await get('/status')).json(), { open: true, health: code, findings });
    const metrics = (await (await get('/metrics')).text()).split('\n');
    t.true(
      metrics.includes('taa_agent_open 1') && metrics.includes(`taa_agent_gate_fault{code="${code}"} 1`),
    );
    for (const path of ['/auth', '/livez']) t.is((await get(path)).status, 200);
    t.true(outputStatus(seen.status, seen.snapshot).open);
  }
});

test('a metric of the agent that throws gives the status 500 and one log line, and /healthz still answers', async (t) => {
  const counted = (): never => {
    throw new Error('a planted bug');
  };
  const shared = { observe: () => observation(60_000, null), counted } as unknown as SharedState;
  const logged: string[] = [];
  const server = createStatusServer(shared, [], ({ code, message }) => logged.push(`${code} ${message}`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const statuses: number[] = [];
  for (const path of ['/metrics', '/metrics', '/healthz'])
    statuses.push((await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`)).status);
  t.deepEqual(statuses, [500, 500, 200]);
  t.deepEqual(logged, ['INTERNAL_ERROR /metrics failed: a planted bug']);
});

test('an agent that is ending is unhealthy while its gate finishes the last requests', (t) => {
  const { status, snapshot, clocks } = observation(60_000, null);
  t.like(healthStatus(status, { ...snapshot, isDraining: true }, clocks), { code: 'AGENT_STOPPED' });
});

test('the TAA is told of a fault of the gate, but not of a used-up quota or of an agent that is ending', (t) => {
  const reported = ({ status, snapshot, clocks }: Observation) =>
    closureToReport(healthStatus(status, snapshot, clocks));
  const open = observation(60_000, null);
  t.is(reported(open), null);
  for (const gateFault of ['TOKEN_NOT_STORED', 'TOKENS_NOT_RECORDED', 'NO_REGISTERED_SIGNER'] as const) {
    const snapshot = { ...open.snapshot, tokens: { closed: null, findings: [], recording: null, gateFault } };
    t.is(reported({ ...open, snapshot }), gateFault);
    t.is(reported({ ...open, snapshot: { ...snapshot, isDraining: true } }), null);
  }
  t.is(reported(observation(60_000, 'TOKEN_QUOTA_EXCEEDED')), null);
});

test('a gate for which no node has named a quota is unhealthy', (t) => {
  const agent = new SimulatedAgent({ hasGate: true, hasProbes: true });
  const tokenLog = agent.client.tokenLog();
  agent.client.tokenLog = () => ({ ...tokenLog, isActive: true, refusal: 'TOKENS_NOT_RECORDED' });
  t.is(agent.health, 'TOKENS_NOT_RECORDED');
});

const approved = createValidUnit('approved');
const unapproved = createValidUnit('unapproved');

/** An agent whose TSA has signed with its registered unit for a while. */
function agentWithUnit(requireRegisteredUnit: boolean): SimulatedAgent {
  const agent = new SimulatedAgent({ hasGate: true, hasProbes: true, requireRegisteredUnit });
  agent.unitFor = () => approved;
  agent.register([approved.certificate]);
  agent.run(10);
  return agent;
}

/** Every code that a load balancer sees, if it asks once a second. */
function healthFor(agent: SimulatedAgent, seconds: number): readonly string[] {
  const codes = new Set<string>();
  for (let second = 0; second < seconds; second++) {
    agent.run(1);
    codes.add(agent.health);
  }
  return [...codes];
}

test('a gate that withholds every token for its signer is unhealthy, until the unit is approved or replaced', (t) => {
  for (const mend of ['approve', 'replace']) {
    const agent = agentWithUnit(true);
    agent.unitFor = () => unapproved;
    t.is(agent.stamp(), 'wrongSigner');
    t.is(agent.health, 'OPEN');
    agent.run(4);
    t.deepEqual(healthFor(agent, 70), ['NO_REGISTERED_SIGNER']);
    if (mend === 'approve') agent.register([approved.certificate, unapproved.certificate]);
    else agent.unitFor = () => approved;
    agent.run(mend === 'approve' ? 0.25 : 60);
    t.is(agent.health, 'OPEN', mend);
  }
});

test('a gate that requires a registered unit is unhealthy as soon as none is registered', (t) => {
  const agent = agentWithUnit(true);
  agent.register([]);
  t.is(agent.health, 'NO_REGISTERED_SIGNER');
});

test('a gate stays healthy while some of its tokens pass', (t) => {
  const lenient = agentWithUnit(false);
  lenient.unitFor = () => unapproved;
  lenient.register([]);
  t.deepEqual(healthFor(lenient, 70), ['OPEN'], 'no registered unit is required');

  const alternating = agentWithUnit(true);
  let signed = 0;
  alternating.unitFor = () => (signed++ % 2 === 0 ? unapproved : approved);
  t.deepEqual(healthFor(alternating, 200), ['OPEN'], 'the TSA uses two units in turn');

  const oneClient = agentWithUnit(true);
  oneClient.unitFor = (sender) => (sender === 'client' ? unapproved : approved);
  for (let i = 0; i < 5; i++) t.is(oneClient.stamp(), 'wrongSigner');
  t.deepEqual(healthFor(oneClient, 70), ['OPEN'], 'a client asks for the policy of another unit');

  const onlyProbes = agentWithUnit(true);
  onlyProbes.unitFor = (sender) => (sender === 'agent' ? unapproved : approved);
  for (let second = 0; second < 70; second++) {
    t.is(onlyProbes.stamp(), 'granted');
    t.deepEqual(healthFor(onlyProbes, 1), ['OPEN'], 'only probes are signed with another unit');
  }
});

test('a clone of the agent is a problem for as long as it is audited, and for three more audits', (t) => {
  const watch = new OtherProgramWatch();
  const errors: Record<string, number> = {};
  const shown = '.xx.xx....'.split('').map((round, pass) => {
    if (round === 'x') errors['CERTIFICATE_SHARED'] = NOON_MS + 3_600_000 * pass;
    watch.update({ errors, audits: { pass, fail: 0, inconclusive: 0 } });
    return watch.findings.length;
  });
  t.is(shown.join(''), '0111111100');
});

test('the findings of an agent include its clone', (t) => {
  const agent = new SimulatedAgent({ hasGate: false, hasProbes: false });
  const snapshot = snapshotOf(clocksAt(agent.ms));
  const statistics = { ...snapshot.statistics, errors: { CERTIFICATE_SHARED: NOON_MS } };
  agent.monitor.published({ ...snapshot, statistics }, null);
  agent.run(5);
  t.deepEqual(agent.findings, ['problem CERTIFICATE_SHARED']);
});

test('the status server holds 4096 silent connections, and closes the oldest for a further one', (t) => {
  const server = createStatusServer({} as SharedState, [], () => undefined);
  // Streams stand in for sockets, of which a process may not be allowed so many.
  const connections = Array.from({ length: 4_097 }, (_, remotePort) =>
    Object.assign(new PassThrough(), { remotePort }),
  );
  t.teardown(() => {
    for (const connection of connections) connection.destroy();
  });
  for (const connection of connections) server.emit('connection', connection);
  const closed = connections.filter(({ destroyed }) => destroyed).map(({ remotePort }) => remotePort);
  t.deepEqual(closed, [0]);
});
