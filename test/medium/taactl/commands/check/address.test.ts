/** Tests `taactl check --evidence ADDRESS` with a web server that works correctly. */

import { execFile } from 'node:child_process';
import { createPublicKey } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY } from '#base/time/types.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { freePorts } from '#lab/ports.js';
import { runTaactl } from '../../../../../cmd/taactl/program.js';
import { nginxPath, startNginx } from '../../../../support/agent/nginx.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { newUnitKey, publishedSite, serveFolder } from '../../../../support/evidence/published-site.js';
import { makeToken } from '../../../../support/evidence/token-maker.js';
import { needs } from '../../../../support/needs.js';
import { proxyServer } from '../../../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../../../support/node/runtime/delivery/private-ca.js';
import { taactl } from '../../../../support/taactl/run.js';

const YES = { code: 0, answer: 'yes', next: 'none', err: '', failed: [] };
const withNginx = nginxPath === undefined ? needs('nginx', test.skip) : test;

test('an address and a fingerprint give a recorded token its Yes, and nothing else is fetched', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address, requests } = await serveFolder(t, site.www);
  t.deepEqual(await site.check(address), YES);
  t.deepEqual(requests.splice(0), [
    'evidence.index 200',
    'genesis 200',
    'tsa1.evidence 200',
    `${site.list} 200`,
  ]);

  t.deepEqual(await site.check(address), YES);
  t.deepEqual(requests, ['evidence.index 304', 'tsa1.evidence 304']);
});

