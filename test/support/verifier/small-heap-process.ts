/** A child process with a limited heap that gives files to one interface of the verifier, and prints the answer for the document a.txt. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Reader } from './interfaces.js';

const [folder = '', posixMs] = process.argv.slice(2);
const {
  genesis,
  'a.txt': document,
  'a.tsr': token,
  'a.txt.proof': proof,
  ...hostile
} = Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))])) as Record<
  'genesis' | 'a.txt' | 'a.tsr' | 'a.txt.proof',
  Buffer
>;
const reader = new Reader(genesis, new Date(Number(posixMs)));
const loose = Object.fromEntries(
  Object.entries<Uint8Array>(hostile).filter(([name]) => !name.endsWith('.zip')),
);
const files = { 'a.txt': document, 'a.tsr': token, 'a.txt.proof': proof };
const checks = [
  await reader.check({ ...files, ...hostile }),
  await reader.checkOnPage({ ...files, ...hostile }),
  await reader.checkInVerifier({ ...files, ...loose }),
];
const verified = await reader.certVerify({ 'a.txt.proof': proof, 'a.tsr': token, ...loose }, 'a.tsr');
console.log(JSON.stringify([...checks.map(({ results }) => results['a.txt']?.answer), verified.answer]));
