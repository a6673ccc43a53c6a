/** Tests the console in a real browser with faults: a failing TSA, wrong input, a reference that gives wrong time, and an order that must wait. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import type { Browser, Page } from 'playwright-core';
import type { LabControl } from '#console/view/lab/api.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabControls } from '#lab/controls.js';
import { DEFAULT_LAB_POLICY, Laboratory } from '#lab/laboratory.js';
import { heldClocks } from '#lab/watching/observation.js';
import { barriersOf, startBrowser } from '../../../support/browser.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { follow, open, sees, spawnConsole } from '../../../support/console/tabs.js';

const TIMEOUT_MS = 200_000;

const directory = mkdtempSync(join(tmpdir(), 'taa-bad-day-'));
let lab: Laboratory;
let controls: LabControls;
let browser: Browser;
let auditor: CertificateHolder;
let subscriber: CertificateHolder;

async function appoint(role: 'admin' | 'auditor' | 'subscriber', name: string, ...more: string[]) {
  const holder = lab.cluster.files.enrol(role, name);
  const { code, err } = await commandLine(lab.cluster)(
    'person',
    'register',
    holder.files.certificate,
    ...more,
  );
  if (code !== 0) throw new Error(err);
  return holder;
}

test.before(async () => {
  // A lease that ends before the clocks stop is known to have ended, so the short lease of other tests would not do.
  lab = await Laboratory.prepare(directory, () => undefined, DEFAULT_LAB_POLICY);
  controls = new LabControls(lab, () => undefined);
  [browser] = await Promise.all([startBrowser(), lab.startNodes()]);
  await lab.startTsas();
  await lab.firstCertificate();
  auditor = await appoint('auditor', 'examiner');
  subscriber = await appoint('subscriber', 'owner', '--subscriber', 'subscriber-of-tsa-honest');
});

test.after.always(async () => {
  await (browser as Browser | undefined)?.close();
  await (controls as LabControls | undefined)?.close();
  await (lab as Laboratory | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function consoleOf(t: ExecutionContext, holder: CertificateHolder) {
  const { child, address } = await spawnConsole(t, connection(holder, lab.cluster.ports));
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, locale: 'en-GB' });
  t.teardown(() => page.close());
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on('pageerror', ({ message }) => t.fail(message));
  await page.goto(address);
  await page.locator('nav a').first().waitFor();
  return { page, terminal: child };
}

/** Submits the open dialog, and confirms its order in the terminal. */
async function sign(
  page: Page,
  terminal: { readonly stderr: Readable; readonly stdin: Writable },
): Promise<void> {
  let screen = '';
  terminal.stderr.on('data', (text: Buffer) => (screen += text.toString()));
  await page.locator('dialog button[type=submit]').click();
  const question = /type (\d{4}) and Enter/;
  await until('the question in the terminal', () => question.test(screen));
  terminal.stdin.write(`${question.exec(screen)?.[1] ?? ''}\n`);
}

async function openTsa(page: Page, name: string): Promise<void> {
  await open(page, 'tsas');
  await follow(page, name);
  await sees(page, 'Audited every');
}

const pull = (lever: LabControl): Promise<void> =>
  until(lever, async () => (await controls.use(lever)) === null);

const textOf = (page: Page): Promise<string> => page.locator('main').innerText();

test.serial('the page of a failing TSA says since when it fails', async (t) => {
  const { page } = await consoleOf(t, auditor);
  await openTsa(page, 'tsa-wrong');
  await sees(page, /It has been failing since \d{4}-/);
  t.deepEqual(await barriersOf(page), []);
});

