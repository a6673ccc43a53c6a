/**
 * Drives a real browser through the web consoles of a running laboratory. The tests visit every page as an administrator, an auditor and a
 * subscriber, and use every control that triggers an event in the laboratory.
 */

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { LabTerminal } from '../../../cmd/taad/lab-terminal.js';
import { consolePages } from '#console/pages.js';
import type { RunningConsole } from '#console/server.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { startLabConsole } from '#lab/lab-console.js';
import { LAB_POLICY, Laboratory } from '#lab/laboratory.js';
import { heldClocks } from '#lab/watching/observation.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { barriersOf, startBrowser } from '../../support/browser.js';
import { follow, open, sees, spawnConsole } from '../../support/console/tabs.js';
import { taactl, type Ran } from '../../support/taactl/run.js';
import { commandLine, connection } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';

const TIMEOUT_MS = 400_000;
const DESKTOP = { viewport: { width: 1280, height: 800 }, locale: 'en-GB' };
const PHONE = { viewport: { width: 360, height: 740 }, locale: 'ja-JP', colorScheme: 'dark' } as const;
const HOSTILE = '<img src=x> "&amp;" \u202eelpmaxe\u200f';
const SHOWN = HOSTILE.replace('\u202e', '');

const directory = mkdtempSync(join(tmpdir(), 'taa-walk-'));
const keyboard = new PassThrough();
let screen = '';
const terminal = new LabTerminal(keyboard, { write: (text) => (screen += text) });
/** Errors of scripts, and whatever a browser refused or could not load. */
const complaints: string[] = [];
let lab: Laboratory;
let running: RunningConsole;
let browser: Browser;
let admin: Page;
let drill: Promise<Ran>;

test.before(async () => {
  lab = await Laboratory.prepare(directory, terminal.print, LAB_POLICY);
  running = await startLabConsole(lab, consolePages(lab.cluster.files.genesisFile), terminal);
  [browser] = await Promise.all([startBrowser(), lab.startNodes()]);
  await lab.startTsas();
  admin = await visit(running.address);
  // Most of it is waiting for midnight, which is done beside the walk.
  drill = commandLine(lab.cluster)('drill', 'leap-second', '-o', 'json');
});

