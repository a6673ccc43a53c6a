/** Tests that a provisional result predicts only a final answer that the document can really get, and gives only advice that fits the document's token. */

import test from 'ava';
import type { Bilingual } from '#evidence/messages/text.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { stop } from '../../../support/evidence/stories/token-stories.js';
import { askOn, recordOf } from '../../../support/verifier/documents/documents.js';
import { withAmountChanged, withStamp } from '../../../support/verifier/documents/pdf-updates.js';
import { summaryOf, type Worded } from '../../../support/evidence/asking.js';

type Tell = (scene: RecordingScene) => unknown;

async function verdictIf(tell: Tell): Promise<Worded> {
  const scene = new RecordingScene();
  tell(scene);
  return summaryOf((await scene.fetch()).joint as JudgedMoment);
}

const recorded =
  (kind: 'plain' | 'confirmed', days: number): Tell =>
  (scene) => {
    scene.recording().pass(-30).at(10).recordTokens([scene.token], kind);
    scene.pass(30).idle(days);
  };

/** Each story of a token, now and three days later. */
const stories: readonly ((days: number) => Tell)[] = [
  (days) => recorded('confirmed', days),
  (days) => recorded('plain', days),
  (days) => (scene) => {
    stop(scene.pass(-60).at(-40));
    scene.at(600);
    scene.idle(days);
  },
];

/** @param verdicts for the stamps of 1 April and of 2 April */
async function resultOf(pdf: Uint8Array, verdicts: readonly Worded[], confirmed = false) {
  const { documents } = await recordOf(
    { 'invoice.pdf': pdf },
    { confirmed },
    ({ genTime }) => verdicts[Number(genTime.slice(6, 8)) - 1] ?? null,
  );
  const [result] = documents;
  if (result === undefined) throw new Error('the document has no result');
  return result;
}

const invoice = async (): Promise<Uint8Array> => (await stampedPdf(askOn(1))) ?? new Uint8Array(0);

const namesProspect = ({ en, ja }: Bilingual): readonly boolean[] => [
  /can then become/.test(en),
  /判定は最良で/.test(ja),
];

test('a document names a prospect exactly if it is provisional, and later gets the answer that was named', async (t) => {
  const stamped = await invoice();
  const documents = {
    intact: stamped,
    changed: withAmountChanged(stamped),
    malformed: Buffer.concat([stamped, Buffer.from('4 0 obj\n<< /Length')]),
    'stamped twice': await withStamp(stamped, askOn(2)),
    'changed and stamped again': await withStamp(withAmountChanged(stamped), askOn(2)),
  };
  const tokens = [];
  for (const story of stories) {
    const later = await verdictIf(story(3));
    tokens.push({ now: await verdictIf(story(0)), later }, { now: later, later });
  }
  const answers = new Set<string>();
  for (const [name, pdf] of Object.entries(documents))
    for (const first of tokens)
      for (const second of name.includes('stamped') ? tokens : [first]) {
        const now = await resultOf(pdf, [first.now, second.now]);
        answers.add(now.answer);
        for (const { answer, reason } of [now, ...now.rows]) {
          const isProvisional = answer === 'provisional';
          t.deepEqual(namesProspect(reason), [isProvisional, isProvisional], `${name}: ${reason.en}`);
        }
        if (now.answer !== 'provisional') continue;
        const later = await resultOf(pdf, [first.later, second.later]);
        t.like(later, { answer: 'yes', isConfirmed: now.reason.en.includes('can then become Yes.') }, name);
      }
  for (const answer of ['provisional', 'yes', 'no', 'changed']) t.true(answers.has(answer), answer);
});

test('the demand for confirmed stamps advises a recording TSA only if the token is not on record', async (t) => {
  const pdf = await invoice();
  const adviceIf = async (tell: Tell) => (await resultOf(pdf, [await verdictIf(tell)], true)).reason;
  const unrecorded = await adviceIf((scene) => scene.pass(-30, 30).idle(3));
  t.regex(unrecorded.en, /^Have the document stamped again by a TSA that records its tokens\./);
  const unconfirmed = await adviceIf(recorded('plain', 3));
  t.regex(unconfirmed.en, /^Have the document stamped again, and check that the new stamp is confirmed\./);
  t.notRegex(unconfirmed.ja, /トークンを記録する TSA/);
});
