/**
 * Creates disks whose power can be cut: small ext4 file systems on loop mounts, shut down by the file system's own ioctl without writing
 * anything back. What was synced by fdatasync is there afterwards, everything else is gone. Needs root, loop devices and a C
 * compiler.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH. */
const SHUTDOWN_PROGRAM = `
#include <fcntl.h>
#include <stdio.h>
#include <sys/ioctl.h>
int main(int argc, char **argv) {
  unsigned flags = 2;
  int fd = open(argv[1], O_RDONLY);
  if (fd < 0 || ioctl(fd, 0x8004587DUL, &flags) < 0) { perror(argv[1]); return 1; }
  return 0;
}
`;

const RELEASE_WITHIN_S = 60;

function run(command: string, ...args: readonly string[]): void {
  const result = spawnSync(command, args, { encoding: 'utf8' });
  if (result.status !== 0)
    throw new Error(`${command} ${args.join(' ')}: ${result.stderr || String(result.error)}`);
}

export class PowerCutDisks {
  readonly #directory: string;
  readonly #mounted = new Map<string, string>();

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /** The disks, or the reason why they cannot be made here. */
  static open(): { readonly disks: PowerCutDisks } | { readonly unavailable: string } {
    const directory = mkdtempSync(join(tmpdir(), 'taa-power-'));
    const disks = new PowerCutDisks(directory);
    try {
      writeFileSync(join(directory, 'shutdown.c'), SHUTDOWN_PROGRAM);
      run('cc', '-o', join(directory, 'shutdown'), join(directory, 'shutdown.c'));
      disks.mount('probe', join(directory, 'probe'));
      disks.cut('probe');
      disks.unmount('probe');
      return { disks };
    } catch (error) {
      disks.close();
      return { unavailable: `no disk whose power can be cut: ${(error as Error).message.split('\n')[0]}` };
    }
  }

  /** Makes and mounts a disk, or mounts an existing one again. */
  mount(name: string, path: string, megabytes = 96): void {
    const image = join(this.#directory, `${name}.img`);
    mkdirSync(path, { recursive: true });
    if (spawnSync('test', ['-f', image]).status !== 0) {
      run('truncate', '-s', `${megabytes}M`, image);
      run('mkfs.ext4', '-q', '-F', image);
    }
    this.#awaitRelease(image);
    run('mount', '-o', 'loop', image, path);
    this.#mounted.set(name, path);
  }

  /**
   * A process in a mount namespace of its own, such as another test's, keeps the mounts that existed when it began. Until it
   * ends, the disk would be mounted in the state that it still has there: without power.
   */
  #awaitRelease(image: string): void {
    for (let waited = 0; waited < RELEASE_WITHIN_S; waited += 1) {
      if (spawnSync('losetup', ['-j', image], { encoding: 'utf8' }).stdout === '') return;
      spawnSync('sleep', ['1']);
    }
    throw new Error(`${image} is still mounted somewhere`);
  }

  /** Cuts the power. The processes that use the disk must have ended. */
  cut(name: string): void {
    run(join(this.#directory, 'shutdown'), this.#pathOf(name));
  }

  /** Blocks all writes to these disks while `work` runs. A process that waits for one cannot be ended before they are thawed. */
  async whileFrozen(names: readonly string[], work: () => Promise<void>): Promise<void> {
    // Each shell thaws its disk when its input ends, which also happens if this process is killed.
    const script = 'fsfreeze -f "$0" && { echo; read _; fsfreeze -u "$0"; }';
    const shells = names.map((name) =>
      spawn('sh', ['-c', `trap '' PIPE; ${script}`, this.#pathOf(name)], { detached: true }),
    );
    const ends = shells.map((shell) => once(shell, 'exit'));
    try {
      await Promise.race([Promise.all(shells.map(({ stdout }) => once(stdout, 'data'))), ...ends]);
      if (shells.some(({ exitCode }) => exitCode !== null)) throw new Error('fsfreeze failed');
      await work();
    } finally {
      for (const { stdin } of shells) stdin.end();
      await Promise.all(ends);
    }
  }

  unmount(name: string): void {
    run('umount', this.#pathOf(name));
    this.#mounted.delete(name);
  }

  /** Throws the disk away: the next mount of this name finds an empty one. */
  discard(name: string): void {
    const path = this.#mounted.get(name);
    if (path !== undefined) spawnSync('umount', ['-l', path]);
    this.#mounted.delete(name);
    rmSync(join(this.#directory, `${name}.img`), { force: true });
  }

  close(): void {
    for (const path of this.#mounted.values()) spawnSync('umount', ['-l', path]);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #pathOf(name: string): string {
    const path = this.#mounted.get(name);
    if (path === undefined) throw new Error(`${name} is not mounted`);
    return path;
  }
}
