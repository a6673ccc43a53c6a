/** Tests that a firewall which blocks the client ports of otherwise healthy nodes is reported as a loss of service. Nodes and TSA are real. */

import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'ava';
import { LabCluster, LAB_SITES } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';

const [TOKYO, OSAKA, FUKUOKA] = LAB_SITES;

test('closed client ports make the last site critical, and then are a loss of service until the TSA is back, whose shutdown is only a note', async (t) => {
  t.timeout(10 * 60_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-client-ports-'));
  const cluster = await LabCluster.prepare({ directory, policy: LAB_POLICY });
  const ports = new Map<string, LinkProxy>();
  t.teardown(async () => {
    await cluster.close();
    for (const proxy of ports.values()) await proxy.close();
    rmSync(directory, { recursive: true, force: true });
  });
  for (const node of LAB_SITES)
    ports.set(node, await LinkProxy.start(() => cluster.ports.get(node)?.clients ?? null));
  const endpoints = [...ports].map(([node, { port }]) => ({ node, address: `127.0.0.1:${port}` }));
  // Otherwise the TSA would learn the addresses behind the firewall.
  for (const { node, address } of endpoints)
    appendFileSync(
      join(dirname(cluster.dataDirectory(node)), 'taad.yaml'),
      `advertise: { clients: '${address}' }\n`,
    );
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  const taactl = commandLine(cluster);
  const shows = (pattern: RegExp, ...command: string[]): Promise<void> =>
    until(`taactl ${command.join(' ')} shows ${pattern}`, async () =>
      pattern.test((await taactl(...command)).out),
    );
  const page = async (node: string, path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${cluster.ports.get(node)?.metrics ?? 0}${path}`)).text();

  const tsa = cluster.connectTsa(await cluster.register('tsa'), { endpoints });
  t.teardown(() => tsa.close());
  tsa.on('error', () => undefined);
  await tsa.permitted(TIMEOUT_MS);
  await shows(/^tsas +ok +1 of 1 may issue$/m, 'doctor');

  for (const node of [TOKYO, OSAKA]) ports.get(node)?.cut();
  await shows(/one site may fail +no: the loss of fukuoka stops/, 'node', 'list');
  await shows(/^\[tsas\] [^:]*osaka[^:]*: note: 1 of 1 connected TSAs did not reach this node/m, 'doctor');

  ports.get(FUKUOKA)?.cut();
  const isLost = /^taa_node_findings\{code="SERVICE_LOST",level="problem"\} 1$/m;
  for (const node of LAB_SITES)
    await until(`${node} has the finding`, async () => isLost.test(await page(node, '/metrics')));
  const doctor = await taactl('doctor');
  t.is(doctor.code, 1);
  t.regex(doctor.out, /^tsas +PROBLEM +0 of 1 may issue$[^]*SERVICE_LOST: the only TSA has lost its lease/m);
  t.regex((await taactl('status')).out, /^TSAs +0 of 1 may issue$/m);
  t.regex(await page(TOKYO, '/metrics'), /^taa_audit_leases 0$/m);
  for (const node of LAB_SITES)
    await until(`${node} is ready`, async () => (await page(node, '/readyz')).trim() === 'ok');

  await cluster.process(OSAKA).kill();
  await cluster.startNode(OSAKA);
  t.regex(await page(OSAKA, '/metrics'), isLost);

  for (const proxy of ports.values()) proxy.heal();
  await shows(/^tsas +ok +1 of 1 may issue$/m, 'doctor');
  await shows(/one site may fail +yes, any/, 'node', 'list');

  await tsa.close();
  await shows(/^\[tsas\] \w+, \w+, \w+: note: TSA_SHUT_DOWN: \S+tsa was shut down/m, 'doctor', '-o', 'wide');
});
