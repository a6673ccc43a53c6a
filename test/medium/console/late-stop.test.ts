/** Tests that every screen gives a stop that was recorded late the time at which it took effect. */

import test from 'ava';
import { recordOf } from '#console/record-text.js';
import { textOf } from '#console/view/html.js';
import { describeRecord } from '#console/view/log/sentences.js';
import { overview, type Overview } from '#console/view/overview/api.js';
import { openEntries } from '#console/view/register/api.js';
import { lateStop } from '../../support/console/late-stop.js';
import { consoleOf, nodeOf, wholeOverview } from '../../support/console/world.js';
import { fakeHistory } from '../../support/reporting/history/fake-history.js';
import { commandLineOf, serveCluster } from '../../support/taactl/served-cluster.js';

/** To the second. TAI is 37 s ahead of UTC. */
const utcOf = (tai: bigint): string => new Date(Number(tai / 1_000_000n) - 37_000).toISOString().slice(0, 19);

const startsIn = ({ concerns }: Overview): readonly (string | undefined)[] =>
  concerns
    .flatMap((concern) => (concern.kind === 'matter' ? [concern.matter] : []))
    .concat(concerns.flatMap((concern) => (concern.kind === 'incidents' ? concern.newest : [])))
    .map(({ since }) => since?.slice(0, 19));

for (const firstRecord of ['dated', 'undated'] as const) {
  test.serial(`a late stop whose first record is ${firstRecord} has one start in the console`, async (t) => {
    const { world, stoppedAt } = lateStop(firstRecord);
    const node = await nodeOf(t, world);
    const staff = await consoleOf(t, world, node, 'admin');
    const subscriber = await consoleOf(t, world, node, 'subscriber');
    const start = utcOf(stoppedAt);
    t.deepEqual(startsIn(await subscriber.ask(overview, {})), [start, start], 'the stop and its incident');
    t.deepEqual(startsIn(await wholeOverview(staff)), [start]);
    const { entries } = await staff.ask(openEntries, {});
    t.deepEqual(
      entries.map(({ incident }) => incident?.since?.slice(0, 19)),
      [start],
    );
  });
}

test.serial(
  'taactl dates the incident of a late stop alike, until people give it another start',
  async (t) => {
    const { world, stoppedAt } = lateStop('undated');
    const served = await serveCluster(t, world.keyed);
    Object.assign(served.node.backend.history, fakeHistory(world.cluster.leaves));
    const run = commandLineOf(served.appoint('ann', 'admin'));
    const starts = async (): Promise<readonly string[]> => {
      const shown = (await run('register show 1 -o=json')).json();
      const listed = (await run('register list -o=json')).json()['entries'] as readonly (typeof shown)[];
      return [shown, ...listed].map(({ since }) => (since as string).slice(0, 19));
    };
    t.deepEqual(await starts(), [utcOf(stoppedAt), utcOf(stoppedAt)]);
    const later = utcOf(stoppedAt + 20_000_000_000n);
    const changed = await run(`register change 1 --since=${later}Z`);
    t.is(changed.code, 0, changed.err);
    t.deepEqual(await starts(), [later, later]);
  },
);

test('the Log says from when a late stop was in force, and that a second record is no second stop', (t) => {
  const sentencesOf = (firstRecord: 'dated' | 'undated', language: 'en' | 'ja') => {
    const { world, stoppedAt } = lateStop(firstRecord);
    const devices = [{ id: world.device, name: 'tsa-1' }];
    return world.cluster.leaves
      .map((bytes, leaf) => recordOf(leaf, bytes))
      .filter(({ type }) => type === 'stopOrder')
      .map((record) => textOf(describeRecord(record, { devices }, language)))
      .map((text) => text.replace(utcOf(stoppedAt).replace('T', ' '), 'START'));
  };
  t.regex(sentencesOf('dated', 'en').join('\n'), /^tsa-1 was ordered to stop.* in force from START.*$/);
  const [first = '', second = ''] = sentencesOf('undated', 'en');
  t.regex(first, /^tsa-1 was ordered to stop issuing\. (?!.*START)/);
  t.regex(second, /^n2 reported .* stop of tsa-1 from START .* no new stop, and adds to Record \d+\.$/);
  t.regex(sentencesOf('undated', 'ja')[1] ?? '', /START .*新しい停止指示ではなく/);
});
