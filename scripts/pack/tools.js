// Helpers for running tools and inspecting files on the build machine.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** An expected packing failure, reported without a stack trace. */
export class CannotPack extends Error {}

/** @param tools path of each program → the package that has it */
export function requireTools(tools) {
  const missing = Object.entries(tools).filter(([path]) => !existsSync(path));
  if (missing.length === 0) return;
  const paths = missing.map(([path]) => path);
  const packages = missing.map(([, name]) => name);
  throw new CannotPack(
    `missing: ${paths.join(', ')}. On Debian or Ubuntu: apt install ${packages.join(' ')}`,
  );
}

/** @returns what the program printed */
export function run(program, args, options = {}) {
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
    maxBuffer: 2 ** 26,
    ...options,
  });
  if (status === 0) return stdout;
  throw new CannotPack(`${program} failed (${error?.message ?? signal ?? status}) ${stderr ?? ''}`.trim());
}

export function write(path, content, mode = 0o644) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode });
}

export function link(path, target) {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

/** The paths of the shared libraries that these binaries load, including the dynamic loader. */
export function librariesOf(binaries) {
  const listed = run('ldd', binaries);
  const [, absent] = /^\s+(\S+) => not found/m.exec(listed) ?? [];
  if (absent !== undefined) throw new CannotPack(`the library ${absent} is not installed on this machine`);
  return [...new Set([...listed.matchAll(/^\s+(?:\S+ => )?(\/\S+) \(0x/gm)].map(([, path]) => path))].sort();
}

/** The Debian packages that own these files. */
export function packagesOf(files) {
  const names = files.map((file) => {
    // dpkg knows a file by one of its two paths, with or without /usr.
    const short = realpathSync(file).replace(/^\/usr/, '');
    const { stdout } = spawnSync('dpkg-query', ['--search', short, `/usr${short}`], { encoding: 'utf8' });
    const [, name] = /^([a-z0-9][a-z0-9.+-]+)(?::\w+)?: \//m.exec(stdout) ?? [];
    if (name === undefined) throw new CannotPack(`${file} belongs to no package of this machine`);
    return name;
  });
  return [...new Set(names)].sort();
}