test.serial(
  'a mistyped moment stays in its field, and a time is taken as the console prints it',
  async (t) => {
    const { page } = await consoleOf(t, subscriber);
    await openTsa(page, 'tsa-honest');
    const printed = await page
      .locator('tr', { hasText: 'Certified' })
      .first()
      .locator('td')
      .nth(1)
      .innerText();
    t.regex(printed, /UTC \(.* JST\)$/);
    const moment = page.locator('input[name=at]');
    await moment.fill('2026-11-31 25:00');
    await moment.press('Enter');
    await sees(page, 'This is not a valid time');
    t.is(await moment.inputValue(), '2026-11-31 25:00');
    t.deepEqual(await barriersOf(page), []);
    await moment.fill(printed);
    await moment.press('Enter');
    await sees(page, 'This answer is about a time');
    t.true((await textOf(page)).includes(printed));
  },
);

test.serial('the same token, the same search and the same link are each answered anew', async (t) => {
  const { page } = await consoleOf(t, auditor);
  const asksAgain = async (route: string, act: () => Promise<void>): Promise<void> => {
    await Promise.all([page.waitForResponse(`**/api/${route}`), act()]);
    await page.locator('main[aria-busy=false]').waitFor();
  };
  const sample = (await lab.stampSample(new AbortController().signal)) ?? '';
  const buffer = Buffer.from(/\/Contents <(\w+)/.exec(readFileSync(sample, 'latin1'))?.[1] ?? '', 'hex');
  const choose = () =>
    page
      .getByLabel('Time-stamp token')
      .setInputFiles({ name: 'a.tst', mimeType: 'application/octet-stream', buffer });
  await openTsa(page, 'tsa-honest');
  await asksAgain('tsas/token-evidence', choose);
  await sees(page, 'This answer is about the token');
  await asksAgain('tsas/token-evidence', choose);

  await open(page, 'log');
  const newest = async () => Number(await page.locator('tbody a').first().innerText());
  const first = await newest();
  await until('a newer record after Find', async () => {
    await page.getByRole('button', { name: 'Find' }).click();
    return (await newest()) > first;
  });
  await open(page, 'reports');
  await asksAgain('reports/list', () => open(page, 'reports'));
  t.pass();
});

test.serial(
  'while no clock serves time, neither a console nor a metric says that a TSA may issue',
  async (t) => {
    const staff = (await consoleOf(t, auditor)).page;
    const owner = (await consoleOf(t, subscriber)).page;
    await openTsa(owner, 'tsa-honest');
    await sees(owner, 'May issue');
    await pull('move-reference');
    await until('all clocks to wait', async () => heldClocks(await lab.observe()).length === 3);
    for (const page of [staff, owner]) {
      await open(page, 'overview');
      await sees(page, 'The time is not known');
      t.regex(await textOf(page), /TSAs that may issue\s+Not known/);
      const opening =
        page === staff ? /the reference has jumped[^]*wait for a person/ : /The fault is the TAA/;
      await page.locator('#outage .banner', { hasText: opening }).waitFor();
      t.regex(await page.locator('.banner').first().innerText(), opening);
      await open(page, 'clocks');
      t.regex(await page.locator('.banner').first().innerText(), opening);
      t.deepEqual(await barriersOf(page), []);
      await open(page, 'tsas');
      t.regex(
        await page.locator('tr', { hasText: 'tsa-honest' }).innerText(),
        /Not known[^]*not known\s+not known\s+not known/,
      );
      t.notRegex(await textOf(page), /May issue| ago/);
      await openTsa(page, 'tsa-honest');
      await sees(page, page === staff ? 'No node that answers serves time' : 'The TAA is out of service');
      t.is((await textOf(page)).includes('taactl clock status'), page === staff);
      t.deepEqual(await barriersOf(page), []);
    }
    await openTsa(staff, 'tsa-wrong');
    await sees(staff, 'The clock is outside the limit');
    for (const [node, { metrics }] of lab.cluster.ports)
      await until(`${node} counts no lease`, async () => {
        const text = await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text();
        return /^taa_audit_leases 0$/m.test(text) && /^taa_audit_devices{state="certified"} 0$/m.test(text);
      });

    await pull('release-clocks');
    await sees(owner, 'May issue');
  },
);

