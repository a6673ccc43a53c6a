/** Searches everything that the test machines have written for private keys, and for copies of the keys' passphrases. */

import { readFileSync } from 'node:fs';
import type { Machine } from './machine.js';
import { machines } from './testbed.js';

/** Bytes that every private key of a format contains, and no certificate or request. */
const DER_MARKS = [
  '0201003013 06072a8648ce3d0201', // PKCS#8, P-256
  '0201003010 06072a8648ce3d0201', // PKCS#8, P-384
  '0201003005 06032b6570', // PKCS#8, Ed25519
  '020100300d 06092a864886f70d010101', // PKCS#8, RSA
  '3077 020101 0420', // SEC 1, P-256
  '3081a4 020101 0430', // SEC 1, P-384
  '06092a864886f70d01050d', // PBES2, which encrypts PKCS#8
  '060b2a864886f70d010c0a0102', // the key bag of PKCS#12
].map((hex) => Buffer.from(hex.replaceAll(' ', ''), 'hex'));

const PEM = /-----BEGIN(?!OPENSSH)[A-Z]*PRIVATEKEY-----[\w+/=]{60}/;
const JWK = /"d":"[\w-]{43}/;
const SOFTHSM_OBJECT = /\/tokens\/[^/]+\/[\da-f-]{36}\.object$/;

/** How these bytes read inside a longer text in base64, at each of the three possible offsets. */
const inBase64 = (bytes: Buffer): readonly string[] =>
  [0, 1, 2].map((skipped) =>
    bytes.subarray(skipped, bytes.length - ((bytes.length - skipped) % 3)).toString('base64'),
  );

const withoutSpace = (contents: Buffer): string => contents.toString('latin1').replaceAll(/\s+|\\n/g, '');

function holdsKey(file: string, contents: Buffer): boolean {
  if (SOFTHSM_OBJECT.test(file) || DER_MARKS.some((mark) => contents.includes(mark))) return true;
  const text = withoutSpace(contents);
  // Ansible carries files in base64, which would hide even a PEM file.
  const encoded = [...DER_MARKS, Buffer.from('PRIVATE KEY-----')].flatMap(inBase64);
  return PEM.test(text) || JWK.test(text) || encoded.some((mark) => text.includes(mark));
}

/** The files that match, each as MACHINE:PATH. */
function search(matches: (file: string, contents: Buffer) => boolean): readonly string[] {
  const found = machines.flatMap((machine) =>
    machine
      .writtenFiles()
      .filter((file) => matches(file, contentsOf(machine, file)))
      .map((file) => `${machine.name}:${file}`),
  );
  return found.toSorted();
}

/** A running node removes files at any time. */
function contentsOf(machine: Machine, file: string): Buffer {
  try {
    return readFileSync(machine.path(file));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
}

/** Every file that holds a private key, also inside an uncompressed archive. The keys of SSH are left out. */
export const privateKeyFiles = (): readonly string[] => search(holdsKey);

/** Every file that holds the passphrase of this file, including itself. */
export function copiesOf(machine: Machine, passphraseFile: string): readonly string[] {
  const passphrase = readFileSync(machine.path(passphraseFile), 'utf8').trim();
  const forms = [passphrase, ...inBase64(Buffer.from(passphrase))];
  return search((_, contents) => forms.some((form) => contents.includes(form)));
}
