/** Tests that the compliance table's shortcuts for finding past records give the same result as a full search, usually without a further query. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { PastRecords } from '#reporting/compliance/core/past-records.js';
import { Random } from '../../../../support/evidence/random.js';

/** What `ask` returns once nothing is unanswered, and how many records were read for it. @param devices of each record */
function settled<T>(devices: readonly string[], ask: (past: PastRecords) => T) {
  const log = devices.map((device, index) => ({
    index,
    device,
    leaf: encode({ v: 1, type: 'measurement', time: 1_800_000_000_000_000_000n, device }),
  }));
  const past = new PastRecords();
  for (let questions = 0, read = 0; ;) {
    const answer = ask(past);
    if (past.unanswered.length === 0) return { answer, questions, read };
    for (const question of past.unanswered) {
      const { device: wanted } = question.filter;
      const found = log.filter(({ device }) => (wanted ?? device) === device).slice(-question.limit);
      past.answer(question, found);
      questions = questions + 1;
      read = read + found.length;
    }
  }
}

const namesOf = (count: number): readonly string[] => Array.from({ length: count }, (_, n) => `d-${n}`);
const newestOfAll = (names: readonly string[]) => (past: PastRecords) =>
  names.map(past.newestOfEach('measurement', names.length)).map((record) => record?.leaf ?? -1);

test('each device has its own newest record, however unevenly they take turns', (t) => {
  const random = new Random(28);
  for (let trial = 0; trial < 200; trial++) {
    const names = namesOf(1 + random.below(8));
    const log = Array.from({ length: random.below(40) }, () => `d-${random.below(1 + random.below(9))}`);
    const expected = names.map((name) => log.lastIndexOf(name));
    t.deepEqual(settled(log, newestOfAll(names)).answer, expected, log.join());
  }
});

test('among five hundred devices, only a silent one needs a query of its own', (t) => {
  const names = namesOf(500);
  t.is(settled([...names, ...names.slice(1), ...names.slice(1)], newestOfAll(names)).questions, 2);
});

test('the newest record that is meant is found among the last few, or further back, up to a limit', (t) => {
  const after = (others: number) =>
    settled(
      [...Array<string>(200).fill('meant'), ...Array<string>(others).fill('other')],
      (past) => past.newestWhere({}, 128, ({ fields }) => fields('measurement').device === 'meant')?.leaf,
    );
  t.like(after(3), { answer: 199, read: 4 });
  t.is(after(127).answer, 199);
  t.is(after(128).answer, undefined);
});
