/**
 * Tests that the tokens which a TSA issues despite a stop order are In doubt a month later, by every way of verifying. The TSA is
 * `openssl ts`, is audited by token, and is stopped because its clock falls behind. Meanwhile another TSA rate-limits the nodes' requests.
 */

import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { createConsoleTerminal } from '../../../cmd/shared/console-terminal.js';
import { sha256 } from '#base/crypto.js';
import { tsasPage } from '#console/routes/tsas.js';
import { startConsole } from '#console/server.js';
import { TOKEN_HEADER } from '#console/view/api.js';
import { readSpool } from '#node/runtime/spool-file.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { DAY } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { taactl } from '../../support/taactl/run.js';
import { makeUnit, replyWithClock } from '../../support/tsa/real-tsas.js';
import { libfaketime } from '../../support/years/production-cluster.js';

const step =
  hasOpenssl && libfaketime !== undefined ? test.serial : needs('OpenSSL and libfaketime', test.serial.skip);
const TIMEOUT_MS = 600_000;
const base = mkdtempSync(join(tmpdir(), 'taa-stopped-tsa-'));
const options = { directory: join(base, 'cluster'), policy: new Map() };
const stamps: { file: string; at: string; answer: string }[] = [];
let cluster: LabCluster;
let behindS = 0;
let refusals = 0;

const reply = (query: Uint8Array, clock = `-${behindS}`): Promise<Buffer> =>
  replyWithClock({ directory: join(base, 'behind') }, query, libfaketime, clock);

const server = createServer((request, response) => {
  if (request.url === '/limited') response.writeHead(429, { 'Retry-After': '3000' }).end(String(++refusals));
  else
    void buffer(request)
      .then(reply)
      .then(
        (body) => response.end(body),
        () => response.writeHead(500).end(),
      );
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  server.close().closeAllConnections();
  rmSync(base, { recursive: true, force: true });
});

async function operator(...args: string[]): Promise<string> {
  const { code, out, err } = await commandLine(cluster)(...args);
  if (code !== 0) throw new Error(out + err);
  return out;
}

async function stamp(name: string, at: string): Promise<string> {
  const file = join(base, name);
  writeFileSync(file, name);
  const query = encodeTimeStampRequest({
    digest: sha256(Buffer.from(name)),
    nonce: 1n,
    wantsCertificate: true,
  });
  writeFileSync(`${file}.tsr`, await reply(query, at.slice(0, 19).replace('T', ' ')));
  return file;
}

async function passes(count: number): Promise<void> {
  const seen = new Set<string>();
  await until('passed audits', async () => {
    const { clients } = (await cluster.operator.call('ListClients', {})).value;
    return seen.add(clients.map(({ certifiedSequence }) => certifiedSequence).join()).size > count;
  });
}

const answerIn = (json: string): string | undefined => /"answer": ?"(\w+)"/.exec(json)?.[1];

/** It tries again if a busy machine has left the audits too far apart. */
async function stampBetweenPasses(name: string): Promise<{ file: string; at: string }> {
  for (;;) {
    await passes(1);
    await sleep(1_000);
    const at = new Date().toISOString();
    const file = await stamp(name, at);
    await passes(2);
    const { out } = await commandLine(cluster)('check', file, `${file}.tsr`, '-o', 'json');
    if (answerIn(out) === 'provisional') return { file, at };
  }
}

