/** Gives tests fake chrony configuration files, so that no test depends on the chrony files of the machine that runs it. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { CHRONY_PLACES } from '#platform/files/chrony/configuration.js';
import { directoryWithoutSpaces } from '../directory-for.js';

/** Writes a chrony.conf with the directives of Debian's default file, which sets no `maxslewrate`. @returns its path */
export function writeDefaultChronyFile(t: ExecutionContext): string {
  const folder = directoryWithoutSpaces(t);
  const file = join(folder, 'chrony.conf');
  mkdirSync(join(folder, 'conf.d'));
  const lines = [
    `confdir ${folder}/conf.d`,
    'pool pool.example iburst',
    `sourcedir ${folder}/sources.d`,
    'maxupdateskew 100.0',
    'rtcsync',
    'makestep 1 3',
  ];
  writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

/** Until the end of this serial test, these files take the place of /etc/chrony/chrony.conf, /etc/chrony.conf and /usr/etc/chrony.conf. */
export function pretendUsualChronyFiles(t: ExecutionContext, ...files: readonly string[]): void {
  const usual = CHRONY_PLACES as string[][];
  const real = usual.map((group) => [...group]);
  const pretended = [...files];
  for (const group of usual) group.splice(0, Infinity, ...pretended.splice(0, group.length));
  t.teardown(() => void usual.splice(0, Infinity, ...real));
}
