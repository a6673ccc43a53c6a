/**
 * Tests that frequency standards keep three sites in service through an outage of the reference. The sites are 3, 11 and 22 ms from NICT.
 * The sites have the generated configuration, and their standards declare 100 ppb.
 */

import test, { type ExecutionContext } from 'ava';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import type { WorldOptions } from '../../support/clock/simulated-world.js';
import { SitesWithStandards, type Site } from '../../support/clock/sites-with-standards.js';
import { runs } from '../../support/runs.js';

/** @param story gets the sites after they have observed their standards, at the moment when NICT falls silent */
function outageTest(
  title: string,
  story: (t: ExecutionContext, cluster: SitesWithStandards, seed: string) => void,
  prepare = (seed: number): SitesWithStandards => new SitesWithStandards(seed).observe(2n * DAY),
): void {
  test(title, (t) => {
    for (let seed = 0; seed < runs(20, 1); seed++) {
      const cluster = prepare(seed);
      cluster.setNict({ up: false });
      story(t, cluster, `seed ${seed}`);
      t.false(
        cluster.all.some(({ wentBack }) => wentBack),
        `seed ${seed}`,
      );
    }
  });
}

/** Enough to carry the sites for a day, and cheaper. */
const halfADay = (seed: number): SitesWithStandards => new SitesWithStandards(seed).observe(12n * HOUR);

const states = ({ all }: SitesWithStandards): readonly string[] =>
  all.map(({ world }) => world.reading().state);
const wrongMinutes = ({ all }: SitesWithStandards): readonly number[] =>
  all.map(({ minutes }) => minutes.wrong);
const findings = ({ all }: SitesWithStandards): readonly string[] => all.map((site) => site.findings.join());
const FLAWLESS = { stopped: 0, wrong: 0, unconfirmed: 0 };

const outageEnds = ({ events }: Site): readonly boolean[] =>
  events.flatMap((event) => (event.kind === 'outageEnded' ? [event.contradicted] : []));

const MIDNIGHT = 1_814_400_000n;
const inserted = withLeap(builtinLeapTable, MIDNIGHT, 38, MIDNIGHT + 200n * 86_400n, 'test');

/** Tokyo's standard counts on. The others show UTC, and so step back at their own midnights, which are hours off. */
function beforeLeapSecond(
  seed: number,
  observed: bigint,
  lead: bigint,
  more: Partial<WorldOptions> = {},
): SitesWithStandards {
  const start = taiNs((MIDNIGHT + 37n) * NS_PER_S - lead - observed);
  const cluster = new SitesWithStandards(seed, { start, table: inserted, ...more });
  cluster.sites.osaka.standard.follows = inserted;
  cluster.sites.fukuoka.standard.follows = inserted;
  return cluster.observe(observed);
}

outageTest(
  'after two days of observation the sites serve for 72 hours, through a leap second, and return smoothly',
  (t, cluster, seed) => {
    t.log(seed, cluster.all.map(({ promised }) => `${promised / HOUR} h`).join());
    for (const { promised } of cluster.all) t.true(promised > 72n * HOUR, seed);
    cluster.run(72n * HOUR);
    t.deepEqual(states(cluster), ['holdover', 'holdover', 'holdover'], seed);
    for (const { world } of cluster.all) {
      const { outage, earliest, latest } = world.reading();
      t.log(`±${(latest - earliest) / 2n / NS_PER_MS} ms`);
      t.is((outage?.ageNs ?? 0n) / HOUR, 72n, seed);
      t.true((outage?.standardPpb ?? 0) >= 100, seed);
    }
    cluster.setNict({ up: true });
    cluster.run(HOUR);
    t.deepEqual(states(cluster), ['synchronised', 'synchronised', 'synchronised'], seed);
    for (const site of cluster.all) {
      t.deepEqual([site.minutes, site.findings, outageEnds(site)], [FLAWLESS, [], [false]], seed);
      t.like(site.world.reading(), { outage: undefined, taiMinusUtc: 38 }, seed);
    }
  },
  // The first seed reads the standards as often as production does.
  (seed) => beforeLeapSecond(seed, 2n * DAY, 36n * HOUR, seed === 0 ? { standardSlowdown: 1n } : {}),
);

