import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import type { Connection } from '#operations/cluster-client/connection.js';
import { MAX_IN_FLIGHT, readAhead } from '#operations/cluster-client/log/read-ahead.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

/** Requests that take this long on a clock of their own. Of two neighbours, the later one is answered first. */
function line(msPerCall: number, failing = -1) {
  const seen = { started: 0, open: 0, mostOpen: 0, ms: 0 };
  const fetch = async (index: number): Promise<number> => {
    seen.started += 1;
    seen.mostOpen = Math.max(seen.mostOpen, ++seen.open);
    for (let turn = index % 2; turn < 2; turn++) await nextTurn();
    seen.ms += msPerCall;
    seen.open -= 1;
    if (index === failing) throw new Error('lost');
    return index;
  };
  return { seen, pages: readAhead(0, 20, fetch, () => seen.ms) };
}

for (const [kind, ms, inFlight] of [
  ['distant', 20, MAX_IN_FLIGHT],
  ['slow', 2_000, 1],
] as const)
  test(`pages come in order through a ${kind} line, with ${inFlight} in flight`, async (t) => {
    const { seen, pages } = line(ms);
    let next = 0;
    for await (const page of pages) t.is(page, next++);
    t.deepEqual([next, seen.started, seen.mostOpen], [20, 20, inFlight]);
  });

test('a reader that pauses or leaves keeps no request open, and the first page costs one request', async (t) => {
  const { seen, pages } = line(20);
  await pages.next();
  t.is(seen.started, 1);
  for (let page = 1; page < 8; page++) await pages.next();
  for (let turn = 0; turn < 50; turn++) await nextTurn();
  t.like(seen, { open: 0, started: 7 + MAX_IN_FLIGHT });
  await pages.next();
  await pages.return(undefined);
  t.is(seen.open, 0);
});

test('a page that was read ahead fails only after the pages before it', async (t) => {
  const { pages } = line(20, 9);
  for (let page = 0; page < 9; page++) t.is((await pages.next()).value, page);
  await t.throwsAsync(pages.next(), { message: 'lost' });
});

test('a scan yields each leaf once, although the node sends short pages', async (t) => {
  const call = (_method: string, { start, count }: { start: number; count: number }) => {
    const leaves = Array.from({ length: Math.min(count, 100) }, (_, n) => Buffer.from(String(start + n)));
    return Promise.resolve({ value: { leaves } });
  };
  const found: string[] = [];
  for await (const { index, leaf } of openLog({ call } as unknown as Connection).leaves(7, 1_507))
    found.push(`${index} ${Buffer.from(leaf).toString()}`);
  t.deepEqual(
    found,
    Array.from({ length: 1_500 }, (_, n) => `${7 + n} ${7 + n}`),
  );
});
