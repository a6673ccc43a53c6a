/** Tests the whole agent, with its threads, against nodes whose sessions are scripted. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Agent, startAgent } from '#agent/agent.js';
import { readAgentConfig } from '#agent/config.js';
import { NOT_RECORDED, TIME_NOT_AVAILABLE, readResponse } from '#agent/core/tokens.js';
import { connectOptionsOf } from '#agent/identity.js';
import { errorText, type AgentEvent } from '#agent/log.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';
import { post, writeAgentFiles } from '../../support/agent/setup.js';
import { ANY_SIGNER, startScriptedTsa } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

test('the agent opens with a pass, closes with a stop order, and leaves everything closed when it stops', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const tsa = await startScriptedTsa(t);
  const [gate, status] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const directory = directoryFor(t, 'taa-agent-');
  const config = readAgentConfig(
    writeAgentFiles(directory, options, {
      gate: { listen: gate, tsa, ...ANY_SIGNER },
      status,
      discover: false,
      statusFile: 'status.json',
    }),
  );
  t.false(connectOptionsOf(config).discover);
  const events: AgentEvent[] = [];
  const environment = {
    log: (event: AgentEvent) => events.push(event),
    fatal: (error: unknown) => t.fail(String(error)),
  };
  const agent = await startAgent(config, environment);
  t.teardown(() => agent.stop());
  const stamp = (): Promise<Buffer> => post(`http://${gate}/`, Buffer.from('a request'));
  const get = (path: string): Promise<Response> => fetch(`http://${status}${path}`);
  const file = (): { code: string } =>
    JSON.parse(readFileSync(join(directory, 'status.json'), 'utf8')) as { code: string };

  await until('a token', async () => readResponse(await stamp()).kind === 'token');
  await until(
    'health',
    async () => (await get('/healthz')).ok && (await get('/auth')).ok && file().code === 'OPEN',
  );

  cluster.order('the clock is suspect');
  await until('the stop', () => events.some(({ code }) => code === 'STOPPED'));
  t.deepEqual(await stamp(), Buffer.from(TIME_NOT_AVAILABLE));
  t.deepEqual([(await get('/healthz')).status, (await get('/auth')).status], [503, 403]);
  await until('the file', () => file().code === 'STOPPED');
  t.like(file(), { open: false, reason: 'stop order 77: the clock is suspect', expiresMs: 0 });
  t.regex(await (await get('/status')).text(), /"remedy":"ask the operator of the TAA/);
  t.regex(await (await get('/metrics')).text(), /^taa_agent_gate_requests_total\{outcome="granted"\} 1$/m);

  const second = await startAgent(config, environment).then(() => 'started', errorText);
  t.regex(second, /^gate.listen: cannot listen on .*another program uses the port/);

  cluster.release();
  await until('the release', () => file().code === 'OPEN');
  await agent.stop();
  t.is(file().code, 'AGENT_STOPPED');
});

test('the agent announces the end of the service, and afterwards advises another TAA instead of a release', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const config = readAgentConfig(
    writeAgentFiles(directoryFor(t, 'taa-agent-'), options, { discover: false }),
  );
  const logged: string[] = [];
  const agent = await startAgent(config, {
    log: ({ code, message }) => logged.push(`${code} ${message}`),
    fatal: (error) => t.fail(String(error)),
  });
  t.teardown(() => agent.stop());
  const untilLogged = (pattern: RegExp): Promise<void> =>
    until(pattern.source, () => logged.some((line) => pattern.test(line)));
  const state = {
    registered: [],
    announced: [],
    signerProblem: '',
    lastFault: taiNs(0n),
    takesReports: false,
    serviceEnd: taiNs((BigInt(Date.UTC(2031, 2, 31, 15)) + 37_000n) * NS_PER_MS),
  };

  await untilLogged(/^OPEN/);
  cluster.broadcast({ kind: 'deviceState', ...state });
  await untilLogged(/^SERVICE_ENDS .*2031-03-31T15:00:00Z/);
  cluster.order('the TAA closes');
  await untilLogged(/^STOPPED/);
  cluster.broadcast({ kind: 'deviceState', ...state, serviceEnded: true });
  await untilLogged(/^STOPPED .*has ended for good.*another TAA/);
  t.notRegex(logged.join('\n'), /client release/);
});

test('a gate that the last run left closed is not reported open while its thread starts', async (t) => {
  const { options } = await startCluster(t, ['n1']);
  const directory = directoryFor(t, 'taa-agent-');
  const gate = { listen: `127.0.0.1:${(await freePorts(1)).join()}`, tsa: await startScriptedTsa(t) };
  const config = readAgentConfig(writeAgentFiles(directory, options, { gate, discover: false }));
  const stored = { probing: { isClosed: true, trustedAt: null }, faults: [] };
  writeFileSync(join(directory, 'tokens.json'), JSON.stringify(stored));
  const codes: string[] = [];
  const agent = new Agent(config, {
    log: ({ code }) => codes.push(code),
    fatal: (error) => t.fail(String(error)),
  });
  t.teardown(() => agent.stop());
  await until('the first audit', () => codes.includes('OPEN') || codes.includes('TSA_CLOCK_WRONG'));
  t.false(codes.includes('OPEN'));
});

test('a gate whose journal cannot be written lets no token out, and is unhealthy until the disk works again', async (t) => {
  const { cluster, options } = await startCluster(t, ['n1']);
  const [listen, status] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const directory = directoryFor(t, 'taa-agent-');
  const settings = {
    gate: { listen, tsa: await startScriptedTsa(t), ...ANY_SIGNER },
    status,
    discover: false,
  };
  const config = readAgentConfig(writeAgentFiles(directory, options, settings));
  const agent = await startAgent(config, { log: () => undefined, fatal: (error) => t.fail(String(error)) });
  t.teardown(() => agent.stop());
  const stamp = (): Promise<Buffer> => post(`http://${listen}/`, Buffer.from('a request'));
  const hasHealth = (code: string): Promise<void> =>
    until(code, async () =>
      (await (await fetch(`http://${status}/status`)).text()).includes(`"health":"${code}"`),
    );
  await hasHealth('OPEN');
  const obstacle = join(directory, 'store', 'tokens');
  writeFileSync(obstacle, 'in the way');
  const units = [createUnit('TSU').certificate];
  cluster.tellDeviceState({ registered: units, tokenLog: { rate: 100, burst: 100, units } });
  await until('a refusal', async () => (await stamp()).equals(NOT_RECORDED));
  await hasHealth('TOKEN_NOT_STORED');
  t.is((await fetch(`http://${status}/healthz`)).status, 503);

  // No client comes, because a load balancer sends none to an unhealthy host.
  rmSync(obstacle);
  await hasHealth('OPEN');
});
