/**
 * What a full register costs: appends and the start of a node beside a cluster without one, `taactl compliance status`, and a large
 * document on its way to all nodes while a TSA is audited. `--records` makes the log longer before the table is asked for.
 */

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hexOf } from '../src/base/bytes.js';
import { hostClock, type LabCluster } from '../src/lab/lab-cluster.js';
import { documentOf, sendDocument } from '../src/client/documents.js';
import { signAndSubmit } from '../src/operator/submit-order.js';
import { MAX_DOCUMENT } from '../src/store/documents.js';
import { connection } from '../test/support/cluster/command-line.js';
import { age } from './logs/ageing.js';
import { appendsOf, alternately, pairOf, restart, WARM_MS } from './beside.js';
import { compared, type Figures } from './support/builds.js';
import { CommitMonitor } from './support/commit-monitor.js';
import { BenchError } from './support/errors.js';
import { fillRegister } from './logs/full-register.js';
import { whenInterrupted } from './support/interrupt.js';
import { workDirectory } from './support/machine.js';
import { optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { median, rounded } from './support/statistics.js';
import { TaaTarget } from './support/taa-target.js';

const USAGE =
  '--entries 1000, --gigabytes 10, --megabytes 20, --starts 60, --restarts 6, --rounds 10, --records 0, --dir /var/tmp';
const appends = appendsOf(64, 1_000);
const AGEING_CONCURRENCY = 2_048;
const AUDIT_EVERY_NS = 250_000_000n;
/** Audits are counted for so long before the document is sent. */
const CALM_MS = 5_000;

function readOptions(args: readonly string[]) {
  const sizes = { entries: '1000', gigabytes: '10', megabytes: '20', records: '0' };
  const values = optionsOf(
    args,
    { ...sizes, starts: '60', restarts: '6', rounds: '10', dir: '/var/tmp' },
    USAGE,
  );
  const count = (name: keyof typeof values, least: number): number =>
    Math.floor(positive(name, values[name], least, USAGE));
  const entries = count('entries', 0);
  const each = Math.ceil((1e9 * positive('gigabytes', values.gigabytes, 0.001, USAGE)) / entries);
  const large = Math.ceil(1e6 * positive('megabytes', values.megabytes, 0.001, USAGE));
  if (large > MAX_DOCUMENT || (entries > 0 && each > MAX_DOCUMENT))
    throw optionError('a document has at most 20 MB', USAGE);
  return {
    ...{ entries, each: entries > 0 ? each : 0, large, records: count('records', 0), dir: values.dir },
    ...{ starts: count('starts', 1), restarts: count('restarts', 1), rounds: count('rounds', 1) },
  };
}

export async function register(args: readonly string[]): Promise<void> {
  const { entries, each, large, records, starts, restarts, rounds, dir } = readOptions(args);
  const directory = workDirectory(dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const targets: TaaTarget[] = [];
  const sizes = { entries, gigabytes: rounded((entries * each) / 1e9) };
  const printFigures = (of: string, figures: object): void =>
    print({ bench: 'register', of, ...sizes, ...figures });
  try {
    const full = await TaaTarget.start(join(directory, 'full'));
    targets.push(full);
    await fillRegister(full.cluster, entries, each);
    const none = await TaaTarget.start(join(directory, 'none'));
    targets.push(none);
    // While nothing but the register tells the two apart.
    printFigures('start', await alternately(full, none, starts, restart));
    printFigures('appends', await appendsAcrossRestarts(full, none, restarts, rounds));
    await targets.pop()?.close();
    printFigures('document', { bytes: large, ...(await documentUnderAudits(full.cluster, large)) });
    await age(full, records, AGEING_CONCURRENCY);
    printFigures('compliance status', await complianceStatus(full.cluster, rounds));
  } finally {
    for (const target of targets) await target.close();
    orderly();
    removeDirectory();
  }
}

/**
 * One run of a process differs from the next by some per cent, so all nodes are restarted several times.
 */
async function appendsAcrossRestarts(full: TaaTarget, none: TaaTarget, restarts: number, rounds: number) {
  const pairs: (readonly [Figures, Figures])[] = [];
  for (let restart = 0; restart < restarts; restart++) {
    console.error(`restart ${restart + 1} of ${restarts}`);
    await pairOf(full, none, restart, async (target) => {
      const { cluster } = target;
      await Promise.all(cluster.names.map((node) => cluster.process(node).stop()));
      await Promise.all(cluster.names.map((node) => cluster.startNode(node)));
      return appends(target, WARM_MS);
    });
    for (let round = 0; round < rounds; round++)
      pairs.push(await pairOf(full, none, restart + round, appends));
  }
  return compared(pairs);
}

/** As a process of its own, from its start to its end. */
async function complianceStatus(cluster: LabCluster, rounds: number) {
  const { files, ports } = cluster;
  const records = Number((await cluster.status()).value.logSize);
  const program = join(import.meta.dirname, '../cmd/taactl.js');
  const args = [program, 'compliance', 'status', ...connection(files.administrator, ports)];
  const times: number[] = [];
  for (let round = 0; round <= rounds; round++) {
    const begun = performance.now();
    // Its exit code says that rows are red.
    const [out, err] = await new Promise<readonly [string, string]>((resolve) =>
      execFile(process.execPath, args, (_error, ...said) => resolve(said)),
    );
    if (!/\d+ green/.test(out)) throw new BenchError(err);
    times.push(performance.now() - begun);
  }
  return { records, firstMs: rounded(times[0] ?? NaN), ms: rounded(median(times.slice(1))) };
}

async function documentUnderAudits(cluster: LabCluster, size: number) {
  const document = documentOf(randomBytes(32), randomBytes(size));
  const name = join('documents', `${hexOf(document.hash)}.${hexOf(document.salt)}`);
  const clock = hostClock();
  const tsa = cluster.connectTsa(await cluster.register('tsa'), { clock, auditEveryNs: AUDIT_EVERY_NS });
  try {
    await tsa.permitted(60_000);
    const latencies: number[] = [];
    tsa.on('certificate', ({ measuredAt }) => latencies.push(Number((clock.now() ?? 0n) - measuredAt) / 1e6));
    const audits = (ms: number) => {
      const taken = latencies.splice(0);
      const [p50Ms, slowestMs] = [rounded(median(taken)), rounded(Math.max(...taken))];
      return { perSecond: rounded((1000 * taken.length) / ms), p50Ms, slowestMs };
    };
    const watch = await CommitMonitor.start(cluster);
    await sleep(CALM_MS);
    const before = audits(CALM_MS);
    const begun = performance.now();
    await sendDocument(cluster.operator, document);
    const entries = [{ kind: 'training', fields: { documents: [document.hash] } }] as const;
    await signAndSubmit(cluster.operator, cluster.files.administrator, { command: 'openEntry', entries });
    const onRecordMs = rounded(performance.now() - begun);
    while (!cluster.names.every((node) => existsSync(join(cluster.dataDirectory(node), name))))
      await sleep(20);
    const ms = performance.now() - begun;
    const meanwhile = audits(ms);
    const { elections } = await watch.stop();
    return { onRecordMs, everywhereMs: rounded(ms), audits: { before, meanwhile }, elections };
  } finally {
    await tsa.close();
  }
}
