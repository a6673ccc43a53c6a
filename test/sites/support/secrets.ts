/** Searches the machines for private keys, and for copies of their passphrases. */

import { readFileSync } from 'node:fs';
import type { Machine } from './machine.js';
import { attempt } from './shell.js';
import { machines } from './testbed.js';

/** All that a machine can write to, apart from the files of its packages. */
const PLACES = ['etc', 'home', 'mnt', 'opt', 'root', 'run', 'srv', 'tmp', 'var', 'dev/shm', 'usr/local'];
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----([\s\w+/=]{60,})-----END/g;

/** The files that contain one of the texts, each as MACHINE:PATH with its contents. */
async function filesWith(machine: Machine, texts: readonly string[]): Promise<(readonly [string, string])[]> {
  const root = machine.path('/').slice(0, -1);
  const patterns = texts.flatMap((text) => ['-e', text]);
  const places = PLACES.map((place) => `${root}/${place}`);
  const { stdout } = await attempt(['grep', '-rlaF', '--exclude-dir=host', ...patterns, ...places]);
  return stdout
    .split('\n')
    .filter((file) => file !== '' && !/\/(\.ssh|etc\/ssh)\//.test(file))
    .map((file) => [`${machine.name}:${file.slice(root.length)}`, readFileSync(file, 'latin1')]);
}

const search = async (...texts: readonly string[]): Promise<readonly (readonly [string, string])[]> =>
  (await Promise.all(machines.map((machine) => filesWith(machine, texts)))).flat();

/** Every file that holds a private key, also inside an archive. The keys of SSH are left out. */
export async function privateKeyFiles(): Promise<readonly string[]> {
  const found = await search('PRIVATE KEY-----');
  return found.flatMap(([file, text]) => (text.search(PRIVATE_KEY) < 0 ? [] : [file])).toSorted();
}

/** Every file that holds the passphrase of this file, including itself. */
export async function copiesOf(machine: Machine, passphraseFile: string): Promise<readonly string[]> {
  const found = await search(readFileSync(machine.path(passphraseFile), 'utf8').trim());
  return found.map(([file]) => file).toSorted();
}