test.serial(
  'without a majority, every page opens with the outage, and a stop is followed until it is in force',
  async (t) => {
    const owner = (await consoleOf(t, subscriber)).page;
    const { page: staff, terminal } = await consoleOf(t, lab.cluster.files.administrator);
    await openTsa(staff, 'tsa-wrong');
    await pull('stop-node');
    await pull('cut-link');
    await sees(staff, 'The service is down');
    await staff.getByRole('button', { name: 'Order to stop' }).click();
    const dialog = staff.locator('dialog');
    await dialog.locator('input').fill('precaution');
    await sign(staff, terminal);
    await dialog.getByText('The outcome is not known yet').waitFor();
    t.notRegex(await dialog.innerText(), /did not work/);
    t.deepEqual(await barriersOf(staff), []);

    const examiner = (await consoleOf(t, auditor)).page;
    for (const [page, opening] of [
      [owner, /^The TAA is out of service/],
      [examiner, /^The service is down/],
    ] as const) {
      await page.locator('#outage .banner').waitFor();
      for (const link of await page.locator('nav a').all()) {
        await link.click();
        t.regex(await page.locator('.banner:visible').first().innerText(), opening);
      }
      await open(page, 'overview');
      t.is(await page.locator('.banner:visible', { hasText: opening }).count(), 1);
    }

    await pull('mend-link');
    await pull('start-node');
    await dialog.getByText('The order is in force').waitFor();
    await staff.keyboard.press('Escape');
    await staff.getByRole('button', { name: 'Release' }).click();
    await dialog.locator('input').fill('the majority is back');
    await sign(staff, terminal);
    await dialog.getByText('The order is in force').waitFor();
    await owner.locator('#outage .banner').waitFor({ state: 'detached' });
    await openTsa(owner, 'tsa-honest');
    await sees(owner, 'May issue');
  },
);

test.serial('an open Reports page shows a new report', async (t) => {
  const { page } = await consoleOf(t, subscriber);
  await open(page, 'reports');
  await sees(page, 'There is no report yet');
  await pull('end-month');
  await sees(page, /confirmed by|not confirmed yet/);
  await until('the end of the scenario', () => controls.stories[0]?.ending !== 'watching');
  t.is(await page.getByRole('button', { name: /^PDF/ }).count(), 1);
});

test.serial(
  'a refused reason stays in its field, and a release waits for its second signature',
  async (t) => {
    const second = await consoleOf(t, await appoint('admin', 'second'));
    const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
    const { value: policy } = await lab.cluster.operator.call('GetPolicy', {});
    await lab.cluster.order({
      command: 'setClusterPolicy',
      basedOn: Number(policy.version),
      change: { audit: {}, approvals },
    });
    const { page, terminal } = await consoleOf(t, lab.cluster.files.administrator);
    const dialog = page.locator('dialog');
    const reason = dialog.locator('input');
    await openTsa(page, 'tsa-honest');
    await page.getByRole('button', { name: 'Order to stop' }).click();
    const long = '時計の修理'.repeat(20);
    await reason.fill(long);
    await reason.press('Enter');
    await dialog.getByText('it has 300 bytes, and 256 are allowed').waitFor();
    t.is(await reason.inputValue(), long);
    await reason.fill('   ');
    await reason.press('Enter');
    await dialog.getByText('Enter a reason').waitFor();
    await reason.fill('under repair');
    await sign(page, terminal);
    await dialog.getByText('The order is in force').waitFor();
    await page.keyboard.press('Escape');

    await page.getByRole('button', { name: 'Release' }).click();
    await reason.fill('repaired');
    await sign(page, terminal);
    await dialog.getByText('waits for 1 more signature').waitFor();
    t.regex(await dialog.innerText(), /The TSA is still stopped/);
    await page.keyboard.press('Escape');
    await sees(page, 'Its release has been ordered, and awaits approval');

    await open(second.page, 'register');
    await second.page.getByRole('button', { name: 'Approve' }).click();
    await sign(second.page, second.terminal);
    await second.page.getByText('The order is in force').waitFor();
    await sees(page, 'May issue');
  },
);
