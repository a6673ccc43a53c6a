/** `npm run pictures`: makes the pictures of the manual in both languages, from a running laboratory and a simulated month. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { languages, type Language } from '#base/language.js';
import { durNs, NS_PER_S } from '#base/time/types.js';
import { consolePages } from '#console/pages.js';
import { startConsole } from '#console/server.js';
import { skipUntilCovered } from '#lab/coverage/skip-days.js';
import { Laboratory } from '#lab/laboratory.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { messages as overviewMessages } from '#console/view/overview/messages.js';
import { verdictTexts } from '#reporting/diagnosis/verdicts.js';
import { startBrowser } from '../browser.js';
import { TIMEOUT_MS } from '../cluster/until.js';
import { CommandLine } from '../command-line.js';
import { healthyMonth, reportPdf } from './healthy-month.js';

const WIDTH = 1280;
const MARGIN = 14;
/** The time that the plot on the TSA's page shows. */
const PLOTTED_MS = 60_000;

/** The laboratory's own lease of three seconds would lapse while a busy machine starts the browser. */
const POLICY = { interval: durNs(3n * NS_PER_S), lease: durNs(30n * NS_PER_S) };

/** A palette makes the file about a third as large. */
function save(name: string, language: Language, png: Uint8Array): void {
  const file = `docs/pictures/${name}${language === 'ja' ? '.ja' : ''}.png`;
  writeFileSync(
    join(findPackageRoot(), file),
    execFileSync('pngquant', ['--nofs', '--strip', '128', '-'], { input: png }),
  );
  console.log(file);
}

async function inEachLanguage(
  address: string,
  use: (page: Page, language: Language) => Promise<void>,
): Promise<void> {
  const browser = await startBrowser();
  try {
    for (const language of languages) {
      const page = await browser.newPage({
        viewport: { width: WIDTH, height: 800 },
        locale: language,
        timezoneId: 'Asia/Tokyo',
      });
      page.setDefaultTimeout(TIMEOUT_MS);
      await page.goto(address);
      await use(page, language);
      await page.close();
    }
  } finally {
    await browser.close();
  }
}

async function screenshotDownTo(page: Page, selector: string): Promise<Uint8Array> {
  const box = await page.locator(selector).last().boundingBox();
  if (box === null) throw new Error(`${selector} is not visible`);
  return page.screenshot({
    fullPage: true,
    clip: { x: 0, y: 0, width: WIDTH, height: box.y + box.height + MARGIN },
  });
}

async function pictureReport(): Promise<void> {
  const month = await healthyMonth();
  for (const language of languages) {
    const input = await reportPdf(month, language);
    save(
      'monthly-report',
      language,
      execFileSync('pdftoppm', ['-png', '-singlefile', '-r', '110', '-'], { input }),
    );
  }
}

/** The console of `taactl console`, which lacks the laboratory's page. */
async function pictureConsole({ cluster, honest }: Laboratory): Promise<void> {
  const running = await startConsole({
    connected: cluster.access,
    terminal: { confirm: () => Promise.reject(new Error('the pictures need no order')) },
    pages: consolePages(cluster.files.genesisFile),
    port: 0,
  });
  await inEachLanguage(running.address, async (page, language) => {
    await page.getByText(verdictTexts[language].well).first().waitFor();
    await page.getByText(overviewMessages[language].verdicts.readingRecords).waitFor({ state: 'detached' });
    save('console-overview', language, await page.screenshot({ fullPage: true }));
    await page.locator('nav a[href="#/tsas"]').click();
    const link = await page.getByRole('link', { name: honest.observation.name }).first().getAttribute('href');
    await page.evaluate(`location.hash = ${JSON.stringify(`${link ?? ''}&span=${PLOTTED_MS}`)}`);
    await page.locator('main[aria-busy=false] canvas').first().waitFor();
    save('console-tsa', language, await screenshotDownTo(page, 'section:has(canvas)'));
  }).finally(() => running.close());
}

async function picturePublicPage(lab: Laboratory, sample: string): Promise<void> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  // An answer is provisional for the first days.
  await skipUntilCovered(lab, { tell: () => undefined, begin: () => undefined, signal });
  await inEachLanguage(lab.site.url, async (page, language) => {
    await page.locator('#chosen').setInputFiles(sample);
    await page.locator('#lists button').click();
    await page.locator('#verdict.good').waitFor();
    save('public-page', language, await screenshotDownTo(page, '#result .actions'));
  });
}

async function pictureLaboratory(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-pictures-'));
  const lab = await Laboratory.prepare(directory, () => undefined);
  try {
    await lab.startNodes();
    await lab.gate.start(await lab.cluster.register(lab.honest.observation.name, POLICY), (client) =>
      lab.honest.run(client),
    );
    await lab.site.start();
    const sample = await lab.stampSample(AbortSignal.timeout(TIMEOUT_MS));
    if (sample === null) throw new Error('the TSA of the laboratory stamped no document');
    await delay(PLOTTED_MS);
    await pictureConsole(lab);
    await picturePublicPage(lab, sample);
  } finally {
    await lab.close();
    rmSync(directory, { recursive: true, force: true });
  }
}

const usage =
  'usage: npm run pictures [-- --report]; it replaces the files in docs/pictures, or only those of the monthly report';
const { values } = new CommandLine(usage).read({ options: { report: { type: 'boolean' } } });
await pictureReport();
if (values.report !== true) await pictureLaboratory();
