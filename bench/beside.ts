/** Has this build lost anything against another one? Appends, the start of a node, and `taactl status`, in turns. */

import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connection } from '../test/support/cluster/command-line.js';
import { compared, inTurns, type Figures } from './support/builds.js';
import { closedLoop } from './support/closed-loop.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds, workDirectory } from './support/machine.js';
import { optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { TaaTarget } from './support/taa-target.js';

const USAGE = '--checkout DIRECTORY, --concurrency 64, --rounds 5, --seconds 3, --dir /var/tmp';
/** Code is slower until V8 has compiled it. */
export const WARM_MS = 10_000;

export async function beside(args: readonly string[]): Promise<void> {
  const defaults = { checkout: '', concurrency: '64', rounds: '5', seconds: '3', dir: '/var/tmp' };
  const values = optionsOf(args, defaults, USAGE);
  if (values.checkout === '') throw optionError('--checkout names the other build', USAGE);
  const concurrency = Math.floor(positive('concurrency', values.concurrency, 1, USAGE));
  const rounds = Math.floor(positive('rounds', values.rounds, 1, USAGE));
  const runMs = 1000 * positive('seconds', values.seconds, 0.1, USAGE);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const targets: TaaTarget[] = [];
  const appends = appendsOf(concurrency, runMs);
  try {
    const own = await TaaTarget.start(join(directory, 'this'));
    targets.push(own);
    const program = join(resolve(values.checkout), 'dist', 'cmd', 'taad.js');
    // Each build runs its newest state machine. Under an older one it would do less work, such as compressing the ledger.
    const source = join(resolve(values.checkout), 'dist', 'src');
    // Up to release 0.5, the folder has another name.
    const folder = existsSync(join(source, 'state-machine')) ? 'state-machine' : 'authority';
    const state = pathToFileURL(join(source, folder, 'state.js'));
    const { SUPPORTED_VERSION } = (await import(state.href)) as { readonly SUPPORTED_VERSION: number };
    const other = await TaaTarget.start(join(directory, 'beside'), {
      process: { program },
      stateMachineVersion: SUPPORTED_VERSION,
    });
    targets.push(other);
    print({ bench: 'beside', of: 'start', ...(await alternately(own, other, rounds, restart)) });
    const builds = new Map([
      [own, join(import.meta.dirname, '..', '..')],
      [other, resolve(values.checkout)],
    ]);
    const ask = (target: TaaTarget) => Promise.resolve(status(target, builds.get(target) as string));
    print({ bench: 'beside', of: 'taactl status', ...(await alternately(own, other, 3 * rounds, ask)) });
    for (const target of targets) await appends(target, WARM_MS);
    print({
      bench: 'beside',
      of: 'appends',
      concurrency,
      ...(await alternately(own, other, rounds, appends)),
    });
  } finally {
    for (const target of targets) await target.close();
    orderly();
    removeDirectory();
  }
}

/** As a process of its own. Its first run, which is slower, fills a code cache that the other build must not overwrite. */
function status({ cluster: { files, ports } }: TaaTarget, build: string): Figures {
  const taactl = [process.execPath, join(build, 'dist', 'cmd', 'taactl.js')];
  const timed = ['-c', 'TIMEFORMAT="%3U %3S"; time "$@"', 'bash', ...taactl];
  const ran = spawnSync('bash', [...timed, 'status', ...connection(files.administrator, ports)], {
    env: { XDG_CACHE_HOME: files.plan.directory },
    // With a socket as its input, bash takes itself for a remote shell and reads its startup file.
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  });
  if (ran.status !== 0) throw new BenchError(ran.stderr);
  const [user = NaN, system = NaN] = ran.stderr.split(' ').map(Number);
  return { cpuMs: 1000 * (user + system) };
}

export const appendsOf =
  (concurrency: number, runMs: number) =>
  async (target: TaaTarget, warmMs = runMs / 4): Promise<Figures> => {
    await target.followLeader();
    const { opsPerSecond, p50Ms, serverCpuSecondsPer1000 } = await closedLoop(target, concurrency, {
      warmMs,
      runMs,
    });
    return { opsPerSecond, p50Ms, serverCpuSecondsPer1000 };
  };

/** The two take turns in going first. */
export async function alternately(
  own: TaaTarget,
  other: TaaTarget,
  rounds: number,
  measure: (target: TaaTarget) => Promise<Figures>,
) {
  return compared(await inTurns([own, other], rounds, measure));
}

export async function pairOf(
  own: TaaTarget,
  other: TaaTarget,
  round: number,
  measure: (target: TaaTarget) => Promise<Figures>,
): Promise<readonly [Figures, Figures]> {
  if (round % 2 === 0) return [await measure(own), await measure(other)];
  const theirs = await measure(other);
  return [await measure(own), theirs];
}

/** Of a follower, from the start of its process until it is ready. */
export async function restart({ cluster }: TaaTarget): Promise<Figures> {
  const { leader } = (await cluster.status()).value;
  const name = cluster.names.find((one) => one !== leader) ?? leader;
  await cluster.process(name).stop();
  const begun = performance.now();
  await cluster.startNode(name);
  return { readyMs: performance.now() - begun, cpuMs: 1000 * cpuSeconds([cluster.process(name).pid]) };
}