test.after.always(async () => {
  await (browser as Browser | undefined)?.close();
  await (running as RunningConsole | undefined)?.close();
  terminal.close();
  await (drill as Promise<Ran> | undefined);
  await (lab as Laboratory | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function visit(address: string, device: BrowserContextOptions = DESKTOP): Promise<Page> {
  const page = await browser.newPage(device);
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (line) => complaints.push(line.text()));
  await page.goto(address);
  await page.locator('nav a').first().waitFor();
  return page;
}

/** The log loads its newest records only once, and those may all be of inconclusive audits. */
const seesInLog = (page: Page, words: string | RegExp): Promise<void> =>
  until(`${String(words)} in the log`, async () => {
    if ((await page.locator('main').getByText(words).count()) > 0) return true;
    await open(page, 'log');
    return false;
  });

const menuOf = (page: Page): Promise<readonly string[]> =>
  page.evaluate('[...document.querySelectorAll("nav a")].map(({ hash }) => hash.slice(2))');

/** Also as wide as its screen and no wider, and without an element that a name has made. */
async function isUsable(t: ExecutionContext, page: Page): Promise<void> {
  const isTooWide = await page.evaluate('document.documentElement.scrollWidth > innerWidth');
  const found = [await barriersOf(page), isTooWide, await page.locator('img').count(), complaints.splice(0)];
  t.deepEqual(found, [[], false, 0, []], page.url());
}

async function succeeds(t: ExecutionContext, ...args: string[]): Promise<void> {
  const { code, err } = await commandLine(lab.cluster)(...args);
  t.is(code, 0, err);
}

/** `taactl console` as a process of that person, and a tab with it. */
async function consoleOf(t: ExecutionContext, holder: CertificateHolder) {
  const { child, address } = await spawnConsole(t, connection(holder, lab.cluster.ports));
  const page = await visit(address);
  t.teardown(() => page.close());
  return { child, address, page };
}

/** What the console answers a script in its tab that does not go through the buttons. */
const asked = (page: Page, address: string, route: string, fields: object): Promise<object> =>
  page.evaluate(`fetch('/api/${route}', {
    method: 'POST',
    headers: { 'x-console-token': '${address.split('token=')[1] ?? ''}' },
    body: ${JSON.stringify(JSON.stringify(fields))},
  }).then((response) => response.json())`);

async function order(action: string): Promise<void> {
  await admin.getByRole('button', { name: action }).click();
  await admin.locator('dialog input').fill(HOSTILE);
  screen = '';
  await admin.locator('dialog button[type=submit]').click();
  const question = /type (\d{4}) and Enter/;
  await until('the question in the terminal', () => question.test(screen));
  keyboard.write(`${question.exec(screen)?.[1] ?? ''}\n`);
  await admin.getByText('The order is in force').waitFor();
  await admin.keyboard.press('Escape');
}

test.serial('an administrator stops a TSA, and what people wrote stays text', async (t) => {
  await open(admin, 'tsas');
  await follow(admin, 'tsa-wrong');
  await order('Order to stop');
  await sees(admin, `Stopped: ${SHOWN}`);
  await isUsable(t, admin);
  await order('Release');
  await follow(admin, 'Its records in the log');
  await admin.getByLabel('Type').selectOption('stopOrder');
  await admin.getByRole('button', { name: 'Find' }).click();
  await admin
    .locator('tr', { hasText: SHOWN })
    .filter({ hasText: /stop/i })
    .getByRole('link')
    .first()
    .click();
  await sees(admin, 'Verified in this browser');
  await sees(admin, SHOWN);
  await isUsable(t, admin);
});

test.serial('every page says what it is for, at a desk in English and on a phone in Japanese', async (t) => {
  await succeeds(t, 'register', 'open', 'incident', '--title', HOSTILE);
  await succeeds(t, 'subscriber', 'set', 'subscriber-of-tsa-wrong', '--name', HOSTILE);
  const expected: Readonly<Record<string, readonly (string | RegExp)[]>> = {
    lab: ['Certificates are being issued', /measured: \+\d{3} ms/],
    overview: ['The service runs', 'One TSA failed the audit', /incidents? (is|are) open/],
    clocks: ['laboratory reference', 'fukuoka', 'osaka', 'tokyo'],
    tsas: ['tsa-honest', 'tsa-wrong'],
    register: [SHOWN, 'Red is expected in a laboratory', 'What is not green, and its remedy'],
    reports: ['Notices of the last 30 days'],
    log: ['issued the certificate for audit'],
  };
  t.deepEqual(await menuOf(admin), Object.keys(expected));
  const phone = await visit(running.address, PHONE);
  t.teardown(() => phone.close());
  for (const [id, all] of Object.entries(expected)) {
    await Promise.all([open(admin, id), open(phone, id)]);
    for (const words of all) await (id === 'log' ? seesInLog(admin, words) : sees(admin, words));
    t.regex(await phone.locator('main').innerText(), /\p{Script=Hiragana}/u, id);
    await isUsable(t, admin);
    await isUsable(t, phone);
  }
});

test.serial('an auditor reads everything, orders nothing, and leaves nothing open', async (t) => {
  const holder = lab.cluster.files.enrol('auditor', 'examiner');
  await succeeds(t, 'person', 'register', holder.files.certificate);
  const { child, address, page } = await consoleOf(t, holder);
  const menu = await menuOf(page);
  t.deepEqual(['lab', ...menu], await menuOf(admin));
  for (const id of menu) await open(page, id);
  await open(page, 'tsas');
  await follow(page, 'tsa-honest');
  await sees(page, 'Audited every');
  t.is(await page.getByRole('button', { name: 'Order to stop' }).count(), 0);
  const [, device] = /device=([\w-]+)/.exec(page.url()) ?? [];
  t.like(await asked(page, address, 'tsas/stop', { device, reason: 'no' }), { failure: { kind: 'denied' } });
  t.like(await asked(page, address, 'lab/pull', { lever: 'stop-node' }), { failure: { code: 'NOT_FOUND' } });

  child.kill('SIGINT');
  t.deepEqual(await once(child, 'exit'), [0, null]);
  await sees(page, 'The console does not answer');
  await t.throwsAsync(fetch(address));
  t.deepEqual(await page.context().cookies(), []);
  await page.close();
  // Of the questions that found no console.
  complaints.length = 0;
});

test.serial('a subscriber sees its own TSA, the evidence of its failure, and no other', async (t) => {
  const holder = lab.cluster.files.enrol('subscriber', 'owner');
  await succeeds(
    t,
    'person',
    'register',
    holder.files.certificate,
    '--subscriber',
    'subscriber-of-tsa-wrong',
  );
  const { address, page } = await consoleOf(t, holder);
  const { device } = await lab.cluster.register('tsa-honest');
  t.deepEqual(await menuOf(page), ['overview', 'clocks', 'tsas', 'reports', 'log']);
  for (const id of await menuOf(page)) {
    await open(page, id);
    t.notRegex(await page.content(), new RegExp(`tsa-honest|${device}`), id);
  }
  const own = await lab.cluster.register('tsa-wrong');
  t.like(await asked(page, address, 'tsas/device', { device: own.device }), {
    answer: { name: 'tsa-wrong' },
  });
  t.like(await asked(page, address, 'tsas/device', { device }), { answer: undefined });
  await open(page, 'tsas');
  await follow(page, 'tsa-wrong');
  await page.locator('tr', { hasText: 'Failed' }).getByText('Evidence').first().click();
  await sees(page, 'Was the clock vouched for?');
  await sees(page, 'No: audit');
  await isUsable(t, page);
});

test.serial('the drill takes a laboratory of its own through 23:59:60, and closes its entry', async (t) => {
  const { code, err, json } = await drill;
  t.is(code, 0, err);
  t.like(json(), { kind: 'drill-leap-second', closed: true });
  t.regex(err, /Tokyo, Osaka and Fukuoka inserted 23:59:60[^]*passed none[^]*log is intact/);
});

/** @returns what came of it */
async function pull(name: string): Promise<string> {
  const stories = admin.locator('.lab-story');
  const earlier = await stories.count();
  // The button may be half a second behind what hinders it.
  await until(name, async () => {
    const [answer] = await Promise.all([
      admin.waitForResponse('**/api/lab/pull'),
      admin.getByRole('button', { name }).click(),
    ]);
    return (await answer.text()).includes('"blocker":null');
  });
  await stories.nth(earlier).waitFor();
  return admin.locator('[aria-live] > .lab-story:not(.quiet)').innerText();
}

test.serial(
  'after a theft of its key, the evidence page tells a genuine token from a backdated one',
  async (t) => {
    await open(admin, 'lab');
    t.regex(
      await pull('Steal the TSA’s key'),
      /^The certificates go on[^]*“Not shown”[^]*“In doubt”[^]*“Provisional”/,
    );
    const { plan, genesisFile } = lab.cluster.files;
    const invoice = (name: string): string => join(plan.directory, `${name}-invoice.pdf`);
    const tokenOf = (name: string): Buffer =>
      Buffer.from(/\/Contents <(\w+)/.exec(readFileSync(invoice(name), 'latin1'))?.[1] ?? '', 'hex');
    const genTimeOf = (name: string) => readTimeStampToken(tokenOf(name))?.genTime;
    t.is(genTimeOf('forged'), genTimeOf('genuine'), 'a later time may lie outside the lease');
    const choose = (buffer: Buffer): Promise<void> =>
      admin
        .getByLabel('Time-stamp token')
        .setInputFiles({ name: 'a.tst', mimeType: 'application/octet-stream', buffer });
    await open(admin, 'tsas');
    await follow(admin, 'tsa-honest');
    await admin
      .locator('input[name=at]')
      .fill(new Date(1_000 * (readTimeStampToken(tokenOf('forged'))?.seconds ?? 0)).toISOString());
    await admin.getByRole('button', { name: 'Show the evidence' }).click();
    await sees(admin, 'This answer is about a time');
    t.notRegex(await admin.locator('main').innerText(), /lists no doubt/);
    await choose(tokenOf('forged'));
    await sees(admin, /In doubt: .* not on record/);
    await choose(Buffer.from('no token'));
    await sees(admin, 'the file is not the time-stamp token');
    await choose(tokenOf('genuine'));
    await sees(admin, 'on record since');
    await sees(admin, /its certificate: [\da-f]{64}/);
    await admin.setViewportSize(PHONE.viewport);
    await isUsable(t, admin);
    await admin.setViewportSize(DESKTOP.viewport);
    const [download] = await Promise.all([
      admin.waitForEvent('download'),
      admin.getByRole('button', { name: 'Download the proof file' }).click(),
    ]);
    const { code, out, err } = await taactl([
      'check',
      invoice('genuine'),
      '--evidence',
      await download.path(),
      '--genesis',
      genesisFile,
    ]);
    t.is(code, 0, out + err);
    await choose(Buffer.alloc(48_001));
    await admin.locator('#toast').getByText('tokens of up to 48 kB').waitFor();
  },
);

test.serial('each control of the laboratory has its stated effect, which the page then shows', async (t) => {
  await open(admin, 'lab');
  t.regex(await pull('clock right'), /within the limit: it got a certificate/);
  t.regex(await pull('Set it wrong again'), /\+\d{3} ms, beyond the limit: it gets no certificate/);
  t.regex(
    await pull('Stop Tokyo'),
    /^The certificates go on[^]*together: Osaka and Fukuoka[^]*issued certificate/,
  );
  t.regex(await pull('Cut Osaka–Fukuoka'), /^The certificates stop[^]*one alone may not certify/);
  await sees(admin, 'Nothing is certified, and rightly so');
  await isUsable(t, admin);
  t.regex(await pull('Start Tokyo again'), /caught up[^]*tsa-honest may issue again/);
  t.regex(await pull('Mend the line'), /hear each other again[^]*issued certificate/);
  t.regex(
    await pull('Silence the reference'),
    /^The certificates go on[^]*stop in \d+ minutes[^]*issued certificate/,
  );
  t.regex(await pull('Let the reference answer'), /synchronised again[^]*issued certificate/);
  t.regex(
    await pull('Move the reference by 200 ms'),
    /^The certificates stop[^]*noticed[^]*wait for a person/,
  );
  await until('all three to wait', async () => heldClocks(await lab.observe()).length === 3);
  t.regex(await pull('Release the clocks'), /serve time again[^]*believe a wrong time[^]*issued certificate/);
  t.regex(
    await pull('Insert a leap second'),
    /Tokyo, Osaka and Fukuoka inserted 23:59:60[^]*All certificates verify/,
  );
  t.regex(screen, /^Tokyo was killed without warning\./m);
});
