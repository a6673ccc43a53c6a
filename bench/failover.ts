/**
 * How long writes stop when the leader is killed. A client appends to every member that is up at a steady pace. The leader is killed or
 * frozen, and the gap is the longest time between two acknowledgements around the kill. The killed member is started again, and the next
 * leader is killed once all three agree. Beside etcd, the two clusters take turns.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LabCluster } from '#lab/lab-cluster.js';
import { until } from '../test/support/cluster/until.js';
import { EtcdTarget, tlsLike } from './etcd-target.js';
import { stopAndWalk } from './stored-logs.js';
import { Acknowledged } from './support/acknowledged.js';
import { AppendStream } from './support/append-stream.js';
import { buildsOf } from './support/builds.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { workDirectory } from './support/machine.js';
import { optionError, optionsOf, positive } from './support/options.js';
import { print, ratiosTo } from './support/print.js';
import { setTiming } from '../test/support/cluster/builds/other-builds.js';
import { configureAsInProduction } from './support/production.js';
import { recordOf } from './support/records.js';
import { median, rounded } from './support/statistics.js';

const USAGE = '--kills 10, --beside etcd, --loss crash|silence, --timing wan|lan, --dir /var/tmp';
/** Interval of the appends to each member, and so the resolution of the gap. */
const APPEND_EVERY_MS = 10;
/** The pace counts as steady after this many acknowledgements, which is more than can be on their way at a kill. */
const STEADY_APPENDS = 100;
const MEMBERS = [0, 1, 2];

interface FailoverTarget {
  readonly name: string;
  readonly pids: readonly number[];
  /** Resolves with the leader once all members name it. */
  agreedLeader(): Promise<number>;
  /** An append that is refused, or whose outcome is unknown, is dropped. */
  appendAt(member: number, onAcknowledged: () => void): void;
  kill(member: number): Promise<void>;
  restart(member: number): Promise<void> | void;
  /** @throws BenchError if an acknowledged record is lost */
  requireAllStored(): Promise<void>;
}

export async function failover(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { kills: '10', beside: '', loss: 'crash', timing: 'wan', dir: '/var/tmp' },
    USAGE,
  );
  const kills = Math.floor(positive('kills', values.kills, 1, USAGE));
  if (!['', 'etcd'].includes(values.beside)) throw optionError('--beside takes only etcd', USAGE);
  if (!['wan', 'lan'].includes(values.timing)) throw optionError('--timing is wan or lan', USAGE);
  if (!['crash', 'silence'].includes(values.loss)) throw optionError('--loss is crash or silence', USAGE);
  const etcdVersion = values.beside === '' ? null : EtcdTarget.version();
  const directory = workDirectory(values.dir);
  whenInterrupted(() => rmSync(directory, { recursive: true, force: true }));
  const [build] = buildsOf('');
  const cluster = await build.startCluster(
    { directory: join(directory, 'taa'), policy: new Map() },
    async (prepared) => {
      await configureAsInProduction(prepared, build);
      setTiming(prepared, values.timing);
    },
  );
  let etcd: EtcdTarget | undefined;
  try {
    if (etcdVersion !== null)
      etcd = await EtcdTarget.start(join(directory, 'etcd'), { connections: 1, tls: tlsLike(cluster) });
    const sides = [taaTarget(cluster), ...(etcd ? [etcd] : [])].map((target) => ({
      target,
      gapsMs: [] as number[],
    }));
    for (let kill = 0; kill < kills; kill++)
      for (const { target, gapsMs } of sides)
        gapsMs.push(rounded(await gapAtLoss(target, values.loss === 'silence')));
    for (const { target, gapsMs } of sides) {
      await target.agreedLeader();
      await target.requireAllStored();
      const setting = target === etcd ? { etcdVersion } : { timing: values.timing };
      print({
        bench: 'failover',
        of: target.name,
        ...setting,
        loss: values.loss,
        gapP50Ms: median(gapsMs),
        gapMaxMs: Math.max(...gapsMs),
        gapsMs,
      });
    }
    const [gapP50Ms = NaN, etcdGapP50Ms] = sides.map(({ gapsMs }) => median(gapsMs));
    if (etcdGapP50Ms !== undefined) {
      const ratios = ratiosTo('etcd', values.loss, { gapP50Ms: gapP50Ms / etcdGapP50Ms });
      print({ bench: 'failover', gapP50Ms, etcdGapP50Ms, ratios });
    }
  } finally {
    await Promise.all([cluster.close(), etcd?.stop()]);
  }
}

/** Unit: ms. @param isSilent a host that loses its power closes no connection, so the others must wait for their timers */
async function gapAtLoss(target: FailoverTarget, isSilent: boolean): Promise<number> {
  const leader = await target.agreedLeader();
  const running = new Set(MEMBERS);
  const times: number[] = [];
  const load = setInterval(() => {
    for (const member of running) target.appendAt(member, () => times.push(performance.now()));
  }, APPEND_EVERY_MS);
  try {
    await until(`${target.name} commits`, () => times.length >= STEADY_APPENDS);
    if ((await target.agreedLeader()) !== leader)
      throw new BenchError(`the leader of ${target.name} changed before the kill`);
    times.splice(0, times.length - 1);
    running.delete(leader);
    process.kill(target.pids[leader] as number, isSilent ? 'SIGSTOP' : 'SIGKILL');
    await until(`the survivors of ${target.name} commit`, () => times.length >= STEADY_APPENDS);
  } finally {
    clearInterval(load);
    await target.kill(leader);
  }
  const gap = Math.max(...times.map((time, at) => time - (times[at - 1] ?? time)));
  await target.restart(leader);
  return gap;
}

function taaTarget(cluster: LabCluster): FailoverTarget {
  const acknowledged = new Acknowledged();
  const nodeOf = (member: number) =>
    cluster.operator.nodes[member] as LabCluster['operator']['nodes'][number];
  const names = MEMBERS.map((member) => nodeOf(member).endpoint.node);
  const streams = new Map<number, AppendStream>();
  let next = 0;
  return {
    name: 'taa',
    get pids() {
      return names.map((name) => cluster.process(name).pid);
    },
    agreedLeader: async () => {
      let leader = '';
      await until('the three nodes agree', async () => (leader = await leaderOfAll(cluster)) !== '');
      return names.indexOf(leader);
    },
    appendAt: (member, onAcknowledged) => {
      const number = next++;
      const stream = streams.get(member) ?? new AppendStream(nodeOf(member).lab);
      streams.set(member, stream);
      stream.append(recordOf(number), (error, leaf) => {
        if (error !== null) return;
        acknowledged.set(number, leaf);
        onAcknowledged();
      });
    },
    kill: async (member) => {
      streams.get(member)?.close();
      streams.delete(member);
      await cluster.process(names[member] as string).kill();
    },
    restart: async (member) => {
      await cluster.startNode(names[member] as string);
    },
    requireAllStored: async () => {
      for (const stream of streams.values()) stream.close();
      await stopAndWalk(cluster, acknowledged);
    },
  };
}

/** Empty unless all nodes name one leader, and have nearly the same log. */
async function leaderOfAll(cluster: LabCluster): Promise<string> {
  const answers = await cluster.operator.callAll('GetStatus', {});
  const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  const [leader = '', other] = new Set(views.map((view) => view.leader));
  const indices = views.map(({ appliedIndex }) => Number(appliedIndex));
  const isLevel = Math.max(...indices) - Math.min(...indices) < 50;
  return views.length === MEMBERS.length && other === undefined && isLevel ? leader : '';
}
