/** Tests docs/guides/tsa/agent.md with real programs: nodes that audit the host's clock, `openssl ts` as TSA and as client, curl, nginx and chrony. */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { queryChronyd } from '#clock/chronyd/query.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster, type RegisteredClient } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { timeStampListener } from '#lab/rfc3161/server.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { NS_PER_MS, NS_PER_S, durNs } from '#base/time/types.js';
import { nginxPath, startNginx } from '../../support/agent/nginx.js';
import {
  AgentProcess,
  QUERY_HEADERS,
  agentProgram,
  post,
  writeAgentFiles,
} from '../../support/agent/setup.js';
import { ANY_SIGNER } from '../../support/agent/snapshots.js';
import { Chronyd, chronydPath } from '../../support/clock/chronyd-launcher.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { hasOpenssl } from '../../support/openssl.js';
import { runInShell, runnableBlocks } from '../../support/taactl/documents.js';
import { makeUnit, startOpensslTsa } from '../../support/tsa/real-tsas.js';

const run = promisify(execFile);
const hasClients = hasOpenssl && spawnSync('curl', ['--version']).status === 0;
const testWith = (
  isThere: boolean,
  programs: string,
  title: string,
  body: (t: ExecutionContext) => Promise<void>,
): void =>
  hasClients && isThere
    ? test.serial(title, body)
    : test.serial.skip(`${title} (it needs ${programs})`, body);

/** The reference is so far ahead of the host, so that the agent's time can be told from the host's. */
const AHEAD_MS = 200;
const directory = mkdtempSync(join(tmpdir(), 'taa-agent-peers-'));
const ends: (() => unknown)[] = [];
const ports = { gate: 0, status: 0, ntp: 0, tsa: 0 };
let cluster: LabCluster;
let client: RegisteredClient;

async function startAgent(name: string, settings: object): Promise<[AgentProcess, RegisteredClient]> {
  const registered = await cluster.register(name, {
    interval: durNs(NS_PER_S),
    lease: durNs(20n * NS_PER_S),
  });
  const options = { trust: cluster.files.genesis, endpoints: cluster.clientEndpoints(), tls: registered.pem };
  const agent = new AgentProcess(writeAgentFiles(join(directory, name), options, settings));
  ends.push(() => agent.kill());
  await agent.logged('OPEN');
  return [agent, registered];
}

test.before(async () => {
  if (!hasClients) return;
  cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
    ahead: BigInt(AHEAD_MS) * NS_PER_MS,
  });
  ends.push(() => cluster.close());
  const unit = makeUnit(join(directory, 'unit'), 'Test TSU');
  const tsa = await startOpensslTsa(unit);
  ends.push(() => tsa.close());
  copyFileSync(unit.certificate, join(directory, 'unit-ca.crt'));
  writeFileSync(join(directory, 'document.pdf'), 'a contract');
  const [gate = 0, status = 0, ntp = 0] = await freePorts(3);
  Object.assign(ports, { gate, status, ntp, tsa: Number(new URL(tsa.url).port) });
  const settings = {
    gate: { listen: `127.0.0.1:${gate}`, tsa: tsa.url, ...ANY_SIGNER },
    status: `127.0.0.1:${status}`,
    ntp: `127.0.0.1:${ntp}`,
  };
  [, client] = await startAgent('tsa-1', settings);
});

test.after.always(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(directory, { recursive: true, force: true });
});

/** Runs the guide's block that time-stamps a file, at another port. @returns what `openssl ts` says of the response */
function stampAsInGuide(port: number, page = 'guides/tsa/joining.md'): string {
  const [block = ''] = runnableBlocks(page, 'run-with-openssl');
  const { out, err } = runInShell(block.replace(':8318', `:${port}`), directory, { no_proxy: '*' });
  return out + err;
}

const health = async (): Promise<boolean> => (await fetch(`http://127.0.0.1:${ports.status}/healthz`)).ok;

async function whileStopped(act: () => void | Promise<void>): Promise<void> {
  const order = (command: 'stopClient' | 'releaseClient') =>
    signAndSubmit(cluster.operator, cluster.files.administrator, {
      command,
      device: client.device,
      reason: 'a test',
    });
  await order('stopClient');
  await until('the stop', async () => !(await health()));
  await act();
  await order('releaseClient');
  await until('the release', health);
}

