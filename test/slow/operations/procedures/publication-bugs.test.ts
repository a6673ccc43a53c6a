/** Plants bugs in a copy of the code that publishes evidence files, and tests that the oracle in test/support/operations/publication finds each. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { alteredBuild } from '../../../support/cluster/builds/altered-build.js';
import type { checkPublications } from '../../../support/operations/publication/oracle.js';
import { publicationBugs } from '../../../support/operations/publication/planted-bugs.js';

const MOST_SEEDS = 20;

for (const { what, fault, alterations } of publicationBugs)
  test.serial(`the sequences of publications find that ${what}`, async (t) => {
    t.timeout(600_000);
    const build = alteredBuild(alterations, ['src', 'test/support']);
    t.teardown(() => build.remove());
    const oracle = pathToFileURL(join(build.directory, 'dist/test/support/operations/publication/oracle.js'));
    const altered = (await import(oracle.href)) as { readonly checkPublications: typeof checkPublications };
    let faults: readonly string[] = [];
    for (let seed = 1; seed <= MOST_SEEDS && faults.length === 0; seed++)
      ({ faults } = await altered.checkPublications(t, seed));
    t.log(faults[0]);
    t.regex(faults.join('\n'), fault);
  });
