/** Tests that the operator is warned of each ordinary failure by which a cluster stops getting anchors while its audits go on. */

import test from 'ava';
import { HOUR, NS_PER_S } from '#base/time/types.js';
import { ANCHOR_LATE_AFTER_S } from '#evidence/moment/anchors.js';
import { AnchoredCluster, OTHER } from '../../support/node/core/anchored-cluster.js';
import { checkSafeguard } from '../../support/safeguards.js';

const RECORDED = /ANCHOR_OVERDUE: https:\/\/other.example\/ .* 30 hours.* anchorFailed say why/;

const rows: readonly (readonly [string, AnchoredCluster['other'], paceHours: number, finding: RegExp])[] = [
  ['a service that is away', 'refuses', 6, RECORDED],
  ['a service that is away and is asked only daily', 'refuses', 24, RECORDED],
  ['a service whose password has changed', 'deniesAccess', 6, RECORDED],
  ['a service whose certificate has expired', 'hasExpired', 6, RECORDED],
  ['a service whose answers never reach the log', 'hangs', 6, /ANCHOR_OVERDUE: .* no attempt has reached/],
];

for (const [failure, behaviour, pace, finding] of rows)
  test(`${failure} is reported while a repair still saves every outside date`, async (t) => {
    const story = Object.assign(new AnchoredCluster(), { pace });
    await checkSafeguard(t, finding, ({ logger }) => {
      const watched = story.cluster.nodes[0]?.core?.options.environment.logger ?? {};
      // The processes sleep through the hours, which raises findings about their clocks.
      const notify: typeof logger.notify = (event) =>
        event.code.startsWith('ANCHOR_') && logger.notify(event);
      Object.assign(watched, { notify });
      story.name([OTHER]);
      const hourAfterAnchor = (hour: number): void => {
        const { since = 0n, attempted = 0n } =
          story.cluster.leader?.core?.stateMachine.anchorServices()[0] ?? {};
        story.skip(OTHER, since + BigInt(hour) * HOUR - attempted);
      };
      return {
        fail: () => {
          story.other = behaviour;
          for (const hour of [pace, 30]) hourAfterAnchor(hour);
        },
        repair: () => {
          story.other = 'answers';
          hourAfterAnchor(47);
        },
      };
    });
    const [before = 0n, after = 0n] = story.records('anchor', OTHER).map((one) => one.get('time') as bigint);
    t.true(before < after && after - before < BigInt(ANCHOR_LATE_AFTER_S) * NS_PER_S);
  });
