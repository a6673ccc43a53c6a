/**
 * What an audit leaves on the disk of a node, and what many records cost it later: its start, and `taactl audit verify`.
 *
 * Real audits make a log. One node's directory is verified, its ledger is compacted, and weighed part by part. For the start, the
 * same records are written again and again by the store of the same build. `--beside DIR` measures another checkout in alternation.
 */

import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { type LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { promisifyCall } from '#node/store/promisify.js';
import { directoryOpenerOf } from '../test/support/cluster/builds/other-builds.js';
import { openForInspection } from '#node/store/data-directory.js';
import { ledgerDatabases } from '#node/store/directory-files.js';
import { chooseEngine, engineAt, type DiskEngine } from '#node/store/engines/engine.js';
import { ALL_KEYS, openKeyValueStore } from '#node/store/engines/kv.js';
import { LEDGER_PREFIXES, placeOf } from '#node/store/ledger/values.js';
import { whenInterrupted } from './support/interrupt.js';
import { workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { median, rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';

const USAGE = '--audits 2000, --clients 8, --records 1000000, --rounds 5, --beside DIRECTORY, --dir /var/tmp';
const AUDIT_EVERY_NS = 100_000_000n;
const RECORDS_A_WRITE = 4096;

type Options = ReturnType<typeof readOptions>;

interface Build {
  readonly name: 'this' | 'beside';
  readonly root: string;
}

/** A log that real audits made. */
interface Log {
  readonly leaves: readonly Uint8Array[];
  /** The replicated state at its end. */
  readonly state: Uint8Array;
}

export async function disk(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const builds: Build[] = [{ name: 'this', root: findPackageRoot() }];
  if (options.beside !== '') builds.push({ name: 'beside', root: resolve(options.beside) });
  const engine = (await chooseEngine({})).engine;
  try {
    const opening: (() => Promise<number>)[] = [];
    for (const build of builds) {
      const log = await audits(build, options, join(directory, build.name));
      opening.push(
        await manyRecords(build, engine, log, options.records, join(directory, `${build.name}-many`)),
      );
    }
    const times = builds.map((): number[] => []);
    for (let round = 0; round < options.rounds; round++)
      for (const [at, open] of opening.entries()) times[at]?.push(await open());
    for (const [at, { name }] of builds.entries())
      print({
        bench: 'disk',
        build: name,
        records: options.records,
        openMs: rounded(median(times[at] ?? [])),
      });
  } finally {
    orderly();
    removeDirectory();
  }
}

/** Has TSAs audited, and prints what that leaves on the disk of a node. */
async function audits({ name, root }: Build, options: Options, directory: string): Promise<Log> {
  const cluster = await startCluster({
    directory,
    policy: LAB_POLICY,
    // The first release knows none above this.
    ...(name === 'beside' && { stateMachineVersion: 5 }),
    process: { program: join(root, 'dist', 'cmd', 'taad.js') },
  });
  const path = cluster.dataDirectory(cluster.names[0] ?? '');
  let count: number;
  try {
    count = await auditAll(cluster, options);
  } finally {
    await cluster.close();
  }
  const verifySeconds = cpuSecondsOf(join(root, 'dist', 'cmd', 'taactl.js'), [
    ...['audit', 'verify', '--data-dir', path, '--genesis', cluster.files.genesisFile],
  ]);
  const log = await logIn(path);
  const engine = await compact(path);
  const { fixed, ...parts } = await partsOf(path, engine);
  const anAudit = (bytes: number): number => rounded(bytes / count);
  print({
    bench: 'disk',
    build: name,
    engine,
    audits: count,
    records: log.leaves.length,
    bytesAnAudit: anAudit(bytesIn(join(path, 'ledger')) - fixed),
    ...Object.fromEntries(Object.entries(parts).map(([part, bytes]) => [part, anAudit(bytes)])),
    fixedBytes: fixed,
    verifyCpuMsAnAudit: anAudit(1000 * verifySeconds),
  });
  return log;
}

async function auditAll(cluster: LabCluster, options: Options): Promise<number> {
  let count = 0;
  const registered = [];
  for (let n = 1; n <= options.clients; n++) registered.push(await cluster.register(`tsa-${n}`));
  const tsas = registered.map((one) =>
    cluster.connectTsa(one, { auditEveryNs: AUDIT_EVERY_NS, clock: cluster.hostClock() }),
  );
  for (const tsa of tsas) {
    tsa.on('certificate', () => (count += 1));
    // On a busy machine some audits come to nothing, and the next one follows.
    tsa.on('error', () => undefined);
  }
  while (count < options.audits) await sleep(100);
  await Promise.all(tsas.map((tsa) => tsa.close()));
  return count;
}

/** User and system time of a program that ends well. */
function cpuSecondsOf(program: string, args: readonly string[]): number {
  // The shell's second line is about its children: 0m1.230s 0m0.120s.
  const script = '"$@" >/dev/null && times';
  const out = execFileSync('sh', ['-c', script, 'sh', process.execPath, program, ...args], {
    encoding: 'utf8',
  });
  const times = out.trim().split(/\s+/).slice(-2);
  return times.reduce((sum, time) => {
    const [minutes = 0, seconds = 0] = time.replace('s', '').split('m').map(Number);
    return sum + 60 * minutes + seconds;
  }, 0);
}

async function logIn(path: string): Promise<Log> {
  const directory = await openForInspection(path);
  try {
    const snapshot = await promisifyCall<LedgerSnapshot | null>((done) =>
      directory.ledger.loadSnapshot(done),
    );
    const ledger = Ledger.restore(snapshot, directory.ledger);
    const leaves = await promisifyCall<readonly Uint8Array[]>((done) => ledger.leaves(0, ledger.size, done));
    return { leaves, state: snapshot?.state ?? new Uint8Array() };
  } finally {
    await directory.close();
  }
}

async function compact(path: string): Promise<DiskEngine> {
  const directory = await openForInspection(path);
  const { engine } = directory.identity;
  await directory.close();
  for (const location of ledgerDatabases(join(path, 'ledger'))) {
    const store = await openKeyValueStore(await engineAt(engine, location));
    await store.compact(ALL_KEYS);
    await store.close();
  }
  return engine;
}

const bytesIn = (directory: string): number =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(directory, name)))
    .reduce((sum, found) => sum + (found.isFile() ? found.size : 0), 0);

/** Bytes of keys and values: what grows with the audits, and all that does not. */
async function partsOf(path: string, engine: DiskEngine) {
  const bytes = { bundles: 0, tiles: 0, checkpoints: 0, fixed: 0 };
  for (const location of ledgerDatabases(join(path, 'ledger'))) {
    const store = await openKeyValueStore(await engineAt(engine, location));
    await store.iterate({}, (key, value) => {
      const [series] = placeOf(key)?.series.split(/[ /]/) ?? [];
      const part = series === 'bundle' ? 'bundles' : series === 'tile' ? 'tiles' : null;
      bytes[part ?? (key[0] === LEDGER_PREFIXES.checkpoint ? 'checkpoints' : 'fixed')] +=
        key.length + value.length;
      return true;
    });
    await store.close();
  }
  return bytes;
}

/** Fills a data directory by the store of this build. @returns opens it as a start does, and says how long that took; unit: ms */
async function manyRecords(
  { root }: Build,
  engine: DiskEngine,
  { leaves, state }: Log,
  records: number,
  path: string,
): Promise<() => Promise<number>> {
  const openDataDirectory = await directoryOpenerOf(root);
  const open = () =>
    openDataDirectory({ path, clusterId: 'bench', nodeId: 'n1', engine, genesisBytes: Buffer.from('bench') });
  const node = await open();
  const ledger = Ledger.restore(null, node.ledger);
  for (let next = 0; next < records;) {
    const end = Math.min(records, next + RECORDS_A_WRITE);
    for (; next < end; next++) ledger.append(leaves[next % leaves.length] ?? new Uint8Array());
    const parts = ledger.takeWrites();
    const snapshot = ledger.snapshot(next, 1n, state);
    await promisifyCall((done) =>
      node.ledger.write({ ...parts, bodies: [], checkpoints: [], snapshot }, done),
    );
    ledger.written(parts);
  }
  await promisifyCall((done) => node.ledger.sync(done));
  await node.close();
  return async () => {
    const begun = performance.now();
    const opened = await open();
    const snapshot = await promisifyCall<LedgerSnapshot | null>((done) => opened.ledger.loadSnapshot(done));
    Ledger.restore(snapshot, opened.ledger);
    const took = performance.now() - begun;
    await opened.close();
    return took;
  };
}

function readOptions(args: readonly string[]) {
  const values = optionsOf(
    args,
    { audits: '2000', clients: '8', records: '1000000', rounds: '5', beside: '', dir: '/var/tmp' },
    USAGE,
  );
  const count = (name: 'audits' | 'clients' | 'records' | 'rounds'): number =>
    Math.floor(positive(name, values[name], 1, USAGE));
  return {
    audits: count('audits'),
    clients: count('clients'),
    records: count('records'),
    rounds: count('rounds'),
    /** Another checkout, built; empty: none. */
    beside: values.beside,
    directory: values.dir,
  };
}
