/** Tests each rule that chooses the reason of a Yes or Provisional answer, with the example from that rule's comment. */

import test from 'ava';
import { taiFromDate } from '#base/time/leap-table.js';
import { coveredReasons, reasonRules, type ReasonFacts } from '#evidence/answer/covered-reason.js';
import type { Findings } from '#evidence/moment/doubts/findings.js';
import { decidingRule, namesOf } from '../../../support/evidence/rules.js';

const MARCH_3 = taiFromDate(Date.UTC(2026, 2, 3));
const current: Findings = { state: 'current', asOf: MARCH_3, inForce: [], unproven: [], lifted: [] };
const closed: Findings = { ...current, closed: { at: MARCH_3 } };

const examples: readonly (readonly [rule: string, story: string, Partial<ReasonFacts>, codes: string])[] = [
  [
    'closedWithoutRecord',
    'a token without a record needs a new stamp after the closing',
    { doubts: closed, missing: ['settlement', 'record'] },
    'STAMP_AGAIN_WITH_RECORD THEFT_UNREPORTABLE',
  ],
  [
    'finalYes',
    'a confirmed token is named as confirmed',
    { record: { recorded: true, confirmed: true, since: MARCH_3, leaf: 1, device: 'd-1' } },
    'TIME_CONFIRMED',
  ],
  [
    'closedBeforeFinal',
    'an early proof file needs the final evidence of a TAA that has closed',
    { doubts: closed, missing: ['settlement'] },
    'ADD_FINAL_EVIDENCE EVIDENCE_BEFORE_FINAL CAN_BECOME_YES',
  ],
  [
    'overdueEvidence',
    'an old proof file needs a newer list of doubts',
    { doubts: { ...current, state: 'outdated', isStale: true }, missing: ['doubts'], overdue: 'oldDoubts' },
    'ADD_CURRENT_DOUBTS DOUBTS_TOO_OLD CAN_BECOME_YES',
  ],
  [
    'awaitedDoubts',
    'a settled bracket with the doubts of an earlier day needs newer ones',
    { doubts: { ...current, state: 'outdated' }, missing: ['doubts'] },
    'CHECK_AGAIN AWAITS_DOUBTS CAN_BECOME_YES',
  ],
  [
    'awaitedSettlement',
    'a new token gets the date of its final answer',
    { missing: ['settlement', 'doubts'] },
    'CHECK_AGAIN_AFTER CAN_BECOME_YES',
  ],
  [
    'awaitedEvidence',
    'a missing supplement gets no date, because waiting does not help',
    { missing: ['supplement'] },
    'CHECK_AGAIN NEEDS_MORE_EVIDENCE CAN_BECOME_YES',
  ],
];

for (const [rule, story, given, codes] of examples)
  test(`${rule}: ${story}`, (t) => {
    const facts = { doubts: current, missing: [], withoutInterlock: false, finalOn: MARCH_3, ...given };
    t.is(decidingRule(reasonRules, facts), rule);
    const reasons = coveredReasons(facts, facts.finalOn);
    t.is(reasons.map(({ code }) => code).join(' '), codes);
  });

test('every rule for the reason has its example, in the order of the rules', (t) => {
  t.deepEqual<unknown, unknown>(
    examples.map(([rule]) => rule),
    namesOf(reasonRules),
  );
});