testWith(
  true,
  'openssl and curl',
  'openssl ts verifies a token that has passed the gate, and reads timeNotAvailable after a stop',
  async (t) => {
    // On a busy machine the gate may be closed for a moment.
    for (const page of ['guides/tsa/joining.md', 'ja/tsa/joining.md'])
      await until(`a token by ${page}`, () => /^Verification: OK$/m.test(stampAsInGuide(ports.gate, page)));
    await whileStopped(() => {
      t.regex(stampAsInGuide(ports.gate), /status code: rejection, .*failure codes: timeNotAvailable/);
    });
    const metrics = await (await fetch(`http://127.0.0.1:${ports.status}/metrics`)).text();
    const error = Number(/^taa_agent_clock_error_seconds (.*)$/m.exec(metrics)?.[1]);
    t.true(error >= AHEAD_MS / 1000, `the host's clock is what was audited: ${error}`);
  },
);

testWith(
  nginxPath !== undefined,
  'nginx',
  'nginx with deploy/agent/nginx.conf lets requests pass only while the agent is open',
  async (t) => {
    const [port = 0, dead = 0, nobody = 0] = await freePorts(3);
    const shipped = readFileSync(join(findPackageRoot(), 'deploy/agent/nginx.conf'), 'utf8');
    const server = (own: number, status: number): string =>
      shipped
        .replace('listen 8318', `listen 127.0.0.1:${own}`)
        .replaceAll(/taa-(tsa|agent)\b/g, `$&-${own}`)
        .replaceAll(':8080', `:${ports.tsa}`)
        .replaceAll(':7410', `:${status}`);
    const nginx = await startNginx(directoryFor(t), server(port, ports.status) + server(dead, nobody));
    t.teardown(() => nginx.kill());
    await until('a token', () => stampAsInGuide(port).includes('Verification: OK'));
    await whileStopped(() => until('the rejection', () => stampAsInGuide(port).includes('timeNotAvailable')));
    t.regex(stampAsInGuide(dead), /error: 500/);
  },
);

testWith(
  nginxPath !== undefined,
  'nginx',
  'nginx passes only time-stamp requests, and only to the URL of the TSA',
  async (t) => {
    const echo = createHttpServer((request, response) => response.end(request.url));
    await once(echo.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => echo.close().closeAllConnections());
    const [port = 0] = await freePorts(1);
    const server = readFileSync(join(findPackageRoot(), 'deploy/agent/nginx.conf'), 'utf8')
      .replace('listen 8318', `listen 127.0.0.1:${port}`)
      .replaceAll(/:8080|:7410/g, `:${(echo.address() as AddressInfo).port}`);
    const nginx = await startNginx(directoryFor(t), server);
    t.teardown(() => nginx.kill());
    const send = (init: RequestInit): Promise<Response> =>
      fetch(`http://127.0.0.1:${port}/signserver/process?workerName=Status`, init);
    t.is((await send({})).status, 405);
    t.is((await send({ method: 'POST', body: new URLSearchParams({ data: 'a' }) })).status, 415);
    t.is(await (await send({ method: 'POST', headers: QUERY_HEADERS, body: 'a' })).text(), '/tsa');
  },
);

testWith(
  nginxPath !== undefined,
  'nginx',
  'nginx keeps its connections to the TSA and the agent, and still asks the agent before each request',
  async (t) => {
    const seen = { connections: 0, permissions: 0, hosts: new Set<string | undefined>() };
    const both = createHttpServer(({ url, headers }, response) => {
      if (url === '/auth') seen.permissions += 1;
      else seen.hosts.add(headers.host);
      response.writeHead(200, { 'Content-Length': 0 }).end();
    }).on('connection', () => (seen.connections += 1));
    await once(both.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => both.close().closeAllConnections());
    const [port = 0] = await freePorts(1);
    const upstream = (both.address() as AddressInfo).port;
    const server = readFileSync(join(findPackageRoot(), 'deploy/agent/nginx.conf'), 'utf8')
      .replace('listen 8318', `listen 127.0.0.1:${port}`)
      .replaceAll(/:8080|:7410/g, `:${upstream}`);
    const cache = `proxy_cache_path cache keys_zone=all:1m; proxy_cache all; proxy_cache_methods POST; proxy_cache_valid any 1h;`;
    const nginx = await startNginx(directoryFor(t), cache + server);
    t.teardown(() => nginx.kill());
    for (let i = 0; i < 50; i++) await post(`http://127.0.0.1:${port}/`, Uint8Array.of(i));
    t.deepEqual([seen.permissions, [...seen.hosts]], [50, [`127.0.0.1:${upstream}`]]);
    t.true(seen.connections < 10, `${seen.connections} connections`);
  },
);

