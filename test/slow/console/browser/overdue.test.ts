/** Tests in a real browser what the console shows while a node keeps it waiting. The test decides when the node answers. */

import test, { type ExecutionContext } from 'ava';
import type { Page } from 'playwright-core';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { lateStop } from '../../../support/console/late-stop.js';
import { sees } from '../../../support/console/tabs.js';
import { consoleOf, nodeOf } from '../../../support/console/world.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';

async function opened(t: ExecutionContext, world: TwoSubscribers) {
  t.timeout(300_000);
  const node = await nodeOf(t, world);
  const staff = await consoleOf(t, world, node, 'admin');
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, locale: 'en-GB' });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', ({ message }) => t.fail(message));
  return { ...staff, backend: node.node.backend, page };
}

/** Keeps the browser's requests for this route waiting. @returns lets them go on */
async function hold(page: Page, route: string): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  await page.route(`**/api/${route}`, (request) => promise.then(() => request.continue()));
  return () => resolve(undefined);
}

const filterOf = (page: Page): Promise<string> =>
  page.evaluate('getComputedStyle(document.querySelector("#page")).filter');

test.serial('a page whose refresh is overdue says its age and is grey, until the answer comes', async (t) => {
  const { page, running } = await opened(t, lateStop('dated').world);
  await page.goto(running.address);
  await sees(page, 'TSAs that may issue');
  const letGo = await hold(page, 'overview');
  await sees(page, /This page is \d+\ss old/);
  t.is(await filterOf(page), 'grayscale(1)');
  t.deepEqual(await barriersOf(page), []);
  letGo();
  await page.locator('body:has(#overdue:empty) #page:not(.old)').waitFor();
});

test.serial(
  'the Overview shows its figures while the register and the log are still being read',
  async (t) => {
    const { page, running } = await opened(t, lateStop('dated').world);
    const letGo = await hold(page, 'recorded-concerns');
    await page.goto(running.address);
    await sees(page, 'TSAs that may issue');
    t.notRegex(await page.locator('main').innerText(), /incident is open/);
    letGo();
    await sees(page, /incident is open/);
  },
);

test.serial(
  'the dialog of a signed order says that it waits for the cluster, and no longer for the terminal',
  async (t) => {
    const world = new TwoSubscribers();
    const { page, running, backend, shown, keyboard } = await opened(t, world);
    const { promise: committed, resolve: commit } = Promise.withResolvers<undefined>();
    backend.admin.submit = () => committed.then(() => ({ leaf: 7, raftIndex: 7, waiting: null }));
    await page.goto(running.address);
    await page.locator('nav a').first().waitFor();
    await page.evaluate(`location.hash = '#/tsas?device=${world.device}'`);
    await page.getByRole('button', { name: 'Order to stop' }).click();
    const dialog = page.locator('dialog');
    await dialog.locator('input').fill(' 　 ');
    await dialog.locator('input').press('Enter');
    await dialog.getByText('Enter a reason').waitFor();

    await dialog.locator('input').fill('under repair');
    const [question] = await Promise.all([shown(), dialog.locator('input').press('Enter')]);
    await dialog.getByText('Confirm in the terminal').waitFor();
    keyboard.write(`${/type (\d{4})/.exec(question)?.[1] ?? ''}\n`);
    await dialog.getByText('The order is signed, and waits for the cluster').waitFor();
    t.notRegex(await dialog.innerText(), /Confirm in the terminal/);
    commit(undefined);
    await dialog.getByText('The order is in force, as record 7').waitFor();
  },
);
