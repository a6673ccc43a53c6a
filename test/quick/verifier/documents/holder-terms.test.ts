/** The holder of a document meets none of the terms of auditors and operators. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { legendOf } from '#verifier/pages/check-legend.js';
import { checkWords, headlines } from '#verifier/pages/check-messages.js';
import { inputProblemMessages } from '#verifier/pages/input-messages.js';
import { bidiIsolate, untranslated } from '#evidence/answer/text.js';
import { inHolderTerms } from '#verifier/documents/holder-terms.js';
import { coveredReason } from '#evidence/answer/covered-reason.js';
import { outcomes } from '#verifier/documents/outcomes.js';
import { headwords } from '#verifier/documents/table.js';
import type { TokenJudge } from '#verifier/index.js';
import { april, rowsOf, tokenOver } from '../../../support/verifier/documents/documents.js';

const FOREIGN =
  /\b(brackets?|coverage|units?|settle\w*|interlock|list files?|error class)\b|ブラケット|ユニット|インターロック/i;

test('the page and the results of a check use only the terms of a holder', (t) => {
  const doubts = { state: 'current', asOf: null, standing: [], unproven: [], lifted: [] } as const;
  const awaited = (['nextAudit', 'settlement', 'supplement', 'doubts'] as const).flatMap((one) =>
    [null, april(3)].map((date) => coveredReason({ missing: [one], withoutInterlock: true, doubts }, date)),
  );
  const texts = [
    checkWords,
    headlines,
    inputProblemMessages,
    legendOf(() => true, { yes: 1, yesWithoutInterlock: 1 }),
    headwords,
    outcomes,
    awaited,
  ];
  t.notRegex(JSON.stringify(texts), FOREIGN);
  t.true(awaited.some(({ en }) => en.includes('newer evidence after 2026-04-03')));
});

test('every reason that a verifier can give has plain words', (t) => {
  const sources = ['part', 'group', 'findings', 'basis', 'refusal'].map((name) =>
    readFileSync(join(findPackageRoot(), `src/evidence/answer/messages/${name}.ts`), 'utf8'),
  );
  // A reason is a clause: unlike the advice for auditors, it has no final stop.
  const clauses = [...sources.join('').matchAll(/^ +['`](.*[^.。:])['`],$/gm)]
    .map(([, text = '']) => text.replace(/\$\{.*?\}/g, 'X'))
    .filter((text) => FOREIGN.test(text));
  t.true(clauses.length > 10);
  for (const clause of clauses)
    t.notRegex(inHolderTerms(untranslated(clause))[/^[ -~]*$/.test(clause) ? 'en' : 'ja'], FOREIGN);
});

test('a row gives its reason in plain words, but leaves what people wrote', async (t) => {
  const bytes = Buffer.from('a');
  const written = bidiIsolate('the unit is open');
  const reason = untranslated(`no registered time-stamping unit signed it; ${written}`);
  const judge: TokenJudge = () => ({ answer: 'no', reason, tsa: null, device: 'd-1', knownAt: null });
  const [row] = await rowsOf({ a: bytes, 'a.tsr': tokenOver(bytes) }, {}, judge);
  t.true(row?.reason.en.startsWith(`No registered signing key signed it; ${written}.`));
});
