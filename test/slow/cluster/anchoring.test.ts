/** An operator names two outside services, one of which is down, and an auditor verifies the anchors of a real cluster. */

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '../../../src/lab/lab-cluster.js';
import { LAB_POLICY } from '../../../src/lab/laboratory.js';
import { startTimeStampServer } from '../../../src/lab/rfc3161/server.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';

test('the log is anchored although one service is down, and both commands name the anchor', async (t) => {
  t.timeout(300_000);
  const directory = mkdtempSync(join(tmpdir(), 'taa-anchoring-'));
  const [outside, audited] = [await startTimeStampServer(), await startTimeStampServer()];
  const down = createServer((_, response) => response.writeHead(503).end());
  await once(down.listen(0, '127.0.0.1'), 'listening');
  const cluster = await LabCluster.prepare({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
  t.teardown(async () => {
    await Promise.all([cluster.close(), outside.close(), audited.close()]);
    down.close().closeAllConnections();
    rmSync(directory, { recursive: true, force: true });
  });
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  const taactl = commandLine(cluster);
  const file = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(directory, name), contents);
    return join(directory, name);
  };

  const unit = ['--unit', file('unit.cer', audited.unit.certificate), '--interval', '3s'];
  await taactl('client', 'register', '--url', audited.url, '--name', 'tsa', '--subscriber', 's-1', ...unit);
  const certified = async () =>
    Number((await cluster.operator.call('ListClients', {})).value.clients[0]?.certifiedSequence ?? 0);
  await until('a certificate', async () => (await certified()) > 0);
  const [at, before] = [new Date().toISOString(), await certified()];
  await until('later certificates', async () => (await certified()) > before + 1);
  // Without later audits, the evidence about the moment is complete before the anchor is made.
  await taactl('client', 'set-policy', 'tsa', '--interval', '1h');

  const change = (text: string) => taactl('policy', 'change', file('policy.yaml', text), '--based-on', '1');
  t.regex((await change(`anchors: ${outside.url}`)).err, /anchors is a list of URLs/);
  t.regex((await change('anchors: [ftp://127.0.0.1/]')).err, /write a URL such as/);
  const changed = await change(
    `anchors: ["http://127.0.0.1:${(down.address() as AddressInfo).port}/", "${outside.url}"]`,
  );
  t.is(changed.code, 0, changed.err);
  t.true((await taactl('policy', 'show')).out.includes(outside.url));
  await until('an anchor', async () =>
    /anchors +1, not verified/.test((await taactl('audit', 'verify')).out),
  );

  const roots = ['--tsa-roots', file('roots.pem', new X509Certificate(outside.unit.root).toString())];
  const verified = await taactl('audit', 'verify', ...roots);
  t.is(verified.code, 0, verified.err);
  t.regex(verified.out, /leaves 0–\d+ existed at .*, says "Laboratory TSA" \(leaf \d+\)\n/);
  const moment = await taactl('cert', 'get', 'tsa', '--at', at, '--out', join(directory, 'moment'), ...roots);
  t.regex(moment.out + moment.err, /the evidence existed at/);
  const archive = join(directory, 'archive');
  t.is((await taactl('archive', 'export', archive)).code, 0);
  const [note = '', token = ''] = readdirSync(join(archive, 'anchors')).sort();
  const check = ['ts', '-verify', '-token_in', '-in', token, '-data', note, '-CAfile', roots[1] ?? ''];
  t.regex(
    execFileSync('openssl', check, { cwd: join(archive, 'anchors'), encoding: 'utf8', stdio: 'pipe' }),
    /Verification: OK/,
  );
  const criteria = (await taactl('compliance', 'status', '--output', 'json')).out;
  t.regex(criteria, /time-stamped the checkpoint on/);
  t.regex(criteria, /has time-stamped no checkpoint within two days/);
});
