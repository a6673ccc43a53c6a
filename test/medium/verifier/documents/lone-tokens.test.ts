/** Tests the check of tokens without their documents. A TSA has only the tokens, and learns in this way which tokens a doubt affects. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { bytesSource } from '#verifier/documents/source.js';
import { directoryFor } from '../../../support/directory-for.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';
import { tokenOver, eachResult } from '../../../support/verifier/documents/documents.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

/** The key is stolen. One token is on record, the thief has made one, and one has a damaged signature. */
async function afterTheft(t: ExecutionContext) {
  const folder = directoryFor(t);
  const write = (name: string, bytes: Uint8Array): string => {
    writeFileSync(join(folder, name), bytes);
    return join(folder, name);
  };
  mkdirSync(join(folder, 'tokens'));
  const tsa = new StampingTsa({ isRecording: true });
  const recorded = tsa.stamp(bytesOf('an invoice'));
  write('tokens/1.tsr', recorded);
  write('tokens/2.tsr', tsa.signPastGate(bytesOf('a forgery')));
  write('tokens/3.tsr', recorded.with(-1, (recorded.at(-1) ?? 0) ^ 1));
  write('tokens/4.tsr', tokenOver(bytesOf('of another TSA')));
  tsa.tsa.audit();
  tsa.reportTheft();
  const evidence = write('tsa.evidence', await publishedEvidence(tsa.tsa));
  const list = await tsa.hourlyList();
  write(list.name, list.bytes);
  const flags = ['--evidence', evidence, '--genesis', write('genesis', tsa.genesis)];
  const check = (...words: string[]) =>
    onDate(taiFromDate(tsa.now.getTime()), () =>
      taactl(['check', join(folder, 'tokens'), ...flags, ...words]),
    );
  return { folder, check };
}

test.serial('the CSV file of a folder of tokens says which of them a doubt hits', async (t) => {
  const { check } = await afterTheft(t);
  const { code, out } = await check('--csv');
  t.is(code, 6);
  // Only the reason, which is quoted, has commas before these columns.
  const [titles = [], ...rows] = out
    .trim()
    .split('\r\n')
    .map((line) => line.replaceAll(/"[^"]*"/g, '').split(','));
  const column = (title: string) => rows.map((cells) => cells[titles.indexOf(title)]);
  t.deepEqual(column('Clock right?'), ['Yes', 'In doubt', 'Altered', 'No evidence']);
  t.deepEqual(new Set(column('Answer')), new Set(['No document']));
  t.deepEqual(new Set(column('Unchanged since (UTC)')), new Set(['']));
});

test.serial('the totals count the clocks of tokens alone, and the report shows no green', async (t) => {
  const { folder, check } = await afterTheft(t);
  const report = join(folder, 'report.html');
  const { out } = await check('--report', report);
  t.regex(
    out.replaceAll(/\s+/g, ' '),
    /4 No document\. The clocks of the tokens without a document: 1 Yes; 1 No evidence; 1 In doubt; 1 Altered\./,
  );
  const rows = readFileSync(report, 'utf8').match(/<tr\b(?:(?!<\/tr>)[^])*\.tsr[^]*?<\/tr>/g) ?? [];
  t.is(rows.length, 4);
  t.notRegex(rows.join(''), /class="[^"]*good/);
});

test('a token alone stays No document while the cluster cannot judge it, and its reason says so', async (t) => {
  const file = { name: 'a.tsr', open: () => Promise.resolve(bytesSource(tokenOver(bytesOf('a')))) };
  const judge = () => Promise.reject(new EvidenceNotReady([{ code: 'AUDITS_NOT_PUBLISHED' }]));
  const [result] = await Array.fromAsync(eachResult([file], judge));
  t.like(result, { answer: 'contentMissing', clock: null });
  t.regex(result?.reason.en ?? '', /No checkpoint covers its audits yet\./);
});
