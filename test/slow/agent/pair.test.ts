/** Tests failover between two TSAs with their agents behind a real HAProxy, which has the configuration of the guide. */

import { execFile, fork, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { AgentProcess, agentProgram, post, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';

const hasHaproxy = spawnSync('haproxy', ['-v']).status === 0;
const withHaproxy = hasHaproxy ? test.serial : needs('HAProxy', test.serial.skip);
const directory = mkdtempSync(join(tmpdir(), 'taa-pair-'));
const ends: (() => unknown)[] = [];
const HANG_DISK = new URL('../../support/agent/hang-disk.js', import.meta.url).href;
let cluster: LabCluster;
let pairs = 0;

const configurationIn = (page: string): string =>
  /```haproxy\n([^`]*)```/.exec(readFileSync(join(findPackageRoot(), 'docs', page), 'utf8'))?.[1] ?? '';

test.before(async () => {
  if (!hasHaproxy) return;
  cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  ends.push(() => cluster.close());
});

test.after.always(async () => {
  for (const end of ends) await end();
  rmSync(directory, { recursive: true, force: true });
});

/** @param isRecording the TSA's unit records its tokens, so the gate needs its disk */
async function startHost(t: ExecutionContext, name: string, isRecording: boolean) {
  const [tsaPort = 0, gate = 0, status = 0] = await freePorts(3);
  const unit = createUnit(name);
  const unitFolder = mkdtempSync(join(directory, 'unit-'));
  const unitFile = join(unitFolder, 'unit.crt');
  writeFileSync(unitFile, unit.certificate);
  writeFileSync(join(unitFolder, 'root.crt'), unit.root);
  writeFileSync(join(unitFolder, 'unit.key'), unit.key.export({ type: 'pkcs8', format: 'pem' }));
  const hangFile = join(directory, `${name}.hangs`);
  const startTsa = async (): Promise<ChildProcess> => {
    const tsa = fork(join(import.meta.dirname, '../../support/agent/tsa-main.js'), [
      String(tsaPort),
      unitFolder,
    ]);
    t.teardown(() => void tsa.kill('SIGKILL'));
    await once(tsa, 'message');
    return tsa;
  };
  const [tsa, { pem }] = await Promise.all([startTsa(), cluster.register(name)]);
  const recording = isRecording ? '--record-tokens' : '--no-record-tokens';
  const { code, err } = await commandLine(cluster)('client', 'add-unit', name, unitFile, recording);
  t.is(code, 0, err);
  const config = writeAgentFiles(
    join(directory, name),
    { trust: cluster.files.genesis, tls: pem, endpoints: cluster.clientEndpoints() },
    {
      gate: { listen: `127.0.0.1:${gate}`, tsa: `http://127.0.0.1:${tsaPort}` },
      status: `127.0.0.1:${status}`,
    },
  );
  const agent = new AgentProcess(config, {
    command: [process.execPath, '--import', HANG_DISK, agentProgram],
    env: { TAA_TEST_HANG: hangFile },
  });
  t.teardown(() => agent.kill());
  // The first audit may pass before /healthz listens. HAProxy would then drop the host, even after a first token from its gate.
  await agent.logged('STARTED');
  await agent.logged('OPEN');
  const requests = async (outcome: string): Promise<number> => {
    const metrics = await (await fetch(`http://127.0.0.1:${status}/metrics`)).text();
    return Number(new RegExp(`outcome="${outcome}"} (\\d+)`).exec(metrics)?.[1]);
  };
  return {
    gate,
    status,
    tsa,
    startTsa,
    requests,
    hangDisk: () => writeFileSync(hangFile, ''),
    releaseDisk: () => rmSync(hangFile),
    statusOf: async (path: string) => (await fetch(`http://127.0.0.1:${status}${path}`)).status,
    wasDown: () => agent.events.some(({ code }) => code === 'TSA_DOWN'),
    check: () =>
      new Promise<string>((resolve) => {
        execFile(process.execPath, [agentProgram, 'check', '--config', config], (_, out) => resolve(out));
      }),
    async servesAgain(): Promise<void> {
      const before = await requests('granted');
      await until(`a token from ${name}`, async () => (await requests('granted')) > before);
    },
  };
}

/** @param change of the guide's configuration */
async function startPair(t: ExecutionContext, change = (text: string): string => text, isRecording = false) {
  t.timeout(600_000);
  pairs += 1;
  const [a, b] = await Promise.all([
    startHost(t, `tsa-${pairs}a`, isRecording),
    startHost(t, `tsa-${pairs}b`, isRecording),
  ]);
  const [port = 0] = await freePorts(1);
  const file = join(directory, `haproxy-${pairs}.cfg`);
  const text = configurationIn('guides/tsa/agent-pairs.md')
    .replace('bind :8318', `bind 127.0.0.1:${port}`)
    .replace('192.0.2.11:8318 check port 7410', `127.0.0.1:${a.gate} check port ${a.status}`)
    .replace('192.0.2.12:8318 check port 7410', `127.0.0.1:${b.gate} check port ${b.status}`);
  if (/192\.0\.2|bind :/.test(text)) throw new Error('the configuration of the guide has other addresses');
  writeFileSync(file, `global\n  maxconn 200\n${change(text)}`);
  const haproxy = spawn('haproxy', ['-db', '-q', '-f', file], { stdio: 'inherit' });
  t.teardown(() => void haproxy.kill('SIGKILL'));
  const stamp = async (path = '/'): Promise<boolean> => {
    const request = encodeTimeStampRequest({ digest: randomBytes(32), nonce: 1n });
    const response = await post(`http://127.0.0.1:${port}${path}`, request).catch(() => Buffer.of());
    return readTimeStampResponse(response)?.status === 'granted';
  };
  await until('tokens from both hosts', async () => {
    await stamp();
    return (await a.requests('granted')) > 0 && (await b.requests('granted')) > 0;
  });
  /** Sends a request every so often, whether or not the last one has its response. */
  const startClient = (everyMs: number, path?: string) => {
    const sent: Promise<{ readonly ms: number; readonly isGranted: boolean }>[] = [];
    const timer = setInterval(() => {
      const ms = performance.now();
      sent.push(stamp(path).then((isGranted) => ({ ms, isGranted })));
    }, everyMs);
    t.teardown(() => clearInterval(timer));
    return {
      /** @returns when each failed request was sent */
      async stop(): Promise<readonly number[]> {
        clearInterval(timer);
        return (await Promise.all(sent)).filter(({ isGranted }) => !isGranted).map(({ ms }) => ms);
      },
    };
  };
  return { a, b, stamp, startClient };
}

