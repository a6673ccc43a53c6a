/** Tests the outbox of notices to subscribers: each notice is recorded, and stays pending until it is delivered or too old. */

import test from 'ava';
import { initialState } from '#state-machine/genesis-state.js';
import {
  MAX_ADDRESSED,
  MAX_NOTICES,
  emptyOutbox,
  expireNotices,
  noticesTo,
  enqueueNotice,
  notify,
} from '#state-machine/subscribers/outbox.js';
import { decodeState, encodeState } from '#state-machine/snapshot.js';
import { ApplyContext } from '#state-machine/apply-context.js';
import { decode, type CborMap } from '#base/cbor.js';
import { taiNs } from '#base/time/types.js';
import { hex } from '../../../support/evidence/random.js';
import { START, bornAt, clusterId, deps, genesisOf } from '../../../support/state-machine/cluster.js';

function turnAt(version: number): ApplyContext {
  const genesis = { ...genesisOf(), stateMachineVersion: version };
  const entry = { index: 1, term: 1, time: taiNs(START), payload: new Uint8Array(0) };
  return new ApplyContext(initialState(genesis).state, genesis, deps, entry, new Uint8Array(32), 1);
}

test('a notice is a record with its own number, and stays pending across a snapshot', (t) => {
  const turn = turnAt(6);
  notify(turn, {
    kind: 'deviceStopped',
    leaf: 0,
    subscribers: ['s-2', 's-1', 's-2'],
    facts: { device: 'd-1' },
  });
  const record = decode(turn.leaves[0] as Uint8Array) as CborMap;
  t.like(Object.fromEntries(record), { type: 'notice', kind: 'deviceStopped', about: 0 });
  t.deepEqual(record.get('subscribers'), ['s-1', 's-2']);
  t.deepEqual(turn.events, [{ kind: 'noticed', notice: 1, subscribers: ['s-1', 's-2'] }]);
  const snapshot = encodeState(turn.state, clusterId);
  const back = decodeState(snapshot, turn.genesis);
  t.deepEqual(back.outbox, turn.state.outbox);
  t.is(hex(encodeState(back, clusterId)), hex(snapshot));
});

test('an empty outbox is absent from the image, and a cluster at version 5 tells nobody', (t) => {
  const snapshot = decode(bornAt(6).stateMachine.snapshot()) as CborMap;
  t.false(snapshot.has('outbox'));
  const turn = turnAt(5);
  notify(turn, { kind: 'deviceStopped', leaf: 0, subscribers: 'all', facts: { device: 'd-1' } });
  t.deepEqual([turn.leaves, turn.events, turn.state.outbox.notices.length], [[], [], 0]);
});

test('a notice without recipients makes no record, and one with many is split into several', (t) => {
  const turn = turnAt(6);
  const told = (subscribers: readonly string[]): number => {
    const before = turn.leaves.length;
    notify(turn, { kind: 'deviceStopped', leaf: 0, subscribers, facts: { device: 'd-1' } });
    return turn.leaves.length - before;
  };
  const names = Array.from({ length: 4096 }, (_, i) => `${String(i).padStart(4, '0')}${'x'.repeat(60)}`);
  t.deepEqual([told([]), told(names)], [0, 16]);
});

test('notices end after thirty days, and the oldest ones when there are too many', (t) => {
  const outbox = emptyOutbox();
  const until = (day: number) => taiNs(START + BigInt(day) * 86_400_000_000_000n);
  for (let i = 0; i < MAX_NOTICES + 5; i++)
    enqueueNotice(outbox, { leaf: i, subscribers: null, until: until(i) });
  t.deepEqual([outbox.notices.length, outbox.notices[0]?.leaf], [MAX_NOTICES, 5]);
  expireNotices(outbox, until(7));
  t.deepEqual([outbox.notices[0]?.leaf, outbox.addressed], [8, MAX_NOTICES - 3]);
  const many = Array.from({ length: MAX_ADDRESSED }, (_, i) => `s-${i}`);
  enqueueNotice(outbox, { leaf: MAX_NOTICES + 9, subscribers: many, until: until(MAX_NOTICES + 9) });
  t.deepEqual([outbox.notices.map(({ leaf }) => leaf), outbox.addressed], [[MAX_NOTICES + 9], MAX_ADDRESSED]);
});

test('a subscriber is owed its own notices and those to everybody, in their order, until they end', (t) => {
  const outbox = emptyOutbox();
  for (const [leaf, subscribers] of [['a'], null, ['a', 'b'], ['b'], null, ['a']].entries())
    enqueueNotice(outbox, { leaf, subscribers, until: taiNs(BigInt(leaf)) });
  const owed = (name: string, from = 0, most = 9) =>
    noticesTo(outbox, name, from, most).map(({ leaf }) => leaf);
  t.deepEqual(
    [owed('a'), owed('b', 2, 2), owed('c')],
    [
      [0, 1, 2, 4, 5],
      [2, 3],
      [1, 4],
    ],
  );
  expireNotices(outbox, taiNs(3n));
  t.deepEqual([owed('a'), owed('b'), [...outbox.byAddressee.keys()]], [[4, 5], [4], ['a', null]]);
});
