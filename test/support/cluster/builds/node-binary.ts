/** Fetches older versions of Node.js, for tests that the programs refuse them. npm has the official binaries, so nothing is installed. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { npmEnvironment } from './npm-environment.js';

const found = new Map<number, string>();

/** The executable of this major version. @throws if the registry of packages cannot be reached */
export function nodeBinary(major: number): string {
  const known = found.get(major);
  if (known !== undefined) return known;
  const system = process.platform === 'win32' ? 'win' : process.platform;
  const packageName = `node-${system}-${process.arch}@${major}`;
  const print = 'node -p process.execPath';
  const path = execFileSync('npx', ['--yes', '-p', packageName, '-c', print], {
    encoding: 'utf8',
    env: npmEnvironment,
  }).trim();
  found.set(major, path);
  return path;
}

/** A folder for `pack-release --node`, since the Node of a test may stand alone, without the rest of its archive. */
export function folderOfNode(parent: string, executable: string): string {
  const folder = join(parent, 'node');
  mkdirSync(join(folder, 'bin'), { recursive: true });
  symlinkSync(executable, join(folder, 'bin/node'));
  writeFileSync(
    join(folder, 'LICENSE'),
    'Stands for the licence of Node: Permission is hereby granted, free of charge\n',
  );
  return folder;
}