withNginx('nginx serves a published folder as it is, and answers a repeated check with 304', async (t) => {
  const site = await publishedSite(t, { records: true });
  const directory = directoryFor(t);
  const [port] = await freePorts(1);
  const [header = ''] = /add_header [^`]+/.exec(readFileSync('docs/guides/audit/coverage.md', 'utf8')) ?? [];
  const server = `server { listen 127.0.0.1:${port}; access_log access.log short; root ${site.root}; ${header} }`;
  const nginx = await startNginx(
    directory,
    `log_format short '$uri $status'; gzip on; gzip_types *; ${server}`,
  );
  t.teardown(() => nginx.kill());
  const address = `http://127.0.0.1:${port}/evidence/`;
  t.deepEqual(await site.check(address), YES);
  t.deepEqual(await site.check(address), YES);
  site.addDoubt();
  await site.publish();
  t.like(await site.check(address), { code: 6, answer: 'inDoubt', failed: [] });
  const log = readFileSync(join(directory, 'access.log'), 'utf8').split('\n');
  t.deepEqual(log.slice(4, 6), ['/evidence/evidence.index 304', '/evidence/tsa1.evidence 304']);
  const { headers } = await fetch(`${address}tsa1.evidence`, { method: 'HEAD' });
  t.is(headers.get('cache-control'), 'no-cache', "the guide's line sets the header");

  t.like(await site.check(`${address}mistyped/`), {
    code: 6,
    next: 'fetchEvidence',
    failed: ['evidence.index'],
  });
});

test('the TAA is named by either hash or by its genesis, and the folder by any address in it', async (t) => {
  const site = await publishedSite(t);
  const { address, requests } = await serveFolder(t, site.www);
  const genesis = ['--genesis', join(site.www, 'genesis')];
  for (const typed of [address.slice(0, -1), `${address}check.html#ja`, `${address}tsa1.evidence`])
    t.is((await site.run([site.invoice, '--evidence', typed, ...genesis, '--final'])).code, 0, typed);
  t.false(requests.some((request) => request.startsWith('genesis')));
  const fileHash = hexOf(sha256(site.read('genesis')));
  t.is((await site.run([site.invoice, '--evidence', address, '--genesis-hash', fileHash])).code, 0);
});

test('a check connects to no address before it knows whom to trust, and to none with a password', async (t) => {
  const site = await publishedSite(t);
  const { address, requests } = await serveFolder(t, site.www);
  const unnamed = await site.run([site.invoices, '--evidence', address]);
  t.is(unnamed.code, 2);
  t.regex(unnamed.err, /give --genesis-hash/);
  const withPassword = address.replace('//', '//me:secret@');
  const refused = await site.run([
    site.invoices,
    '--evidence',
    withPassword,
    '--genesis-hash',
    site.fingerprint,
  ]);
  t.is(refused.code, 2);
  t.notRegex(refused.err, /secret/);
  t.deepEqual(requests, []);
});

test('an address without its scheme gets a message that names the scheme', async (t) => {
  const site = await publishedSite(t);
  const ran = await site.run([
    site.invoices,
    '--evidence',
    'taa.example.jp/evidence/',
    '--genesis-hash',
    site.fingerprint,
  ]);
  t.is(ran.code, 2);
  t.regex(ran.err, /beginning\s+with\s+https:\/\//);
});

test('a check without an address neither connects nor reads the cache', async (t) => {
  const site = await publishedSite(t);
  const { address, requests } = await serveFolder(t, site.www);
  await site.check(address);
  requests.length = 0;
  const { json } = await site.run([site.invoices, '--genesis', join(site.www, 'genesis'), '-o', 'json']);
  t.like(json(), { documents: [{ answer: 'noEvidence' }] });
  t.deepEqual(requests, []);
});

test('the folder of a TAA that the reader has not named is refused with its fingerprint', async (t) => {
  const site = await publishedSite(t);
  const stranger = await publishedSite(t);
  const { address } = await serveFolder(t, stranger.www);
  for (const naming of [
    ['--genesis-hash', site.fingerprint],
    ['--genesis', join(site.www, 'genesis')],
  ]) {
    const { code, err } = await site.run([stranger.invoices, '--evidence', address, ...naming]);
    t.is(code, 4);
    t.true(err.includes(stranger.fingerprint), err);
  }
});

test('the published doubt counts against a proof that says Yes', async (t) => {
  const site = await publishedSite(t);
  const { address } = await serveFolder(t, site.www);
  await site.saveProof();
  t.deepEqual(await site.check(address), YES);
  site.addDoubt();
  await site.publish();
  t.is((await site.run([site.invoices, '--genesis', join(site.www, 'genesis')])).code, 0);
  t.like(await site.check(address), { code: 6, answer: 'inDoubt' });
});

test('the evidence of every device that shares the unit is fetched', async (t) => {
  const site = await publishedSite(t, { hasStandby: true });
  const { address, requests } = await serveFolder(t, site.www);
  t.deepEqual(await site.check(address), YES);
  t.deepEqual(requests.slice(2), ['standby.evidence 200', 'tsa1.evidence 200']);
});

test('the objection at the address of one TAA counts against the Yes of another', async (t) => {
  const key = newUnitKey();
  const sites = [await publishedSite(t, { key }), await publishedSite(t, { key })] as const;
  const [first, second] = sites;
  const flags = [first.invoices, '-o', 'json'];
  for (const { www, fingerprint } of sites)
    flags.push('--evidence', (await serveFolder(t, www)).address, '--genesis-hash', fingerprint);
  t.like((await first.run(flags)).json(), { result: 'yes', rows: [{ otherTaas: [{ answer: 'yes' }] }] });
  second.addDoubt();
  await second.publish();
  t.like((await first.run(flags)).json(), {
    documents: [{ answer: 'inDoubt', taa: { hash: second.fingerprint } }],
  });
});

test('a token that is forged in the name of a published unit is Altered, and a foreign one fetches nothing', async (t) => {
  const site = await publishedSite(t);
  const { address, requests } = await serveFolder(t, site.www);
  const stampAs = (serial: number): void => {
    const options = {
      certificate: { serial },
      withoutCertificate: true,
      digest: sha256(readFileSync(site.invoice)),
    };
    writeFileSync(`${site.invoice}.tsr`, makeToken(newUnitKey(), options));
  };
  stampAs(99);
  t.like(await site.check(address), { code: 6, answer: 'noEvidence', next: 'askForProof' });
  t.deepEqual(requests, ['evidence.index 200', 'genesis 200']);
  stampAs(21);
  t.like(await site.check(address), { code: 4, answer: 'altered' });
});

test('fetched evidence ages like any other', async (t) => {
  const site = await publishedSite(t);
  const { address } = await serveFolder(t, site.www);
  t.like(await site.check(address, 8n * DAY), {
    code: 6,
    answer: 'provisional',
    next: 'fetchEvidence',
    failed: [],
  });
});

for (const status of [403, 404])
  test(`a list for which the server answers ${status} is not published yet, and is no failure`, async (t) => {
    const site = await publishedSite(t, { records: true });
    const { address, faults } = await serveFolder(t, site.www);
    faults.set(site.list, (response) => response.writeHead(status).end());
    t.deepEqual(await site.check(address), {
      code: 6,
      answer: 'notShown',
      next: 'fetchLists',
      err: '',
      failed: [],
    });
    faults.clear();
    t.deepEqual(await site.check(address), YES);
  });

test('nobody is sent for a missing list if no record could lift the doubt', async (t) => {
  const site = await publishedSite(t, { records: true });
  site.addDoubt();
  await site.publish();
  const { address, faults } = await serveFolder(t, site.www);
  faults.set(site.list, (response) => response.writeHead(403).end());
  const withoutList = await site.check(address);
  t.like(withoutList, { answer: 'inDoubt', next: 'askSender' });
  const { out } = await site.run([site.invoices, '--evidence', address, '--genesis-hash', site.fingerprint]);
  t.notRegex(out, /\blists?\b/);
  faults.clear();
  t.deepEqual(await site.check(address), withoutList);
});

test('a missing list is asked for if its record could lift the doubt of a theft', async (t) => {
  const key = newUnitKey();
  const site = await publishedSite(t, { records: true, key });
  const { tsa } = site.scene;
  const spki = new Uint8Array(createPublicKey(key).export({ type: 'spki', format: 'der' }));
  const uses = { units: [tsa.device], node: null, retired: null };
  tsa.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  await site.publish();
  const { address, faults } = await serveFolder(t, site.www);
  faults.set(site.list, (response) => response.writeHead(403).end());
  t.like(await site.check(address), { answer: 'inDoubt', next: 'fetchLists' });
  faults.clear();
  t.like(await site.check(address), { answer: 'yes' });
});

test('a cached list that lacks the token is asked for again', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address, requests } = await serveFolder(t, site.www);
  const stripped = { ...decodeTokenListsFile(site.read(site.list)), records: [] };
  writeFileSync(join(site.www, site.list), encodeTokenListsFile(stripped));
  t.like(await site.check(address), { answer: 'notShown' });
  t.like(await site.check(address), { answer: 'notShown' });
  t.is(requests.at(-1), `${site.list} 304`);
  await site.publish();
  t.deepEqual(await site.check(address), YES);
});

