import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from './needs.js';

/** `test` if this machine has all the programs, and otherwise a skip that names them. */
export const testWith = (...programs: string[]): typeof test.skip =>
  programs.every((name) => spawnSync(name, ['-v']).error === undefined)
    ? test
    : needs(programs.join(' and '), test.skip);
