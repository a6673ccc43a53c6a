/**
 * What a full register costs: appends and the start of a node beside a cluster without one, `taactl compliance status`, and a large
 * document on its way to all nodes while a TSA is audited. ./month.ts has the table of the criteria at millions of records.
 */

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hexOf } from '../src/base/bytes.js';
import { hostClock, type LabCluster } from '../src/lab/lab-cluster.js';
import { documentOf, sendDocument } from '../src/operator/documents.js';
import { signAndSubmit } from '../src/operator/ordering.js';
import { MAX_DOCUMENT } from '../src/store/documents.js';
import { connection } from '../test/cluster/command-line.js';
import { appendsOf, inTurns, restart, WARM_MS } from './beside.js';
import { CommitWatch } from './commit-watch.js';
import { BenchError } from './errors.js';
import { fillRegister } from './full-register.js';
import { whenInterrupted } from './interrupt.js';
import { watchOthers, workDirectory } from './machine.js';
import { optionError, optionsOf, positive } from './options.js';
import { print } from './print.js';
import { median, rounded } from './statistics.js';
import { TaaTarget } from './taa-target.js';

const USAGE = '--entries 1000, --gigabytes 10, --megabytes 20, --rounds 5, --seconds 2, --dir /var/tmp';
const CONCURRENCY = 64;
const AUDIT_EVERY_NS = 250_000_000n;
/** Audits are counted for so long before the document is sent. */
const CALM_MS = 5_000;

export async function register(args: readonly string[]): Promise<void> {
  const defaults = { entries: '1000', gigabytes: '10', megabytes: '20', rounds: '5', seconds: '2' };
  const values = optionsOf(args, { ...defaults, dir: '/var/tmp' }, USAGE);
  const entries = Math.floor(positive('entries', values.entries, 1, USAGE));
  const each = Math.ceil((1e9 * positive('gigabytes', values.gigabytes, 0.001, USAGE)) / entries);
  const large = Math.ceil(1e6 * positive('megabytes', values.megabytes, 0.001, USAGE));
  if (Math.max(each, large) > MAX_DOCUMENT) throw optionError('a document has at most 20 MB', USAGE);
  const rounds = Math.floor(positive('rounds', values.rounds, 1, USAGE));
  const appends = appendsOf(CONCURRENCY, 1000 * positive('seconds', values.seconds, 0.1, USAGE));
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const targets: TaaTarget[] = [];
  const tell = (of: string, figures: object): void => print({ bench: 'register', of, ...figures });
  try {
    const full = await TaaTarget.start(join(directory, 'full'));
    targets.push(full);
    await fillRegister(full.cluster, entries, each);
    tell('compliance status', { entries, ...(await complianceStatus(full.cluster, rounds)) });
    tell('document', { bytes: large, ...(await documentUnderAudits(full.cluster, large)) });
    const none = await TaaTarget.start(join(directory, 'none'));
    targets.push(none);
    const sizes = { entries, gigabytes: rounded((entries * each) / 1e9) };
    tell('start', { ...sizes, ...(await inTurns(full, none, rounds, restart)) });
    for (const target of targets) await appends(target, WARM_MS);
    const others = watchOthers(targets.flatMap(({ pids }) => pids));
    tell('appends', {
      ...sizes,
      ...(await inTurns(full, none, rounds, appends)),
      otherCpu: rounded(others()),
    });
  } finally {
    for (const target of targets) await target.close();
    orderly();
    removeDirectory();
  }
}

/** As a process of its own, from its start to its end. The first time, a node reads the titles of all entries from its disk. */
async function complianceStatus({ files, ports }: LabCluster, rounds: number) {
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
  return { firstMs: rounded(times[0] ?? NaN), ms: rounded(median(times.slice(1))) };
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
    const watch = await CommitWatch.start(cluster);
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
