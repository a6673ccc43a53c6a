import { appendFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { FailureStore, failureOf, MAX_DAY_BYTES, type StoredFailure } from '#sdk/store/failure-store.js';
import { durNs } from '#base/time/types.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import { directoryFor } from '../../support/directory-for.js';

const told = (change: Partial<OutcomeMessage>, utc = '2026-12-31T23:59:60.000Z'): StoredFailure | null => {
  const measured = {
    low: durNs(9_007_199_254_740_993n),
    high: durNs(9_007_199_254_740_995n),
    lease: durNs(0n),
  };
  const outcome = {
    kind: 'outcome',
    request: 1,
    sequence: 7,
    verdict: 'fail',
    reason: 'OUT_OF_LIMIT',
  } as const;
  return failureOf(
    {
      node: 'n1',
      outcome: { ...outcome, ...measured, receipt: new Uint8Array(0), voided: false, ...change },
    },
    utc,
  );
};
const failed = (sequence: number, utc?: string): StoredFailure => told({ sequence }, utc) as StoredFailure;

test('every outcome that will never have a certificate is a failure', (t) => {
  t.like(told({}), { verdict: 'fail', sequence: 7, lowNs: '9007199254740993' });
  t.like(told({ verdict: 'inconclusive' }), { verdict: 'inconclusive' });
  t.like(told({ verdict: 'pass', voided: true }), { verdict: 'voided' });
  t.is(told({ verdict: 'pass', receipt: Uint8Array.of(1) }), null);
  t.is(told({ verdict: 'inconclusive', reason: 'AUDIT_PENDING' }), null);
});

test('failures outlast the program, and half a line from a crash costs no other', async (t) => {
  const store = directoryFor(t, 'taa-failures-');
  await new FailureStore(store).store(failed(1));
  appendFileSync(join(store, 'failures/2026/12/31.jsonl'), '{"utc":"2026-');
  const again = new FailureStore(store);
  const later = [failed(2), failed(3, '2027-01-01T00:00:00.000Z')];
  await Promise.all(later.map((failure) => again.store(failure)));
  t.deepEqual([...new FailureStore(store).list()], [failed(1), ...later]);
});

test('the failures stored for one day are capped with a note, and the next day starts again', async (t) => {
  const store = directoryFor(t, 'taa-failures-');
  const failures = new FailureStore(store);
  const day = join(store, 'failures/2026/12/31.jsonl');
  await failures.store(failed(1));
  appendFileSync(day, '\n'.repeat(MAX_DAY_BYTES - statSync(day).size - 1));
  for (const failure of [failed(2), failed(3), failed(4, '2027-01-01T00:00:00.000Z')])
    await failures.store(failure);
  t.deepEqual(
    [...failures.list()].map(({ sequence, dayIsFull }) => [sequence, dayIsFull]),
    [
      [1, undefined],
      [2, true],
      [4, undefined],
    ],
  );
});
