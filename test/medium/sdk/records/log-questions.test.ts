/** Tests that the SDK's search for the records of tokens ends even if a node sends pages without end, and then does not count the tokens as lost. */

import test from 'ava';
import { LogQuestions, type ListPage } from '#sdk/records/log-questions.js';
import { taiNs } from '#base/time/types.js';
import { skipPauses } from '../../../support/skipped-pauses.js';

const tokens = [{ hash: new Uint8Array(32).fill(1), time: 5n }];
const log = { device: 'd-1', size: 100, root: new Uint8Array(32), measuredAt: taiNs(9n) };

const nodes: Readonly<
  Record<string, { readonly page: (start: number) => ListPage | null; readonly calls: number }>
> = {
  'gives no answer': { page: () => null, calls: 1 },
  'repeats one page': { page: () => ({ entries: [], next: 7 }), calls: 2 },
  'goes back to an earlier page': { page: (start) => ({ entries: [], next: start === 7 ? 3 : 7 }), calls: 2 },
  'always has another page': { page: (start) => ({ entries: [], next: start + 1 }), calls: 2_000 },
};

for (const [behaviour, { page, calls }] of Object.entries(nodes))
  test.serial(
    `tokens stay undecided at a node that ${behaviour}, which is not asked again in that round`,
    async (t) => {
      const pauses = skipPauses(t);
      let asked = 0;
      const questions = new LogQuestions(
        {
          sites: () => new Map([['n1', 'tokyo']]),
          prove: () => Promise.resolve(null),
          findLists: (_node, { start }) => {
            asked += 1;
            return Promise.resolve(page(start));
          },
        },
        log,
        'n1',
      );
      const undecided = { found: [], lost: [], undecided: tokens };
      t.deepEqual(await questions.lookUp(tokens), undecided);
      t.deepEqual(await questions.lookUp(tokens), undecided);
      t.is(asked, calls);
      t.is(pauses.length, calls, 'a pause before each call leaves the audits their share of the rate limit');
    },
  );
