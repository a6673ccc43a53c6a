/** What the agent tells load balancers and people about faults that leave its interlock open. */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import test from 'ava';
import { OtherProgramWatch } from '#agent/core/other-program.js';
import { statusAt } from '#agent/core/status.js';
import { createStatusServer } from '#agent/outputs/status-server.js';
import type { Observation, SharedState } from '#agent/shared-state.js';
import type { TokenRefusal } from '#sdk/core/tokens/token-log.js';
import { SimulatedAgent } from '../../support/agent/simulated-agent.js';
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
  const server = createStatusServer({ observe: () => seen } as SharedState, []);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const get = (path: string) => fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
  for (const [ms, refusal, expected] of [
    [60_000, 'TOKEN_QUOTA_EXCEEDED', '503 TOKEN_QUOTA_EXCEEDED'],
    // In a flood the quota has room for a single token again and again.
    [1_500, null, '503 TOKEN_QUOTA_EXCEEDED'],
    [60_000, 'TOKENS_NOT_RECORDED', '503 TOKENS_NOT_RECORDED'],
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
  const server = createStatusServer({ observe: () => seen, counted: () => 0 } as unknown as SharedState, []);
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
