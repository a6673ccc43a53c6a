/** Tests that the operations of clients on a real cluster are linearizable under every kind of fault. This is a short run of `npm run histories`. */

import test from 'ava';
import { check } from '../../../support/histories/checker.js';
import { faultKinds, recordHistory } from '../../../support/histories/record.js';
import { summarise } from '../../../support/histories/summary.js';

test.serial('a history of three processes under every kind of fault is linearizable', async (t) => {
  t.timeout(590_000);
  const history = await recordHistory({ seed: 20_261_124, faults: faultKinds, faultMs: 900, calmMs: 400 });
  const summary = summarise(history);
  t.log(JSON.stringify(summary));
  t.deepEqual(check(history), []);
  // The history proves something, however busy the machine was.
  t.true(summary.appended > 0 && summary.linearizableReads >= 3 * summary.appended);
  t.is(history.faults.length, 2 * faultKinds.length);
});
