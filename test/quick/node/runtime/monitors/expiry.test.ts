/** Tests the daily job that logs upcoming expiries, such as those of certificates. */

import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { startExpiryLog } from '#node/runtime/monitors/expiry.js';
import { faultsInto, planted } from '../../../../support/node/core/contained-faults.js';
import { mockTimers } from '../../../../support/mock-timers.js';

test.serial(
  'a throw in the list of what expires gives a finding, and one more attempt a minute later',
  async (t) => {
    mockTimers(t, { apis: ['setTimeout'] });
    const findings: string[] = [];
    let attempts = 0;
    const job = startExpiryLog(
      () => (++attempts === 1 ? planted() : []),
      { notify: () => undefined },
      faultsInto(findings),
    );
    t.teardown(() => job.close());
    for (const expected of [1, 2, 2]) {
      mock.timers.tick(60_000);
      await nextTurn();
      t.is(attempts, expected);
    }
    t.regex(findings.join(), /^the daily list of what expires failed \(TypeError: planted\)/);
  },
);
