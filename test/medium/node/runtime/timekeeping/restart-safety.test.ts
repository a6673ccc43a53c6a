/** Tests whether a node is shown as "safe to restart", from the state of its clock through its reports to its peers to `taactl node list`. */

import test from 'ava';
import { restartText } from '../../../../../cmd/taactl/commands/node/restart-text.js';
import { noBackOff } from '#clock/core/budget.js';
import { LinkMonitor } from '#node/runtime/monitors/links.js';
import { clockObstacle, restartObstacles } from '#node/runtime/timekeeping/restart-safety.js';
import { HOUR, MINUTE, NS_PER_S } from '#base/time/types.js';
import { AskingNode } from '../../../../support/clock/asking-node.js';

const obstacleOf = ({ world }: AskingNode) => clockObstacle(world.discipline.status(), world.reading());

test('a clock that is called safe to restart has its time back within two minutes of a reboot', (t) => {
  for (const ipv6 of ['works', 'unroutable', 'lost'] as const) {
    const node = new AskingNode({ seed: 1, roundTripMs: 11, ipv6 });
    node.world.server().loss = 0;
    node.world.run(HOUR);
    let reboots = 0;
    for (; obstacleOf(node) === null && reboots < 20; reboots++) {
      node.restart('reboot', 20n * NS_PER_S);
      t.true(node.untilServing() <= 2n * MINUTE, `reboot ${reboots}, IPv6 ${ipv6}`);
    }
    t.true(reboots >= 3, `${reboots} reboots, IPv6 ${ipv6}`);
    t.is(obstacleOf(node), 'requests');
    node.world.run(4n * HOUR);
    t.is(obstacleOf(node), null);
  }
});

test('a clock that inherits few requests from release 0.6 is not safe to restart, and becomes so within four hours and the daily limit', (t) => {
  for (const ipv6 of ['works', 'unroutable'] as const) {
    const node = new AskingNode({ seed: 1, roundTripMs: 11, ipv6 });
    node.world.server().loss = 0;
    node.world.run(HOUR);
    node.restart('restart', 20n * NS_PER_S, (memory) => {
      const budget = {
        milliTokens: 8_000n,
        updatedWallNs: memory.sources['nict']?.budget.updatedWallNs ?? 0n,
      };
      return { ...memory, sources: { nict: { budget, backOff: noBackOff } } };
    });
    node.untilServing();
    t.is(obstacleOf(node), 'requests');
    for (let minutes = 0; obstacleOf(node) !== null && minutes < 240; minutes++) node.world.run(MINUTE);
    t.is(obstacleOf(node), null, ipv6);
    node.restart('reboot', 20n * NS_PER_S);
    t.true(node.untilServing() <= 2n * MINUTE);
    node.world.run(24n * HOUR);
    t.true(node.mostInADay <= 438);
  }
});

test('a clock is not safe to restart while its reference is silent, until it has no time left to lose', (t) => {
  const node = new AskingNode({ seed: 1, roundTripMs: 11 });
  node.world.run(2n * HOUR);
  node.world.server().up = false;
  node.world.run(15n * MINUTE);
  t.is(obstacleOf(node), 'reference');
  node.world.run(3n * HOUR);
  t.deepEqual([node.serves, obstacleOf(node)], [false, null]);
});

test('the leader names a site whose clock has reported an obstacle, but not for a standby', (t) => {
  const members = [
    { id: 'tokyo', site: 'tokyo', kind: 'full' },
    { id: 'osaka-1', site: 'osaka', kind: 'full' },
    { id: 'naha', site: 'naha', kind: 'standby' },
  ] as const;
  let deliver: Parameters<Parameters<LinkMonitor['attach']>[0]['onMessage']>[0] = () => undefined;
  const [leader, ...others] = members.map(({ id }) => {
    const monitor = new LinkMonitor({
      node: id,
      connections: () => new Map(members.flatMap((other) => (other.id === id ? [] : [[other.id, true]]))),
      send: (to, _lane, kind, bytes) => {
        if (to === 'tokyo') deliver(id, kind, bytes);
        return true;
      },
      logger: { notify: () => undefined },
    });
    t.teardown(() => monitor.close());
    monitor.check();
    return monitor;
  });
  leader?.attach({ onMessage: (handler) => void (deliver = handler) })(() => undefined);
  const line = (criticalSites: string[]): string =>
    restartText({
      restartObstacles: restartObstacles(members, criticalSites, (id) => leader?.obstacleOf(id) ?? null),
    });
  t.is(line([]), 'any one site');
  for (const monitor of others) monitor.announce('all', 'requests');
  leader?.announce('all', 'reference');
  t.is(
    line(['osaka']),
    'not osaka: the service depends on it; not tokyo: its clock gets no time from its reference; ' +
      'not osaka: its clock has too few requests left for a start',
  );
  for (const monitor of [leader, ...others]) monitor?.announce('all', null);
  t.is(line([]), 'any one site');
});