testWith(
  chronydPath !== undefined,
  'chrony',
  'chrony gets distributed time during a stop, and check finds a chronyd that follows the agent',
  async (t) => {
    const server = `server 127.0.0.1 port ${ports.ntp} iburst minpoll -2 maxpoll -2`;
    const [commandPort = 0] = await freePorts(1);
    const chronyd = new Chronyd(directoryFor(t), commandPort, [server, 'port 0']);
    t.teardown(() => chronyd.stop());
    await whileStopped(async () => {
      await chronyd.start();
      await until('chronyd to find the offset', async () => {
        const { tracking, selected } = await queryChronyd('127.0.0.1', commandPort, 1_000).view;
        return (
          selected !== null && tracking.stratum === 4 && Math.abs(1000 * tracking.correction - AHEAD_MS) < 25
        );
      });
    });
    // The chrony.conf that the agent knows of does not name this source.
    const config = join(directory, 'tsa-1', 'agent.yaml');
    const check = async (): Promise<string> =>
      (
        await run(process.execPath, [agentProgram, 'check', '--config', config]).catch(
          (error: unknown) => error as { stdout: string },
        )
      ).stdout;
    const before = await check();
    t.log(before);
    t.regex(before, /^(ok .*\n){3}(.*\n)*problem NO_VALID_UNIT/);
    writeFileSync(
      config,
      readFileSync(config, 'utf8').replace('commandPort: 0', `commandPort: ${commandPort}`),
    );
    await until('the finding', async () =>
      /^problem CHRONY_FOLLOWS_AGENT: the running chronyd/m.test(await check()),
    );
  },
);

testWith(
  true,
  'openssl and curl',
  'the gate speaks HTTPS on both sides, and takes up a new certificate on SIGHUP',
  async (t) => {
    const certificate = join(directory, 'https.crt');
    const key = join(directory, 'https.key');
    const request =
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=gate -addext subjectAltName=IP:127.0.0.1';
    const renew = () =>
      execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', certificate], {
        stdio: 'pipe',
      });
    renew();
    const settings = { unit: createUnit('TSU'), now: () => BigInt(Date.now()) * NS_PER_MS, offsetNs: 0n };
    const tsa = createServer(
      { cert: readFileSync(certificate), key: readFileSync(key) },
      timeStampListener(() => settings),
    );
    await once(tsa.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => tsa.close().closeAllConnections());
    const [port = 0] = await freePorts(1);
    const url = `https://127.0.0.1:${(tsa.address() as AddressInfo).port}`;
    const [agent] = await startAgent('tsa-2', {
      gate: { listen: `127.0.0.1:${port}`, tsa: url, certificate, key, ca: certificate, ...ANY_SIGNER },
    });
    const script = `openssl ts -query -data document.pdf | curl -sS --noproxy '*' --cacert https.crt -o https.tsr --data-binary @- \\
    -H 'Content-Type: application/timestamp-query' https://127.0.0.1:${port}/ && openssl ts -reply -in https.tsr -text`;
    const stamp = async (): Promise<string> => (await run('sh', ['-c', script], { cwd: directory })).stdout;
    await until('a token', async () => (await stamp()).includes('Status: Granted'));
    renew();
    await t.throwsAsync(stamp(), { message: /certificate/ });
    agent.child.kill('SIGHUP');
    await agent.logged('RELOADED');
    await until('a token', async () => (await stamp()).includes('Status: Granted'));
  },
);