step(
  'a stopped TSA with a wrong clock has a doubt without an end, and the operator is told so',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cluster = await LabCluster.start({ ...options, sites: ['tokyo', 'osaka'] });
    for (const name of ['behind', 'limited']) {
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`;
      const { certificate } = makeUnit(join(base, name), name, 'ec');
      await operator(
        ...`client register --url ${url} --name ${name} --subscriber ${name} --interval 5s --max-delay 2s --unit`.split(
          ' ',
        ),
        certificate,
      );
    }
    await operator('coverage', 'enable', 'behind', '--reason', 'test');
    stamps.push({ ...(await stampBetweenPasses('genuine.txt')), answer: 'yesWithoutInterlock' });
    await sleep(45_000);
    const { at } = await stampBetweenPasses('later.txt');
    // In half a minute, long after its last audit, the clock will read that time again.
    behindS = Math.ceil((Date.now() - Date.parse(at)) / 1_000) + 30;
    await until('the doubt', async () => (await operator('doubt', 'list')).includes('wrongTime'));
    await operator('client', 'stop', 'behind', '--reason', 'its clock is wrong');
    await until('that time', () => Date.now() - 1_000 * behindS >= Date.parse(at));
    stamps.push({ file: await stamp('backdated.txt', at), at, answer: 'inDoubt' });
    t.regex(
      await operator('doubt', 'list'),
      /wrongTime +behind +\S+ +open +in force.*Doubts without an end: 1/s,
    );
    t.regex((await commandLine(cluster)('status')).out, /Doubts without an end: 1/);
  },
);

step('all sites leave a TSA alone for as long as it has asked, and name the cause', async (t) => {
  t.true(refusals >= 1 && refusals <= cluster.names.length, `${refusals} requests`);
  t.regex(await operator('client', 'list', '-o', 'json'), /too many requests, retry after 3000 s/);
  t.regex(cluster.names.map((name) => readFileSync(cluster.logFile(name))).join(), /limits its requests/);
});

step(
  'taactl check doubts the token of the stopped TSA, with the cluster and with the evidence file',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    // The TSA is switched off. Otherwise it would be sampled again, and be found 40 days behind.
    server.close().closeAllConnections();
    // A failure that still waits in a spool would propose a second doubt after the pause.
    const spoolOf = (name: string) => join(cluster.dataDirectory(name), 'spool', 'records');
    await until(
      'the last failure to be on record',
      async () =>
        (await operator('client', 'list', '-o', 'json')).includes('TSA_UNREACHABLE') &&
        cluster.names
          .map(spoolOf)
          .filter(existsSync)
          .every((file) => readSpool(readFileSync(file)).items.length === 0),
    );
    await cluster.close();
    // Also from the first of a month, this passes the 20th of the next, when the reports are due.
    cluster = await LabCluster.start({ ...options, ahead: 52n * DAY });
    const site = join(base, 'site');
    await until(
      'the statements',
      async () => !/"days": ?0\b/.test(await operator('coverage', 'publish', '--out', site, '-o', 'json')),
    );
    const offline = ['--evidence', join(site, 'behind.evidence'), '--genesis', cluster.files.genesisFile];
    for (const { file, answer } of stamps) {
      const check = ['check', file, `${file}.tsr`, '-o', 'json'];
      for (const { out, err } of [await commandLine(cluster)(...check), await taactl([...check, ...offline])])
        t.is(answerIn(out), answer, out + err);
    }
  },
);

step('the console doubts the time that the stopped TSA wrote', async (t) => {
  const { administrator: person, plan, genesis } = cluster.files;
  const identity = { clusterId: plan.clusterId, role: 'admin', name: person.name } as const;
  const connected = {
    connection: cluster.operator,
    credentials: { identity, person, tls: person.tls, isKeyEncrypted: false },
  };
  const terminal = createConsoleTerminal(new PassThrough(), { write: () => true });
  const running = await startConsole({ connected, terminal, pages: [tsasPage(genesis)], port: 0 });
  t.teardown(() => running.close().finally(() => terminal.close()));
  const { origin, hash } = new URL(running.address);
  const headers = { origin, [TOKEN_HEADER]: hash.slice('#token='.length) };
  const { clients } = (await cluster.operator.call('ListClients', {})).value;
  const device = clients.find(({ subscriber }) => subscriber === 'behind')?.device;
  for (const { at, answer } of stamps) {
    const body = JSON.stringify({ device, at });
    const text = await (await fetch(`${origin}/api/tsas/evidence`, { method: 'POST', headers, body })).text();
    t.is(answerIn(text), answer, text);
    t.notRegex(text, /2116-/);
  }
});

step('the monthly report shows the doubt without an end, and an order ends it', async (t) => {
  t.timeout(TIMEOUT_MS);
  const file = join(base, 'report.html');
  const get = `report get behind ${stamps.at(-1)?.at.slice(0, 7)} --format html --language en --out`.split(
    ' ',
  );
  await until('the report', async () => (await operator(...get, file)) !== '');
  const text = readFileSync(file, 'utf8').replace(/<[^>]+>/g, ' ');
  t.regex(text, /wrote wrong times/);
  t.notRegex(text, /2116-|Time anomalies\W+none/i);
  const [, id = ''] = /(\d+) +wrongTime/.exec(await operator('doubt', 'list')) ?? [];
  t.regex(await operator('doubt', 'show', id), /measured error +between -\d+\.\d s and -\d+\.\d s/);
  const ending = ['--until', new Date().toISOString(), '--reason', 'switched off'];
  t.regex(await operator('doubt', 'correct', id, ...ending), /period +since \S+ until 20/);
  t.notRegex(await operator('doubt', 'list'), /without an end/);
  await operator('audit', 'verify');
});
