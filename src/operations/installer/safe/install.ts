/** Rebuilds a node's directory from its safe (offline recovery copy). The keys get a new passphrase, so the safe's passphrase stays off the machine. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { bytesOf } from '#base/bytes.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { textOf } from '#base/unicode.js';
import { KEYS } from '#node/runtime/backup/keys.js';
import { ensurePassphrase } from '../../operator/enrolment/own-files.js';
import { openKey, protectKey } from '#platform/pki/key-protection.js';
import { encryptSalted } from '#platform/pki/salted-file.js';
import { isTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import {
  mapAt,
  namedFiles,
  readValues,
  renameFiles,
  staysInDirectory,
  without,
  withOwnHost,
  type Values,
} from '../configuration.js';
import { SiteError } from '../errors.js';
import { contentsOf, InstalledFiles } from '../installed-files.js';
import type { Files, Safe, SafeContents } from './format.js';

export interface SafeInstallation {
  readonly passphrase: Uint8Array;
  readonly dataDirectory: string;
  /** The new host of the node's own addresses; null keeps them. */
  readonly host: string | null;
}

/** The configuration with every named file inside the node's directory, and those files by their names there. */
export function portableConfiguration(contents: SafeContents): {
  readonly values: Values;
  readonly files: Files;
} {
  const files = new Map<string, Uint8Array>();
  const values = renameFiles(readValues('taad.yaml', contents.configuration), (key, name) => {
    const bytes = contents.files.get(key);
    if (bytes === undefined) return name;
    const target = staysInDirectory(name) ? name : key;
    files.set(target, bytes);
    return target;
  });
  return { values, files };
}

/** The files that the configuration names, and that nobody has put into a safe of release 0.7.0. */
export const lackingFiles = ({ configuration, files }: SafeContents): readonly string[] =>
  [...namedFiles(readValues('taad.yaml', configuration))].flatMap(([key, name]) =>
    files.has(key) ? [] : [name],
  );

/** It can be repeated, and keeps what has been edited since. @returns warnings @throws SiteError, KeyProtectionError */
export async function installSafe(
  directory: string,
  safe: Safe,
  options: SafeInstallation,
): Promise<readonly string[]> {
  const { contents } = safe;
  const warnings = [
    ...(await installKeys(directory, safe, options.passphrase)),
    ...lackingFiles(contents).map(
      (name) => `the safe lacks ${name}; put it into ${directory}, or remove its line from taad.yaml`,
    ),
  ];
  const { values, files } = portableConfiguration(contents);
  // The copy of a key takes the place of a URI, which names the lost token.
  const replaced = ['ntpFile', ...KEYS.filter((name) => safe.keys.has(`${name}.key`))];
  const wanted = {
    ...(options.host === null ? values : withOwnHost(values, options.host)),
    dataDirectory: options.dataDirectory,
    genesis: 'genesis',
    keys: {
      ...without(mapAt(values, 'keys'), ...replaced),
      directory: 'keys',
      passphraseFile: 'keys.pass',
      tlsCertificate: 'tls.crt',
    },
  };
  const text = isDeepStrictEqual(wanted, readValues('taad.yaml', contents.configuration))
    ? contents.configuration
    : stringify(wanted);
  const installed = new InstalledFiles(directory);
  for (const [name, bytes] of new Map([...files, ['genesis', safe.genesis], ['taad.yaml', bytesOf(text)]]))
    if (!(await installed.writeUnlessEdited(join(directory, name), bytes)))
      warnings.push(
        `${join(directory, name)} differs from the safe, and is kept. To have it replaced, move it away`,
      );
  return warnings;
}

async function installKeys(
  directory: string,
  { node, keys, contents }: Safe,
  passphrase: Uint8Array,
): Promise<readonly string[]> {
  const certificateFile = join(directory, 'tls.crt');
  const keyDirectory = join(directory, 'keys');
  const certificate = keys.get('tls.crt') ?? new Uint8Array(0);
  // The certificate is written first, so it tells the keys of an interrupted run from those of another node.
  if (!(contentsOf(certificateFile)?.equals(certificate) ?? !existsSync(keyDirectory)))
    throw new SiteError(
      'SITE_OTHER_NODE',
      `${directory} holds other keys than this safe, and nothing is overwritten; move that directory away`,
    );
  if (!keys.has('log.key'))
    throw new SiteError(
      'SAFE_INCOMPLETE',
      `the log key of ${node} was on a token without a spare; take the safe of another member`,
    );
  const opened = [...keys]
    .filter(([name]) => name.endsWith('.key'))
    .map(([name, bytes]) => ({
      name,
      bytes,
      key: isTokenUri(textOf(bytes)) ? null : openKey(bytes, passphrase, `${name} in the safe of ${node}`),
    }));
  await writeFileAtomically(certificateFile, certificate, 0o644);
  await makeDirectory(keyDirectory);
  const own = ensurePassphrase(join(directory, 'keys.pass'));
  const isMissing = (name: string): boolean => !existsSync(join(keyDirectory, name));
  for (const { name, bytes, key } of opened)
    if (isMissing(name))
      await writeFileAtomically(
        join(keyDirectory, name),
        key === null ? bytes : bytesOf(protectKey(key, own)),
      );
  const warnings = opened.flatMap(({ name, key }) =>
    key === null
      ? [
          `${name} refers to a token, whose PIN is in no safe; if the token still exists, name the PIN in keys.pinFile`,
        ]
      : [],
  );
  if (contents.ntpKeys === null || !isMissing('ntp-keys')) return warnings;
  await writeFileAtomically(join(keyDirectory, 'ntp-keys'), await encryptSalted(contents.ntpKeys, own));
  return [
    ...warnings,
    'the NTP keys are as old as the safe; issue those again that were issued or replaced later',
  ];
}
