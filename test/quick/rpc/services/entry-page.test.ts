/** Tests that the register's entries are split into pages when their notes are too large for one gRPC response. */

import test from 'ava';
import { entryPage } from '#rpc/services/entry-page.js';
import { MAX_NOTE } from '#state-machine/register/texts.js';
import { fetchEntries } from '#operations/operator/register/entries.js';

const all = Array.from({ length: 1_000 }, (_, n) => ({
  number: String(2 * n + 1),
  kind: 'training',
  readers: 'team',
  title: '',
  people: '',
  note: '長'.repeat(MAX_NOTE),
  sites: [],
  subscribers: [],
  documents: [],
  texts: new Uint8Array(0),
  of: '0',
  sinceTaiNs: '0',
  expectedTaiNs: '0',
  closedTaiNs: '0',
}));

async function fetchFrom(stored: typeof all) {
  const read: number[] = [];
  const register = {
    entries: ({ start = 0, count = Infinity }) => {
      const wanted = stored.filter(({ number }) => Number(number) >= start).slice(0, count);
      read.push(wanted.length);
      return Promise.resolve(wanted);
    },
  };
  const sizes: number[] = [];
  const call = async (_method: string, { start, count = 0 }: { start: number; count?: number }) => {
    const value = await entryPage(register as never, { withoutTexts: false, start: String(start), count });
    sizes.push(Buffer.byteLength(JSON.stringify(value)));
    return { value };
  };
  const entries = await fetchEntries({ call } as never);
  return { numbers: entries.map(({ number }) => String(number)), sizes, read };
}

const numbersOf = (entries: typeof all) => entries.map(({ number }) => number);

test('a thousand entries with long notes come in pages, each entry once', async (t) => {
  const { numbers, sizes } = await fetchFrom(all);
  t.deepEqual(numbers, numbersOf(all));
  t.true(Math.max(...sizes) < 16 << 20 && sizes.length < 8, sizes.join());
});

test('no call makes a node read the files of a whole large register', async (t) => {
  for (const count of [255, 256, 257, 512, 1_000]) {
    const short = all.slice(0, count).map((entry) => ({ ...entry, note: '' }));
    const { numbers, read } = await fetchFrom(short);
    t.deepEqual(numbers, numbersOf(short));
    t.true(Math.max(...read) <= 256, read.join());
  }
});
