/** Runs the program in examples/intake against a local web server. test/slow/deploy/examples.test.ts runs that example with the packed libraries. */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse } from 'csv-parse/sync';
import { bytesOf } from '#base/bytes.js';
import { DAY_S } from '#base/time/types.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../../support/directory-for.js';
import { startCaServer } from '../../../support/evidence/ca-server.js';
import { evidenceFileOf, publishedEvidence } from '../../../support/evidence/coverage.js';
import { Holder, UNIT } from '../../../support/evidence/openssl-ca.js';
import { opensslTest } from '../../../support/openssl.js';
import { stampedText } from '../../../support/verifier/audited-unit.js';
import { replaced, sample } from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';
import { runModule } from '../../../support/verifier/entry/run-module.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const program = join(findPackageRoot(), 'examples/intake/main.mjs');

/** A service has accepted these invoices. `a-again.txt` is `a.txt` with a later stamp. */
async function startService(t: ExecutionContext, names = ['a.txt', 'b.txt', 'c.txt', 'a-again.txt']) {
  const cwd = directoryFor(t);
  const tsa = new StampingTsa({ isRecording: true });
  const tokens: Record<string, Uint8Array> = {};
  for (const name of names) {
    const bytes = bytesOf(`invoice ${name[0]}`);
    tokens[name] = tsa.stamp(bytes);
    writeFileSync(join(cwd, name), bytes);
    writeFileSync(join(cwd, `${name}.tsr`), tokens[name]);
  }
  const evidence = await publishedEvidence(tsa.tsa);
  const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence }, await tsa.hourlyList());
  // People leave out the last slash.
  const taa = ['--taa', (await site.serve(t)).slice(0, -1), '--fingerprint', tsa.fingerprint];
  async function run(...words: readonly string[]) {
    const all = [...taa, '--archive', 'archive', '--now', tsa.now.toISOString(), ...words];
    const { code, stdout, stderr } = await runModule(program, all, cwd);
    const lines = stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => line.replace(/ \(.*/, ''));
    return { code, lines: lines.sort(), stderr };
  }
  t.deepEqual((await run(...names)).lines, names.map((name) => `${name}: accepted`).sort());
  const accepted = join(cwd, 'archive', 'accepted');
  const folders = readdirSync(accepted).map((id) => join(accepted, id));
  async function publishDoubts(...doubted: readonly string[]): Promise<void> {
    for (const name of doubted) {
      tsa.token = tokens[name] as Uint8Array;
      tsa.doubtLastToken();
    }
    site.publish({ tsa: await evidenceFileOf(tsa.tsa) });
  }
  /** Runs the report. @returns the result of each document in its CSV file, by title */
  async function report(...words: readonly string[]) {
    const { code } = await run('--report', 'q.html', '--quarter', '2026-10', ...words);
    const rows = parse<Record<string, string>>(readFileSync(join(cwd, 'q.csv')), {
      bom: true,
      columns: true,
    });
    return { code, results: rows.map((row) => `${row['Title']}: ${row['Result of the document']}`).sort() };
  }
  return { cwd, tsa, site, tokens, folders, run, report, publishDoubts };
}

test.serial('the intake keeps both stamps of one invoice, and the first result of each', async (t) => {
  const { tsa, tokens, folders, run } = await startService(t, ['a.txt', 'a-again.txt']);
  const stored = (name: string) => folders.map((folder) => readFileSync(join(folder, name), 'hex')).sort();
  t.deepEqual(
    stored('document.tsr'),
    Object.values(tokens)
      .map((token) => Buffer.from(token).toString('hex'))
      .sort(),
  );
  const results = stored('result.json');
  t.deepEqual((await run('a.txt', '--now', tsa.daysLater(1).toISOString())).lines, ['a.txt: accepted']);
  t.deepEqual(stored('result.json'), results);
});

test.serial(
  'after a doubt, the nightly job of the intake names exactly the documents that the doubt hits',
  async (t) => {
    const { site, run, publishDoubts } = await startService(t);
    site.takeRequests();
    t.deepEqual(await run('--nightly'), { code: 0, lines: [], stderr: '' });
    t.deepEqual(site.takeRequests(), ['evidence.index', 'tsa.evidence']);
    await publishDoubts('b.txt', 'a-again.txt');
    const lines = ['a-again.txt: withdrawn', 'b.txt: withdrawn'];
    t.deepEqual(await run('--nightly'), { code: 4, lines, stderr: '' });
  },
);

