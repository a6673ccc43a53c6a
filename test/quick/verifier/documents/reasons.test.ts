/** What the holder of a document reads: the sentences of a reason, and the guide's table of answers. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { languages, type Language } from '#base/language.js';
import { nextStep } from '#evidence/answer/reason.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { overallResult, type RowAnswer } from '#verifier/documents/rows.js';
import { headwords, integrityWords } from '#verifier/documents/table.js';
import { verdictOfMoment, type Answer, type JudgedMoment, type TokenVerdict } from '#verifier/index.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { rowsOf, tokenOver } from '../../../support/verifier/documents/documents.js';

const document = Buffer.from('an invoice');

async function reasonOf(verdict: TokenVerdict): Promise<Bilingual | undefined> {
  const [row] = await rowsOf({ a: document, 'a.tsr': tokenOver(document) }, {}, () => verdict);
  return row?.reason;
}

const cause = bilingual('the cause', '原因です');
const step = nextStep('do this', 'こうしてください');

for (const [answer, clauses, en] of [
  ['provisional', [cause, step], 'Do this. The document is unchanged. The cause.'],
  ['notShown', [cause, step], 'Do this. The cause. The document matches its stamp.'],
  ['inDoubt', [step, cause], 'The cause. The document matches its stamp. Do this.'],
  ['no', [cause, cause], 'The cause. The document matches its stamp.'],
] as const satisfies readonly (readonly [Answer, unknown, string])[])
  test(`the reason of the answer ${answer} reads "${en}"`, async (t) => {
    const reason = joinClauses(...clauses);
    t.is((await reasonOf({ answer, reason, tsa: null, device: 'd-1', knownAt: null }))?.en, en);
  });

test('Not shown begins with a next step even if the evidence suggests none', async (t) => {
  const reason = await reasonOf({
    answer: 'notShown',
    reason: cause,
    tsa: null,
    device: null,
    knownAt: null,
  });
  t.regex(reason?.en ?? '', /^Look for other proof of the date, .*\. The cause\./);
});

test('a new confirmed token says when to check again, and what its answer can become', async (t) => {
  const scene = new RecordingScene().recording().pass(-30);
  scene.at(10).recordTokens([scene.token], 'confirmed');
  const { joint } = await scene.pass(30).fetch();
  t.deepEqual(await reasonOf(verdictOfMoment(joint as JudgedMoment)), {
    en: 'Check again with newer evidence after 2026-12-25 00:06:28 UTC. The answer can then become Yes. The document is unchanged. The token has been on record since 2026-12-23 00:06:36 UTC.',
    ja: '2026-12-25 09:06:28（日本時間）以降に、新しい証拠で検証し直してください。その時点で、判定は最良で「はい」になります。文書に変更はありません。トークンは 2026-12-23 09:06:36（日本時間）から記録されています。',
  });
});

/** The first and the last cell of each row of the guide's table of answers. */
function exitCodesInGuide(language: Language): ReadonlyMap<string | undefined, string | undefined> {
  const path = join(findPackageRoot(), 'docs', language === 'en' ? 'guides' : 'ja', 'audit/documents.md');
  const [, section = ''] = readFileSync(path, 'utf8').split(/^## (?:Answers|判定)\n/m);
  const [table = ''] = /^(?:\|.*\n)+/m.exec(section) ?? [];
  const rows = table.trim().split('\n').slice(2);
  const cells = rows.map((row) => row.slice(2, -2).split(' | '));
  return new Map(cells.map((row) => [row[0], row.at(-1)]));
}

const exitCodes = { yes: '0', provisional: '0', incomplete: '6', altered: '4' } as const;

for (const language of languages)
  test(`one table of the guide has every answer that check can print in ${language}, with its exit code`, (t) => {
    const inGuide = exitCodesInGuide(language);
    const words = [...Object.values(headwords), ...Object.values(integrityWords)];
    t.deepEqual([...inGuide.keys()].sort(), [...new Set(words.map(([, word]) => word[language]))].sort());
    for (const [answer, [, word]] of Object.entries(headwords)) {
      const besideGoodDocument = overallResult({ yes: 1, [answer as RowAnswer]: 1 });
      t.is(inGuide.get(word[language]), exitCodes[besideGoodDocument], answer);
    }
  });
