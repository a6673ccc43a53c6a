/** Tests that `taactl check --save-proof` keeps the earlier proof file whenever the new file proves less. */

import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { taiNs } from '#base/time/types.js';
import type { Answer } from '#evidence/moment/rules/answer.js';
import { isLoss } from '#evidence/proof/proof-worth.js';
import { keepEarlierProof } from '../../../../../cmd/taactl/commands/check/earlier-proof.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { evidenceFileOf } from '../../../../support/evidence/coverage.js';
import { recordedInvoice } from '../../../../support/evidence/recorded-invoice.js';
import { thefts } from '../../../../support/evidence/stories/answer-stories.js';
import { modeOf } from '../../../../support/platform/file-modes.js';
import { taactl } from '../../../../support/taactl/run.js';
import { onDate } from '../../../../support/today.js';

async function setUp(t: ExecutionContext) {
  const files = await recordedInvoice(directoryFor(t));
  const folder = dirname(files.genuine);
  const check = (...words: readonly string[]) =>
    onDate(files.scene.tsa.cluster.now, () => taactl(['check', ...words, '--genesis', files.genesis]));
  return {
    ...files,
    folder,
    check,
    proof: `${files.genuine}.proof`,
    save: (...words: readonly string[]) =>
      check(folder, '--evidence', files.evidence, '--save-proof', ...words),
    keptProofs: () => readdirSync(folder).filter((name) => /\.\d{4}-.*\.proof$/.test(name)),
  };
}

test('the proof of a former Yes is kept once a doubt has been entered, and only once', async (t) => {
  const { scene, evidence, folder, proof, check, save, keptProofs } = await setUp(t);
  t.like((await save('-o', 'json')).json(), {
    documents: [{ answer: 'yes' }],
    proofs: [{ earlierFile: null }],
  });
  const ofYes = readFileSync(proof);
  await save();
  t.deepEqual(keptProofs(), []);

  thefts.deviceKey(scene.tsa);
  writeFileSync(evidence, await evidenceFileOf(scene.tsa));
  const { out } = await save();
  const [kept = ''] = keptProofs();
  t.regex(kept, /^genuine\.pdf\.2026-12-\d\d\.proof$/);
  t.deepEqual(readFileSync(join(folder, kept)), ofYes);
  t.true(out.includes(kept), out);

  t.like((await save('-o', 'json')).json(), { proofs: [{ earlierFile: null }] });
  t.deepEqual(keptProofs(), [kept]);
  const { documents } = (await check(folder, '-o', 'json')).json();
  t.like(
    documents,
    { length: 1, 0: { answer: 'inDoubt' } },
    'the kept file is no document, and hides no doubt',
  );

  // A document without a proof may have been renamed, so the check now reads the kept file too.
  writeFileSync(join(folder, 'later.txt'), 'not stamped yet');
  t.like((await check(folder, '-o', 'json')).json(), { documents: { length: 2, 0: { answer: 'inDoubt' } } });
});

test('a proof with the audits is kept when published evidence replaces it', async (t) => {
  const { earlyProof, folder, proof, save, keptProofs } = await setUp(t);
  writeFileSync(proof, earlyProof);
  t.like((await save('-o', 'json')).json(), {
    documents: [{ answer: 'yes' }],
    proofs: [{ isSettled: true }],
  });
  t.deepEqual(
    keptProofs().map((name) => readFileSync(join(folder, name))),
    [Buffer.from(earlyProof)],
  );
});

test('a stamp loses by any change of its Yes, Provisional or No, except for a better Yes', (t) => {
  const shown = (answer: Answer | null) => ({ answer, knownAt: null, hasBracket: false });
  const lossesOf = (earlier: Answer | null): string =>
    (['yes', 'yesWithoutInterlock', 'provisional', 'no', 'inDoubt', 'notShown', null] as const)
      .filter((next) => isLoss(shown(earlier), shown(next)))
      .map(String)
      .join(' ');
  t.is(lossesOf('yes'), 'yesWithoutInterlock provisional no inDoubt notShown null');
  t.is(lossesOf('yesWithoutInterlock'), 'provisional no inDoubt notShown null');
  t.is(lossesOf('provisional'), 'no inDoubt notShown null');
  t.is(lossesOf('no'), 'yes yesWithoutInterlock provisional inDoubt notShown null');
  for (const earlier of ['inDoubt', 'notShown', null] as const) t.is(lossesOf(earlier), '');
});

test('a kept proof is never overwritten by another of the same day', async (t) => {
  const file = join(directoryFor(t), 'a.pdf.proof');
  const noon = 1_798_027_237_000_000_000n;
  const keep = (contents: string) =>
    keepEarlierProof(
      file,
      Buffer.from(contents),
      [{ answer: 'yes', knownAt: taiNs(noon), hasBracket: true }],
      0o644,
    );
  const names = [await keep('first'), await keep('second'), await keep('first')];
  t.deepEqual(
    names.map((name) => name.slice(dirname(file).length + 1)),
    ['a.pdf.2026-12-23.proof', 'a.pdf.2026-12-23-2.proof', 'a.pdf.2026-12-23.proof'],
  );
  t.deepEqual(
    names.map((name) => readFileSync(name, 'utf8')),
    ['first', 'second', 'first'],
  );
});

test('a proof file that is replaced keeps its mode', async (t) => {
  const { scene, evidence, proof, save } = await setUp(t);
  await save();
  const before = readFileSync(proof);
  chmodSync(proof, 0o600);
  thefts.deviceKey(scene.tsa);
  writeFileSync(evidence, await evidenceFileOf(scene.tsa));
  await save();
  t.notDeepEqual(readFileSync(proof), before);
  t.is(modeOf(proof), 0o600);
});

test('a document with a long name gets its proof file, or is told to shorten the name', async (t) => {
  const { folder, genuine, save } = await setUp(t);
  const named = (kanji: number): string => join(folder, `${'監'.repeat(kanji)}.pdf`);
  renameSync(genuine, named(81));
  await save();
  t.true(existsSync(`${named(81)}.proof`));
  renameSync(named(81), named(82));
  t.regex(JSON.stringify((await save('-o', 'json')).json()['proofs']), /shorten the name of the document/);
});
