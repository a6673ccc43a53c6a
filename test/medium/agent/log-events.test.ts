/** Tests the agent's log messages about its audits, probes, receipts and HTTPS certificate, with the codes by which operators search the log. */

import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { startAgent } from '#agent/agent.js';
import { readAgentConfig } from '#agent/config.js';
import { statusAt } from '#agent/core/status.js';
import { connectOptionsOf } from '#agent/identity.js';
import type { AgentEvent } from '#agent/log.js';
import { TokenMonitor } from '#agent/tokens/monitor.js';
import { hostTimers } from '#agent/tokens/ports.js';
import { Prober } from '#agent/tokens/prober.js';
import { nodeVerifier } from '#base/crypto.js';
import { freePorts } from '#lab/ports.js';
import type { SessionHost } from '#rpc/backend.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { idleClient } from '../../support/agent/simulated-agent.js';
import { NOON_MS, clocksAt, snapshotOf, startScriptedTsa } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { RealCluster, pemOf, startCluster } from '../../support/sdk/real-cluster.js';

class EventLog {
  readonly events: AgentEvent[] = [];

  readonly log = (event: AgentEvent): void => {
    this.events.push(event);
  };

  /** Waits for the first event with this code. */
  async first(code: string): Promise<AgentEvent> {
    const find = (): AgentEvent | undefined => this.events.find((event) => event.code === code);
    await until(code, () => find() !== undefined);
    return find() as AgentEvent;
  }
}

/** The files of an agent and its node. A test can change the files before it calls `start`. */
async function prepareAgent(
  t: ExecutionContext,
  settings: object,
  cluster = new RealCluster(),
  nodes = ['n1'],
) {
  const { options } = await startCluster(t, nodes, cluster);
  const file = writeAgentFiles(directoryFor(t, 'taa-agent-'), options, { discover: false, ...settings });
  const config = readAgentConfig(file);
  const logged = new EventLog();
  const start = async () => {
    const agent = await startAgent(config, { log: logged.log, fatal: (error) => t.fail(String(error)) });
    t.teardown(() => agent.stop());
    return agent;
  };
  const oldMonth = join(connectOptionsOf(config).store, 'certificates', 'd-1', '2001', '01');
  return { logged, start, oldMonth, cluster, directory: config.directory };
}

/** Its audits end with this verdict, and without a certificate. */
class StrictCluster extends RealCluster {
  readonly #verdict: 'fail' | 'inconclusive';

  constructor(verdict: 'fail' | 'inconclusive') {
    super();
    this.#verdict = verdict;
  }

