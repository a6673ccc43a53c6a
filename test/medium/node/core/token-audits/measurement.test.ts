import test from 'ava';
import { oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { durNs } from '#base/time/types.js';
import { MS } from '../../../../support/state-machine/cluster.js';
import { Prng } from '../../../../support/simulation/prng.js';
import { causes } from '../../../../support/simulation/token-audits/invariants.js';
import { auditUntil, LoneAuditor } from '../../../../support/simulation/token-audits/single-audits.js';
import { tsaFaults, type TokenTsaProfile } from '../../../../support/simulation/token-audits/tsa.js';

const auditorOf = (profile: Partial<TokenTsaProfile> = {}): LoneAuditor =>
  new LoneAuditor(new Prng(1), { offsetMs: 0, driftPpm: 0, decimals: 0, latencyMs: 1, units: 1, ...profile });

test('the truth lies inside the interval of some hundred simulated audits', (t) => {
  t.true(auditUntil(200).fails > 0);
});

test('whole seconds pass within 100 ms from at most 8 tokens, and from 2 or 3 once the offset is known', (t) => {
  for (let offsetMs = -420; offsetMs <= 420; offsetMs += 35) {
    const auditor = auditorOf({ offsetMs });
    const audits = [auditor.audit(), auditor.audit(), auditor.audit()];
    for (const { judgement, requests } of audits) {
      t.is(judgement.verdict, 'pass');
      t.true(
        judgement.high - judgement.low <= 100n * MS && requests <= 8,
        `${offsetMs} ms: ${requests} tokens`,
      );
    }
    t.true(
      audits.slice(1).every(({ requests }) => requests <= 3),
      `${offsetMs} ms`,
    );
  }
});

test('one token is enough if it has milliseconds, or if the clock is seconds off', (t) => {
  t.like(auditorOf({ decimals: 3, offsetMs: 123 }).audit(), { requests: 1, judgement: { verdict: 'pass' } });
  t.like(auditorOf({ offsetMs: -2_500 }).audit(), { requests: 1, judgement: { verdict: 'fail' } });
});

test('a clock near the limit is narrowed down until it is decided, within the budget', (t) => {
  t.is(auditorOf({ offsetMs: 480 }).audit().judgement.verdict, 'pass');
  t.is(auditorOf({ offsetMs: -520 }).audit().judgement.verdict, 'fail');
  t.like(auditorOf({ offsetMs: 500 }).audit(5), { requests: 5, judgement: { reason: 'OFFSET_NOT_DECIDED' } });
  t.like(auditorOf({ offsetMs: 150 }).audit(2), { requests: 2, judgement: { verdict: 'pass' } });
});

test('a distant TSA passes with a wider interval, and one beyond the delay limit costs three tokens', (t) => {
  t.is(auditorOf({ latencyMs: 150 }).audit().judgement.verdict, 'pass');
  const { requests, judgement } = auditorOf({ latencyMs: 1_200 }).audit();
  t.deepEqual([requests, judgement.reason], [3, 'DELAY_TOO_LONG']);
});

test('the tokens of two units behind one URL are not mixed', (t) => {
  const { judgement, facts, requests } = auditorOf({ units: 2, offsetMs: 200 }).audit();
  t.is(judgement.verdict, 'pass');
  t.true(facts.samples.length <= Math.ceil(requests / 2));
});

test('tokens that would pass outlast a later rejection, but not a later token with a wrong signer or a replay', (t) => {
  const verdictAfter = (fault: (typeof tsaFaults)[number]): string => {
    const auditor = auditorOf({ offsetMs: 150 });
    const { tsa } = auditor;
    const remember = tsa.issued.set.bind(tsa.issued);
    // Four tokens would pass, and the node asks for a fifth to narrow the interval.
    tsa.issued.set = (...token) => {
      if (tsa.issued.size === 3) tsa.fault = fault;
      return remember(...token);
    };
    const { judgement, requests } = auditor.audit();
    t.is(requests, 5, fault);
    return judgement.verdict;
  };
  t.is(verdictAfter('rejecting'), 'pass');
  t.is(verdictAfter('otherKey'), 'inconclusive');
  t.is(verdictAfter('replaying'), 'inconclusive');
});

test('tokens that contradict each other do not pass, and fail if one of them is certainly wrong', (t) => {
  for (const [step, expected] of [
    [300n * MS, 'READINGS_INCONSISTENT'],
    [5_000n * MS, 'fail'],
  ] as const) {
    // Its first token is too slow to settle the audit, and its clock is set right after it.
    const auditor = auditorOf({ decimals: 3, latencyMs: 100 });
    const { issued } = auditor.tsa;
    const remember = issued.set.bind(issued);
    issued.set = (...token) => {
      auditor.tsa.stepped = step;
      return remember(...token);
    };
    const { verdict, reason } = auditor.audit().judgement;
    t.is(reason || verdict, expected);
  }
});

for (const [failure, [fault = null]] of Object.entries(causes))
  test(`a TSA that is ${String(fault)} gets the outcome ${failure}`, (t) => {
    const auditor = auditorOf();
    auditor.audit();
    auditor.tsa.fault = fault;
    const { judgement, facts, requests } = auditor.audit();
    t.like(judgement, { verdict: 'inconclusive', reason: failure });
    t.true(requests <= 1 && facts.samples.length === 0);
    t.is(facts.tokenAudit?.rejected !== undefined, fault === 'replaying' || fault === 'otherKey');
  });

test('a token of another type of key has a wrong signer, while one with SHA-1 may be from a registered unit', (t) => {
  const reasonWith = (algorithm: string): string => {
    const auditor = auditorOf();
    auditor.tsa.algorithm = sequence(oid(algorithm));
    return auditor.audit().judgement.reason;
  };
  t.is(reasonWith(oids.ed25519), 'TSA_WRONG_SIGNER');
  t.is(reasonWith('1.2.840.10045.4.1'), 'TSA_BAD_RESPONSE');
});

test('before version 11 a node does not judge an ML-DSA token, and says so', (t) => {
  const auditor = auditorOf();
  auditor.tsa.algorithm = sequence(oid('2.16.840.1.101.3.4.3.18'));
  t.is(auditor.audit(10, undefined, 10).facts.tokenAudit?.detail, 'signed with ML-DSA-65');
  t.is(auditor.audit(10, undefined, 11).judgement.reason, 'TSA_WRONG_SIGNER');
});

test('a TSA with a round trip of 450 ms passes every audit once its maximum delay allows that', (t) => {
  for (const decimals of [0, 3]) {
    const auditor = auditorOf({ decimals, offsetMs: 20 });
    auditor.tsa.distanceMs = 225;
    t.is(auditor.audit().judgement.reason, 'DELAY_TOO_LONG');
    for (let audit = 0; audit < 5; audit++)
      t.is(auditor.audit(10, durNs(600n * MS)).judgement.verdict, 'pass');
  }
});

test('an expired unit does not pass, and a valid one whose clock is beyond its validity fails', (t) => {
  const expired = Object.assign(auditorOf(), { notAfter: 1_600_000_000 }).audit();
  t.like(expired.facts.tokenAudit, {
    failure: 'TSA_BAD_RESPONSE',
    detail: 'the registered certificate of its unit is not valid now',
  });
  t.is(auditorOf({ offsetMs: 20 * 365 * 86_400_000 }).audit().judgement.verdict, 'fail');
});

test('an audit closes each of its connections, whatever the TSA does', (t) => {
  const auditor = auditorOf();
  for (const fault of [null, ...tsaFaults]) {
    auditor.tsa.fault = fault;
    auditor.audit();
    t.is(auditor.tsa.connections.size, 0, fault ?? 'no fault');
  }
});
