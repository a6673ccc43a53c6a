/** Tests what the console's pages show of a TSA whose lease runs, but which says that it refuses its customers. */

import test, { type ExecutionContext } from 'ava';
import { textOf } from '#console/view/html.js';
import type { Language } from '#console/view/language.js';
import { currentOutage } from '#console/view/outage.js';
import { overview } from '#console/view/overview/api.js';
import { overviewView } from '#console/view/overview/page.js';
import * as tsas from '#console/view/tsas/api.js';
import { deviceStatus } from '#console/view/tsas/device.js';
import { listView } from '#console/view/tsas/list.js';
import { consoleOf, nodeOf } from '../../support/console/world.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';

/** A console whose first TSA has just passed an audit. `setClosure` sets what that TSA tells its node. */
async function openConsole(t: ExecutionContext, role: 'operator' | 'subscriber') {
  const world = new TwoSubscribers();
  world.audit();
  const node = await nodeOf(t, world);
  const { admin } = node.node.backend;
  const clients = admin.clients.bind(admin);
  const setClosure = (closure: string | undefined): void => {
    admin.clients = (id) =>
      clients(id).map((view) => (view.device.id === world.device ? { ...view, closure } : view));
  };
  const { ask } = await consoleOf(t, world, node, role);
  const readPage = async (language: Language): Promise<string> =>
    textOf(deviceStatus(await ask(tsas.device, { device: world.device }), language, role === 'subscriber'));
  return { ask, setClosure, readPage };
}

for (const role of ['operator', 'subscriber'] as const) {
  test.serial(`${role}: the Overview names a closed TSA and its cause, but no outage`, async (t) => {
    const { ask, setClosure } = await openConsole(t, role);
    t.like(await ask(overview, {}), { devices: { issuing: 1 } });
    const outageBefore = await ask(currentOutage, {});

    setClosure('CHRONY_SLEW');
    const shown = await ask(overview, {});
    t.like(shown, { devices: { issuing: 0 } });
    t.regex(
      textOf(overviewView(shown, 'en')),
      /One TSA closed to customers.*Cause: CHRONY_SLEW\. Its chrony/,
    );
    t.regex(textOf(overviewView(shown, 'ja')), /原因：CHRONY_SLEW。chrony\.conf が/);
    t.deepEqual(await ask(currentOutage, {}), outageBefore);
  });

  test.serial(`${role}: the list and the TSA's page show a closure until it ends`, async (t) => {
    const { ask, setClosure, readPage } = await openConsole(t, role);
    setClosure('TSA_DOWN');
    const list = listView(await ask(tsas.devices, {}), { text: '', state: 'closed', page: 0 }, () => 0, 'en');
    t.regex(textOf(list), /Closed 1/);
    t.regex(await readPage('en'), /^Closed.*Cause: TSA_DOWN\. .* Its owner starts or repairs the TSA\./);
    t.regex(await readPage('ja'), /^受付停止.*原因：TSA_DOWN。/);

    setClosure(undefined);
    t.notRegex(await readPage('en'), /Closed|TSA_DOWN/);
  });
}

test.serial("the TSA's page shows a cause that only the TSA's own program knows", async (t) => {
  const { setClosure, readPage } = await openConsole(t, 'subscriber');
  setClosure('HSM_LOCKED');
  t.regex(await readPage('en'), /Cause: HSM_LOCKED\. Its owner reads/);
});