test('both guides have the same configuration for HAProxy', (t) => {
  t.regex(configurationIn('guides/tsa/agent-pairs.md'), /healthz/);
  t.is(configurationIn('ja/tsa/agent-pairs.md'), configurationIn('guides/tsa/agent-pairs.md'));
});

withHaproxy(
  'requests fail for at most 10 s after a TSA is killed, and its host serves again after the restart',
  async (t) => {
    // Without the retries, which would hide from the client where its requests go.
    const { a, b, startClient } = await startPair(t, (text) => text.replace(/^ *retry-on .*$/m, ''));
    const client = startClient(200);
    await sleep(1_000);
    a.tsa.kill('SIGKILL');
    const killedMs = performance.now();
    await sleep(15_000);
    t.regex(await a.check(), /^problem TSA_DOWN: .*ECONNREFUSED/m);
    await a.startTsa();
    await a.servesAgain();
    const failures = (await client.stop()).map((ms) => Math.round(ms - killedMs));
    t.log(`${failures.length} requests failed, the last after ${failures.at(-1)} ms`);
    t.true(failures.length > 0 && failures.every((ms) => ms <= 10_000));
    t.notRegex(await a.check(), /TSA_DOWN/);
    t.false(b.wasDown());
  },
);

withHaproxy('with the retries of the guide, a killed TSA costs no client its token', async (t) => {
  const { a, startClient } = await startPair(t);
  const client = startClient(200);
  a.tsa.kill('SIGKILL');
  await until('the outage', a.wasDown);
  t.deepEqual(await client.stop(), []);
  t.true((await a.requests('tsaFailed')) > 0);
});

withHaproxy('a hung TSA gets no requests after 20 s, and serves again once it runs', async (t) => {
  const { a, startClient } = await startPair(t);
  const client = startClient(200);
  a.tsa.kill('SIGSTOP');
  const frozenMs = performance.now();
  // Every request of the first 23 s that reaches the frozen TSA runs into the gate's timeout.
  await sleep(33_000);
  a.tsa.kill('SIGCONT');
  await a.servesAgain();
  const failures = (await client.stop()).map((ms) => Math.round(ms - frozenMs));
  t.log(`${failures.length} requests failed, the last was sent after ${failures.at(-1)} ms`);
  t.true(failures.length > 0 && failures.every((ms) => ms <= 20_000));
});

withHaproxy(
  'a host whose disk hangs gets no requests after 20 s, and is healthy again without a client',
  async (t) => {
    const { a, b, startClient } = await startPair(t, undefined, true);
    const client = startClient(200);
    a.hangDisk();
    const hungMs = performance.now();
    await until('the first rejection', async () => (await a.requests('notRecorded')) > 0);
    await sleep(1_000);
    t.deepEqual(await Promise.all(['/healthz', '/auth', '/livez'].map(a.statusOf)), [503, 200, 200]);
    t.regex(await a.check(), /^problem TOKEN_NOT_STORED: .*hangs/m);
    await sleep(hungMs + 25_000 - performance.now());
    const failures = (await client.stop()).map((ms) => Math.round(ms - hungMs));
    t.log(`${failures.length} requests failed, the last was sent after ${failures.at(-1)} ms`);
    t.true(failures.length > 0 && failures.every((ms) => ms <= 20_000));
    t.deepEqual([await a.statusOf('/healthz'), await b.statusOf('/healthz')], [503, 200]);
    a.releaseDisk();
    await until('health without a client', async () => (await a.statusOf('/healthz')) === 200);
    t.notRegex(await a.check(), /TOKEN_NOT_STORED/);
    const nextClient = startClient(200);
    await a.servesAgain();
    t.deepEqual(await nextClient.stop(), []);
  },
);

withHaproxy('both hosts of an overloaded pair stay in service', async (t) => {
  const { a, b, startClient } = await startPair(t);
  for (const { tsa } of [a, b]) tsa.send(400);
  const client = startClient(50);
  await sleep(12_000);
  t.true((await client.stop()).length > 50);
  await sleep(5_000);
  t.deepEqual([a.wasDown(), b.wasDown()], [false, false]);
});

withHaproxy('a client that sends only bad requests takes neither host out of service', async (t) => {
  const { a, b, stamp, startClient } = await startPair(t);
  const client = startClient(100, '/bad');
  await sleep(12_000);
  t.true(await stamp());
  await client.stop();
  for (const host of [a, b])
    t.deepEqual([(await host.requests('tsaFailed')) > 10, host.wasDown()], [true, false]);
});
