/** Tests the table of reason codes for answers: the next step that each code recommends, and the sentences of each code. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { chooseNextStep } from '#evidence/answer/next-step.js';
import { asClauses } from '#evidence/messages/render.js';
import { areSameReasons, listReasonCodes, type Reason } from '#evidence/reasons/reason.js';
import { reasonTable } from '#evidence/reasons/table.js';
import { exampleReasons, stopBecauseOf } from '../../../support/evidence/example-reasons.js';
import { releasedCodes } from '../../../support/evidence/released-codes.js';

const MARCH_3 = taiFromDate(Date.UTC(2026, 2, 3));
const MARCH_4 = taiFromDate(Date.UTC(2026, 2, 4));

test('programs get exactly the codes that are kept for them, so that none is renamed unnoticed', (t) => {
  const given = exampleReasons.flatMap((reason) => listReasonCodes('provisional', [reason]).slice(0, 1));
  t.deepEqual(given.toSorted(), releasedCodes.forPrograms.toSorted());
  t.deepEqual(Object.keys(reasonTable).toSorted(), Object.values(releasedCodes).flat().toSorted());
});

test('the reference explains every code that programs get, and no other', (t) => {
  const page = readFileSync('docs/reference/reason-codes.md', 'utf8');
  const explained = [...page.matchAll(/^\| `(\w+)` \| [A-Z].+\. \|/gm)].map(([, code]) => code);
  t.deepEqual(explained.toSorted(), releasedCodes.forPrograms.toSorted());
});

test('every reason has a clause of its own in each language, with all its values filled in', (t) => {
  const worded = exampleReasons.filter((reason) => !('text' in reason) || typeof reason.text === 'string');
  const texts = worded.map((reason) => asClauses([reason], 'auditor'));
  for (const [i, { en, ja }] of texts.entries()) {
    t.notRegex(`${en} ${ja}`, /undefined|null|NaN|\[object|Invalid/, worded[i]?.code);
    t.regex(en, /^[^\u3040-\u30ff]*[^.]$/, worded[i]?.code);
    t.regex(ja, /[\u3040-\u30ff].*[^。]$/, worded[i]?.code);
  }
  t.is(new Set(texts.map(({ en }) => en)).size, worded.length);
});

test('a date to wait for is named until it has passed, also inside the reason of another TAA', (t) => {
  const wait: Reason = { code: 'CHECK_AGAIN_AFTER', at: MARCH_4 };
  const quoting: Reason = { code: 'OTHER_TAA_ANSWERS', taa: 'b', answer: 'provisional', quoted: [wait] };
  for (const reason of [wait, quoting]) {
    const [before, after] = [MARCH_3, MARCH_4].map((now) => asClauses([reason], 'holder', now));
    t.true(before?.en.includes('after 2026-03-04') && before.ja.includes('2026-03-04'));
    t.notRegex(JSON.stringify(after), /2026/);
  }
});

for (const [codes, next] of [
  [['NOT_COVERED', 'CHECK_AGAIN'], 'fetchEvidence'],
  [['CHECK_AGAIN', 'ADD_LIST', 'AWAIT_QUORUM'], 'askForProof'],
  [['NO_EVIDENCE'], 'askForProof'],
  [['NO_STAMP', 'CHECK_AGAIN_LATER'], 'wait'],
  [['NOT_COVERED'], 'askSender'],
] as const)
  test(`the next step after ${codes.join(' and ')} is ${next}`, (t) => {
    t.is(chooseNextStep({ answer: 'notShown', reasons: codes.map((code) => ({ code })) }), next);
  });

test('a program gets the cause of a group’s answer, but no code that a sentence only quotes', (t) => {
  const stop = stopBecauseOf('');
  const group: Reason = { code: 'NO_DEVICE_PERMITTED', count: 2, device: 'd-1', because: [stop] };
  t.deepEqual(listReasonCodes('no', [group]), ['NO_DEVICE_PERMITTED', 'TSA_STOPPED']);
  t.deepEqual(listReasonCodes('yes', [{ code: 'ANOTHER_STAMP', at: MARCH_3, quoted: [stop] }]), [
    'ANOTHER_STAMP',
  ]);
});

test('reasons are the same if a reader would be told the same facts', (t) => {
  const recorded = (later: bigint): Reason[] => [{ code: 'TOKEN_ON_RECORD', at: taiNs(MARCH_3 + later) }];
  const withTable: Reason = { code: 'TOKEN_ON_RECORD', at: MARCH_3, leapTable: builtinLeapTable };
  t.true(areSameReasons(recorded(NS_PER_MS), [withTable]));
  t.false(areSameReasons(recorded(NS_PER_S), [withTable]));
  t.false(areSameReasons(recorded(0n), [withTable, { code: 'CHECK_AGAIN' }]));
});