test.serial('the nightly job of the intake never passes for a check that did not happen', async (t) => {
  const { site, folders, run, publishDoubts } = await startService(t, ['a.txt', 'b.txt']);
  t.like(await run('--nightly', '--archive', 'mistyped'), { code: 2 });
  site.isDown = true;
  const { stderr, ...outage } = await run('--nightly');
  t.deepEqual(outage, { code: 6, lines: ['a.txt: unchecked', 'b.txt: unchecked'] });
  t.regex(stderr, /^evidence\.index of the TAA \w{64} cannot be read: .*HTTP 500.*\n$/);
  site.isDown = false;
  await publishDoubts('a.txt', 'b.txt');
  writeFileSync(join(folders[0] as string, 'result.json'), '');
  const { code, lines } = await run('--nightly');
  t.deepEqual([code, lines.map((line) => line.split(': ')[1]).sort()], [4, ['unchecked', 'withdrawn']]);
});

test.serial(
  "the intake's report has the invoices' own names, and the answers of the nightly job",
  async (t) => {
    const { cwd, tokens, run, report, publishDoubts } = await startService(t);
    const names = ['a-again.txt', 'a.txt', 'b.txt', 'c.txt'];
    t.deepEqual(await report(), { code: 0, results: names.map((name) => `${name}: Yes`) });
    t.deepEqual(await report('--quarter', '2027-01'), { code: 6, results: [] });
    const zip = zipOf([
      ['c.txt', bytesOf('invoice c')],
      ['c.txt.tsr', tokens['c.txt'] as Uint8Array],
    ]);
    writeFileSync(join(cwd, 'march.zip'), zip);
    t.deepEqual((await run('march.zip')).lines, ['march.zip: accepted']);
    await publishDoubts('a-again.txt');
    t.deepEqual(await report(), {
      code: 6,
      results: ['a-again.txt: In doubt', 'a.txt: Yes', 'b.txt: Yes', 'c.txt: Yes', 'march.zip/c.txt: Yes'],
    });
    await run('--report', 'q.html', '--quarter', '2026-10', '--language', 'ja');
    t.regex(
      readFileSync(join(cwd, 'q.html'), 'utf8'),
      /疑義あり：.a-again\.txt.*2026-10-01 00:00:00（日本時間）から 2027-01-01 00:00:00（日本時間）の直前まで/s,
    );
    for (const wrong of [[], ['--quarter', '2026-Q4'], ['--quarter', '2026-10', '--language', 'jp']])
      t.like(await run('--report', 'q.html', ...wrong), { code: 2 });
  },
);

test.serial(
  "no damaged folder leaves the intake's report, and a crash lists no document twice",
  async (t) => {
    const { cwd, folders, report } = await startService(t, ['a.txt', 'b.txt']);
    const [unnamed = '', lost = ''] = folders;
    cpSync(unnamed, join(cwd, 'archive', 'pending', basename(unnamed)), { recursive: true });
    writeFileSync(join(unnamed, 'result.json'), '');
    rmSync(join(lost, 'document'));
    const { code, results } = await report();
    t.is(code, 6);
    t.is(results.filter((line) => line === `accepted/${basename(unnamed)}: Yes`).length, 1);
    t.true(results.some((line) => /^[ab]\.txt: Unreadable$/.test(line)));
  },
);

test.serial(
  "the nightly job of the intake names a document from 90 days before its TSA's certificate ends",
  async (t) => {
    const { run } = await startService(t, ['a.txt']);
    const linesOn = async (daysLeft: number) =>
      (await run('--nightly', '--now', new Date(4e12 - daysLeft * 86_400_000).toISOString())).lines;
    // The evidence is decades old by then, which must not hide the renewal.
    t.deepEqual(await linesOn(90.1), ['a.txt: unchecked']);
    for (const daysLeft of [90, -1])
      t.deepEqual(await linesOn(daysLeft), ['a.txt: renew', 'a.txt: unchecked']);
  },
);

