/** Tests that the texts for the holder of a document use none of the technical terms of auditors and operators. */

import test from 'ava';
import { bareOutcome } from '#evidence/answer/outcome.js';
import type { AskTaas, Verdict } from '#evidence/answer/token-verdict.js';
import { asClauses } from '#evidence/messages/render.js';
import { headwords } from '#verifier/documents/output/table.js';
import { legendOf } from '#verifier/documents/output/report/legend.js';
import { checkWords, headlines } from '#verifier/pages/check-messages.js';
import { inputProblemMessages } from '#verifier/pages/input-messages.js';
import { exampleReasons, stopBecauseOf } from '../../../support/evidence/example-reasons.js';
import { rowsOf, tokenOver } from '../../../support/verifier/documents/documents.js';
import { withWords } from '../../../support/evidence/asking.js';

const FOREIGN =
  /\b(brackets?|coverage|units?|settle\w*|interlock|list files?|error class)\b|ブラケット|ユニット|インターロック/i;

test('the page and the results of a check use only the terms of a holder', (t) => {
  const texts = [
    checkWords,
    headlines,
    inputProblemMessages,
    legendOf(() => true, { yes: 1, yesWithoutInterlock: 1 }),
    headwords,
  ];
  t.notRegex(JSON.stringify(texts), FOREIGN);
});

test('every reason has plain words for a holder', (t) => {
  const foreign = (reader: 'holder' | 'auditor') =>
    exampleReasons.filter((reason) => FOREIGN.test(JSON.stringify(asClauses([reason], reader))));
  t.deepEqual(foreign('holder'), []);
  t.true(foreign('auditor').length > 10);
});

test('a row gives its reason in plain words, but leaves what people wrote and how they named a node', async (t) => {
  const bytes = Buffer.from('a');
  const judge: AskTaas = () =>
    withWords(
      bareOutcome('no', [
        { code: 'ANOTHER_SIGNER' },
        stopBecauseOf('the unit is open'),
        { code: 'NODE_POSSIBLY_OLD', node: 'unit-1' },
      ]) as Verdict,
    );
  const [row] = await rowsOf({ a: bytes, 'a.tsr': tokenOver(bytes) }, {}, judge);
  t.regex(row?.reason.en ?? '', /^No registered signing key .*the unit is open.* The node unit-1 cannot/);
});
