import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { HostileSender } from '../../support/answers/hostile-sender/check.js';
import { interfaceMutants } from '../../support/answers/hostile-sender/mutants.js';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { runs } from '../../support/runs.js';

test.serial(
  'no choice among genuine files changes a Yes, gives one, gives a good token a No, or hides an old refusal',
  async (t) => {
    t.timeout(1_800_000);
    const sender = new HostileSender();
    // The first world has only bad tokens, and the second has good ones.
    for (let seed = 1; seed <= 1 + runs(7); seed++) await sender.playWorld(seed);
    t.deepEqual(sender.violations, [], sender.report());
    // The sender's choices must reach good and bad tokens, and must matter.
    const met = Object.keys(sender.answers);
    t.true(met.includes('yes -> notShown'), sender.report());
    t.true(
      met.some((pair) => /^(no|inDoubt) -> (notShown|provisional)/.test(pair)),
      sender.report(),
    );
  },
);

/** These have every combination of recording, a recovery, a closing and a bad token. */
const HISTORIES = 16;

test.serial(
  'no name, form, damage or ZIP file makes the interfaces differ, also after a recovery or a closing',
  async (t) => {
    t.timeout(1_800_000);
    const sender = new HostileSender();
    for (let seed = 1; seed <= HISTORIES + runs(16); seed++) await sender.playHistory(seed);
    t.deepEqual(sender.violations, [], sender.report());
  },
);

for (const mutant of interfaceMutants)
  test.serial(`the hostile sender notices if ${mutant.bug}`, async (t) => {
    t.timeout(1_800_000);
    const build = alteredBuild([mutant], ['src', 'cmd/shared', 'cmd/taactl', 'test/support']);
    t.teardown(() => build.remove());
    const url = pathToFileURL(join(build.directory, 'dist/test/support/answers/hostile-sender/check.js'));
    const sender = new ((await import(url.href)) as { HostileSender: typeof HostileSender }).HostileSender();
    for (let seed = 1; seed <= HISTORIES && sender.violations.length === 0; seed++)
      await sender.playHistory(seed);
    t.not(sender.violations.length, 0);
  });