  override host(node: string): SessionHost {
    const host = super.host(node);
    const outcome = { verdict: this.#verdict, reason: 'DELAY', receipt: new Uint8Array(0) };
    return {
      open: (caller, send, end) =>
        host.open(
          caller,
          (message) => send(message.kind === 'outcome' ? { ...message, ...outcome } : message),
          end,
        ),
    };
  }
}

test('the agent warns of an inconclusive audit, and says that the TSA may have to stop', async (t) => {
  const { logged, start } = await prepareAgent(t, {}, new StrictCluster('inconclusive'));
  await start();
  const { severity, message } = await logged.first('AUDIT_INCONCLUSIVE');
  t.is(severity, 'warning');
  t.regex(message, /^the audit by n1 gave no certificate: .*must stop when its lease ends/);
});

test('a failed audit is an alarm of the agent', async (t) => {
  const { logged, start } = await prepareAgent(t, {}, new StrictCluster('fail'));
  await start();
  t.like(await logged.first('AUDIT_FAILED'), { severity: 'alarm' });
});

test('passed audits are counted and not logged, and a rewritten log is an alarm until its evidence is moved away', async (t) => {
  const status = `127.0.0.1:${(await freePorts(1)).join()}`;
  // A conflict needs the failed proofs of two sites.
  const { logged, start, cluster, directory } = await prepareAgent(t, { status }, new RealCluster(), [
    'n1',
    'n2',
  ]);
  const shows = (sample: RegExp): Promise<void> =>
    until(String(sample), async () => sample.test(await (await fetch(`http://${status}/metrics`)).text()));
  await start();
  t.like(await logged.first('OPEN'), { severity: 'info' });
  await shows(/^taa_agent_audits_total\{verdict="pass"\} [1-9]/m);
  await shows(/^taa_agent_clock_error_seconds 0.009$/m);
  await shows(/^taa_agent_connected 1$/m);
  t.false(logged.events.some(({ code }) => code.startsWith('AUDIT_')));

  cluster.rewriteLog();
  t.like(await logged.first('LOG_CONFLICT'), { severity: 'alarm' });
  await shows(/^taa_agent_log_conflicts 1$/m);
  await shows(/^taa_agent_last_error_timestamp_seconds\{code="LOG_CONFLICT"\}/m);
  rmSync(join(directory, 'store', 'conflicts'), { recursive: true });
  await shows(/^taa_agent_log_conflicts 0$/m);
});

test('the agent does not start without its NTP port, or if it cannot note the outputs that must be closed', async (t) => {
  const taken = createSocket('udp4');
  t.teardown(() => void taken.close());
  await once(taken.bind(0, '127.0.0.1'), 'listening');
  const { start, directory } = await prepareAgent(t, { ntp: `127.0.0.1:${taken.address().port}` });
  await t.throwsAsync(start(), {
    any: true,
    code: 'LISTEN_FAILED',
    message: /another program uses the port/,
  });
  rmSync(join(directory, 'outputs.json'));
  mkdirSync(join(directory, 'outputs.json'));
  await t.throwsAsync(start(), { any: true, code: 'STORE_UNUSABLE', message: /outputs\.json/ });
});

test('the agent deletes a month of receipts that is older than keepReceipts, and names the folder', async (t) => {
  const { logged, start, oldMonth } = await prepareAgent(t, { keepReceipts: '31d' });
  mkdirSync(oldMonth, { recursive: true });
  writeFileSync(join(oldMonth, '1.p7m'), '');
  await start();
  t.like(await logged.first('RECEIPTS_PRUNED'), { severity: 'info', message: `${oldMonth} was deleted` });
  t.false(existsSync(oldMonth));
});

test('the agent raises an alarm and goes on if it cannot delete old receipts', async (t) => {
  const { logged, start, oldMonth } = await prepareAgent(t, { keepReceipts: '31d' });
  const obstacle = join(oldMonth, 'a folder');
  mkdirSync(obstacle, { recursive: true });
  await start();
  const { severity, message } = await logged.first('PRUNING_FAILED');
  t.is(severity, 'alarm');
  t.true(message.includes(obstacle), message);
  await logged.first('OPEN');
});

test('the gate raises an alarm if its certificate file is damaged when it reloads', async (t) => {
  const directory = directoryFor(t);
  const certificate = join(directory, 'https.crt');
  const key = join(directory, 'https.key');
  const cluster = new RealCluster();
  const pair = pemOf(cluster.material('client', 'gate'));
  writeFileSync(certificate, pair.cert);
  writeFileSync(key, pair.key, { mode: 0o600 });
  const listen = `127.0.0.1:${(await freePorts(1)).join()}`;
  const gate = { listen, tsa: await startScriptedTsa(t), certificate, key };
  const { logged, start } = await prepareAgent(t, { gate }, cluster);
  const agent = await start();

  writeFileSync(certificate, 'half a certif');
  agent.reload();
  const { severity, message } = await logged.first('RELOAD_FAILED');
  t.is(severity, 'alarm');
  t.regex(message, /https\.crt/);
});

test('a probe that the TSA refuses is logged with the status, and with the setting to check', async (t) => {
  const logged = new EventLog();
  const clocks = clocksAt(0);
  const snapshot = snapshotOf(clocks);
  const prober = new Prober(
    {
      hasGate: true,
      requireRegisteredUnit: false,
      everyMs: 60_000,
      timeoutMs: 10_000,
      maxPerDay: 5_760,
      hash: 'sha256',
      policy: null,
    },
    {
      timers: hostTimers,
      random: randomBytes,
      verifier: nodeVerifier,
      send: (_request, done) => hostTimers.after(0, () => done({ status: 401, body: new Uint8Array(0) })),
      observe: () => ({ snapshot, status: statusAt(snapshot, clocks) }),
      log: logged.log,
      onGateUpdate: () => undefined,
    },
  );
  t.teardown(() => prober.stop());
  prober.start({ isClosed: false, trustedAt: null });
  const { severity, message } = await logged.first('PROBE_FAILED');
  t.is(severity, 'warning');
  t.regex(message, /401.*gate\.probe/);
});

test('the agent logs a finding once when it begins, and once when it has ended', (t) => {
  const logged = new EventLog();
  let expired = 7;
  const monitor = new TokenMonitor(
    { hasGate: false, hasProbes: false },
    {
      timers: { nowMs: () => 0, after: () => () => undefined },
      wallMs: () => NOON_MS,
      log: logged.log,
      client: { ...idleClient, tokenLog: () => ({ ...idleClient.tokenLog(), expired }) },
      store: { read: () => null, write: (_state, done) => done(null), announcedUnits: () => [] },
    },
  );
  monitor.start();
  monitor.refresh();
  expired = 0;
  monitor.refresh();
  monitor.refresh();
  t.deepEqual(
    logged.events.map(({ code }) => code),
    ['UNITS_UNKNOWN', 'TOKENS_EXPIRED', 'RESOLVED'],
  );
  t.like(logged.events.at(-1), { severity: 'info', message: 'TOKENS_EXPIRED has ended' });
});
