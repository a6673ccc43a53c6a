/** Tests that `taactl check` and `Verifier` fetch hourly list files in parallel, and only the files that the answers need. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NS_PER_MS } from '#base/time/types.js';
import { Verifier } from '#verifier/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { stampHours } from '../../../support/evidence/hours-of-documents.js';
import { serveFolder } from '../../../support/evidence/published-site.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate } from '../../../support/today.js';

const HOURS = 17;
const AT_ONCE = 6;

/** Of 17 hours, the second has only altered documents, the third has proof files, and the last two lie outside the period. */
async function serveHours(t: ExecutionContext) {
  t.timeout(120_000);
  const root = directoryFor(t);
  const site = await stampHours(root, HOURS, 2);
  const run = (...flags: string[]) =>
    onDate(site.now, () =>
      taactl(['check', ...flags, '--genesis-hash', site.fingerprint], {
        XDG_CACHE_HOME: join(root, 'cache'),
      }),
    );
  for (const path of site.hours[1]?.documents ?? []) writeFileSync(path, 'altered');
  t.is((await run(...(site.hours[2]?.documents ?? []), '--evidence', site.www, '--save-proof')).code, 0);
  const needed = site.hours
    .slice(0, -2)
    .toSpliced(1, 2)
    .map(({ list }) => list);
  const until = `${/\d{4}-\d\d-\d\dT\d\d/.exec(site.hours.at(-2)?.list ?? '')?.[0]}:00:00Z`;

  const server = await serveFolder(t, site.www);
  const connections = new Set<unknown>();
  /** A list is answered only once six are asked for, so a reader that asks for fewer stalls. The 13th leaves room for needless ones. */
  let asked = 0;
  const waiting: (() => void)[] = [];
  for (const { list } of site.hours)
    server.faults.set(list, (response, file) => {
      connections.add(response.socket);
      waiting.push(() => response.end(file));
      if (++asked >= needed.length || waiting.length === AT_ONCE)
        for (const answer of waiting.splice(0)) answer();
    });
  const askedLists = () =>
    server.requests
      .filter((one) => one.includes('.tokens'))
      .map((one) => one.split(' ')[0])
      .sort();
  return { site, run, server, needed, until, connections, askedLists };
}

test('check fetches six lists at once on kept connections, and no list that it does not need', async (t) => {
  const { site, run, server, needed, until, connections, askedLists } = await serveHours(t);
  const { json } = await run(site.documents, '--evidence', server.address, '--until', until, '-o', 'json');
  t.like(json(), { documentTotals: { yes: 28, altered: 2 }, fetchFailures: [] });
  t.deepEqual(askedLists(), needed);
  t.is(connections.size, AT_ONCE);
});

test('a verifier fetches six lists at once, and no list that it does not need', async (t) => {
  const { site, server, needed, until, askedLists } = await serveHours(t);
  const verifier = await Verifier.open({
    fingerprint: site.fingerprint,
    read: (name, options) => fetch(server.address + name, options),
  });
  const files = readdirSync(site.documents).map((name) => ({
    name,
    open: () => readFileSync(join(site.documents, name)),
  }));
  const check = verifier.checkFiles(files, new Date(Number(site.now / NS_PER_MS)), {
    until: new Date(until),
  });
  const answers = await Array.fromAsync(check, ({ answer }) => answer);
  t.is(answers.filter((answer) => answer === 'yes').length, 28);
  t.deepEqual(askedLists(), needed);
});
