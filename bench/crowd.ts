/**
 * What happens when power returns: all TSAs connect at one moment. Real nodes and SDK clients in several processes share the
 * machine, so `tsaShare` says which share of all processors the clients took. Measured are the time until each is served (it has
 * a session, and may issue), the errors that the TSAs see, and what the crowd costs the cluster: changes of
 * the leader, and the longest time without a commit. Scenes:
 *
 *   start    the nodes run, and the TSAs connect
 *   restart  then all nodes are killed and started again, while the TSAs wait
 *   busy     `restart` while another program keeps all processors busy at normal priority
 *   site     a third of the TSAs, or all, are at the leader; it is killed, and its sessions move to the others
 *
 * `site` has a cluster of its own with a long audit interval, because a TSA that is due for an audit waits in another queue when it moves.
 */

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabCluster } from '#lab/lab-cluster.js';
import { leaderOf } from '../test/support/cluster/one-node.js';
import { Crowd, registerMany } from '../test/support/crowd/crowd.js';
import { epochMs } from '../test/support/crowd/messages.js';
import { buildsOf, compared, inTurns, type Build, type Figures } from './support/builds.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, watchOthers, workDirectory } from './support/machine.js';
import { numbersOf, optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { percentile, rounded } from './support/statistics.js';
import { CommitMonitor } from './support/commit-monitor.js';

const USAGE =
  '--tsas 50,500, --processes 3, --scenes start,site,restart,busy, --at-leader third|all, --timeout 120, --beside CHECKOUT, --rounds 3, --profile DIRECTORY, --sdk MODULE, --taad PROGRAM, --dir /var/tmp';

const SCENES = ['start', 'site', 'restart', 'busy'] as const;
/** The start before `site` is not measured, so it may take longer than `--timeout`, and its last work ends before the kill. */
const PLACING_FACTOR = 3;
const SETTLE_MS = 5_000;
/** No ratio is given if the builds have moved numbers of TSAs that differ by more than this share. */
const UNEQUAL = 0.1;
const RARE_AUDITS = new Map([
  [
    'audit',
    new Map([
      ['interval', 1_200e9],
      ['lease', 3_600e9],
    ]),
  ],
]);
type Scene = (typeof SCENES)[number];

interface Options {
  readonly tsas: readonly number[];
  readonly processes: number;
  readonly scenes: readonly Scene[];
  readonly areAllAtLeader: boolean;
  readonly timeoutMs: number;
  /** Another checkout, built; empty: none. */
  readonly beside: string;
  readonly rounds: number;
  /** Where every process leaves its processor profile; empty: nowhere. */
  readonly profile: string;
  /** The SDK of another build; empty: of this one. */
  readonly sdk: string;
  readonly taad: string;
  readonly directory: string;
}

/** What the scenes cost a build, by number of TSAs and scene. */
type Costs = Map<string, Figures>;

export async function crowd(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const builds = buildsOf(options.beside);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  try {
    const others = options.scenes.filter((scene) => scene !== 'site');
    const rounds = await inTurns(builds, options.rounds, async (build, round) => {
      const measure = (scenes: readonly Scene[]): Promise<Costs> =>
        measureBuild(
          build,
          { ...options, scenes },
          join(directory, `${build.name}-${round}-${scenes.join('-')}`),
        );
      return new Map([
        ...(options.scenes.includes('site') ? await measure(['site']) : []),
        ...(others.length > 0 ? await measure(others) : []),
      ]);
    });
    for (const tsas of builds.length > 1 ? options.tsas : [])
      for (const scene of options.scenes) {
        const pairs = rounds.map((pair) => pair.map((costs) => costs.get(`${tsas} ${scene}`) ?? {}));
        const moved = pairs.flat().map((figures) => figures['moved'] ?? 0);
        const isEqualWork = Math.min(...moved) >= (1 - UNEQUAL) * Math.max(...moved);
        print({
          bench: 'crowd',
          scene,
          tsas,
          ...(isEqualWork ? compared(pairs) : { noRatio: 'unequal numbers of TSAs moved', moved }),
        });
      }
  } finally {
    orderly();
    removeDirectory();
  }
}

/** In a new cluster, which has the machine to itself. */
async function measureBuild(build: Build, options: Options, directory: string): Promise<Costs> {
  const { processes, scenes, timeoutMs } = options;
  const isOwn = build.name === 'this';
  const profile = isOwn && options.profile !== '' ? ['--cpu-prof', `--cpu-prof-dir=${options.profile}`] : [];
  const cluster = await build.startCluster({
    directory: join(directory, 'taa'),
    policy: scenes.includes('site') ? RARE_AUDITS : new Map(),
    process: {
      ...(isOwn && options.taad !== '' ? { program: options.taad } : {}),
      // `--cpu-prof` is an option of Node, not of the program, and not allowed in NODE_OPTIONS.
      wrapper: [...build.asService, 'sh', '-c', `exec "$0" ${profile.join(' ')} "$@"`],
    },
  });
  const costs: Costs = new Map();
  try {
    const names = Array.from({ length: Math.max(...options.tsas) }, (_, n) => `tsa-${n + 1}`);
    const holders = await registerMany(cluster, names);
    for (const count of options.tsas) {
      const leader = await leaderOf(cluster);
      const homes = [
        leader,
        ...(options.areAllAtLeader ? [] : cluster.names.filter((name) => name !== leader)),
      ];
      const tsas = await Crowd.start(cluster, holders.slice(0, count), {
        processes,
        ...(scenes.includes('site') && { homes }),
        directory: join(directory, `stores-${count}`),
        execArgv: profile,
        sdk: isOwn && options.sdk !== '' ? options.sdk : build.sdk,
      });
      try {
        for (const scene of scenes) {
          const placement = scene === 'site' ? await place(cluster, tsas, leader, timeoutMs) : null;
          const result = { ...placement, ...(await play(cluster, tsas, scene, timeoutMs)) };
          print({ bench: 'crowd', build: build.name, scene, tsas: count, processes, ...result });
          const { lastMs, tsaCpuSeconds, nodeCpuSeconds } = result;
          const ofNodes = nodeCpuSeconds === undefined ? {} : { nodeCpuSeconds };
          // The last of those who were served says nothing about the others.
          const allServedMs = result.served === count ? lastMs : Number.NaN;
          costs.set(`${count} ${scene}`, {
            lastMs: allServedMs,
            tsaCpuSeconds,
            ...ofNodes,
            ...(placement && { moved: placement.moved }),
          });
        }
      } finally {
        await tsas.close();
      }
    }
  } finally {
    await cluster.close();
  }
  return costs;
}

/** Starts the crowd, and counts the TSAs at each node. The node that was the leader leads again, if an election has come between. */
async function place(cluster: LabCluster, tsas: Crowd, leader: string, timeoutMs: number) {
  tsas.connect();
  await tsas.allServed(PLACING_FACTOR * timeoutMs);
  tsas.placed();
  const present = await leaderOf(cluster);
  if (present !== leader) {
    cluster.operator.preferNode(present);
    await cluster.operator.call('TransferLeadership', { node: leader });
  }
  await sleep(SETTLE_MS);
  const answers = await cluster.operator.callAll('GetStatus', {});
  const sessions = Object.fromEntries(
    answers.map((answer) => [answer.node, 'value' in answer ? Number(answer.value.sessions) : Number.NaN]),
  );
  return { sessions, moved: sessions[leader] ?? 0 };
}

async function play(cluster: LabCluster, tsas: Crowd, scene: Scene, timeoutMs: number) {
  const pids = cluster.names.map((name) => cluster.process(name).pid);
  const countedSince = performance.now();
  const nodesBefore = cpuSeconds(pids);
  const tsasBefore = cpuSeconds(tsas.pids);
  const watch = await CommitMonitor.start(cluster);
  const free = scene === 'busy' ? keepBusy() : null;
  const others = watchOthers([...pids, ...tsas.pids]);
  tsas.takeErrors();
  const begun = scene === 'start' ? tsas.connect() : epochMs();
  const nodesReadyMs = await disturb(cluster, tsas, scene);
  const served = await tsas.allServed(timeoutMs);
  free?.();
  const availableSeconds = (availableParallelism() * (performance.now() - countedSince)) / 1000;
  const tsaCpuSeconds = cpuSeconds(tsas.pids) - tsasBefore;
  // Processes that were killed took their processor time with them.
  const nodeCpuSeconds = scene === 'start' ? cpuSeconds(pids) - nodesBefore : null;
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
    tsaCpuSeconds: rounded(tsaCpuSeconds),
    tsaShare: rounded(tsaCpuSeconds / availableSeconds),
    ...(nodeCpuSeconds === null
      ? {}
      : {
          nodeCpuSeconds: rounded(nodeCpuSeconds),
          nodeShare: rounded(nodeCpuSeconds / availableSeconds),
          otherCpu: rounded(others()),
        }),
  };
  for (const [code, { example }] of errors) console.error(`${code}: ${example}`);
  await Promise.all(
    cluster.names.filter((name) => !cluster.process(name).running).map((name) => cluster.startNode(name)),
  );
  return measured;
}

