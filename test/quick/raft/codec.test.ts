/** Tests the wire format of Raft messages: every message round-trips, and malformed bytes are refused. */

import test from 'ava';
import { clusterTag, decodeMessage, encodeMessage } from '#raft/codec.js';
import type { Message } from '#raft/core/messages.js';
import { Prng } from '#raft/core/prng.js';
import { encodeMembership, incarnationOf } from '#raft/membership.js';
import type { Learner, Membership, Voter } from '#raft/membership.js';
import { logIndex, nodeId, term } from '#raft/types.js';
import { incarnation, messages, sender, tag } from '../../support/raft/every-message.js';
import { runs } from '../../support/runs.js';

for (const [at, message] of messages.entries()) {
  const length = encodeMessage(sender, message).length;
  test(`message ${at + 1}, ${message.kind} of ${length} bytes, comes back as it was`, (t) => {
    t.deepEqual(decodeMessage(tag, encodeMessage(sender, message)), {
      ok: true,
      from: sender.id,
      incarnation,
      message,
    });
  });
}

test('the layout of an append is what the format says, byte for byte', (t) => {
  const append: Message = {
    kind: 'append',
    term: term(300),
    prevIndex: logIndex(1),
    prevTerm: term(2),
    commit: logIndex(1),
    entries: [
      { index: logIndex(2), term: term(2), kind: 'command', time: 258n, payload: Uint8Array.of(0xaa) },
      { index: logIndex(3), term: term(300), kind: 'noop', time: 258n, payload: new Uint8Array(0) },
    ],
  };
  const bytes = encodeMessage(
    { tag: Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8), id: nodeId('n1'), incarnation },
    append,
  );
  const expected = [
    [2, 5],
    [1, 2, 3, 4, 5, 6, 7, 8],
    [...incarnation],
    [2, 0x6e, 0x31],
    [0xac, 0x02],
    [1, 2, 1, 2],
    [0b1000, 0, 0, 0, 0, 0, 0, 1, 2, 1, 0xaa],
    [0b0101, 0xac, 0x02, 0],
  ];
  t.deepEqual([...bytes], expected.flat());
});

test('messages of another cluster or version are told apart from garbage', (t) => {
  const bytes = encodeMessage(sender, { kind: 'timeoutNow', term: term(1) });
  t.deepEqual(decodeMessage(clusterTag('beta'), bytes), { ok: false, reason: 'cluster' });
  const newer = Uint8Array.from(bytes);
  newer[0] = 3;
  t.deepEqual(decodeMessage(tag, newer), { ok: false, reason: 'version' });
  t.deepEqual(decodeMessage(tag, new Uint8Array(0)), { ok: false, reason: 'malformed' });
});

test('every proper prefix, and every message with a byte too many, is malformed', (t) => {
  for (const message of messages) {
    const bytes = encodeMessage(sender, message);
    for (let length = 0; length < bytes.length; length++) {
      t.false(decodeMessage(tag, bytes.subarray(0, length)).ok, `${message.kind} cut to ${length}`);
    }
    t.false(decodeMessage(tag, Uint8Array.of(...bytes, 0)).ok, `${message.kind} with a byte too many`);
  }
});

test('an append that no honest leader sends is malformed', (t) => {
  const base = { index: logIndex(8), kind: 'command', payload: new Uint8Array(0) } as const;
  const append = (of: number, ...list: readonly (readonly [number, bigint])[]): Message => ({
    kind: 'append',
    term: term(of),
    prevIndex: logIndex(7),
    prevTerm: term(3),
    commit: logIndex(0),
    entries: list.map(([entryTerm, time], at) => ({
      ...base,
      index: logIndex(8 + at),
      term: term(entryTerm),
      time,
    })),
  });
  const decodes = (message: Message): boolean => decodeMessage(tag, encodeMessage(sender, message)).ok;
  t.true(decodes(append(4, [3, 1n], [4, 1n])));
  t.false(decodes(append(2)), 'prevTerm newer than the leader');
  t.false(decodes(append(4, [5, 1n])), 'an entry newer than the leader');
  t.false(decodes(append(4, [4, 1n], [3, 1n])), 'terms that decrease');
  t.false(decodes(append(4, [4, 2n], [4, 1n])), 'times that decrease');
  t.false(decodes(append(4, [4, -1n])), 'a negative time');
  t.false(decodes(append(4, [4, (1n << 62n) + 1n])), 'a time that no sum fits behind');
  const members = { ...base, term: term(4), time: 1n, kind: 'config' } as const;
  t.false(decodes({ ...append(4), entries: [members] } as Message), 'members that cannot be read');
});

test('a well-formed but impossible membership is refused when it is decoded', (t) => {
  const one = { site: '', incarnation: incarnationOf(incarnation) };
  const voter = (id: string): Voter => ({ ...one, id: nodeId(id), kind: 'full', priority: 0 });
  const standby = (at: number): Learner => ({ ...one, id: nodeId(`s${at}`), kind: 'standby' });
  const many = <T>(count: number, make: (at: number) => T): T[] =>
    Array.from({ length: count }, (_, at) => make(at));
  const sound: Membership = { voters: [voter('a')], outgoing: null, learners: [], retired: [] };
  const decodes = (membership: Membership): boolean => {
    const at = { index: logIndex(8), term: term(4), time: 1n } as const;
    const entry = { ...at, kind: 'config', payload: encodeMembership(membership) } as const;
    const append: Message = {
      kind: 'append',
      term: term(4),
      prevIndex: logIndex(7),
      prevTerm: term(3),
      commit: logIndex(0),
      entries: [entry],
    };
    return decodeMessage(tag, encodeMessage(sender, append)).ok;
  };
  t.true(decodes(sound));
  t.true(decodes({ ...sound, learners: many(16, standby) }));
  t.false(decodes({ ...sound, learners: many(17, standby) }), 'too many learners');
  t.false(decodes({ ...sound, voters: [] }), 'no voter');
  t.false(decodes({ ...sound, voters: [voter('a'), voter('a')] }), 'a voter named twice');
  t.false(decodes({ ...sound, voters: many(8, (at) => voter(`n${at}`)) }), 'too many voters');
  const retired = many(65, (at) => ({ ...one, id: nodeId(`r${at}`) }));
  t.true(decodes({ ...sound, retired: retired.slice(1) }));
  t.false(decodes({ ...sound, retired }), 'more are retired than are remembered');
});

test('garbled messages decode or are refused, and never throw; what decodes encodes to the same bytes', (t) => {
  const prng = new Prng(4242);
  const pick = (below: number): number => Math.floor(prng.between(0, below));
  const encoded = messages.map((message) => encodeMessage(sender, message));
  let refused = 0;
  let changed = 0;
  for (let round = 0; round < runs(100_000); round++) {
    const bytes = Uint8Array.from(encoded[pick(encoded.length)] ?? []);
    for (let flips = 0; flips <= pick(3); flips++) bytes[10 + pick(bytes.length - 10)] = pick(256);
    const decoded = decodeMessage(tag, bytes);
    if (!decoded.ok) refused++;
    else {
      const again = encodeMessage(
        { tag, id: decoded.from, incarnation: decoded.incarnation },
        decoded.message,
      );
      if (again.length !== bytes.length || again.some((byte, at) => byte !== bytes[at])) changed++;
    }
  }
  t.true(refused > runs(10_000));
  t.is(changed, 0, 'one message, one encoding');
});
