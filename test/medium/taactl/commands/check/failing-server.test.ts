/** Tests `taactl check --evidence ADDRESS` with a web server that fails, hangs, lies, redirects, cuts files off or serves old ones. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import test from 'ava';
import { DAY, HOUR } from '#base/time/types.js';
import { encodeIndex, readIndex, type EvidenceIndex } from '#evidence/published/index-file.js';
import { MAX_INDEX_BYTES } from '#evidence/published/names.js';
import { publishedSite, serveFolder, type Fault } from '../../../../support/evidence/published-site.js';
import { sampled } from '../../../../support/runs.js';

const UNFETCHED = { code: 6, next: 'fetchEvidence' };

const serving =
  (bytes: Uint8Array): Fault =>
  (response) =>
    response.end(bytes);

const faults: Record<string, readonly [Fault, RegExp]> = {
  'answers 500': [(response) => response.writeHead(500).end(), /HTTP 500/],
  'resets the connection': [(response) => response.socket?.resetAndDestroy(), /ECONNRESET|socket hang up/],
  'answers with a web page': [
    serving(Buffer.from('<h1>Maintenance</h1>')),
    /a web page came in place of the file/,
  ],
  'compresses the file': [
    (response, file) => response.writeHead(200, { 'content-encoding': 'br' }).end(brotliCompressSync(file)),
    /sends the file compressed: br; tell the TAA/,
  ],
  'serves a file that was stored compressed': [
    (response, file) => response.end(gzipSync(file)),
    /compressed: gzip/,
  ],
  'cuts the file off': [
    (response, file) => {
      response.writeHead(200, { 'content-length': file.length });
      response.write(file.subarray(0, 100), () => response.destroy());
    },
    /aborted/,
  ],
  'serves half a file as a whole one': [
    (response, file) => response.end(file.subarray(0, 100)),
    /incomplete/,
  ],
  redirects: [
    (response) => response.writeHead(302, { location: '/evidence/elsewhere' }).end(),
    /names another address.*leads to \/evidence\/elsewhere/,
  ],
};

for (const [turn, [what, [fault, cause]]] of Object.entries(faults).entries())
  test(`a server that ${what} is named, and the cache answers if it can`, async (t) => {
    const site = await publishedSite(t, { records: true });
    const server = await serveFolder(t, site.www);
    for (const name of sampled(['evidence.index', 'genesis', 'tsa1.evidence', site.list], 2, turn)) {
      server.faults.clear();
      server.faults.set(name, fault);
      const result = await site.check(server.address);
      t.like(result, { ...UNFETCHED, failed: [name] });
      t.regex(result.err, name === 'genesis' ? /genesis could not be fetched/ : cause);
    }
    server.faults.clear();
    await site.check(server.address);
    server.faults.set('*', fault);
    const cached = await site.check(server.address, 6n * DAY);
    t.like(cached, { code: 0, answer: 'yes', next: 'none' });
    t.regex(cached.err, /could not be fetched[^]*in the cache/);
    t.like(await site.check(server.address, 8n * DAY), UNFETCHED);
    t.false(server.requests.some((request) => request.startsWith('elsewhere')));
  });

const stalls: Record<string, Fault> = {
  'stays silent': () => undefined,
  'sends a byte now and then': (response) => {
    const timer = setInterval(() => response.write('.'), 500);
    response.on('close', () => clearInterval(timer));
  },
};

for (const [what, stall] of Object.entries(stalls))
  test(`a check ends although the server ${what}`, async (t) => {
    t.timeout(120_000);
    const site = await publishedSite(t);
    const server = await serveFolder(t, site.www);
    await site.check(server.address);
    server.faults.set('evidence.index', stall);
    const result = await site.check(server.address);
    t.like(result, { code: 0, answer: 'yes' });
    t.regex(result.err, /next to nothing for 15 s/);
  });

test('a server that does not answer at all is asked only once', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  await site.check(server.address);
  server.requests.length = 0;
  server.faults.set('*', (response) => response.destroy());
  t.like(await site.check(server.address), { code: 0, failed: ['evidence.index', 'tsa1.evidence'] });
  t.deepEqual(server.requests, ['evidence.index fault']);
});

test('a file beyond its limit is not read to its end', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  server.faults.set('evidence.index', (response) => response.write(Buffer.alloc(MAX_INDEX_BYTES + 1)));
  const result = await site.check(server.address);
  t.like(result, UNFETCHED);
  t.regex(result.err, /larger than/);
});

test('a proof that says Yes does not give exit code 0 while the TAA cannot be heard', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  await site.saveProof();
  server.faults.set('tsa1.evidence', (response) => response.writeHead(404).end());
  t.like(await site.check(server.address), { ...UNFETCHED, answer: 'yes' });

  server.faults.clear();
  await site.check(server.address);
  server.stop();
  site.scene.idle(8);
  await site.saveProof();
  t.like(await site.check(server.address), { ...UNFETCHED, answer: 'yes' });
  const { out } = await site.run([
    site.invoices,
    '--evidence',
    server.address,
    '--genesis-hash',
    site.fingerprint,
  ]);
  t.regex(out, /evidence for 1 document could not be fetched/);
});

test('an old index that does not list the token does not stand in for the server', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  writeFileSync(join(site.www, 'evidence.index'), encodeIndex({ ...indexOf(site), tsas: [] }));
  await site.check(server.address);
  t.like(await site.check(server.address, 5n * DAY), { answer: 'noEvidence', next: 'askForProof' });
  server.stop();
  t.like(
    await site.check(server.address, 11n * DAY),
    { next: 'askForProof' },
    'the server confirmed it on day 5',
  );
  t.like(await site.check(server.address, 13n * DAY), UNFETCHED);
});

test('the report, the CSV file and the JSON all say that the TAA was not heard', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  await site.saveProof();
  const report = join(site.root, 'report.html');
  const csv = join(site.root, 'result.csv');
  const source = ['--evidence', server.address, '--genesis-hash', site.fingerprint];
  const flags = [site.invoices, ...source, '--report', report, '--csv-file', csv, '--language', 'en'];

  server.faults.set('tsa1.evidence', (response) => response.writeHead(500).end());
  t.like((await site.run([...flags, '-o', 'json'])).json(), {
    result: 'incomplete',
    documents: [{ answer: 'yes', reasonCodes: ['CLOCK_VOUCHED', 'YES_BASIS', 'EVIDENCE_NOT_FETCHED'] }],
  });
  t.regex(readFileSync(report, 'utf8'), /Not everything could be confirmed[^]*could not be fetched/);
  t.regex(readFileSync(csv, 'utf8'), /could not be fetched/);

  server.faults.clear();
  t.like((await site.run([...flags, '-o', 'json'])).json(), { result: 'yes' });
  for (const file of [report, csv]) t.notRegex(readFileSync(file, 'utf8'), /could not be fetched/);
});

test('an altered document is Altered without any server, and no proof is saved', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  server.stop();
  const named = ['--evidence', join(site.www, 'tsa1.evidence'), '--genesis-hash', site.fingerprint];
  const saving = await site.run([
    site.invoice,
    '--evidence',
    server.address,
    ...named,
    '--save-proof',
    '--details',
  ]);
  t.is(saving.code, 6, saving.err);
  t.deepEqual(readdirSync(site.invoices), ['invoice.txt', 'invoice.txt.tsr']);
  writeFileSync(site.invoice, 'Amount: 90000 yen\n');
  t.like(await site.check(server.address), { code: 4, answer: 'altered', next: 'askSender' });
});

const indexOf = (site: { read(name: string): Buffer }) =>
  readIndex(site.read('evidence.index')) as EvidenceIndex;

test('a server cannot take a doubt back', async (t) => {
  const site = await publishedSite(t);
  const stranger = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  const earlier = site.read('tsa1.evidence');
  await site.saveProof();
  site.addDoubt();
  await site.publish();
  t.like(await site.check(server.address), { answer: 'inDoubt' });
  const lies: Record<string, readonly [name: string, bytes: Uint8Array, failed: string[]]> = {
    'an earlier file': ['tsa1.evidence', earlier, ['tsa1.evidence']],
    'the file of another TSA': ['tsa1.evidence', site.read('other.evidence'), ['tsa1.evidence']],
    'the file of another TAA': ['tsa1.evidence', stranger.read('tsa1.evidence'), ['tsa1.evidence']],
    'the index of another TAA': ['evidence.index', stranger.read('evidence.index'), ['evidence.index']],
    'an index without the TSA': ['evidence.index', encodeIndex({ ...indexOf(site), tsas: [] }), []],
  };
  for (const [lie, [name, bytes, failed]] of Object.entries(lies)) {
    server.faults.clear();
    server.faults.set(name, serving(bytes));
    const result = await site.check(server.address);
    t.like(result, { code: 6, answer: 'inDoubt' }, lie);
    t.deepEqual(
      result.failed.filter((file) => file !== 'genesis'),
      failed,
      lie,
    );
  }
});

test('a doubt that a recovery has lost goes on counting for the reader who has seen it', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  const { tsa } = site.scene;
  const restore = tsa.backup();
  site.addDoubt();
  await site.publish();
  t.like(await site.check(server.address), { answer: 'inDoubt' });
  restore();
  tsa.recover(HOUR);
  await site.publish();
  for (const run of ['first', 'second'])
    t.like(await site.check(server.address), { answer: 'inDoubt', failed: [] }, run);
  const newReader = await site.check(server.address, 0n, { XDG_CACHE_HOME: join(site.root, 'new') });
  t.not(newReader.answer, 'inDoubt');
});

test('a name in the index leads to no request and no file outside the folder', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  const index = indexOf(site);
  for (const field of ['name', 'device']) {
    const tsas = index.tsas.map((tsa) => ({ ...tsa, [field]: '../outside' }));
    server.faults.set('evidence.index', serving(encodeIndex({ ...index, tsas })));
    t.like(await site.check(server.address), { ...UNFETCHED, failed: ['evidence.index'] });
  }
  t.deepEqual(server.requests, ['evidence.index fault', 'evidence.index fault']);
  t.deepEqual(readdirSync(site.root), ['evidence', 'invoices']);
});

test('a server whose dates were once ahead does not hide a doubt', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  server.faults.set('*', (response, file) => {
    const isAskedByDate = response.req.headers['if-modified-since'] !== undefined;
    response
      .writeHead(isAskedByDate ? 304 : 200, { 'last-modified': 'Fri, 01 Jan 2100 00:00:00 GMT' })
      .end(file);
  });
  t.like(await site.check(server.address), { code: 0 });
  site.addDoubt();
  await site.publish();
  t.like(await site.check(server.address), { answer: 'inDoubt' });
});

test('a warning names an index or evidence file that a cache has held for over an hour', async (t) => {
  const site = await publishedSite(t, { records: true });
  const server = await serveFolder(t, site.www);
  const cachedFor =
    (age: number): Fault =>
    (response, file) =>
      response
        .writeHead(response.req.headers['if-none-match'] ? 304 : 200, { age: String(age), etag: '"1"' })
        .end(file);
  server.faults.set('*', cachedFor(3_600));
  for (const name of ['genesis', site.list]) server.faults.set(name, cachedFor(1e7));
  t.like(await site.check(server.address), { code: 0, err: '' });
  server.faults.set('*', cachedFor(72_000));
  for (const XDG_CACHE_HOME of [join(site.root, 'cache'), join(site.root, 'new')]) {
    const { code, err } = await site.check(server.address, 0n, { XDG_CACHE_HOME });
    t.is(code, 0);
    for (const name of ['evidence.index', 'tsa1.evidence'])
      t.true(
        err.includes(
          `${server.address}${name}: a cache has given a copy that is 20.0 hours old (Age: 72000)`,
        ),
        err,
      );
  }
});

test('a firewall that begins to block is a failure, and not a list that is unpublished', async (t) => {
  const site = await publishedSite(t, { records: true });
  const server = await serveFolder(t, site.www);
  const block: Fault = (response) => {
    server.faults.set('*', block);
    response.writeHead(403).end('Request blocked');
  };
  server.faults.set(site.list, block);
  const result = await site.check(server.address);
  t.like(result, { ...UNFETCHED, failed: [site.list] });
  t.regex(result.err, /firewall refuses the request \(HTTP 403\).*administrator/);
});

test('a server that is busy for a moment costs no answer', async (t) => {
  const site = await publishedSite(t);
  const server = await serveFolder(t, site.www);
  server.faults.set('evidence.index', (response) => {
    server.faults.clear();
    response.writeHead(503, { 'retry-after': '1' }).end();
  });
  t.like(await site.check(server.address), { code: 0, err: '' });
});

test('a kept connection that the server has closed is no failure', async (t) => {
  const site = await publishedSite(t, { records: true });
  const server = await serveFolder(t, site.www);
  const used = new WeakSet<object>();
  server.faults.set('*', (response, file) => {
    const { socket } = response.req;
    if (used.has(socket)) socket.destroy();
    else response.end(file);
    used.add(socket);
  });
  t.like(await site.check(server.address), { code: 0, err: '' });
  t.is(server.requests.length, 7, 'each of the four files but the first was asked for twice');
});

test('the holder learns of a list that the server lacks, and of evidence that is no longer renewed', async (t) => {
  const site = await publishedSite(t, { records: true });
  const server = await serveFolder(t, site.www);
  const flags = [site.invoices, '--evidence', server.address, '--genesis-hash', site.fingerprint];
  server.faults.set(site.list, (response) => response.writeHead(404).end());
  const summary = (await site.run(flags)).out.replaceAll(/\s+/g, ' ');
  t.true(
    summary.includes(`The server ${server.address} has not given these lists (HTTP 404): ${site.list}`),
    summary,
  );
  t.notRegex(summary, /Lists not given/);

  const old = await site.run([...flags, '-o', 'json'], 30n * DAY);
  t.like(old.json(), { fetchWarnings: [{ url: `${server.address}tsa1.evidence`, cause: 'notRenewed' }] });
  t.regex(old.err, /tsa1\.evidence: the server's evidence has not been renewed since .*; tell the TAA/);
});
