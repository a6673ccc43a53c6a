/** Tests that verify.html states the time and the offset of each audit only once. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';

/** @returns the headings of the page's sections, and its lines that state an offset */
function pageFor({ tsa }: Scene, given: readonly Uint8Array[]) {
  const now = taiNs(tsa.cluster.now);
  const files = [tsa.genesisFile, ...given].map((file) => unnamed(file));
  const { sections } = presentAnswer(answerNamed({ files, at: '', builtIn: {} }, now), now);
  const texts = sections.flatMap(({ lines }) => lines.map(({ text }) => text.en));
  return {
    headings: sections.map(({ heading }) => heading.en),
    offsets: texts.filter((text) => /between \S+\sms and \S+\sms/.test(text)),
  };
}

test('the answer about a token lists each audit once, and the sections add only what the certificates say besides', async (t) => {
  const scene = new Scene().pass(-30, 30).idle(3);
  const { headings, offsets } = pageFor(scene, [...(await scene.fetch()).files, scene.token]);
  t.deepEqual(
    offsets.map((text) => text.split(',')[0]),
    ['Audit 1 passed', 'Audit 2 passed'],
  );
  t.deepEqual(headings.slice(1, 3), ['The certificate of audit 1', 'The certificate of audit 2']);
});

test('a certificate alone has its offset in its own section', async (t) => {
  const scene = new Scene().pass(-30, 30);
  const { headings, offsets } = pageFor(scene, [await receiptFromLog(scene.tsa.log(), scene.device, 1)]);
  t.is(offsets.length, 1);
  t.is(headings[1], 'Audit 1');
});
