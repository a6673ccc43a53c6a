/** What `taactl coverage publish` leaves in the folder of a web server. */

import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { optIn } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { modeOf, useUmask } from '../../../support/platform/file-modes.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';

test.serial('published evidence is readable for all under any umask, also when it is replaced', async (t) => {
  useUmask(t, 0o077);
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const log = new LongLog();
  optIn(log);
  log.audits(2);
  const { auditor } = await log.listen(t, folder);
  for (const run of ['first', 'second']) {
    const { code, err } = await taactl(['coverage', 'publish', '--out', site, ...auditor]);
    t.is(code, 0, err);
    const files = readdirSync(site).map((name) => join(site, name));
    t.deepEqual([site, ...files].map(modeOf), [0o755, 0o644, 0o644, 0o644], run);
    for (const file of files) chmodSync(file, 0o600);
  }
});
