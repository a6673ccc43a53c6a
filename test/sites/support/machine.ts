/** Runs one test machine: a container with real systemd, in a network namespace whose only link leads to the router. */

import { execFileSync } from 'node:child_process';
import { appendFileSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { until } from '../../support/cluster/until.js';
import { CACHE } from './artifacts.js';
import { type Result, attempt, bash, run } from './shell.js';

export const STATE = join(CACHE, 'machines');
/** Every command and its output, for finding out why a test failed. */
export const TRANSCRIPT = join(CACHE, 'transcript.txt');
/** The ordinary user of every machine, who may use sudo. */
export const USER = 'staff1';
export const HOME = `/home/${USER}`;

export class Machine {
  readonly name: string;
  /** The first three numbers of its addresses. The router has .254. */
  readonly network: string;

  constructor(name: string, network: string) {
    this.name = name;
    this.network = network;
  }

  get address(): string {
    return `${this.network}.1`;
  }

  get namespace(): string {
    return `taa-${this.name}`;
  }

  /** The process id of its systemd, which is the only child of systemd-nspawn. */
  get #init(): string {
    const parent = readFileSync(join(STATE, `${this.name}.pid`), 'utf8').trim();
    const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim();
    if (!/^\d+$/.test(children)) throw new Error(`${this.name} has not booted`);
    return children;
  }

  /** Where the test sees a file of this machine. */
  path(file: string): string {
    return `/proc/${this.#init}/root${file.startsWith('/') ? file : join(HOME, file)}`;
  }

  /** The files that this machine has written to its disk or keeps in memory, apart from those of its packages. */
  writtenFiles(): readonly string[] {
    const list = (root: string, ...folders: readonly string[]): readonly string[] =>
      execFileSync('find', [...folders, '-xdev', '-type', 'f'], {
        cwd: root,
        encoding: 'utf8',
        maxBuffer: 2 ** 26,
      })
        .split('\n')
        .filter((file) => file !== '')
        .map((file) => file.slice(1));
    const files = [
      ...list(join(STATE, this.name, 'changes'), '.'),
      ...list(this.path('/'), './run', './tmp', './dev/shm', './mnt/safe'),
    ];
    return [...new Set(files)].filter((file) => !/^\/usr\/(?!local)|\.deb$/.test(file));
  }

  /** nsenter alone would keep the right to set the clock, which all machines share with the host. */
  #enter(user: string, script: string): readonly string[] {
    const enter = ['nsenter', '--target', this.#init, '--all', 'setpriv', '--bounding-set=-sys_time'];
    const login = [
      'env',
      '-i',
      'LANG=C.UTF-8',
      '/usr/sbin/runuser',
      '--login',
      '--whitelist-environment=LANG',
      user,
    ];
    return [...enter, ...login, '--command', `set -eo pipefail\n${script}`];
  }

  /** Runs a script as the ordinary user, in a fresh login. */
  async attempt(script: string, user = USER): Promise<Result> {
    const result = await attempt(this.#enter(user, script));
    const heading = `${new Date().toISOString()} ${user}@${this.name}, exit code ${result.code}`;
    appendFileSync(TRANSCRIPT, `\n# ${heading}\n$ ${script}\n${result.output}`);
    return result;
  }

  /** @returns the standard output @throws if a command of the script fails */
  async run(script: string, user = USER): Promise<string> {
    const { code, stdout, output } = await this.attempt(script, user);
    if (code !== 0) throw new Error(`on ${this.name}, exit code ${code} of:\n${script}\n${output}`);
    return stdout;
  }

  /** Like `run`, but an order may wait for its approval. @returns both streams */
  async runOrWait(script: string): Promise<string> {
    const { code, output } = await this.attempt(script);
    if (code !== 0 && code !== 7)
      throw new Error(`on ${this.name}, exit code ${code} of:\n${script}\n${output}`);
    return output;
  }

  /** Writes a file as the ordinary user. */
  async write(file: string, contents: string | Uint8Array): Promise<void> {
    await run(this.#enter(USER, `mkdir -p "$(dirname '${file}')" && cat >'${file}'`), contents);
  }

  /** Puts a file of the host into a folder of the ordinary user. @returns its name */
  async receive(file: string, folder = '.'): Promise<string> {
    await this.write(join(folder, basename(file)), readFileSync(file));
    return basename(file);
  }

  /** Carries files or folders to another machine, as the ordinary user would on a USB stick. With root, they keep their owners. */
  async carry(from: string, files: string, target: Machine, to: string, user = USER): Promise<void> {
    const archive = await run(this.#enter(user, `cd '${from}' && tar -c ${files} | base64`));
    await run(target.#enter(user, `mkdir -p '${to}' && base64 -d | tar -x -C '${to}'`), archive);
  }

  get isRunning(): boolean {
    try {
      const parent = readFileSync(join(STATE, `${this.name}.pid`), 'utf8').trim();
      return readFileSync(`/proc/${parent}/cmdline`, 'utf8').includes(`--machine=${this.name}\0`);
    } catch {
      return false;
    }
  }

  /** Boots from a disk that holds only its differences from `rootFileSystem`. As on a real machine, the monotonic clock starts anew. */
  async boot(rootFileSystem: string): Promise<void> {
    const script = join(findPackageRoot(), 'test/sites/support/boot.sh');
    const origin = -(process.hrtime.bigint() / 1_000_000_000n);
    const namespaces = `--mount --time --monotonic=${origin} --boottime=${origin}`;
    const detached = `cd "$1"; shift; setsid unshare ${namespaces} bash "$@" </dev/null >"$2.console" 2>&1 &`;
    await run(bash(detached, STATE, script, this.name, rootFileSystem, this.namespace));
    const state = 'systemctl is-system-running --wait || true';
    await until(`${this.name} to boot`, async () => /running|degraded/.test(await this.run(state, 'root')));
  }

  /** Ends every process at once. The disk stays for the next `boot`. */
  async cutPower(): Promise<void> {
    if (this.isRunning) process.kill(Number(this.#init), 'SIGKILL');
    await until(`${this.name} to end`, () => !this.isRunning);
    const groups = `for group in /sys/fs/cgroup/{,systemd/,unified/}$1; do
      [[ ! -d $group ]] || find "$group" -depth -type d -delete
    done`;
    await until(
      `the processes of ${this.name} to end`,
      async () => (await attempt(bash(groups, this.namespace))).code === 0,
    );
  }

  /** Cuts the power, and throws the disk away. */
  async destroy(): Promise<void> {
    await this.cutPower();
    await run(['rm', '-rf', join(STATE, this.name)]);
  }
}
