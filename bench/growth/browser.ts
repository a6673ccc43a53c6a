/** The rows of the verification page and of the console, in Chromium. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import type * as Pages from '#verifier/pages/pages.js';
import { startBrowser } from '../../test/support/browser.js';
import { open, spawnConsole } from '../../test/support/console/tabs.js';
import { coveredTsa } from '../../test/support/evidence/covered-tsa.js';
import { flagsOf } from '../check/scattered.js';
import { cpuSeconds } from '../support/machine.js';
import { residentMiB } from '../support/process-memory.js';
import { growToTsas } from './administration.js';
import { countGoodAnswers } from './check.js';
import { differentDocuments, identicalDocuments } from './documents.js';
import type { Cost, Trial } from './trial.js';

/** Even a build whose cost is quadratic must get its figure. */
const TIMEOUT_MS = 900_000;

/**
 * Measures all processes of a new browser, without its start.
 * @param work returns how much it has done
 * @param prepare is not measured
 */
export async function inBrowser(
  work: (page: Page) => Promise<number>,
  prepare?: (page: Page) => Promise<void>,
): Promise<Cost> {
  const browser = await startBrowser();
  try {
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(TIMEOUT_MS);
    await prepare?.(page);
    const session = await browser.newBrowserCDPSession();
    const listProcesses = async () => (await session.send('SystemInfo.getProcessInfo')).processInfo;
    const before = new Map((await listProcesses()).map(({ id, cpuTime }) => [id, cpuTime]));
    const done = await work(page);
    const processes = await listProcesses();
    return {
      done,
      cpuSeconds: processes.reduce((sum, { id, cpuTime }) => sum + cpuTime - (before.get(id) ?? 0), 0),
      peakMiB: Math.max(...processes.map(({ id }) => residentMiB(id, 'VmHWM'))),
    };
  } finally {
    await browser.close();
  }
}

/** @param choose gives the page its files */
export async function checkOnPage(
  trial: Trial,
  options: Pages.CheckPageOptions,
  choose: (page: Page) => Promise<void>,
): Promise<Cost> {
  const { checkPage } = await trial.build.import<typeof Pages>('src/verifier/pages/pages.js');
  const file = join(trial.folder, 'check.html');
  writeFileSync(file, checkPage(options));
  return inBrowser(async (page) => {
    await page.goto(pathToFileURL(file).href);
    await choose(page);
    await page.locator('#result').waitFor();
    return countGoodAnswers(await page.locator('main').innerText());
  });
}

export async function checkFolderOnPage(trial: Trial, count: number): Promise<Cost> {
  const { path, genesis } = await differentDocuments(trial, count);
  return checkOnPage(trial, { genesis: readFileSync(genesis) }, (page) =>
    page.setInputFiles('#folder', path),
  );
}

export async function checkIdenticalOnPage(trial: Trial, count: number): Promise<Cost> {
  const { path, genesis, evidence } = await identicalDocuments(trial, count);
  const builtIn = { genesis: readFileSync(genesis), evidence: readFileSync(evidence) };
  return checkOnPage(trial, builtIn, (page) => page.setInputFiles('#folder', path));
}

/** Different PDFs that are all called `invoice.pdf`, as when they are dragged from the results of a search. */
export async function checkNamesakesOnPage(trial: Trial, count: number): Promise<Cost> {
  const { ask } = await coveredTsa(trial.folder);
  const files: { name: string; mimeType: string; buffer: Buffer }[] = [];
  for (let n = 0; n < count; n++)
    files.push({
      name: 'invoice.pdf',
      mimeType: 'application/pdf',
      buffer: Buffer.from((await stampedPdf(ask, String(n))) ?? []),
    });
  const genesis = readFileSync(join(trial.folder, 'genesis'));
  const evidence = readFileSync(join(trial.folder, 'tsa.evidence'));
  return checkOnPage(trial, { genesis, evidence }, (page) => page.setInputFiles('#chosen', files));
}

/** An operator opens the overview, and then the list of TSAs. The console's own process counts too. */
export async function openConsole(trial: Trial, tsas: number): Promise<Cost> {
  await growToTsas(trial, tsas);
  const { child, address } = await spawnConsole(
    trial,
    flagsOf(await trial.cluster(), null),
    trial.taactlFile,
  );
  const cost = await trial.withNodes(() =>
    inBrowser(async (page) => {
      await page.goto(address);
      await open(page, 'overview');
      await open(page, 'tsas');
      return Number(/\bAll ([\d,]+)/.exec(await page.locator('main').innerText())?.[1]?.replace(',', ''));
    }),
  );
  const consoleSeconds = cpuSeconds([child.pid as number]);
  child.kill();
  return { ...cost, cpuSeconds: cost.cpuSeconds + consoleSeconds };
}
