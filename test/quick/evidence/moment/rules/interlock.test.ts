/** Tests when the interlock of another device in the group counts as closed throughout a moment whose uncertainty spans −2 s to +3 s. */

import test from 'ava';
import type { Evidence } from '#evidence/moment/evidence.js';
import { interlockRules } from '#evidence/moment/rules/index.js';
import { applyRules } from '#evidence/moment/rules/rule.js';
import {
  MOMENT,
  at,
  evidenceOf,
  lapse,
  pass,
  passByToken,
} from '../../../../support/evidence/stories/plain-evidence.js';

const interlockOf = (facts: Partial<Evidence>) =>
  applyRules(interlockRules, { evidence: evidenceOf(facts), period: MOMENT });

test('a device that is audited by token counts as open, even beside the record of an earlier lapse', (t) => {
  const lapses = [lapse(0, -900, -600)];
  t.is(interlockOf({ passes: [pass(1, -300)], lapses }), 'closedSoFar');
  t.is(interlockOf({ passes: [passByToken(1, -300)], lapses }), 'open');
});

test('an acknowledged stop closes a device only as far as the records show that no certificate is left out', (t) => {
  const acknowledgements = [{ order: 150, time: at(-20) }];
  const withGap = { passes: [pass(1, -40), pass(3, 400)], acknowledgements };
  t.is(interlockOf({ ...withGap, lapses: [lapse(1, 140, 300)] }), 'closed');
  t.is(
    interlockOf({ ...withGap, lapses: [lapse(1, -20, -10)] }),
    'open',
    'the record is older than the period',
  );
  t.is(interlockOf({ acknowledgements, lapses: [lapse(0, -20, -10)] }), 'closedSoFar', 'no pass is given');
});
