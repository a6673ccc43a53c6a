/** Tests the sentences that explain an answer to the holder of a document, and that the guide's table lists every answer. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { languages, type Language } from '#base/language.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { overallResult, type RowAnswer } from '#verifier/documents/rows.js';
import { headwords, integrityWords } from '#verifier/documents/output/table.js';
import type { Answer } from '#verifier/index.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { rowsOf, tokenOver } from '../../../support/verifier/documents/documents.js';
import { summaryOf } from '../../../support/evidence/asking.js';

const document = Buffer.from('an invoice');

const anonymous = { tsa: null, device: 'd-1', knownAt: null };

async function rowFor(verdict: Verdict) {
  const [row] = await rowsOf({ a: document, 'a.tsr': tokenOver(document) }, {}, () => verdict);
  return row;
}

const sentences: Readonly<Record<string, string>> = {
  ASK_TSA: 'Ask the TSA whether it issued this token.',
  SEEK_OTHER_PROOF: 'Look for other proof of the date, such as another time-stamp.',
  DOCUMENT_UNCHANGED: 'The document is unchanged.',
  DOCUMENT_MATCHES: 'The document matches its stamp.',
  LAST_LEASE_ENDED:
    'The last lease of the device had ended before the moment, so the TSA was not permitted to issue.',
};

const cause = { code: 'LAST_LEASE_ENDED' } as const;
const advice = { code: 'ASK_TSA' } as const;

for (const [answer, reasons, codes] of [
  ['provisional', [cause, advice], 'ASK_TSA DOCUMENT_UNCHANGED LAST_LEASE_ENDED'],
  ['notShown', [cause, advice], 'ASK_TSA LAST_LEASE_ENDED DOCUMENT_MATCHES'],
  ['notShown', [cause], 'SEEK_OTHER_PROOF LAST_LEASE_ENDED DOCUMENT_MATCHES'],
  ['inDoubt', [advice, cause], 'LAST_LEASE_ENDED DOCUMENT_MATCHES ASK_TSA'],
  ['no', [cause, { ...cause }], 'LAST_LEASE_ENDED DOCUMENT_MATCHES'],
] as const satisfies readonly (readonly [Answer, unknown, string])[])
  test(`the answer ${answer} gives a sentence for each of ${codes}, in that order`, async (t) => {
    const row = await rowFor({ answer, reasons, ...anonymous });
    t.is(row?.reasonCodes?.join(' '), codes);
    t.is(
      row?.reason.en,
      codes.replaceAll(/\w+/g, (code) => sentences[code] ?? code),
    );
  });

test('a new confirmed token says when to check again, and what its answer can become', async (t) => {
  const scene = new RecordingScene().recording().pass(-30);
  scene.at(10).recordTokens([scene.token], 'confirmed');
  const { joint } = await scene.pass(30).fetch();
  t.deepEqual((await rowFor(summaryOf(joint as JudgedMoment)))?.reason, {
    en: 'Check again with newer evidence after 2026-12-25 00:06:28 UTC. The answer can then become Yes. The document is unchanged. The token has been on record since 2026-12-23 00:06:36 UTC.',
    ja: '2026-12-25 09:06:28（日本時間）以降に、新しい証拠で検証し直してください。その時点で、判定は最良で「はい」になります。文書に変更はありません。トークンは 2026-12-23 09:06:36（日本時間）から記録されています。',
  });
});

/** The first and the last cell of each row of the manual's table of answers. */
function exitCodesInManual(language: Language): ReadonlyMap<string | undefined, string | undefined> {
  const path = join(findPackageRoot(), 'docs', language === 'en' ? 'reference' : 'ja', 'answers.md');
  const [, section = ''] = readFileSync(path, 'utf8').split(
    /^## (?:Answers of taactl check|taactl check の判定)\n/m,
  );
  const [table = ''] = /^(?:\|.*\n)+/m.exec(section) ?? [];
  const rows = table.trim().split('\n').slice(2);
  const cells = rows.map((row) => row.slice(2, -2).split(' | '));
  return new Map(cells.map((row) => [row[0], row.at(-1)]));
}

const exitCodes = { yes: '0', provisional: '0', unaudited: '0', incomplete: '6', altered: '4' } as const;

for (const language of languages)
  test(`one table of the manual has every answer that check can print in ${language}, with its exit code`, (t) => {
    const inManual = exitCodesInManual(language);
    const words = [...Object.values(headwords), ...Object.values(integrityWords)];
    t.deepEqual([...inManual.keys()].sort(), [...new Set(words.map(([, word]) => word[language]))].sort());
    for (const [answer, [, word]] of Object.entries(headwords)) {
      const besideGoodDocument = overallResult({ yes: 1, [answer as RowAnswer]: 1 });
      t.is(inManual.get(word[language]), exitCodes[besideGoodDocument], answer);
    }
  });
