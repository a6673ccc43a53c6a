/** A register whose notes are more than one answer holds. */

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

test('three hundred entries with long notes come in pages, each entry once', async (t) => {
  const register = {
    entries: ({ start = 0 }) => Promise.resolve(all.filter(({ number }) => Number(number) >= start)),
  };
  const sizes: number[] = [];
  const call = async (_method: string, { start }: { start: number }) => {
    const value = await entryPage(register as never, { withoutTexts: false, start: String(start), count: 0 });
    sizes.push(Buffer.byteLength(JSON.stringify(value)));
    return { value };
  };
  const entries = await fetchEntries({ call } as never);
  t.deepEqual(
    entries.map(({ number }) => String(number)),
    all.map(({ number }) => number),
  );
  t.true(Math.max(...sizes) < 16 << 20 && sizes.length < 8, sizes.join());
});
