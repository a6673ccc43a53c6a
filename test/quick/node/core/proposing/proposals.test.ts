import test from 'ava';
import { encodeSignedCommand } from '#state-machine/commands/node-signature.js';
import { MAX_WAITING_BYTES, Proposals, type CommandResult } from '#node/core/proposing/proposals.js';
import type { ProposeResult, ReadResult } from '#raft/driver-api.js';
import { logIndex, type LogIndex } from '#raft/types.js';
import { durNs, NS_PER_MS, NS_PER_S, type MonoNs } from '#base/time/types.js';
import { newLife, Scheduler } from '../../../../support/simulation/scheduler.js';
import { S } from '../../../../support/simulation/units.js';

/** Commands whose answers from consensus the test holds in its hands, on virtual time. */
class Bench {
  readonly scheduler = new Scheduler();
  readonly asked: ((result: ProposeResult) => void)[] = [];
  /** Whether this node has applied all that was committed. */
  readIndex: (done: (result: ReadResult) => void) => void = (done) =>
    done({ status: 'ready', index: logIndex(1) });
  readonly told: { readonly at: number; readonly status: CommandResult['status'] }[] = [];
  readonly proposals = new Proposals(
    {
      propose: (_payloads, done) => void this.asked.push(done),
      readIndex: (done) => this.readIndex(done),
    },
    this.scheduler.timersFor(newLife(), 1),
    () => BigInt(this.scheduler.now) as MonoNs,
    () => undefined,
  );

  submit(): void {
    this.proposals.submit(Uint8Array.of(1), Uint8Array.of(2), durNs(NS_PER_S), ({ status }) =>
      this.told.push({ at: this.scheduler.now, status }),
    );
  }

  run(until: number): void {
    while (this.scheduler.step(until));
  }
}

const entry = (payload: Uint8Array): { index: LogIndex; payload: Uint8Array } => ({
  index: logIndex(3),
  payload,
});

test('behind a stuck disk, proposals beyond the limit are refused at once', (t) => {
  const bench = new Bench();
  const told: CommandResult['status'][] = [];
  const payload = new Uint8Array(MAX_WAITING_BYTES / 4);
  for (let nonce = 0; nonce < 6; nonce++)
    bench.proposals.submit(Uint8Array.of(nonce), payload, durNs(5n * NS_PER_S), ({ status }) =>
      told.push(status),
    );
  t.is(bench.asked.length, 4);
  bench.run(0.1 * S);
  t.deepEqual(told, ['overloaded', 'overloaded'], 'at once');
  bench.proposals.applied({ kind: 'accepted', nonce: Uint8Array.of(0), leaf: 7 }, entry(payload));
  bench.submit();
  t.is(bench.asked.length, 5, 'there is room again');
});

test('a proposal times out at its deadline, even if consensus has not decided', (t) => {
  const bench = new Bench();
  bench.submit();
  bench.run(10 * S);
  t.deepEqual(bench.told, [{ at: S, status: 'unknown' }]);
  bench.asked[0]?.({ status: 'unknown' });
  bench.run(20 * S);
  t.is(bench.asked.length, 1, 'nothing is proposed for somebody who no longer waits');
});

test('a refused proposal is retried with backoff until its timeout', (t) => {
  const bench = new Bench();
  const at: number[] = [];
  bench.submit();
  for (let n = 0; n < bench.asked.length; n += 1) {
    at.push(bench.scheduler.now / Number(NS_PER_MS));
    bench.asked[n]?.({ status: 'notLeader', leader: null });
    while (bench.asked.length === n + 1 && bench.scheduler.step(10 * S));
  }
  t.deepEqual(at, [0, 20, 60, 140, 300, 620]);
  t.deepEqual(bench.told, [{ at: S, status: 'unknown' }]);
});

test('a proposal that was only ever refused as overloaded is reported so, not as unknown', (t) => {
  const answers = (...given: readonly ProposeResult['status'][]): CommandResult['status'] | undefined => {
    const bench = new Bench();
    bench.submit();
    for (let n = 0; n < bench.asked.length; n += 1) {
      const status = given[n] ?? given.at(-1);
      bench.asked[n]?.((status === 'notLeader' ? { status, leader: null } : { status }) as ProposeResult);
      while (bench.asked.length === n + 1 && bench.scheduler.step(10 * S));
    }
    return bench.told[0]?.status;
  };
  t.is(answers('overloaded'), 'overloaded');
  t.is(answers('notLeader', 'overloaded'), 'overloaded');
  t.is(answers('unknown', 'overloaded'), 'unknown', 'the first proposal may still commit');
  t.is(answers('overloaded', 'notLeader'), 'unknown', 'there is another reason now');
});

test('a proposal that may have been committed is not retried before this node has applied all committed entries', (t) => {
  const bench = new Bench();
  const reads: ((result: ReadResult) => void)[] = [];
  bench.readIndex = (done) => void reads.push(done);
  bench.submit();
  bench.asked[0]?.({ status: 'unknown' });
  bench.run(0.1 * S);
  reads[0]?.({ status: 'notLeader', leader: null });
  bench.run(0.2 * S);
  t.deepEqual([reads.length, bench.asked.length], [2, 1]);
  reads[1]?.({ status: 'ready', index: logIndex(9) });
  t.is(bench.asked.length, 2, 'it was in no log');

  bench.asked[1]?.({ status: 'unknown' });
  bench.run(0.5 * S);
  bench.proposals.applied({ kind: 'accepted', nonce: Uint8Array.of(1), leaf: 7 }, entry(Uint8Array.of(2)));
  reads[2]?.({ status: 'ready', index: logIndex(9) });
  t.deepEqual([reads.length, bench.asked.length], [3, 2], 'it was committed, and is not proposed again');
});

test('a proposal is answered only once', (t) => {
  const bench = new Bench();
  bench.submit();
  bench.proposals.applied({ kind: 'accepted', nonce: Uint8Array.of(1), leaf: 7 }, entry(Uint8Array.of(2)));
  bench.run(10 * S);
  t.deepEqual(bench.told, [{ at: 0, status: 'accepted' }]);
});

test('the answer to another command with the same nonce does not end a proposal', (t) => {
  const bench = new Bench();
  const nonce = Uint8Array.of(1);
  const said = Uint8Array.of(0xa5, 7);
  const seal = (applied: number): Uint8Array =>
    encodeSignedCommand(said, applied, new Uint8Array(64).fill(applied));
  const told: CommandResult['status'][] = [];
  bench.proposals.submit(nonce, seal(2), durNs(NS_PER_S), ({ status }) => told.push(status));
  bench.proposals.applied({ kind: 'accepted', nonce, leaf: null }, entry(Uint8Array.of(0xa5, 8)));
  const refused = { kind: 'refused', nonce, reason: 'NOT_SIGNED_BY_NODE', detail: '' } as const;
  bench.proposals.applied(refused, entry(said));
  bench.proposals.applied(refused, entry(seal(3)));
  t.deepEqual(told, []);
  bench.proposals.applied({ kind: 'accepted', nonce, leaf: 7 }, entry(seal(1)));
  t.deepEqual(told, ['accepted'], 'an earlier attempt, which took longer than its timeout');
});
