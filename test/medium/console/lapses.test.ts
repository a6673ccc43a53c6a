/** A TSA's page, after the TSA was cut off for a while. The lease is three minutes. */

import test, { type ExecutionContext } from 'ava';
import { textOf } from '#console/view/html.js';
import * as tsas from '#console/view/tsas/api.js';
import { auditTable, deviceStatus } from '#console/view/tsas/device.js';
import { listView } from '#console/view/tsas/list.js';
import { HOUR, MINUTE } from '#console/view/window.js';
import { consoleOf, nodeOf } from '../../support/console/world.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { MS, S } from '../../support/state-machine/cluster.js';

/** @param story seconds to wait, and audits between them */
async function historyAfter(t: ExecutionContext, story: readonly (bigint | 'pass' | 'fail')[], span = HOUR) {
  const world = new TwoSubscribers();
  for (const step of story)
    if (typeof step === 'bigint') world.wait(step * S);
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

test.serial(
  'a TSA fails since the first failed audit after its last certificate, or at least since the period began',
  async (t) => {
    const story = ['fail', 60n, 'pass', 60n, 'fail', 600n, 'fail', 60n, 'fail', 1n] as const;
    const whole = await historyAfter(t, story);
    const [, , firstFailed, passed] = whole.audits;
    t.deepEqual(whole.latest, {
      certified: passed?.label,
      failing: { since: firstFailed?.label, mayBeEarlier: false },
    });
    const recent = await historyAfter(t, story, 5 * MINUTE);
    t.deepEqual(recent.latest, {
      certified: null,
      failing: { since: recent.audits[1]?.label, mayBeEarlier: true },
    });
    t.like((await historyAfter(t, ['fail', 1n])).latest, { failing: { mayBeEarlier: false } });
    t.like((await historyAfter(t, ['fail', 60n, 'pass', 1n])).latest, { failing: null });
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
