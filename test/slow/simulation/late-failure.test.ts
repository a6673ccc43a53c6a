/**
 * Tests an outage of all simulated sites that begins after an audit by token has failed, but before that failure is recorded. Afterwards
 * the failure must be recorded with the time at which it happened.
 */

import test from 'ava';
import { recordOf } from '#evidence/log/audit-records.js';
import { describeSeed } from '../../support/answers/description.js';
import { fetchFiles, judge } from '../../support/answers/evidence.js';
import { PLAIN } from '../../support/answers/mutants.js';
import type { Token } from '../../support/answers/oracle/facts.js';
import { setClock } from '../../support/answers/stories/clocks.js';
import { join } from '../../support/answers/stories/history.js';
import type { Story } from '../../support/answers/timeline.js';
import { World } from '../../support/answers/world.js';
import { S } from '../../support/simulation/units.js';

const INTERVAL = 10 * S;
const ERROR = -20 * S;
const OUTAGE = 60 * 3600 * S;
/** Longer than the two minutes for which the last checkpoint before the outage counts as recent. */
const AFTER_OUTAGE = 150 * S;

/** All sites lose power between the failed audit and its record. */
function* outageAfterFailure(world: World): Story {
  const { cluster, facts, time, hosts } = world;
  // The sites take turns. A leader would have the failure in its consensus log already, with the time of that day.
  const since = time.now;
  yield () => {
    const last = facts.events.at(-1);
    return last?.kind === 'certified' && last.at > since && last.node !== cluster.follower.id;
  };
  yield INTERVAL - S / 2;
  const faults = hosts.map((host) =>
    setClock(world, host, { scope: 'host', error: ERROR, length: Infinity }),
  );
  yield* world.request();
  // The follower audits before it misses its leader.
  const mend = cluster.partition();
  yield* time.expect('the wrong clock is audited', () =>
    facts.exchanges.some(({ token }) => token.fault !== null),
  );
  yield 2 * S;
  for (const node of cluster.nodes) cluster.kill(node);
  for (const fault of faults) fault.to = time.now;
  mend();
  yield* world.pauseUntil(time.now + OUTAGE);
  cluster.restartKilled();
  for (const host of hosts) host.start();
  yield AFTER_OUTAGE;
}

test('a failure that waited through an outage of all sites puts the wrong token in doubt, and no earlier one', async (t) => {
  t.timeout(600_000);
  const world = new World(
    describeSeed(1, {
      ...PLAIN,
      method: 'byToken',
      interval: INTERVAL,
      sites: 2,
      decimals: 3,
      accuracyMs: 0,
    }),
  );
  const log = world.time.run(
    (function* () {
      yield* join(world);
      yield* world.request();
      // The doubt reaches back to the last pass, and from there by the error.
      yield 2 * INTERVAL - ERROR;
      yield* outageAfterFailure(world);
      return yield* world.cluster.copyLog();
    })(),
  );
  const answerOf = async ({ host, bytes }: Token): Promise<string> => {
    const judged = judge(world.cluster, await fetchFiles(log, host.device, bytes), bytes);
    return judged.ok ? judged.answer : judged.message;
  };
  t.deepEqual(await Promise.all(world.facts.tokens.map(answerOf)), ['yesWithoutInterlock', 'inDoubt']);
  const leaves = await log.page(0, log.published);
  t.is(leaves.filter((leaf) => recordOf(leaf, 'delayedFailure') !== null).length, 1);
});
