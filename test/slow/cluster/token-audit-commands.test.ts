/**
 * Tests the commands for audits by token in a real cluster. An operator registers a TSA that asks for a password, changes the TSA's URL and
 * the number of tokens for each audit, and has the log anchored. An auditor verifies the log and the evidence of a moment.
 */

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { readWall } from '#clock/monotonic.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { startTimeStampServer, timeStampListener } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { wholeLog } from '../../support/cluster/one-node.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const PASSWORD = 'only-in-the-files-of-the-nodes';
const AUTHORIZATION = `Basic ${Buffer.from(`taa:${PASSWORD}`).toString('base64')}`;

const unit = createUnit('Appliance');
const answer = timeStampListener(() => ({ unit, now: readWall, offsetNs: 0n, wholeSeconds: true }));
const server = createServer((request, response) => {
  if (request.headers.authorization === AUTHORIZATION) answer(request, response);
  else response.writeHead(401).end();
});

let directory: string;
let cluster: LabCluster;
let url: string;
/** A moment between two passes. */
let moment: string;

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'taa-token-commands-'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tsa`;
  writeFileSync(join(directory, 'unit.cer'), unit.certificate);
  writeFileSync(join(directory, 'account'), `taa\n${PASSWORD}\n`);
  cluster = await LabCluster.prepare({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
  const access = JSON.stringify([{ url, accountFile: join(directory, 'account') }]);
  for (const file of cluster.files.configurations.values()) appendFileSync(file, `\ntsaAccess: ${access}\n`);
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
});

test.after.always(async () => {
  await cluster.close();
  server.close().closeAllConnections();
  rmSync(directory, { recursive: true, force: true });
});

const taactl = (...args: string[]) => commandLine(cluster)(...args);

const register = (at: string, ...more: string[]) =>
  taactl('client', 'register', '--url', at, '--name', 'appliance', '--subscriber', 's-1', ...more);

function file(name: string, contents: string): string {
  writeFileSync(join(directory, name), contents);
  return join(directory, name);
}

async function device() {
  // The node that answered last may not have applied the last order yet.
  const [client] = (await cluster.operator.call('ListClients', {})).value.clients;
  if (client === undefined) throw new Error('no device is registered');
  return client;
}

test.serial(
  'a registration with a password in its URL, or without a unit, is refused before it is signed',
  async (t) => {
    const withPassword = await register(url.replace('//', `//taa:${PASSWORD}@`));
    t.regex(withPassword.err, /must not contain a name or password/);
    t.notRegex(withPassword.err, new RegExp(PASSWORD));
    t.regex((await register(url)).err, /give --unit FILE/);
    t.regex((await register(url, '--max-tokens', '17')).err, /from 1 to 16/);
    t.deepEqual((await cluster.operator.call('ListClients', {})).value.clients, []);
  },
);

test.serial('the password is sent only once the registered URL is the configured one', async (t) => {
  t.timeout(300_000);
  const registered = await register(`${url}/old`, '--unit', join(directory, 'unit.cer'), '--interval', '3s');
  t.is(registered.code, 0, registered.err);
  t.log(registered.out);
  let detail = '';
  await until('a refusal', async () => {
    const { tokenAudit } = await device();
    detail = tokenAudit?.lastDetail ?? '';
    return tokenAudit?.lastReason === 'TSA_ACCESS_DENIED';
  });
  t.is(detail, 'HTTP 401');
  t.is((await taactl('client', 'set-url', 'appliance', url)).code, 0);
  await until('a certificate of at most 100 ms', async () => {
    const { certifiedSequence, lastSequence, lastLowNs, lastHighNs } = await device();
    const low = Number(lastLowNs);
    const high = Number(lastHighNs);
    return certifiedSequence === lastSequence && low < 0 && high > 0 && high - low <= 100e6;
  });
  moment = new Date().toISOString();
  const passed = Number((await device()).lastSequence);
  await until('a pass after the moment', async () => Number((await device()).certifiedSequence) > passed + 1);
  const output = cluster.names.map((name) => readFileSync(cluster.logFile(name)));
  t.true(output.some((text) => text.includes('TSA_ACCESS_DENIED')));
  for (const bytes of [...output, ...(await wholeLog(cluster, cluster.names[0] ?? ''))])
    t.false(Buffer.from(bytes).includes(PASSWORD));
});

