/** Tests how the console tracks an order whose outcome is unknown. The state machine is real, and the test simulates the loss of the Raft majority. */

import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { followOrder, type OrderResult } from '#console/view/api.js';
import { textOf } from '#console/view/html.js';
import { resultView } from '#console/view/order-result.js';
import { release, stop } from '#console/view/tsas/api.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { SignedCommandSubmission } from '#platform/wire/node-types.js';
import { commandRefused, RpcError } from '#platform/wire/rpc-error.js';
import { consoleOf, nodeOf, refusalOf } from '../../support/console/world.js';
import { keyIn, TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { S } from '../../support/state-machine/cluster.js';
import { taiNs } from '#base/time/types.js';
import { decodeOrderStatement } from '#state-machine/orders/index.js';

const OLD = { logSize: 1, ageSeconds: 60, isWorthRetrying: false };

/** The order is signed while the cluster has no majority. */
async function undecided(t: ExecutionContext, route: typeof stop) {
  const world = new TwoSubscribers();
  const started = await nodeOf(t, world);
  const { ask, shown, keyboard, screen, tls } = await consoleOf(t, world, started, 'admin');
  world.order({ command: 'registerPerson', name: 'admin', role: 'admin', spki: keyIn(tls) });
  if (route === release) world.order({ command: 'stopClient', device: world.device, reason: 'earlier' });
  const network = { hasMajority: false, isReachable: true };
  const submitted: SignedCommandSubmission[] = [];
  const commit = (command: SignedCommandSubmission, happened?: Parameters<typeof world.cluster.propose>[2]) =>
    world.cluster.propose('n1', { kind: 'signed', ...command }, happened);
  const leavesOf = (type: string): readonly number[] =>
    world.cluster.leaves.flatMap((leaf, index) => (recordOf(leaf, type) === null ? [] : [index]));
  started.node.freshness = () => Promise.resolve(network.hasMajority ? 'current' : OLD);
  started.node.submit = (command) => {
    submitted.push(command);
    if (!network.isReachable) return Promise.reject(new RpcError('OVERLOADED'));
    if (!network.hasMajority) return Promise.reject(new RpcError('OUTCOME_UNKNOWN'));
    const step = commit(command);
    if (!step.accepted) return Promise.reject(commandRefused(step.reason, 'refused'));
    return Promise.resolve({ leaf: step.leaf ?? 0, raftIndex: 1, waiting: null });
  };
  const sent = ask(route, { device: world.device, reason: 'drifts' });
  keyboard.write(`${/type (\d{4})/.exec(await shown())?.[1] ?? ''}\n`);
  const first = await sent;
  const [order] = submitted;
  if (first.outcome !== 'unknown' || order === undefined) throw new Error(`the order is ${first.outcome}`);
  const { expires } = decodeOrderStatement(order.statement);
  return {
    world,
    network,
    submitted,
    screen,
    first,
    order,
    expires,
    commit,
    leavesOf,
    follow: () => ask(followOrder, { id: first.id }),
    letExpire: () => {
      world.wait(expires - world.cluster.now + S);
      world.audit();
    },
  };
}

const said = (result: OrderResult, language: 'en' | 'ja'): string =>
  textOf(resultView(result, null, language));

test.serial(
  'a stop without a majority is called unknown, and is in force once the majority is back',
  async (t) => {
    const { first, follow, network, submitted, screen, leavesOf } = await undecided(t, stop);
    t.regex(said(first, 'en'), /^The outcome is not known yet: the order may still take effect/);
    t.regex(said(first, 'ja'), /^結果はまだ不明です/);
    const attempts = submitted.length;
    t.deepEqual(await follow(), first);
    t.is(submitted.length, attempts, 'nothing is sent to a cluster that cannot decide');
    network.hasMajority = true;
    const decided = await follow();
    t.deepEqual(
      [decided],
      leavesOf('stopOrder').map((leaf) => ({ outcome: 'committed', leaf, missing: 0 })),
    );
    t.is(new Set(submitted.map(({ signature }) => hexOf(signature))).size, 1);
    t.is(screen.filter((text) => text.includes('asks you to sign')).length, 1);
  },
);

test.serial('an order that was committed unseen is reported with its record, and acts once', async (t) => {
  const { order, commit, follow, network, leavesOf } = await undecided(t, release);
  commit(order);
  network.hasMajority = true;
  t.like(await follow(), { outcome: 'committed', leaf: leavesOf('stopRelease')[0] });
  t.is(leavesOf('stopRelease').length, 1);
});

test.serial('an attempt that fails leaves the outcome unknown', async (t) => {
  const { first, follow, network } = await undecided(t, release);
  network.hasMajority = true;
  network.isReachable = false;
  t.deepEqual(await follow(), first);
});

test.serial('an order that the cluster refuses in the end is reported as refused', async (t) => {
  const { world, follow, network } = await undecided(t, release);
  world.order({ command: 'releaseClient', device: world.device, reason: 'by somebody else' });
  network.hasMajority = true;
  t.is(await refusalOf(follow()), 'failed COMMAND_REFUSED');
});

test.serial('an order that took effect before it expired is not called expired', async (t) => {
  const { order, commit, follow, network, letExpire, leavesOf } = await undecided(t, release);
  commit(order);
  letExpire();
  network.hasMajority = true;
  t.deepEqual(await follow(), { outcome: 'recorded', leaf: leavesOf('stopRelease')[0] ?? -1 });
});

test.serial('a release that expires without a record is decided', async (t) => {
  const { follow, network, letExpire } = await undecided(t, release);
  letExpire();
  network.hasMajority = true;
  t.deepEqual(await follow(), { outcome: 'expired', id: null });
});

test.serial(
  'an expired stop is still looked for, because a site that was cut off may record it',
  async (t) => {
    const { first, order, expires, commit, follow, network, letExpire, submitted, leavesOf } =
      await undecided(t, stop);
    letExpire();
    network.hasMajority = true;
    t.deepEqual(await follow(), { outcome: 'expired', id: first.id });
    const attempts = submitted.length;
    const inTime = taiNs(expires - 60n * S);
    commit(order, { earliest: inTime, latest: inTime });
    t.deepEqual(await follow(), { outcome: 'recorded', leaf: leavesOf('stopOrder')[0] ?? -1 });
    t.is(submitted.length, attempts);
  },
);
