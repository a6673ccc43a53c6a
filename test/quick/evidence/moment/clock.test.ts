/** Tests whether audits vouch for a clock at a moment whose uncertainty spans −2 s to +3 s. Each case changes one fact of the evidence. */

import test from 'ava';
import { auditsAround, type AuditsAround } from '#evidence/moment/audits.js';
import { judgeClock } from '#evidence/moment/clock.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import {
  BEFORE_6,
  BEFORE_8,
  MOMENT,
  UNIT_KEY,
  evidenceOf,
  failure,
  lapse,
  pass,
  passByToken,
} from '../../../support/evidence/stories/plain-evidence.js';

/** The ground on which the clock is vouched for, or the reason why it is not. */
function groundOf(facts: Partial<Evidence>, change: Partial<AuditsAround> = {}, unitKey = UNIT_KEY): string {
  const evidence = evidenceOf(facts);
  const around = { ...auditsAround(evidence.passes, MOMENT), ...change };
  const { answer } = judgeClock(around, evidence, MOMENT, unitKey);
  return answer.vouched ? answer.by : answer.because;
}

test('a later failure leaves the tokens of a lease alone only if that lease had provably ended', (t) => {
  const failures = [failure(2, 400)];
  const rows: [string, Partial<Evidence>, string][] = [
    ['a record states the lapse', { passes: [pass(1, -30)], lapses: [lapse(1, 150, 400)] }, 'lease'],
    ['a renewal may be left out', { passes: [pass(1, -30)] }, 'AUDIT_FAILED'],
    ['before version 8, no record can state a lapse', { passes: [pass(1, -30, BEFORE_8)] }, 'lease'],
    ['the lease ends within the moment', { passes: [pass(1, -180, BEFORE_8)] }, 'AUDIT_FAILED'],
  ];
  for (const [what, facts, ground] of rows) t.is(groundOf({ ...facts, failures }), ground, what);
});

test('without a pass before the moment, a failure is the reason only if it came by the moment’s end', (t) => {
  t.is(groundOf({ failures: [failure(1, 3)] }), 'AUDIT_FAILED');
  t.is(groundOf({ failures: [failure(1, 4)] }), 'NO_AUDIT_BEFORE');
});

test('a pass from before version 6 forms no bracket with a newer pass', (t) => {
  t.is(groundOf({ passes: [pass(1, -200), pass(2, 30)] }), 'bracket');
  t.is(groundOf({ passes: [pass(1, -200, BEFORE_6), pass(2, 30)] }), 'AUDITS_TOO_OLD');
});

test('audits by token vouch only for the unit that they measured', (t) => {
  const passes = [passByToken(1, -30), passByToken(2, 30)];
  t.is(groundOf({ passes }), 'bracket');
  t.is(groundOf({ passes }, {}, Uint8Array.of(2)), 'UNIT_NOT_AUDITED');
});

test('a unit that was being replaced is not vouched for if any later audit failed', (t) => {
  const passes = [passByToken(1, -30), passByToken(2, 30)];
  const failures = [failure(3, 90)];
  t.is(groundOf({ passes, failures }), 'bracket');
  t.is(groundOf({ passes }, { rollOver: 'from' }), 'bracket');
  t.is(groundOf({ passes, failures }, { rollOver: 'from' }), 'AUDIT_FAILED');
});