/** What happens to the nodes. @returns after which time all were ready again; null if that is not waited for. Unit: ms */
async function disturb(cluster: LabCluster, tsas: Crowd, scene: Scene): Promise<number | null> {
  if (scene === 'start') return null;
  const begun = performance.now();
  const victims = scene === 'site' ? [await leaderOf(cluster)] : cluster.names;
  await Promise.all(victims.map((name) => cluster.process(name).kill()));
  for (const name of victims) tsas.nodeKilled(name);
  if (scene === 'site') return null;
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  return performance.now() - begun;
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
      processes: '3',
      'at-leader': 'third',
      scenes: SCENES.join(','),
      timeout: '120',
      beside: '',
      rounds: '3',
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
  if (!['third', 'all'].includes(values['at-leader']))
    throw optionError('--at-leader is third or all', USAGE);
  const others = scenes.filter((scene) => scene !== 'start' && scene !== 'site');
  return {
    areAllAtLeader: values['at-leader'] === 'all',
    tsas: numbersOf('tsas', values.tsas, USAGE),
    processes: Math.floor(positive('processes', values.processes, 1, USAGE)),
    // `restart` and `busy` need a crowd that has started.
    scenes: [
      ...(others.length > 0 || scenes.includes('start') ? (['start'] as const) : []),
      ...others,
      ...scenes.filter((scene) => scene === 'site'),
    ],
    beside: values.beside,
    rounds: Math.floor(positive('rounds', values.rounds, 1, USAGE)),
    timeoutMs: 1000 * positive('timeout', values.timeout, 1, USAGE),
    profile: values.profile,
    sdk: values.sdk === '' ? '' : resolve(values.sdk),
    taad: values.taad === '' ? '' : resolve(values.taad),
    directory: values.dir,
  };
}
