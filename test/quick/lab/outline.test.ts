/** Tests that `taad lab --dir` refuses a path that is not a laboratory's directory. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readOutline } from '#lab/cluster-files.js';
import { directoryFor } from '../../support/directory-for.js';

test('a laboratory directory that is a file, or belongs to another program, is refused with the remedy', (t) => {
  const folder = directoryFor(t, 'taa-outline-');
  t.is(readOutline(folder), null);
  t.is(readOutline(join(folder, 'new')), null);
  const file = join(folder, 'cluster.json');
  for (const text of ['{"name":"other"}', 'null', '', 'clusterId: lab']) {
    writeFileSync(file, text);
    t.throws(() => readOutline(folder), {
      message: /cluster\.json does not belong to a laboratory; name another/,
    });
  }
  t.throws(() => readOutline(file), { message: /cluster\.json is a file; name a directory$/ });
});
