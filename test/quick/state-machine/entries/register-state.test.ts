/** Tests that the register round-trips through a state snapshot, is decoded and encoded only when needed, and that malformed rows are refused. */

import test from 'ava';
import { packEntries, unpackEntries } from '#state-machine/entries/entry-rows.js';
import { StateMachineError } from '#state-machine/errors.js';
import { PackedList } from '#state-machine/packed-list.js';
import { RegisterState } from '#state-machine/entries/register-state.js';
import { encode } from '#base/cbor.js';
import { decodeMap } from '#base/cbor-reader.js';
import type { Entry } from '#state-machine/register/entry.js';
import { Random, hex } from '../../../support/evidence/random.js';

const hash = (fill: number): Uint8Array => new Uint8Array(32).fill(fill);

/** No two fields are equal, so that two columns cannot change places unseen. */
const full: Entry = {
  number: 7,
  kind: 'incident',
  stage: 'open',
  opened: 2 ** 40,
  changed: 2 ** 41,
  closed: 2n ** 61n,
  of: 3,
  sites: ['東京', 'osaka'],
  subscribers: ['s-1'],
  responsible: 'olga',
  readers: 'auditors',
  from: 20_000,
  until: 20_001,
  due: 20_002,
  since: 5n,
  expected: 2n ** 60n,
  documents: [hash(1), hash(2)],
  texts: hash(3),
  outcome: 'replaced',
};
const bare: Entry = {
  number: 9,
  kind: 'training',
  stage: 'valid',
  opened: 0,
  changed: 0,
  closed: null,
  of: null,
  sites: [],
  subscribers: [],
  responsible: null,
  readers: 'team',
  from: null,
  until: null,
  due: null,
  since: null,
  expected: null,
  documents: [],
  texts: null,
  outcome: null,
};

test('every field of an entry comes back from its row', (t) => {
  t.deepEqual([...unpackEntries(packEntries([full, bare]), 9).values()], [full, bare]);
});

test('rows out of sequence are refused', (t) => {
  t.throws(() => unpackEntries(packEntries([bare, full]), 9), { message: /entry 7 .* out of sequence/ });
  t.throws(() => unpackEntries(packEntries([full, bare]), 8), { message: /entry 9 .* out of sequence/ });
});

test('a mutated register row is refused, or round-trips exactly', (t) => {
  const random = new Random(28);
  const seen = { refused: 0, read: 0 };
  for (let trial = 0; trial < 5_000; trial++) {
    const bytes = packEntries([full, bare]);
    bytes[random.below(bytes.length)] = random.below(256);
    try {
      if (hex(packEntries([...unpackEntries(bytes, 9).values()])) !== hex(bytes)) t.fail(hex(bytes));
      seen.read++;
    } catch (error) {
      if (!(error instanceof StateMachineError)) throw error;
      seen.refused++;
    }
  }
  t.true(seen.refused > 1_000 && seen.read > 1_000, JSON.stringify(seen));
});

test('a list is unpacked when it is first needed, and packed again only after a change', (t) => {
  const calls: string[] = [];
  const list = new PackedList<number, Entry>(
    {
      pack: (entries) => (calls.push('pack'), packEntries(entries)),
      unpack: (bytes) => (calls.push('unpack'), unpackEntries(bytes, 9)),
    },
    packEntries([full, bare]),
  );
  const holds = (...entries: Entry[]) => t.deepEqual(list.bytes, packEntries(entries));
  holds(full, bare);
  t.deepEqual(calls, []);
  t.is(list.map.size, 2);
  holds(full, bare);
  t.deepEqual(calls, ['unpack']);
  const changed = { ...full, stage: 'over' };
  list.map.set(7, changed);
  holds(changed, bare);
  holds(changed, bare);
  t.deepEqual(calls, ['unpack', 'pack']);
  list.map.delete(9);
  holds(changed);
});

test('an unread register writes back the same snapshot, and a changed one a different one', (t) => {
  const first = new RegisterState();
  t.is(first.snapshot(), undefined);
  first.last = 7;
  first.entries.set(7, full);
  first.documents.set(hex(hash(1)), { hash: hash(1), leaf: 4 });
  const snapshotOf = (register: RegisterState) => encode(register.snapshot() ?? {});
  const second = decodeMap(snapshotOf(first), 'register', (snapshot) => new RegisterState(snapshot));
  t.deepEqual(snapshotOf(second), snapshotOf(first));
  for (const register of [second, first]) {
    register.last = 9;
    register.entries.set(9, bare);
    register.erased.set(hex(hash(2)), { hash: hash(2), leaf: 5 });
  }
  t.deepEqual(snapshotOf(second), snapshotOf(first));
  t.deepEqual([...second.entries.values()], [full, bare]);
});
