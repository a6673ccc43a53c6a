/** Tests that the time of a stop or a release is shown as "not before" if cluster time was frozen when the order was recorded. */

import test from 'ava';
import { textOf } from '#console/view/html.js';
import { findRecords, oneRecord } from '#console/view/log/api.js';
import { describeProvenance } from '#console/view/log/sentences.js';
import { overview } from '#console/view/overview/api.js';
import { overviewView } from '#console/view/overview/page.js';
import * as tsas from '#console/view/tsas/api.js';
import { HOUR } from '#console/view/window.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { consoleOf, nodeOf, wholeOverview } from '../../support/console/world.js';
import { release, stop } from '../../support/evidence/stories/token-stories.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { S } from '../../support/state-machine/cluster.js';

/** One stop and its release bear a frozen time, and a later pair does not. */
function stoppedTwice(): TwoSubscribers {
  const world = new TwoSubscribers();
  world.changeClocks('acquiring', 'synchronised');
  world.wait(60n * S);
  world.audit();
  world.changeClocks('synchronised', 'outOfTolerance');
  stop(world, 'in the outage');
  release(world);
  world.wait(300n * S);
  world.changeClocks('outOfTolerance', 'synchronised');
  world.wait(60n * S);
  stop(world, 'afterwards');
  world.wait(60n * S);
  release(world);
  return world;
}

const TIME = String.raw`[-\d]+ [:\d]+ UTC \([^)]+\)`;

test.serial(
  'a subscriber reads "not before" for a stop in an outage, and exact times for a later one',
  async (t) => {
    const world = stoppedTwice();
    const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'subscriber');
    const shown = await ask(overview, {});
    const english = textOf(overviewView(shown, 'en'));
    t.regex(
      english,
      new RegExp(`Began not before ${TIME}, ended not before ${TIME} [^·]*· Reason: in the outage`),
    );
    t.regex(english, new RegExp(`From ${TIME} to ${TIME} · Reason: afterwards`));
    t.regex(textOf(overviewView(shown, 'ja')), new RegExp(`開始：${TIME} 以降、終了：${TIME} 以降`));
  },
);

test.serial('staff read "not before" for the incident of that stop', async (t) => {
  const world = stoppedTwice();
  const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'admin');
  const said = textOf(overviewView(await wholeOverview({ ask }), 'en'));
  t.regex(said, new RegExp(`Began not before ${TIME} [^·]*· Reason: in the outage`));
});

for (const role of ['auditor', 'subscriber'] as const)
  test.serial(`the Log marks the records with a frozen time for the role ${role}`, async (t) => {
    const world = stoppedTwice();
    const { ask } = await consoleOf(t, world, await nodeOf(t, world), role);
    const filter = { type: '', device: world.device, node: '', person: '', until: '', end: 0 };
    const stops = (await ask(findRecords, filter)).records.filter(({ type }) => type === 'stopOrder');
    t.deepEqual(
      stops.map(({ fields, isFrozen }) => [fields['reason'], isFrozen]),
      [
        ['afterwards', undefined],
        ['in the outage', true],
      ],
    );
    const record = await ask(oneRecord, { leaf: stops[1]?.leaf ?? 0 });
    t.regex(textOf(describeProvenance(record, null, 'en')), /brought it into the log not before/);
  });

for (const reason of ['DEADLINE_EXCEEDED', 'CATCHING_UP', 'METHOD_UNKNOWN'] as const)
  test.serial(`if the frozen times fail with ${reason}, the Log states no time as exact`, async (t) => {
    const world = stoppedTwice();
    const node = await nodeOf(t, world);
    node.node.backend.subscriberIndex.clockOutages = () => Promise.reject(new RpcError(reason));
    const { ask } = await consoleOf(t, world, node, 'auditor');
    const filter = { type: 'stopOrder', device: world.device, node: '', person: '', until: '', end: 0 };
    const { records } = await ask(findRecords, filter);
    t.deepEqual(
      records.map(({ isFrozen }) => isFrozen),
      [true, true],
    );
  });

test.serial('a stop with a frozen time proves no time without a lease', async (t) => {
  const world = stoppedTwice();
  const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'subscriber');
  const { lapses } = await ask(tsas.deviceHistory, {
    device: world.device,
    span: HOUR,
    end: 0,
    failed: false,
  });
  // The only audit was seven minutes ago, and gave a lease of three.
  t.is(Math.round(lapses?.totalS ?? 0), 240);
});
