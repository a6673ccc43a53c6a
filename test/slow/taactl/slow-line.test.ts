/** Tests that commands that download much data finish within the default deadlines over a link of 1 Mbit/s. */

import { join } from 'node:path';
import test from 'ava';
import { DAY, MINUTE } from '#base/time/types.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { directoryFor } from '../../support/directory-for.js';
import { LongLog } from '../../support/evidence/long-log.js';
import { taactl } from '../../support/taactl/run.js';

const DOCUMENTS = 100;
/** The line carries these bytes in 8 s, which is longer than the deadline of a call. */
const ENOUGH_BYTES = 1_000_000;

for (const who of ['auditor', 'subscriber'] as const)
  test(`check gives every answer behind a line of 1 Mbit/s, as the ${who}`, async (t) => {
    t.timeout(10 * 60_000);
    const log = new LongLog();
    const folder = directoryFor(t);
    const documents = join(folder, 'in');
    log.registerUnit();
    for (let n = 0; n < DOCUMENTS; n++) {
      log.audits(10);
      log.stamp(documents, `contract${n}`);
      log.wait(MINUTE);
    }
    log.audits(20);
    log.wait(3n * DAY);
    log.audits(2);

    const direct = (await log.listen(t, folder))[who];
    const [, port] = /127\.0\.0\.1:(\d+)/.exec(direct.join(' ')) ?? [];
    const line = await LinkProxy.start(() => Number(port));
    t.teardown(() => line.close());
    line.throttle(1_000_000);
    line.delay(20);
    let received = 0;
    line.cutAt(({ bytesToClient }) => {
      received = Math.max(received, bytesToClient);
      return false;
    });

    const slow = direct.map((flag) => flag.replace(`127.0.0.1:${port}`, `127.0.0.1:${line.port}`));
    const checked = await taactl(['check', documents, '-o', 'json', ...slow]);
    t.is(checked.code, 0, checked.err);
    t.like(checked.json(), { rows: Array.from({ length: DOCUMENTS }, () => ({ answer: 'yes' })) });
    t.true(received > ENOUGH_BYTES, `only ${received} bytes crossed the line`);
  });