test.serial(
  'the intake holds an edited invoice until a person has looked, and its date is final',
  async (t) => {
    const { cwd, tsa, site, run } = await startService(t, ['a.txt']);
    // The signature of pyHanko, with another type for the attribute that holds its time-stamp.
    const signed = replaced(sample('signed.pdf'), /(?<=2A864886F70D01091002)0E/i, '7F');
    const edited = replaced(signed, '10000 yen', '90000 yen');
    writeFileSync(join(cwd, 'edited.pdf'), edited);
    tsa.tsa.audit();
    writeFileSync(join(cwd, 'edited.pdf.tsr'), tsa.stamp(edited));
    writeFileSync(join(cwd, 'edited.pdf.proof'), await tsa.proof());
    t.deepEqual((await run('edited.pdf')).lines, ['edited.pdf: held']);
    t.deepEqual((await run('--nightly')).lines, ['edited.pdf: held']);

    const [id = ''] = readdirSync(join(cwd, 'archive', 'pending'));
    const mark = join(cwd, 'archive', 'reviewed', id);
    mkdirSync(join(mark, '..'));
    writeFileSync(mark, '');
    t.deepEqual((await run('--nightly')).lines, ['edited.pdf: pending']);
    site.publish({ tsa: await publishedEvidence(tsa.tsa) });
    t.deepEqual((await run('--nightly')).lines, ['edited.pdf: accepted']);
    t.deepEqual(await run('--nightly'), { code: 0, lines: [], stderr: '' });
    // An archive may hold such a document that nobody has looked at.
    rmSync(mark);
    t.deepEqual((await run('--nightly')).lines, ['edited.pdf: held']);
  },
);

test.serial('the intake removes the drafts of killed runs once they are a day old', async (t) => {
  const { cwd, run } = await startService(t, ['a.txt']);
  const archive = join(cwd, 'archive');
  for (const [name, hours] of Object.entries({ '.draft-old': 25, '.draft-young': 23, notes: 25 })) {
    mkdirSync(join(archive, name));
    writeFileSync(join(archive, name, 'document'), 'an invoice');
    const changed = new Date(Date.now() - hours * 3_600_000);
    utimesSync(join(archive, name), changed, changed);
  }
  await run('--nightly');
  t.deepEqual(readdirSync(archive).sort(), ['.draft-young', 'accepted', 'geneses', 'notes']);
});

test.serial('the intake checks and reports a folder as release 0.17.0 stored it', async (t) => {
  const { cwd, tokens, run, report } = await startService(t, ['a.txt']);
  const accepted = join(cwd, 'archive', 'accepted');
  rmSync(accepted, { recursive: true });
  const folder = join(accepted, `${'a'.repeat(64)}-${'b'.repeat(32)}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'document'), 'invoice a');
  writeFileSync(join(folder, 'document.tsr'), tokens['a.txt'] as Uint8Array);
  const result = { file: '請求書.txt', answer: 'yes', next: 'none', storedAt: '2026-12-26T00:00:00.000Z' };
  writeFileSync(join(folder, 'result.json'), JSON.stringify(result));
  t.deepEqual(await run('--nightly'), { code: 0, lines: [], stderr: '' });
  t.deepEqual(await report(), { code: 0, results: ['請求書.txt: Yes'] });
});

opensslTest(
  'with roots, the intake accepts an unaudited stamp, caches its CRL, and names it after a revocation',
  async (t) => {
    const { cwd, tsa, run } = await startService(t, ['a.txt']);
    const server = await startCaServer(t);
    const root = new Holder('Root');
    const unit = root.issueUnit('Unit', {
      extensions: [...UNIT, `crlDistributionPoints=URI:${server.address}/root.crl`],
    });
    const now = Math.floor(tsa.now.getTime() / 1000);
    const files = { ...stampedText(unit, now, [unit], 'b.txt'), 'roots.pem': bytesOf(root.pem) };
    for (const [name, bytes] of Object.entries(files)) writeFileSync(join(cwd, name), bytes);
    const withRoots = (...words: string[]) => run('--roots', 'roots.pem', ...words);
    const ageCache = (): void => {
      const folder = join(cwd, 'archive', 'crls');
      for (const name of readdirSync(folder)) utimesSync(join(folder, name), 0, 0);
    };
    t.deepEqual((await run('b.txt')).lines, ['b.txt: returned']);
    t.deepEqual((await withRoots('b.txt')).lines, ['b.txt: pending']);
    const current = { from: now - DAY_S, until: now + DAY_S };
    server.files.set('/root.crl', root.crl(current));
    t.deepEqual((await withRoots('--nightly')).lines, ['b.txt: accepted']);
    server.requests.length = 0;
    t.like(await withRoots('--nightly'), { code: 0 });
    t.deepEqual(server.requests, []);
    ageCache();
    server.files.clear();
    t.like(await withRoots('--nightly'), { code: 0 }, 'the copy stands in for the server');
    server.files.set('/root.crl', root.crl({ ...current, revoked: [{ holder: unit, at: now }] }));
    t.like(await withRoots('--nightly'), { code: 4, lines: ['b.txt: withdrawn'] });
  },
);
