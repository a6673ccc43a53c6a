/** Tests the table of the kinds of register entries, and how entries of those kinds satisfy the accreditation criteria. */

import test from 'ava';
import { entryOf } from '#state-machine/register/entry-list.js';
import { entryKindNames, entryKinds, stagesOf } from '#state-machine/register/kinds.js';
import { entryStatusOf } from '#state-machine/register/entry-status.js';
import type { Entry } from '#state-machine/register/entry.js';

/** Rows of the accreditation criteria whose evidence is a document of people and buildings, at least in part. */
const onPaper =
  'T4, O3 H, O4 H, O2 H, O2.1, O2.2, O3.1, O3.2, O3.4, O3.5, O3.6, O4.1, O4.2, O4.3, O6.1, O6.4, ' +
  'F1.1, F1.2, F2, F3, F4, F5, F6, F7.1, F7.2, S2';

test('every row of the criteria that asks for a document has a kind of entry that bears on it', (t) => {
  const borne = new Set(entryKindNames.flatMap((kind) => entryKinds[kind].rows));
  t.deepEqual(
    onPaper.split(', ').filter((row) => !borne.has(row)),
    [],
  );
  for (const kind of entryKindNames) t.true(stagesOf(kind).length > 0, kind);
});

test('documents about a facility are required for every site', (t) => {
  const kinds = entryKindNames.filter((kind) => entryKinds[kind].rows.some((row) => row.startsWith('F')));
  t.deepEqual(
    kinds.filter((kind) => entryKinds[kind].each !== 'site'),
    [],
  );
});

test('a row says what it lacks, in both languages', (t) => {
  t.deepEqual(entryOf({ kind: 'Fire', title: 'x' }), {
    fault: 'there is no kind "Fire"; taactl register kinds lists them',
  });
  t.deepEqual(entryOf({ kind: '水害防止', title: 'x' }), {
    fault: 'a flood-protection belongs to a site; name it in the column site',
  });
  t.like(entryOf({ kind: '教育訓練の記録・計画書', title: ' 訓練 ', files: 'a, b.pdf | c.pdf' }), {
    kind: 'training',
    title: '訓練',
    files: ['a, b.pdf', 'c.pdf'],
  });
});

test('an entry is complete, then due soon, then expired', (t) => {
  const entry: Entry & { erased: boolean[] } = {
    number: 1,
    kind: 'power-supply',
    stage: 'valid',
    of: null,
    sites: ['tokyo'],
    subscribers: [],
    responsible: 'ada',
    from: 20_000,
    until: null,
    due: null,
    since: null,
    expected: null,
    readers: 'auditors',
    documents: [new Uint8Array(32)],
    erased: [false],
    texts: null,
    opened: 1,
    changed: 1,
    closed: null,
    outcome: null,
  };
  t.is(entryStatusOf(entry, 20_001), 'complete');
  t.is(entryStatusOf(entry, 20_340), 'soon');
  t.is(entryStatusOf(entry, 20_366), 'soon');
  t.is(entryStatusOf(entry, 20_367), 'expired');
  t.is(entryStatusOf({ ...entry, due: 20_000 }, 20_001), 'overdue');
  t.is(entryStatusOf({ ...entry, documents: [], erased: [] }, 20_001), 'incomplete');
  t.is(entryStatusOf({ ...entry, erased: [true] }, 20_001), 'incomplete');
  t.is(entryStatusOf({ ...entry, closed: 1n }, 30_000), 'closed');
});