outageTest(
  'the sites serve for 72 hours across restarts and reboots of one node and of all',
  (t, cluster, seed) => {
    const { osaka } = cluster.sites;
    for (const [sites, how] of [
      [cluster.all, 'reboot'],
      [[osaka], 'restart'],
      [cluster.all, 'restart'],
    ] as const) {
      cluster.run(15n * HOUR);
      cluster.restart(sites, how);
      cluster.run(3n * MINUTE);
      t.deepEqual(states(cluster), ['holdover', 'holdover', 'holdover'], seed);
    }
    cluster.run(27n * HOUR);
    for (const { world } of cluster.all) t.is((world.reading().outage?.ageNs ?? 0n) / HOUR, 72n, seed);
    cluster.setNict({ up: true });
    cluster.run(HOUR);
    t.deepEqual(states(cluster), ['synchronised', 'synchronised', 'synchronised'], seed);
    for (const site of cluster.all) {
      t.deepEqual([site.minutes.wrong, site.findings, outageEnds(site)], [0, [], [false]], seed);
      t.true(site.minutes.stopped <= 9, seed);
    }
  },
  // A clock resumes only with a reserve for three missed readings, which slower readings would make too large.
  (seed) => new SitesWithStandards(seed, { standardSlowdown: 4n }).observe(2n * DAY),
);

outageTest(
  'after a short observation each site stops early, but no earlier than it ever promised, and is never wrong',
  (t, cluster, seed) => {
    const begun = cluster.now;
    const ends = cluster.all.map((site) => ({ site, first: site.promised, promised: 0n, stopped: 0n }));
    while (ends.some(({ stopped }) => stopped === 0n)) {
      for (const end of ends.filter(({ stopped }) => stopped === 0n)) {
        const promised = cluster.now + end.site.promised;
        if (end.site.minutes.stopped > 0) end.stopped = cluster.now;
        else if (promised > end.promised) end.promised = promised;
      }
      cluster.run(MINUTE);
    }
    for (const { first, promised, stopped } of ends) {
      t.true(stopped >= promised, seed);
      t.true(10n * first > 8n * (stopped - begun), `${seed}: the promise is not far too cautious`);
    }
    t.deepEqual(wrongMinutes(cluster), [0, 0, 0], seed);
  },
  (seed) => new SitesWithStandards(seed).observe(HOUR),
);

outageTest(
  'a node that was down during a leap second learns from its peers whether its standard stepped',
  (t, cluster, seed) => {
    const { osaka } = cluster.sites;
    cluster.restart([osaka], 'reboot', () => cluster.run(12n * HOUR));
    cluster.run(5n * MINUTE);
    t.deepEqual(
      [states(cluster), wrongMinutes(cluster)],
      [
        ['holdover', 'holdover', 'holdover'],
        [0, 0, 0],
      ],
      seed,
    );
  },
  (seed) => beforeLeapSecond(seed, 12n * HOUR, 6n * HOUR),
);

outageTest(
  'nodes that were all down during a leap second wait for NICT, because their standards may all have stepped',
  (t, cluster, seed) => {
    cluster.restart(cluster.all, 'reboot', () => cluster.run(12n * HOUR));
    cluster.run(30n * MINUTE);
    t.deepEqual(states(cluster), ['unsynchronised', 'unsynchronised', 'unsynchronised'], seed);
    cluster.setNict({ up: true });
    cluster.run(HOUR);
    t.deepEqual(
      [findings(cluster), wrongMinutes(cluster)],
      [
        ['', '', ''],
        [0, 0, 0],
      ],
      seed,
    );
    for (const { promised } of cluster.all) t.true(promised > DAY, seed);
  },
  (seed) => beforeLeapSecond(seed, 12n * HOUR, 6n * HOUR),
);

