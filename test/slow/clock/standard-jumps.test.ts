/** Tests that, when a node's clock and its frequency standard disagree, comparisons with the other voting nodes show which of the two has jumped. */

import test from 'ava';
import { HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { SitesWithStandards, type Site } from '../../support/clock/sites-with-standards.js';
import { SITES } from '../../support/clock/three-sites.js';
import { runs } from '../../support/runs.js';

const BRISK_ROUNDS = { restNs: 4n * NS_PER_S, roundNs: 2n * NS_PER_S };

/** Runs `jump` at one site after the other, and leaves that site 20 minutes. */
function* afterJump(isNictUp: boolean, jump: (site: Site, cluster: SitesWithStandards) => void) {
  for (let seed = 0; seed < runs(30, 3); seed++) {
    const cluster = new SitesWithStandards(seed, { standardSlowdown: 1n }).observe(8n * HOUR);
    const name = SITES[seed % SITES.length] ?? 'tokyo';
    const site = cluster.sites[name];
    cluster.setNict({ up: isNictUp });
    cluster.run(20n * MINUTE, BRISK_ROUNDS);
    jump(site, cluster);
    cluster.run(20n * MINUTE, BRISK_ROUNDS);
    yield { cluster, site, label: `seed ${seed}, ${name}` };
  }
}

const migrations = [
  ['to a crystal that is 28 ppm faster', 0n, 28_000n],
  ['to a crystal that is 28 ppm slower', 0n, -28_000n],
  ['with a pause of 7 ms', 7n * NS_PER_MS, 0n],
  ['with a pause of half a second', 500n * NS_PER_MS, 0n],
] as const;

for (const [how, pauseNs, ppb] of migrations) {
  for (const isNictUp of [true, false]) {
    test(`a node that migrates ${how} keeps its standard, while NICT ${isNictUp ? 'answers' : 'is silent'}`, (t) => {
      for (const { cluster, site, label } of afterJump(isNictUp, (moved) => moved.migrate(pauseNs, ppb))) {
        t.deepEqual(site.findings, [], label);
        site.minutes = { stopped: 0, wrong: 0, unconfirmed: 0 };
        cluster.setNict({ up: false });
        cluster.run(3n * HOUR);
        t.like(site.minutes, { stopped: 0, wrong: 0 }, label);
      }
    });
  }
}

const faults: readonly (readonly [string, (site: Site, cluster: SitesWithStandards) => void])[] = [
  ['steps by 7 ms', ({ standard }) => standard.step(7n * NS_PER_MS)],
  ['steps by a second', ({ standard }) => standard.step(-NS_PER_S)],
  ['changes its rate by 28 ppm', ({ standard }, { now }) => standard.setRate(now, 28_000n)],
];

for (const [what, fault] of faults) {
  test(`a standard that ${what} is blamed and dropped, and its node serves on`, (t) => {
    for (const { site, label } of afterJump(false, fault)) {
      t.deepEqual(site.findings, ['standardDropped'], label);
      t.regex(
        site.world.discipline.status().standard?.dropped ?? '',
        /^it has stepped by about -?\d+ ns$/,
        label,
      );
      t.like(site.minutes, { stopped: 0, wrong: 0 }, label);
    }
  });
}

test('a step that is too small for the other voters to see drops the standard, and the alarm names both suspects', (t) => {
  for (const { site, label } of afterJump(false, ({ standard }) => standard.step(2n * NS_PER_MS))) {
    t.regex(site.world.discipline.status().standard?.dropped ?? '', /or the host's oscillator has/, label);
    t.like(site.minutes, { stopped: 0, wrong: 0 }, label);
  }
});
