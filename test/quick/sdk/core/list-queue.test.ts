import test from 'ava';
import { monoNs } from '#base/time/types.js';
import type { JournalledToken } from '#sdk/core/tokens/journal-writer.js';
import { ListQueue } from '#sdk/core/tokens/list-queue.js';

const tokenAt = (time: bigint): JournalledToken => ({ hash: new Uint8Array(32), time, segment: 0 });

const periods = [
  { since: 0n, until: 99n, hasToken: false },
  { since: 0n, until: 100n, hasToken: true },
  { since: 100n, until: 100n, hasToken: true },
  { since: 101n, until: 199n, hasToken: false },
  { since: 200n, until: 300n, hasToken: true },
  { since: 201n, until: 300n, hasToken: false },
] as const;

// A waiting token holds the audits back, so a token outside the period must not count: it would stop the TSA for nothing.
for (const isSealed of [false, true])
  test(`a token in ${isSealed ? 'a sealed' : 'an open'} list counts only for a period that holds its time`, (t) => {
    const queue = new ListQueue();
    for (const time of [100n, 200n]) queue.add(tokenAt(time), 'plain', monoNs(0n));
    if (isSealed) queue.seal();
    for (const { since, until, hasToken } of periods)
      t.is(queue.hasTokenIn(since, until), hasToken, `${since} to ${until}`);
  });