test('a proof that is saved from an address gives the Yes offline', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address } = await serveFolder(t, site.www);
  const saved = await site.run([
    site.invoice,
    '--evidence',
    address,
    '--genesis-hash',
    site.fingerprint,
    '--save-proof',
  ]);
  t.is(saved.code, 0, saved.out);
  t.is((await site.run([site.invoice, '--genesis', join(site.www, 'genesis'), '--final'])).code, 0);
});

test('damaged files in the cache are fetched again', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address } = await serveFolder(t, site.www);
  await site.check(address);
  for (const entry of readdirSync(join(site.root, 'cache'), { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0, bytes.length >> 2, bytes.length >> 1));
  }
  t.deepEqual(await site.check(address), YES);
});

test('checks that share a cache all get their answers, and leave one doubts file', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address, stop } = await serveFolder(t, site.www);
  const together = () => Promise.all([1, 2, 3, 4].map(() => site.check(address)));
  for (const result of await together()) t.deepEqual(result, YES);
  site.addDoubt();
  await site.publish();
  for (const result of await together()) t.like(result, { answer: 'inDoubt', err: '' });
  t.is(readdirSync(join(site.cache, 'doubts')).length, 1);
  stop();
  t.like(await site.check(address), { answer: 'inDoubt' });
});

test('a cache that cannot be written costs a warning, and no answer', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address } = await serveFolder(t, site.www);
  writeFileSync(join(site.root, 'cache'), 'a file in the place of the folder');
  const result = await site.check(address);
  t.like(result, { code: 0, answer: 'yes' });
  t.regex(result.err, /^taactl: the fetched files are not kept .*XDG_CACHE_HOME/);
  rmSync(join(site.root, 'cache'));
  t.like(await site.check(address, 0n, { XDG_CACHE_HOME: '' }), { code: 0, answer: 'yes' });
});

test('a terminal sees which file is being fetched', async (t) => {
  const site = await publishedSite(t);
  const { address } = await serveFolder(t, site.www);
  const flags = ['check', site.invoice, '--evidence', address, '--genesis-hash', site.fingerprint];
  const { err } = await taactl(flags, {}, undefined, (options, context) =>
    runTaactl(options, { ...context, stdout: { ...context.stdout, isTTY: true } }),
  );
  t.true(err.startsWith(`taactl: fetching ${address}evidence.index\n`), err);
});

