/** Tests that a TSA's page shows the periods without a lease, for example after the TSA was disconnected. The lease lasts three minutes. */

import test, { type ExecutionContext } from 'ava';
import { textOf } from '#console/view/html.js';
import * as tsas from '#console/view/tsas/api.js';
import { auditTable, deviceStatus } from '#console/view/tsas/device.js';
import { listView } from '#console/view/tsas/list.js';
import { HOUR, MINUTE } from '#console/view/window.js';
import { consoleOf, nodeOf } from '../../support/console/world.js';
import { release, stop } from '../../support/evidence/stories/token-stories.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { MS, S } from '../../support/state-machine/cluster.js';

/** A number is so many seconds to wait. */
type Step = bigint | 'pass' | 'fail' | 'stop' | 'release';

async function historyAfter(t: ExecutionContext, story: readonly Step[], span = HOUR) {
  const world = new TwoSubscribers();
  for (const step of story)
    if (typeof step === 'bigint') world.wait(step * S);
    else if (step === 'stop') stop(world);
    else if (step === 'release') release(world);
    else world.audit(step === 'fail' ? 700n * MS : 0n);
  const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'subscriber');
  const history = await ask(tsas.deviceHistory, { device: world.device, span, end: 0, failed: false });
  return { ...history, seconds: Math.round(history.lapses?.totalS ?? 0) };
}

test.serial("a TSA's page shows the time without a lease, although every audit has passed", async (t) => {
  const { seconds, lapses, audits } = await historyAfter(t, ['pass', 60n, 'pass', 510n, 'pass', 30n]);
  t.deepEqual([seconds, Math.round(lapses?.examinedS ?? 0), lapses?.periods.length], [330, 600, 1]);
  t.deepEqual(
    audits.map(({ afterLapseS }) => Math.round(afterLapseS)),
    [330, 0, 0],
  );
  t.regex(textOf(auditTable(audits, 'd', 'en')), /Certified.*after 5\smin without a lease/);
});

test.serial(
  'a time without a lease counts while it lasts, after a failed audit, and if it began before the period',
  async (t) => {
    t.is((await historyAfter(t, ['pass', 200n])).seconds, 20);
    t.is((await historyAfter(t, ['pass', 60n, 'fail', 45n, 'pass', 1n])).seconds, 45);
    t.is((await historyAfter(t, ['pass', 3_600n, 'pass', 60n], 10 * MINUTE)).seconds, 360);
  },
);

test.serial(
  'a TSA that was audited in time, or only just registered, has no time without a lease',
  async (t) => {
    t.is((await historyAfter(t, [600n, 'pass', 170n, 'pass', 170n])).lapses, null);
    t.is((await historyAfter(t, ['pass', 170n, 'pass', 170n, 'pass', 1n], 5 * MINUTE)).lapses, null);
  },
);

test.serial('a stop ends the lease at once, so the whole stop counts as time without a lease', async (t) => {
  const { seconds, audits } = await historyAfter(t, ['pass', 10n, 'stop', 18n, 'release', 2n, 'pass', 30n]);
  t.deepEqual([seconds, Math.round(audits[0]?.afterLapseS ?? 0)], [20, 20]);
});

test.serial(
  'a TSA fails since the first failed audit after its last certificate, whatever the period of the plot',
  async (t) => {
    const story = ['fail', 60n, 'pass', 60n, 'fail', 600n, 'fail', 60n, 'fail', 1n] as const;
    // The table has the time of the measurement, which comes up to a second before that of its record.
    const isAt = (label?: string | null, audit?: tsas.Audit): boolean =>
      Math.abs(Date.parse(label ?? '') - Date.parse(audit?.label ?? '')) < 2_000;
    const [, , firstFailed, passed] = (await historyAfter(t, story)).audits;
    for (const span of [HOUR, 5 * MINUTE, MINUTE]) {
      const { latest } = await historyAfter(t, story, span);
      t.true(isAt(latest?.certified, passed));
      t.true(isAt(latest?.failingSince, firstFailed));
    }
    const neverPassed = ['fail', 600n, 'fail', 1n] as const;
    const [, first] = (await historyAfter(t, neverPassed)).audits;
    t.true(isAt((await historyAfter(t, neverPassed, MINUTE)).latest?.failingSince, first));
    t.is((await historyAfter(t, ['fail', 60n, 'pass', 120n], MINUTE)).latest?.failingSince, null);
    t.is((await historyAfter(t, ['fail', 60n, 'pass', 1n])).latest?.failingSince, null);
  },
);

test.serial('the page of a TSA shows a certificate that only the history remembers', async (t) => {
  const world = new TwoSubscribers();
  world.audit();
  for (let failures = 0; failures < 9; failures++) {
    world.wait(2n * S);
    world.audit(700n * MS);
  }
  const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'subscriber');
  const { device } = world;
  const details = await ask(tsas.device, { device });
  const { latest } = await ask(tsas.deviceHistory, { device, span: HOUR, end: 0, failed: false });
  t.regex(textOf(deviceStatus(details, 'en', true)), /Last audit certificatenone in its last few audits/);
  t.regex(textOf(deviceStatus(details, 'en', true, latest)), /failing since .*Last audit certificate\d{4}-/);
});

test.serial('the pages of the TSAs name UTC(NICT) only outside a laboratory', async (t) => {
  const world = new TwoSubscribers();
  const node = await nodeOf(t, world);
  const { admin } = node.node.backend;
  const status = admin.status();
  const { ask } = await consoleOf(t, world, node, 'auditor');
  for (const laboratory of [true, false]) {
    admin.status = () => ({ ...status, laboratory });
    const list = listView(await ask(tsas.devices, {}), { text: '', state: '', page: 0 }, () => 0, 'en');
    const page = deviceStatus(await ask(tsas.device, { device: world.device }), 'ja', false);
    for (const shown of [list, page]) t.is(textOf(shown).includes('UTC(NICT)'), !laboratory);
  }
});
