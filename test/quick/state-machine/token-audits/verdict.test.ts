/** Tests the verdict of an audit by token with a table of cases. The limit is 500 ms. */

import test from 'ava';
import type { VerdictCriteria } from '#state-machine/audits/verdict.js';
import type { AuditSample, MeasurementFacts } from '#state-machine/model.js';
import { judgeTokens } from '#state-machine/token-audits/verdict.js';
import { durNs, taiNs } from '#base/time/types.js';
import { MS, START, factsOf } from '../../../support/state-machine/cluster.js';

const criteria: VerdictCriteria = {
  policy: { limit: durNs(500n * MS), maxDelay: durNs(400n * MS) },
  taaStop: durNs(50n * MS),
  barred: null,
};

/** An exchange with a TSA whose clock is `offsetMs` ahead. */
function token(offsetMs: bigint, roundTripMs = 2n): AuditSample {
  const written = taiNs(START + (offsetMs + 1n) * MS);
  return { t1: taiNs(START), t2: written, t3: written, t4: taiNs(START + roundTripMs * MS) };
}

/** The reason of an inconclusive audit, and otherwise the verdict. */
function resultOf(change: Partial<MeasurementFacts>, barred: VerdictCriteria['barred'] = null): string {
  const facts = { ...factsOf('d', 'tsa1', 1, 0n), samples: [token(0n), token(0n)], ...change };
  const { verdict, reason } = judgeTokens(facts, { ...criteria, barred });
  return verdict === 'inconclusive' ? reason : verdict;
}

test('tokens pass only if they agree with each other, and nothing about the node’s time is in doubt', (t) => {
  const rows: [string, Partial<MeasurementFacts>, string][] = [
    ['two right tokens', {}, 'pass'],
    ['two clocks, both within the limit', { samples: [token(0n), token(100n)] }, 'READINGS_INCONSISTENT'],
    ['two clocks, one of them wrong', { samples: [token(0n), token(900n)] }, 'fail'],
    ['a response before its request', { samples: [token(0n, -900n)] }, 'READINGS_INCONSISTENT'],
    ['a leap second in doubt', { leap: 'doubtful' }, 'LEAP_TABLE_STALE'],
  ];
  for (const [what, change, result] of rows) t.is(resultOf(change), result, what);
});

test('the interval of an audit whose tokens contradict each other is that of the wrong token', (t) => {
  const facts = { ...factsOf('d', 'tsa1', 1, 0n), samples: [token(0n), token(900n)] };
  const { low, high } = judgeTokens(facts, criteria);
  t.true(890n * MS < low && low < high && high < 910n * MS);
});

test('a stopped device cannot pass by token, but its certain failure is still reported', (t) => {
  t.is(resultOf({}, 'CLIENT_STOPPED'), 'CLIENT_STOPPED');
  t.is(resultOf({ samples: [token(900n)] }, 'CLIENT_STOPPED'), 'fail');
});
