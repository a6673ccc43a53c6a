/**
 * What happens when power returns: all TSAs connect at one moment. Real nodes and SDK clients in several processes share the
 * machine. Measured are the time until each is served (it has
 * a session, and may issue), the errors that the TSAs see, and what the crowd costs the cluster: changes of
 * the leader, and the longest time without a commit. Scenes:
 *
 *   start    the nodes run, and the TSAs connect
 *   site     then one node is killed, and its sessions move to the others
 *   restart  then all nodes are killed and started again, while the TSAs wait
 *   busy     `restart` while another program keeps all processors busy at normal priority
 */

import { spawn } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findPackageRoot } from '../src/files/package-root.js';
import type { CertificateHolder } from '../src/lab/cluster-files.js';
import type { LabCluster } from '../src/lab/lab-cluster.js';
import { Crowd, registerMany } from '../test/support/crowd/crowd.js';
import { epochMs } from '../test/support/crowd/messages.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, watchOthers, workDirectory } from './support/machine.js';
import { numbersOf, optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { percentile, rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';
import { CommitMonitor } from './support/commit-monitor.js';

const USAGE =
  '--tsas 50,500, --processes 4, --scenes start,site,restart,busy, --timeout 120, --profile DIRECTORY, --sdk MODULE, --taad PROGRAM, --dir /var/tmp';

const SCENES = ['start', 'site', 'restart', 'busy'] as const;
/** A connection that was reset is noticed at once; the processes of the crowd report ten times a second. */
const NOTICED_MS = 500;
type Scene = (typeof SCENES)[number];

interface Options {
  readonly tsas: readonly number[];
  readonly processes: number;
  readonly scenes: readonly Scene[];
  readonly timeoutMs: number;
  /** Where every process leaves its processor profile; empty: nowhere. */
  readonly profile: string;
  /** The SDK of another build; empty: of this one. */
  readonly sdk: string;
  readonly taad: string;
  readonly directory: string;
}

export async function crowd(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const profile = options.profile === '' ? [] : ['--cpu-prof', `--cpu-prof-dir=${options.profile}`];
  let cluster: LabCluster | null = null;
  try {
    cluster = await startCluster({
      directory: join(directory, 'taa'),
      policy: new Map(),
      process: {
        ...(options.taad === '' ? {} : { program: options.taad }),
        // In a session of its own, as a service is: Linux shares the processors among sessions first.
        // `--cpu-prof` is an option of Node, not of the program, and not allowed in NODE_OPTIONS.
        wrapper: [
          'nice',
          '-n',
          priorityOfUnit(),
          'setsid',
          'sh',
          '-c',
          `exec "$0" ${profile.join(' ')} "$@"`,
        ],
      },
    });
    const names = Array.from({ length: Math.max(...options.tsas) }, (_, n) => `tsa-${n + 1}`);
    const holders = await registerMany(cluster, names);
    for (const count of options.tsas)
      await measure(cluster, holders.slice(0, count), options, directory, profile);
  } finally {
    await cluster?.close();
    orderly();
    removeDirectory();
  }
}

async function measure(
  cluster: LabCluster,
  holders: readonly CertificateHolder[],
  options: Options,
  directory: string,
  execArgv: readonly string[],
): Promise<void> {
  const stores = join(directory, `stores-${holders.length}`);
  const { processes, sdk } = options;
  const tsas = await Crowd.start(cluster, holders, {
    processes,
    directory: stores,
    execArgv,
    ...(sdk === '' ? {} : { sdk }),
  });
  try {
    for (const scene of ['start', ...options.scenes.filter((one) => one !== 'start')] as const) {
      const result = await play(cluster, tsas, scene, options.timeoutMs);
      print({ bench: 'crowd', scene, tsas: holders.length, processes, ...result });
    }
  } finally {
    await tsas.close();
  }
}

async function play(cluster: LabCluster, tsas: Crowd, scene: Scene, timeoutMs: number) {
  const pids = cluster.names.map((name) => cluster.process(name).pid);
  const nodesBefore = cpuSeconds(pids);
  const tsasBefore = cpuSeconds(tsas.pids);
  const watch = await CommitMonitor.start(cluster);
  const free = scene === 'busy' ? keepBusy() : null;
  const others = watchOthers([...pids, ...tsas.pids]);
  tsas.takeErrors();
  const begun = scene === 'start' ? tsas.connect() : epochMs();
  const nodesReadyMs = await disturb(cluster, scene);
  const served = await tsas.allServed(timeoutMs);
  free?.();
  const after = tsas.servedAfter(begun);
  const errors = [...tsas.takeErrors()].sort();
  const measured = {
    served,
    p50Ms: rounded(percentile(after, 0.5)),
    p99Ms: rounded(percentile(after, 0.99)),
    lastMs: rounded(after.at(-1) ?? Number.NaN),
    ...(nodesReadyMs === null ? {} : { nodesReadyMs: rounded(nodesReadyMs) }),
    errors: Object.fromEntries(errors.map(([code, { count }]) => [code, count])),
    ...(await watch.stop()),
    tsaCpuSeconds: rounded(cpuSeconds(tsas.pids) - tsasBefore),
    // Processes that were killed took their processor time with them.
    ...(scene === 'start'
      ? { nodeCpuSeconds: rounded(cpuSeconds(pids) - nodesBefore), otherCpu: rounded(others()) }
      : {}),
  };
  for (const [code, { example }] of errors) console.error(`${code}: ${example}`);
  await Promise.all(
    cluster.names.filter((name) => !cluster.process(name).running).map((name) => cluster.startNode(name)),
  );
  return measured;
}

/** What happens to the nodes. @returns after which time all were ready again; null if that is not waited for. Unit: ms */
async function disturb(cluster: LabCluster, scene: Scene): Promise<number | null> {
  if (scene === 'start') return null;
  const begun = performance.now();
  if (scene === 'site') {
    const { value } = await cluster.status();
    await cluster.process(value.leader).kill();
  } else {
    await Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
    await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  }
  const took = performance.now() - begun;
  // Until every TSA has noticed.
  await sleep(NOTICED_MS);
  return scene === 'site' ? null : took;
}

/** Nodes run before other programs, as deploy/taad.service has it. Without the permission, `nice` only warns. */
function priorityOfUnit(): string {
  const unit = readFileSync(join(findPackageRoot(), 'deploy', 'taad.service'), 'utf8');
  return /^Nice=(-?\d+)$/m.exec(unit)?.[1] ?? '0';
}

/** A program that uses every processor all the time. @returns its end */
function keepBusy(): () => void {
  const children = Array.from({ length: availableParallelism() }, () =>
    spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }),
  );
  const stop = (): void => {
    for (const child of children) child.kill('SIGKILL');
  };
  const orderly = whenInterrupted(stop);
  return () => {
    stop();
    orderly();
  };
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    {
      tsas: '50,500',
      processes: '4',
      scenes: SCENES.join(','),
      timeout: '120',
      profile: '',
      sdk: '',
      taad: '',
      dir: '/var/tmp',
    },
    USAGE,
  );
  const scenes = values.scenes.split(',').map((name) => {
    const scene = SCENES.find((one) => one === name);
    if (scene === undefined) throw optionError(`--scenes ${name} is none of ${SCENES.join(', ')}`, USAGE);
    return scene;
  });
  return {
    tsas: numbersOf('tsas', values.tsas, USAGE),
    processes: Math.floor(positive('processes', values.processes, 1, USAGE)),
    scenes,
    timeoutMs: 1000 * positive('timeout', values.timeout, 1, USAGE),
    profile: values.profile,
    sdk: values.sdk === '' ? '' : resolve(values.sdk),
    taad: values.taad === '' ? '' : resolve(values.taad),
    directory: values.dir,
  };
}
