/**
 * Creates a disposable root file system for installation tests: this machine's files under an overlay in memory, in a separate mount namespace. All
 * writes are discarded at the end, except those in one shared directory. The network is this machine's.
 */

import { spawn, spawnSync, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** The namespace lives while this reads its input, so no longer than the test. */
const MOUNT = `
mount -t tmpfs -o mode=0755 layer "$1" && cd "$1" && mkdir upper work root
mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work root root
for directory in /proc /sys /dev "$2"; do mkdir -p "root$directory" && mount --rbind "$directory" "root$directory"; done
echo mounted && exec cat
`;

const options: SpawnOptions = {
  env: { PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', LANG: 'C.UTF-8' },
  stdio: ['ignore', 'pipe', 'pipe'],
};

export class OwnRoot {
  readonly #holder: ChildProcess;
  readonly #enter: readonly string[];

  private constructor(holder: ChildProcess, root: string) {
    this.#holder = holder;
    this.#enter = [`--target=${String(holder.pid)}`, '--mount', 'chroot', root];
  }

  /** @param shared has the same path inside */
  static async make(directory: string, shared: string): Promise<OwnRoot> {
    mkdirSync(directory);
    const holder = spawn('unshare', ['--mount', 'sh', '-ec', MOUNT, 'sh', directory, shared]);
    let said = '';
    holder.stderr.on('data', (text: Buffer) => (said += text.toString()));
    const isMounted = await Promise.race([
      once(holder.stdout, 'data').then(() => true),
      once(holder, 'close').then(() => false),
    ]);
    if (!isMounted) throw new Error(`no root of its own: ${said}`);
    return new OwnRoot(holder, join(directory, 'root'));
  }

  /** @returns what it printed, on both outputs */
  run(script: string, ...args: readonly string[]): string {
    const command = [...this.#enter, 'bash', '-euo', 'pipefail', '-c', script, 'bash', ...args];
    const { status, stdout, stderr } = spawnSync('nsenter', command, { ...options, encoding: 'utf8' });
    if (status !== 0) throw new Error(`this ended with ${String(status)}: ${stdout}${stderr}\n${script}`);
    return stdout + stderr;
  }

  /** Puts a script in the place of a program. */
  replace(program: string, script: string): void {
    this.run(
      'rm -f "$1"; echo "$2" >"$1"; chmod 0755 "$1"',
      `/usr/local/bin/${program}`,
      `#!/bin/bash\n${script}`,
    );
  }

  start(command: readonly string[]): ChildProcess {
    return spawn('nsenter', [...this.#enter, ...command], options);
  }

  end(): void {
    this.#holder.kill();
  }
}
