/**
 * After the loss of every site: the bytes that restic fetches and the time until the first new certificate, by the guide's restore of the
 * head. Logs of different lengths end with the same day, which the second copy lacks. They hold the laboratory records of ../catch-up.ts,
 * and some real audits at both ends, whose receipts the restore and the review are given.
 */

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { LabCluster, type RegisteredClient } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { LostSites, SURVIVOR } from '../../test/support/cluster/lost-sites.js';
import { TIMEOUT_MS } from '../../test/support/cluster/until.js';
import { resticRepository } from '../../test/support/node/runtime/restic.js';
import { appendAudits } from '../../test/support/cluster/appender.js';
import { EAGER_TRIMMING } from '../../test/support/cluster/trimming.js';
import { BenchError } from '../support/errors.js';
import { whenInterrupted } from '../support/interrupt.js';
import { workDirectory } from '../support/machine.js';
import { numbersOf, optionError, optionsOf, positive } from '../support/options.js';
import { print } from '../support/print.js';
import { serveRepository } from '../../test/support/node/runtime/restic-server.js';
import { median, rounded } from '../support/statistics.js';
import { Connection } from '#operations/cluster-client/connection.js';

const USAGE = '--audits 20000,200000, --day 14400 (audits; those of ten TSAs), --rounds 3, --dir /var/tmp';
/** By default a node keeps a snapshot every ten minutes, and a backup holds the entries since. */
const SNAPSHOTS_A_DAY = 144;

interface Site {
  readonly cluster: LabCluster;
  readonly sites: LostSites;
  readonly tsa: RegisteredClient;
}

export async function headRestore(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { audits: '20000,200000', day: '14400', rounds: '3', dir: '/var/tmp' },
    USAGE,
  );
  const lengths = numbersOf('audits', values.audits, USAGE);
  const day = positive('day', values.day, 1, USAGE);
  const rounds = positive('rounds', values.rounds, 1, USAGE);
  if (lengths.some((audits) => audits <= day)) throw optionError('--audits must exceed --day', USAGE);
  const directory = workDirectory(values.dir);
  const opened: Omit<Site, 'tsa'>[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(opened.flatMap(({ cluster, sites }) => [sites.close(), cluster.close()]));
    rmSync(directory, { recursive: true, force: true });
  };
  const orderly = whenInterrupted(() => void close());
  try {
    const sides = [];
    for (const audits of lengths) {
      const cluster = await LabCluster.start({
        directory: join(directory, String(audits)),
        // A third node would only write the same log once more.
        sites: [SURVIVOR, 'osaka'],
        policy: LAB_POLICY,
        store: EAGER_TRIMMING,
      });
      const sites = new LostSites(cluster);
      opened.push({ cluster, sites });
      const lost = await growAndLose({ cluster, sites, tsa: await cluster.register('tsa') }, audits, day);
      sides.push({ ...lost, audits, runs: [] as Awaited<ReturnType<typeof measure>>[] });
    }
    for (let round = 0; round < rounds; round++)
      for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
        side.runs.push(await measure(side, round));
        print({ bench: 'head-restore', audits: side.audits, round, ...side.runs.at(-1) });
      }
    const [shortest] = sides;
    for (const { audits, runs, wholeMB } of sides) {
      const of = (figure: keyof (typeof runs)[number], all = runs): number =>
        median(all.map((run) => run[figure]));
      print({
        bench: 'head-restore',
        audits,
        wholeMB,
        fetchedMB: of('fetchedMB'),
        seconds: of('seconds'),
        shareOfWhole: rounded(of('fetchedMB') / wholeMB),
        bytesRatio: rounded(of('fetchedMB') / of('fetchedMB', shortest?.runs)),
        timeRatio: rounded(of('seconds') / of('seconds', shortest?.runs)),
      });
    }
  } finally {
    orderly();
    await close();
  }
}

/** @returns the number of the audit */
async function certify({ cluster, sites, tsa }: Site, store: string): Promise<number> {
  const client = cluster.connectTsa(tsa, { endpoints: sites.endpoints, store: sites.at(store) });
  client.on('error', () => undefined);
  try {
    return (await client.permitted(TIMEOUT_MS)).sequence;
  } finally {
    await client.close();
  }
}

async function growAndLose(site: Site, audits: number, day: number) {
  const { cluster, sites } = site;
  await certify(site, 'store');
  const { environment } = await resticRepository(sites.at('repository'), true);
  sites.environment = environment;
  // Daily runs decide which files share a pack, and restic fetches all that lies between two wanted files of a pack.
  for (let left = audits - day; left > 0; left -= day) {
    await appendAudits(cluster, Math.min(left, day));
    await sites.backUpOffsite();
  }
  const secondCopy = String((await cluster.status()).value.logSize);
  await appendAudits(cluster, day - day / SNAPSHOTS_A_DAY);
  await sites.keepSnapshot();
  await appendAudits(cluster, day / SNAPSHOTS_A_DAY);
  await sites.backUpOffsite();
  await certify(site, 'store');
  await sites.loseEverySite(sites.at('store'));
  const { address, sent } = await serveRepository(sites.at('repository'));
  sites.environment = { ...environment, RESTIC_REPOSITORY: address };
  await sites.type(SURVIVOR, 'restic --no-cache --no-lock restore latest --target whole\nrm -r whole');
  return { ...site, secondCopy, sent, wholeMB: rounded(sent.bytes / 1e6) };
}

async function measure(lost: Awaited<ReturnType<typeof growAndLose>>, round: number) {
  const { sites, secondCopy, sent } = lost;
  const store = `store-${round}`;
  cpSync(sites.at('store'), sites.at(store), { recursive: true });
  const member = await sites.prepareMember(`second-${round}`);
  const begun = performance.now();
  const sentBefore = sent.bytes;
  const elapsed = (): number => rounded((performance.now() - begun) / 1000);
  const size = Number(/the last \d+ of (\d+) records/.exec(await sites.restoreHead(secondCopy))?.[1]);
  const restoreSeconds = elapsed();
  await sites.orderRecovery();
  await sites.recover('--history-later');
  await sites.start(SURVIVOR);
  const second = await sites.startMember(member);
  await sites.add(member);
  await second.ready(TIMEOUT_MS);
  const read = await recordsRequested(async () =>
    sites.taactl(...(await sites.releaseCommand(sites.at(store)))),
  );
  const sequence = await certify(lost, store);
  const seconds = elapsed();
  // The numbers of audits jump at a recovery.
  if (!(size > 0 && sequence > 1e6)) throw new BenchError('no certificate came from a restored head');
  await sites.loseEverySite(sites.at('store'));
  const oldRecordsRead = read.filter((index) => index < size).length;
  const fetchedMB = rounded((sent.bytes - sentBefore) / 1e6);
  return { fetchedMB, restoreSeconds, seconds, oldRecordsRead, newRecordsRead: read.length - oldRecordsRead };
}

/** The indexes that `taactl`, which runs in this process, asks the nodes for, whether they have the records or not. */
async function recordsRequested(work: () => Promise<unknown>): Promise<readonly number[]> {
  const call = mock.method(Connection.prototype, 'call');
  await work().finally(() => call.mock.restore());
  const requests = call.mock.calls
    .filter(({ arguments: [method] }) => method === 'GetEntries')
    .map(({ arguments: [, request] }) => request as { start: number; count: number });
  return requests.flatMap(({ start, count }) => Array.from({ length: count }, (_, n) => start + n));
}
