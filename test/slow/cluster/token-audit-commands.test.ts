/** An operator has a real cluster audit a TSA that asks for a password, changes its URL and its budget, and verifies the log. */

import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { readWall } from '../../../src/clock/monotonic.js';
import { LabCluster } from '../../../src/lab/lab-cluster.js';
import { LAB_POLICY } from '../../../src/lab/laboratory.js';
import { timeStampListener } from '../../../src/lab/rfc3161/server.js';
import { createUnit } from '../../../src/lab/rfc3161/unit.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { wholeLog } from '../../support/cluster/one-node.js';
import { until } from '../../support/cluster/until.js';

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

async function device() {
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
  await until('a refusal', async () => (await device()).tokenAudit?.lastReason === 'TSA_ACCESS_DENIED');
  t.is((await device()).tokenAudit?.lastDetail, 'HTTP 401');
  t.is((await taactl('client', 'set-url', 'appliance', url)).code, 0);
  await until('a certificate of at most 100 ms', async () => {
    const { certifiedSequence, lastSequence, lastLowNs, lastHighNs } = await device();
    const [low, high] = [Number(lastLowNs), Number(lastHighNs)];
    return certifiedSequence === lastSequence && low < 0 && high > 0 && high - low <= 100e6;
  });
  const output = cluster.names.map((name) => readFileSync(cluster.logFile(name)));
  t.true(output.some((text) => text.includes('TSA_ACCESS_DENIED')));
  for (const bytes of [...output, ...(await wholeLog(cluster, cluster.names[0] ?? ''))])
    t.false(Buffer.from(bytes).includes(PASSWORD));
});

test.serial(
  'budget and delay limit are changed for the cluster and for one device, and the log verifies',
  async (t) => {
    t.timeout(300_000);
    const file = join(directory, 'policy.yaml');
    writeFileSync(file, 'tokenAudit: { maxTokens: 6, maxDelay: 600ms }\n');
    t.is((await taactl('policy', 'change', file, '--based-on', '1')).code, 0);
    t.regex((await taactl('policy', 'show')).out, /audits by token +at most 6 tokens, maximum delay 600/);
    t.like(await device(), {
      tokenAudit: { maxTokens: 6 },
      policy: { maxDelayNs: '600000000', leaseNs: '0' },
    });
    const changed = await taactl(
      'client',
      'set-policy',
      'appliance',
      '--max-tokens',
      '4',
      '--interval',
      '1h',
    );
    t.is(changed.code, 0, changed.err);
    t.like(await device(), { tokenAudit: { maxTokens: 4 } });
    const verified = await taactl('audit', 'verify');
    t.is(verified.code, 0, verified.out + verified.err);
  },
);
