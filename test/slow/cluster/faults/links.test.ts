/** Tests that real nodes detect and report links that lose large packets, or all packets. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { LabCluster, LAB_SITES } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { handLeadershipTo, statusOf } from '../../../support/cluster/one-node.js';
import { silentPort } from '../../../support/cluster/silent-port.js';
import { until } from '../../../support/cluster/until.js';

const [TOKYO, OSAKA, FUKUOKA] = LAB_SITES;
/** Above a TLS handshake, so that a stalled connection is replaced by one that stalls again. */
const LARGEST_WRITE = 3_000;

/** A cluster with a proxy for each direction of each link. Its nodes are not started yet. */
async function proxiedCluster(t: ExecutionContext) {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-links-'));
  const proxies = new Map<string, LinkProxy>();
  for (const from of LAB_SITES)
    for (const to of LAB_SITES.filter((name) => name !== from))
      proxies.set(`${from} ${to}`, await LinkProxy.start(() => cluster.ports.get(to)?.peers ?? null));
  const cluster: LabCluster = await LabCluster.prepare({
    directory,
    policy: LAB_POLICY,
    peerAddress: (from, to) => `127.0.0.1:${proxies.get(`${from} ${to}`)?.port ?? 0}`,
  });
  t.teardown(async () => {
    await cluster.close();
    for (const proxy of proxies.values()) await proxy.close();
    rmSync(directory, { recursive: true, force: true });
  });
  /** The proxies of the links that have all these nodes as ends. */
  const links = (...ends: string[]): LinkProxy[] =>
    [...proxies].filter(([name]) => ends.every((end) => name.includes(end))).map(([, proxy]) => proxy);
  const page = async (node: string, path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${cluster.ports.get(node)?.metrics ?? 0}${path}`)).text();
  const commits = (node: string): Promise<void> =>
    until(`large records commit at ${node}`, () => append(cluster, node, 1, 1_000).then(() => true));
  return { cluster, links, page, commits };
}

test('broken links are named, and no node is ready whose records cannot commit', async (t) => {
  const { cluster, links, page, commits } = await proxiedCluster(t);
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  const taactl = commandLine(cluster);
  const listShows = (pattern: RegExp): Promise<void> =>
    until(`node list shows ${pattern}`, async () => pattern.test((await taactl('node', 'list')).out));

  // Two followers cannot reach each other.
  await handLeadershipTo(cluster, TOKYO);
  for (const link of links(OSAKA, FUKUOKA)) link.cut();
  await until('node list names the link and the site', async () => {
    await handLeadershipTo(cluster, TOKYO);
    const { out } = await taactl('node', 'list');
    return /osaka to fukuoka: no connection.*no: the loss of tokyo stops the service/s.test(out);
  });
  const metrics = await page(TOKYO, '/metrics');
  t.regex(metrics, /^taa_link_broken\{from="osaka",to="fukuoka"\} 1$/m);
  t.regex(metrics, /^taa_raft_critical_site\{site="tokyo"\} 1$/m);
  for (const link of links()) link.heal();
  await listShows(/yes, any/);

  // The links of the leader lose large packets.
  const tsa = cluster.connectTsa(await cluster.register('tsa'), { auditEveryNs: 1_000_000_000n });
  t.teardown(() => tsa.close());
  let certificates = 0;
  tsa.on('certificate', () => (certificates += 1));
  tsa.on('error', () => undefined);
  await until('a certificate', () => certificates > 0);
  await handLeadershipTo(cluster, TOKYO);
  for (const link of links(TOKYO)) link.stallAbove(LARGEST_WRITE);
  const begun = performance.now();
  await commits(OSAKA);
  const before = certificates;
  await until('another certificate', () => certificates > before);
  t.log(`certified ${Math.round(performance.now() - begun)} ms after the fault`);
  t.not((await statusOf(cluster, OSAKA)).leader, TOKYO);
  await until('tokyo is not ready', async () => /not large ones/.test(await page(TOKYO, '/readyz')));
  await listShows(/tokyo to osaka: large messages are lost/);
  await until('status names the link', async () =>
    /link from tokyo to osaka passes small/.test((await taactl('status', '-o', 'wide')).out),
  );
  await until('an alarm', async () =>
    /alarm_age_seconds\{code="LINK_BROKEN"/.test(await page(OSAKA, '/metrics')),
  );

  // All links do, and are then healed.
  for (const link of links()) link.stallAbove(LARGEST_WRITE);
  const readiness = (): Promise<string[]> => Promise.all(LAB_SITES.map((node) => page(node, '/readyz')));
  await until('no node is ready', async () => !(await readiness()).includes('ok\n'));
  for (const link of links()) link.heal();
  await commits(TOKYO);
  await until('all are ready', async () => (await readiness()).every((text) => text === 'ok\n'));
});

test('neither taactl nor a node keeps its sockets towards a site that drops all packets', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-silent-site-'));
  const peers = await silentPort();
  const administration = await silentPort();
  const cluster = await LabCluster.prepare({
    directory,
    policy: LAB_POLICY,
    sites: [TOKYO, OSAKA],
    peerAddress: () => `127.0.0.1:${peers.port}`,
  });
  t.teardown(async () => {
    await cluster.close();
    await Promise.all([peers.close(), administration.close()]);
    rmSync(directory, { recursive: true, force: true });
  });
  cluster.launch(TOKYO);
  // The local addresses of the sockets in the state SYN_SENT.
  const dialling = (): string[] =>
    readFileSync('/proc/net/tcp', 'utf8')
      .split('\n')
      .filter((line) => line.includes(`:${peers.port.toString(16).toUpperCase().padStart(4, '0')} 02 `))
      .map((line) => line.trim().split(' ')[1] ?? '');
  await until('the node dials', () => dialling().length > 0);
  const first = dialling();

  const ports = new Map<string, { administration: number }>([
    ...cluster.ports,
    [OSAKA, { administration: administration.port }],
  ]);
  const flags = connection(cluster.files.administrator, ports);
  // Without a reply, Linux gives a dial up after 127 s.
  const wasKilled = await new Promise((resolve) => {
    const line = ['dist/cmd/taactl.js', 'status', ...flags];
    const child = execFile(process.execPath, line, { timeout: 90_000 }, () => resolve(child.killed));
  });
  t.false(wasKilled);
  while (dialling().every((socket) => first.includes(socket))) await delay(200);
  await until('the first dials are given up', () => !dialling().some((socket) => first.includes(socket)));
  t.true(new Set(dialling()).size <= 3, 'one for each lane');
});