test('HTTPS_PROXY carries the requests unless NO_PROXY names the server, whose certificate must verify', async (t) => {
  const site = await publishedSite(t);
  const ca = privateCa(directoryFor(t));
  const { address, requests } = await serveFolder(t, site.www, ca.issue());
  const proxy = await proxyServer(t);
  const untrusted = await site.check(address, 0n, { HTTPS_PROXY: proxy.origin });
  t.like(untrusted, { code: 6, next: 'fetchEvidence' });
  t.regex(untrusted.err, /name that CA in NODE_EXTRA_CA_CERTS/);
  t.deepEqual(requests, []);

  // Node reads that variable only at its start.
  const flags = [
    'check',
    site.invoice,
    '--evidence',
    address,
    '--genesis-hash',
    site.fingerprint,
    '-o',
    'json',
  ];
  const failuresWith = async (variables: Record<string, string>): Promise<unknown> => {
    const env = {
      HOME: directoryFor(t),
      NODE_EXTRA_CA_CERTS: ca.file,
      HTTPS_PROXY: proxy.origin,
      ...variables,
    };
    const { promise, resolve } = Promise.withResolvers<string>();
    execFile(process.execPath, ['dist/cmd/taactl.js', ...flags], { env }, (_error, stdout) =>
      resolve(stdout),
    );
    return (JSON.parse(await promise) as { fetchFailures: unknown }).fetchFailures;
  };
  proxy.tunnels.length = 0;
  t.deepEqual(await failuresWith({ NO_PROXY: '127.0.0.0/8' }), []);
  t.is(proxy.tunnels.length, 0);
  t.deepEqual(await failuresWith({}), []);
  t.is(proxy.tunnels.length, 1, 'three files share one connection');
});

test('no hourly list is fetched for a document outside the period, and a forged stamp there is still Altered', async (t) => {
  const site = await publishedSite(t, { records: true });
  const server = await serveFolder(t, site.www);
  const source = ['--evidence', server.address, '--genesis-hash', site.fingerprint];
  const flags = [site.invoices, ...source, '--until', '2020-01-01', '-o', 'json'];
  t.like((await site.run(flags)).json(), { documents: [], hidden: { documents: 1 } });
  t.deepEqual(server.requests, ['evidence.index 200', 'genesis 200', 'tsa1.evidence 200']);

  const forged = Buffer.from(site.scene.token);
  forged.writeUInt8(forged.readUInt8(forged.length - 1) ^ 1, forged.length - 1);
  writeFileSync(`${site.invoice}.tsr`, forged);
  t.like((await site.run(flags)).json(), { documents: [{ answer: 'altered' }] });
});

test('a cache among the documents is skipped', async (t) => {
  const site = await publishedSite(t, { records: true });
  const { address } = await serveFolder(t, site.www);
  const inside = { XDG_CACHE_HOME: join(site.invoices, '.cache') };
  for (const run of ['first', 'second']) t.deepEqual(await site.check(address, 0n, inside), YES, run);
});

test('a check removes what a killed check has left in the cache, once that is a day old', async (t) => {
  const site = await publishedSite(t);
  const { address } = await serveFolder(t, site.www);
  await site.check(address);
  const unfinished = join(site.cache, '..', 'unfinished');
  for (const [name, hours] of Object.entries({ abandoned: 48, inUse: 12 })) {
    const written = new Date(Date.now() - hours * 3_600_000);
    writeFileSync(join(unfinished, name), '');
    utimesSync(join(unfinished, name), written, written);
  }
  await site.check(address);
  t.deepEqual(readdirSync(unfinished), ['inUse']);
});

test('a copy of the published folder gives the Yes, also if it lies among the documents', async (t) => {
  const site = await publishedSite(t, { records: true });
  const fromCopy = ['--evidence', site.www, '--genesis-hash', site.fingerprint, '--final'];
  for (const documents of [site.invoices, site.root]) {
    const { code, out, err } = await site.run([documents, ...fromCopy]);
    t.is(code, 0, out + err);
  }
  const unnamed = await site.run([site.invoices, '--evidence', site.www]);
  t.is(unnamed.code, 2, 'the genesis in the copy does not count by itself');
  const empty = await site.run([
    site.invoice,
    '--evidence',
    site.invoices,
    '--genesis',
    join(site.www, 'genesis'),
  ]);
  t.is(empty.code, 2);
  t.regex(empty.err, /holds no file named/);
});
