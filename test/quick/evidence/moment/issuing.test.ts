/** Tests whether a TSA was permitted to issue at a moment whose uncertainty spans −2 s to +3 s. Each case changes one fact of the evidence. */

import test from 'ava';
import { auditsAround } from '#evidence/moment/audits.js';
import type { DeviceStateRecord } from '#evidence/moment/device-state.js';
import type { Evidence } from '#evidence/moment/evidence.js';
import { judgeIssuing, type IssuingAnswer } from '#evidence/moment/issuing.js';
import {
  BEFORE_6,
  BEFORE_8,
  MOMENT,
  afterRestrictions,
  at,
  evidenceOf,
  pass,
  passByToken,
  restriction,
} from '../../../support/evidence/stories/plain-evidence.js';

function answerFor(facts: Partial<Evidence>): IssuingAnswer {
  const evidence = evidenceOf(facts);
  const around = auditsAround(evidence.passes, MOMENT);
  return judgeIssuing(around, evidence, MOMENT, 0n, false, (objection) => objection).answer;
}

/** Only a reason that is shown for the whole moment can lead to a No. */
function summaryOf(facts: Partial<Evidence>): string {
  const answer = answerFor(facts);
  if (answer.permitted) return 'permitted';
  return answer.partly ? `partly ${answer.because}` : answer.because;
}

type Row = readonly [what: string, facts: Partial<Evidence>, summary: string];

test('a stop ends the permission of the audits before it, and of no later audit', (t) => {
  const passes = [pass(1, -30)];
  const rows: Row[] = [
    ['a stop after the audit', { restrictions: [restriction('stopped', 150, -20)] }, 'RESTRICTED'],
    ['a stop before the audit', { restrictions: [restriction('stopped', 50, -90)] }, 'permitted'],
    [
      'a later record backdates a stop after the audit',
      { restrictions: [restriction('stopped', 160, -20, { extends: 150 })] },
      'RESTRICTED',
    ],
    [
      'a later record backdates a stop before the audit',
      { restrictions: [restriction('stopped', 160, -90, { extends: 50 })] },
      'permitted',
    ],
  ];
  for (const [what, facts, summary] of rows) t.is(summaryOf({ passes, ...facts }), summary, what);
});

test('a restriction counts for the whole moment only if nothing may have ended it', (t) => {
  const stop = restriction('stopped', 150, -20);
  const rows: Row[] = [
    [
      'a stop, and a key that is suspended within the moment',
      { passes: [pass(1, -30)], restrictions: [stop, restriction('keySuspended', 160, 1)] },
      'RESTRICTED',
    ],
    [
      'a stop whose release is left out',
      {
        passes: [pass(1, -30), pass(2, 30, afterRestrictions(2))],
        restrictions: [stop],
        restrictionNumbers: [1],
      },
      'partly RESTRICTED',
    ],
    [
      'a suspended key, after an audit that was certified within the moment',
      {
        passes: [pass(1, -30), pass(2, -10, { issued: at(0) })],
        restrictions: [restriction('keySuspended', 250, -5)],
      },
      'partly RESTRICTED',
    ],
  ];
  for (const [what, facts, summary] of rows) t.is(summaryOf(facts), summary, what);
});

test('neither an earlier nor a later restriction makes up for one that is left out between two audits', (t) => {
  const passes = [pass(1, -30, afterRestrictions(1)), pass(2, 30, afterRestrictions(2))];
  t.is(summaryOf({ passes, restrictionNumbers: [2] }), 'permitted');
  t.is(summaryOf({ passes, restrictionNumbers: [1] }), 'RESTRICTED_BETWEEN');
  t.is(summaryOf({ passes, restrictionNumbers: [3] }), 'RESTRICTED_BETWEEN');
});

test('before version 8, a lease has ended for the whole moment only if the next audit shows that none is left out', (t) => {
  const ended = pass(1, -300, BEFORE_8);
  const rows: Row[] = [
    ['the next audit comes later', { passes: [ended, pass(2, 30, BEFORE_8)] }, 'LEASE_ENDED'],
    ['no later audit is given', { passes: [ended] }, 'partly LEASE_ENDED'],
    ['an audit is left out', { passes: [ended, pass(3, 30, BEFORE_8)] }, 'partly LEASE_ENDED'],
    [
      'an audit comes within the moment',
      { passes: [ended, pass(2, 0, BEFORE_8), pass(3, 60, BEFORE_8)] },
      'partly LEASE_ENDED',
    ],
  ];
  for (const [what, facts, summary] of rows) t.is(summaryOf(facts), summary, what);
});

test('a pass from before version 6 permits issuing, but no newer record settles that', (t) => {
  const daysLater: Partial<DeviceStateRecord> = { time: at(3 * 86_400), restrictions: 0 };
  const deviceStates = [daysLater as DeviceStateRecord];
  const after = pass(2, 30);
  t.deepEqual(answerFor({ passes: [pass(1, -30), after], standings: deviceStates }), {
    permitted: true,
    settled: true,
  });
  t.deepEqual(answerFor({ passes: [pass(1, -30, BEFORE_6), after], standings: deviceStates }), {
    permitted: true,
    settled: false,
  });
});

test('a lease begins with its certificate, while an audit by token counts from its measurement', (t) => {
  const certifiedLater = { issued: at(10) };
  t.is(summaryOf({ passes: [pass(1, 30)] }), 'NO_AUDIT_BEFORE');
  t.is(summaryOf({ passes: [pass(1, -30, certifiedLater)] }), 'NOT_YET_CERTIFIED');
  t.is(summaryOf({ passes: [{ ...passByToken(1, -30), ...certifiedLater }] }), 'NO_INTERLOCK');
});

test('an answer settles two days after the moment, but by token only two days after the next audit', (t) => {
  const isSettled = (audit: typeof passByToken, second: number) => {
    const record: Partial<DeviceStateRecord> = { time: at(2 * 86_400 + second), restrictions: 0 };
    return answerFor({ passes: [audit(1, -30), audit(2, 30)], standings: [record as DeviceStateRecord] })
      .settled;
  };
  t.deepEqual([isSettled(pass, 2), isSettled(pass, 3)], [false, true]);
  t.deepEqual([isSettled(passByToken, 29), isSettled(passByToken, 30)], [false, true]);
});