test.serial('budget and delay limit are changed for the cluster and for one device', async (t) => {
  t.timeout(300_000);
  const policy = file('policy.yaml', 'tokenAudit: { maxTokens: 6, maxDelay: 600ms }\n');
  t.is((await taactl('policy', 'change', policy, '--based-on', '1')).code, 0);
  t.regex((await taactl('policy', 'show')).out, /audits by token +at most 6 tokens, maximum delay 600/);
  t.like(await device(), {
    tokenAudit: { maxTokens: 6 },
    policy: { maxDelayNs: 600_000_000n, leaseNs: 0n },
  });
  const changed = await taactl('client', 'set-policy', 'appliance', '--max-tokens', '4', '--interval', '1h');
  t.is(changed.code, 0, changed.err);
  t.like(await device(), { tokenAudit: { maxTokens: 4 } });
});

test.serial(
  'the log is anchored although one service fails, and every answer names the anchor',
  async (t) => {
    t.timeout(300_000);
    const outside = await startTimeStampServer();
    t.teardown(() => outside.close());
    const change = (text: string) => taactl('policy', 'change', file('policy.yaml', text), '--based-on', '2');
    t.regex((await change(`anchors: ${outside.url}`)).err, /anchors is a list of URLs/);
    t.regex((await change('anchors: [ftp://127.0.0.1/]')).err, /write a URL such as/);
    const changed = await change(`anchors: ["${url}/denied", "${outside.url}"]`);
    t.is(changed.code, 0, changed.err);
    t.true((await taactl('policy', 'show')).out.includes(outside.url));
    const log = openLog(cluster.operator);
    await until('an anchor', async () => {
      const query = { filter: { type: 'anchor' }, start: 0, end: await log.size(), limit: 1, newest: false };
      return (await findRecords(log, query)).length > 0;
    });
    const state = ['--state', join(directory, 'verified.state')];
    t.regex((await taactl('audit', 'verify', ...state)).out, /anchors +1, not verified/);

    const roots = ['--tsa-roots', file('roots.pem', new X509Certificate(outside.unit.root).toString())];
    // This run does not read the anchor's record again in its pass over the log.
    const verified = await taactl('audit', 'verify', ...roots, ...state);
    t.is(verified.code, 0, verified.out + verified.err);
    t.regex(verified.out, /leaves 0–\d+ existed at .*, says "Laboratory TSA" \(leaf \d+\)\n/);
    t.is((await taactl('archive', 'export', join(directory, 'archive'))).code, 0);
    const asked = ['--at', moment, ...roots];
    const out = join(directory, 'moment');
    for (const command of [
      ['get', 'appliance', '--out', out],
      ['verify', `${out}.bracket`],
      ['get', 'appliance', '--out', `${out}-archived`, '--data-dir', join(directory, 'archive')],
    ]) {
      const answer = await taactl('cert', ...command, ...asked);
      t.regex(answer.out + answer.err, /^anchor +The log held audits .* says "Laboratory TSA"\.$/m);
    }
    const criteria = (await taactl('compliance', 'status', '--output', 'json')).out;
    t.regex(criteria, /time-stamped the checkpoint on/);
    t.regex(criteria, /has time-stamped no checkpoint within two days/);
  },
);

(hasOpenssl ? test.serial : needs('openssl', test.serial.skip))(
  'openssl verifies the anchor in the archive',
  (t) => {
    const cwd = join(directory, 'archive', 'anchors');
    const [note = '', token = ''] = readdirSync(cwd).sort();
    const check = ['ts', '-verify', '-token_in', '-in', token, '-data', note, '-CAfile', '../../roots.pem'];
    t.regex(execFileSync('openssl', check, { cwd, encoding: 'utf8', stdio: 'pipe' }), /Verification: OK/);
  },
);
