/** Tests which audits and which additional doubts are listed in the detailed explanation of the answer about a moment. */

import test from 'ava';
import { NS_PER_S } from '#base/time/types.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { nodeVerifier } from '#verifier/index.js';
import { SINCE } from '../../../support/evidence/stories/answer-stories.js';
import { Scene, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { askAudits } from '../../../support/evidence/asking.js';

function judge({ tsa, token }: Scene, files: readonly Uint8Array[]): JudgedMoment {
  const judged = askAudits(files, { token }, tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

test('a failed audit whose record is left out is listed by its number, and its neighbours are not called adjacent', async (t) => {
  const scene = new Scene().pass(-60);
  scene.at(-10).audit(2n * NS_PER_S);
  const { bracket } = await scene.pass(20).fetch();
  const judged = judge(scene, [encodeBracket({ ...decodeBracket(bracket), records: [] })]);
  t.like(judged.explanation?.audits, [
    { kind: 'recorded', sequence: 1 },
    { kind: 'absent', sequence: 2, known: 'failed' },
    { kind: 'recorded', sequence: 3 },
  ]);
  const fields = describeMoment(judged).lines.map(({ field = '' }) => field);
  t.deepEqual(
    fields.filter((field) => field.includes('audit')),
    ['earlier audit', 'audit', 'later audit'],
  );
});

test('of a long run of audits within the moment, the first, the last and the count are listed', async (t) => {
  const scene = new Scene().pass(-10, -1.5, -1, -0.5, 0, 0.5, 10);
  const receipts = [];
  for (let audit = 1; audit <= 7; audit++)
    receipts.push(await receiptFromLog(scene.tsa.log(), scene.device, audit));
  t.like(judge(scene, receipts).explanation?.audits, [
    { kind: 'recorded', sequence: 1 },
    { kind: 'folded', sequence: 2, last: 6, outcome: 'pass' },
    { kind: 'recorded', sequence: 7 },
  ]);
});

test('the theft of another key of the TSA is named as set aside, in place of "None"', async (t) => {
  const scene = new Scene();
  const other = generateKey('ecdsa-p256');
  scene.tsa.units([UNIT, unitCertificate(other, { serial: 9 })]);
  const uses = { units: [scene.device], node: null, retired: null };
  scene
    .pass(-30, 30)
    .tsa.order({ command: 'compromiseKey', spki: spkiOf(other), since: SINCE, uses, reason: 'stolen' });
  const judged = judge(scene, (await scene.idle(3).fetch()).files);
  t.like(judged, { answer: 'yes', explanation: { setAside: [{ because: 'otherKey' }] } });
  const fields = describeMoment(judged).lines.map(({ field = '' }) => field);
  t.deepEqual(
    fields.filter((field) => field.includes('doubt')),
    ['other doubt'],
  );
});
