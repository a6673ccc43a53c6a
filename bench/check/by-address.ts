/**
 * Documents of many hours, checked with the TAA's published folder: by `taactl check` over HTTPS on a slow link, and on the folder's page.
 * Each build must give every document its Yes.
 */

import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import {
  connect,
  createServer as createTcpServer,
  type AddressInfo,
  type Server,
  type Socket,
} from 'node:net';
import { basename, join } from 'node:path';
import type { Page } from 'playwright-core';
import { taiFromDate } from '#base/time/leap-table.js';
import type * as Pages from '#verifier/pages/pages.js';
import { stampHours } from '../../test/support/evidence/hours-of-documents.js';
import { privateCa } from '../../test/support/node/runtime/delivery/private-ca.js';
import { inBrowser } from '../growth/browser.js';
import { compared, inTurns, type Build, type Figures } from '../support/builds.js';
import { BenchError } from '../support/errors.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { timedCheck } from './timed.js';

const ROUND_TRIP_MS = 30;
const DOCUMENTS_PER_HOUR_ON_PAGE = 4;

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

function serving(folder: string, onRequest: () => void = () => undefined): RequestListener {
  return ({ url = '' }, response) => {
    onRequest();
    const path = join(folder, basename(url));
    if (existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(404).end();
  };
}

/** Delays all bytes by half a round trip. The first bytes of a client wait one more round trip, for the handshake of TCP. */
function slowLinkTo(port: number): Server {
  const forward = (from: Socket, to: Socket): void => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), ROUND_TRIP_MS / 2));
    from.on('close', () => setTimeout(() => to.end(), ROUND_TRIP_MS / 2));
    from.on('error', () => undefined);
  };
  return createTcpServer({ noDelay: true }, (client) => {
    setTimeout(() => {
      const server = connect({ host: '127.0.0.1', port, noDelay: true });
      forward(client, server);
      forward(server, client);
    }, ROUND_TRIP_MS);
  });
}

async function printInTurns(
  row: Readonly<Record<string, string | number>>,
  builds: readonly Build[],
  rounds: number,
  measure: (build: Build) => Promise<Figures>,
): Promise<void> {
  const results = await inTurns(builds, rounds, async (build) => {
    const figures = await measure(build);
    print({ bench: 'check', ...row, build: build.name, ...figures });
    return figures;
  });
  if (builds.length > 1) print({ bench: 'check', ...row, ...compared(results) });
}

/** One document for each hour. Each run begins with an empty cache. */
export async function measureByAddress(
  folder: string,
  hours: number,
  builds: readonly Build[],
  rounds: number,
): Promise<void> {
  const { documents, www, fingerprint } = await stampHours(folder, hours, 1, taiFromDate(Date.now()));
  const ca = privateCa(folder);
  const counts = { connections: 0, requests: 0 };
  const server = createHttpsServer(
    ca.issue(),
    serving(www, () => counts.requests++),
  );
  const link = slowLinkTo(await portOf(server)).on('connection', () => counts.connections++);
  const flags = [
    '--evidence',
    `https://127.0.0.1:${await portOf(link)}/`,
    '--genesis-hash',
    fingerprint,
    '--final',
  ];
  await printInTurns(
    { of: 'an address', hours, roundTripMs: ROUND_TRIP_MS },
    builds,
    rounds,
    async ({ root }) => {
      Object.assign(counts, { connections: 0, requests: 0 });
      const variables = {
        NODE_EXTRA_CA_CERTS: ca.file,
        NO_PROXY: '*',
        XDG_CACHE_HOME: mkdtempSync(join(folder, 'cache-')),
      };
      const usage = await timedCheck(
        documents,
        hours,
        flags,
        join(root, 'dist', 'cmd', 'taactl.js'),
        variables,
      );
      return { ...usage, ...counts };
    },
  );
}

/** From the choice of the folder, over the click that fetches, to the last answer. */
export async function measureOnPage(
  folder: string,
  hours: number,
  builds: readonly Build[],
  rounds: number,
): Promise<void> {
  const files = hours * DOCUMENTS_PER_HOUR_ON_PAGE;
  const { documents, www, genesisFile } = await stampHours(
    folder,
    hours,
    DOCUMENTS_PER_HOUR_ON_PAGE,
    taiFromDate(Date.now()),
  );
  const port = await portOf(createServer(serving(www)));
  await printInTurns({ of: 'the page of a folder', hours, files }, builds, rounds, async (build) => {
    const { folderPage } = await build.import<typeof Pages>('src/verifier/pages/pages.js');
    writeFileSync(join(www, 'check.html'), folderPage(genesisFile));
    let longestFreezeMs = 0;
    const load = async (page: Page): Promise<void> => {
      await page.goto(`http://127.0.0.1:${port}/check.html`);
      await page.getByText('No files yet').waitFor();
      await page.evaluate(WATCH_FREEZES);
    };
    const check = async (page: Page): Promise<number> => {
      await page.setInputFiles('#folder', documents);
      await until(page, "!document.querySelector('#lists').hidden");
      await page.locator('#lists button').click();
      await until(page, "!document.querySelector('#result').hidden");
      const banner = await page.locator('#verdict').innerText();
      if (!new RegExp(`: ${files} Yes(, by audits)?\\.`).test(banner))
        throw new BenchError(`not every document got its Yes: ${banner}`);
      longestFreezeMs = await page.evaluate<number>(LONGEST_FREEZE);
      return files;
    };
    const { cpuSeconds, peakMiB } = await inBrowser(check, load);
    return { cpuSeconds: rounded(cpuSeconds), peakMiB, longestFreezeMs };
  });
}

/** Playwright's own waiting would cost the browser more time the longer it waits. */
async function until(page: Page, condition: string): Promise<void> {
  while (!(await page.evaluate<boolean>(condition))) await page.waitForTimeout(500);
}

/** From the moment at which the page gets the files. Before that, the browser itself is busy with listing the folder. */
const WATCH_FREEZES = `window.freezes = [0];
  addEventListener('change', ({ timeStamp }) => {
    const note = (tasks) => freezes.push(...tasks.getEntries().filter((task) => task.startTime >= timeStamp).map((task) => task.duration));
    new PerformanceObserver(note).observe({ type: 'longtask' });
  }, { capture: true, once: true })`;
/** After the last answer has been drawn. */
const LONGEST_FREEZE =
  'new Promise((resolve) => requestAnimationFrame(() => setTimeout(() => resolve(Math.max(...freezes)), 100)))';