outageTest(
  'a standard that steps by 5 ms is dropped; its site stops, and the others serve',
  (t, cluster, seed) => {
    cluster.run(2n * HOUR);
    cluster.sites.osaka.standard.step(5n * NS_PER_MS);
    cluster.run(10n * MINUTE);
    t.deepEqual(findings(cluster), ['', 'standardDropped', ''], seed);
    t.true(cluster.sites.osaka.promised < 2n * HOUR, seed);
    cluster.run(2n * HOUR);
    t.deepEqual(
      [states(cluster), wrongMinutes(cluster)],
      [
        ['holdover', 'outOfTolerance', 'holdover'],
        [0, 0, 0],
      ],
      seed,
    );
  },
  halfADay,
);

outageTest(
  'a step that nobody observed never makes a clock wrong: after 15 ms the node serves, and after 1 s it waits for NICT',
  (t, cluster, seed) => {
    const { tokyo, osaka } = cluster.sites;
    cluster.run(4n * HOUR);
    cluster.restart([tokyo, osaka], 'reboot', () => {
      tokyo.standard.step(15n * NS_PER_MS);
      osaka.standard.step(NS_PER_S);
    });
    cluster.run(2n * HOUR);
    t.deepEqual(states(cluster), ['holdover', 'unsynchronised', 'holdover'], seed);
    cluster.setNict({ up: true });
    cluster.run(HOUR);
    t.deepEqual(states(cluster), ['synchronised', 'synchronised', 'synchronised'], seed);
    t.deepEqual([osaka.findings, wrongMinutes(cluster)], [['standardDropped'], [0, 0, 0]], seed);
  },
  halfADay,
);

outageTest(
  'a clock whose standard was silent for hours resumes when it answers again, although it has stepped by 15 ms',
  (t, cluster, seed) => {
    const { tokyo } = cluster.sites;
    cluster.run(HOUR);
    tokyo.world.server('standard').up = false;
    tokyo.standard.step(-15n * NS_PER_MS);
    cluster.run(3n * HOUR);
    t.is(tokyo.world.reading().state, 'outOfTolerance', seed);
    tokyo.world.server('standard').up = true;
    cluster.run(2n * HOUR);
    t.deepEqual(
      [states(cluster), wrongMinutes(cluster)],
      [
        ['holdover', 'holdover', 'holdover'],
        [0, 0, 0],
      ],
      seed,
    );
  },
  halfADay,
);

outageTest(
  'a standard that walks at 2 ppm misleads its own site until the others disprove it',
  (t, cluster, seed) => {
    const { tokyo, osaka, fukuoka } = cluster.sites;
    cluster.run(HOUR);
    osaka.standard.setRate(cluster.now, 2_000n);
    cluster.run(12n * HOUR);
    t.deepEqual(findings(cluster), ['', 'standardDisproved', ''], seed);
    t.deepEqual(states(cluster), ['holdover', 'disrupted', 'holdover'], seed);
    t.deepEqual([tokyo.minutes.wrong, fukuoka.minutes.wrong, osaka.minutes.wrong > 0], [0, 0, true], seed);
  },
  halfADay,
);

outageTest(
  'standards that all walk alike mislead every site, and the comparison with NICT shows it',
  (t, cluster, seed) => {
    for (const { standard } of cluster.all) standard.setRate(cluster.now, 2_000n);
    cluster.run(12n * HOUR);
    cluster.setNict({ up: true });
    cluster.run(HOUR);
    for (const site of cluster.all)
      t.deepEqual([site.minutes.wrong > 0, outageEnds(site)], [true, [true]], seed);
  },
  halfADay,
);

outageTest(
  'no site follows a reference that returns one second wrong, and the standards are not blamed',
  (t, cluster, seed) => {
    cluster.run(6n * HOUR);
    cluster.setNict({ up: true, error: NS_PER_S });
    cluster.run(3n * HOUR);
    t.false(
      states(cluster).some((state) => state === 'synchronised' || state === 'holdover'),
      seed,
    );
    t.deepEqual(
      [findings(cluster), wrongMinutes(cluster)],
      [
        ['', '', ''],
        [0, 0, 0],
      ],
      seed,
    );
  },
  halfADay,
);
