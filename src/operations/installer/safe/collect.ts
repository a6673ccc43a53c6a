/** Gathers the keys and settings for a node's offline recovery copy, the *safe* (./format.ts). Runs under the node's account. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { operatorMessage } from '#platform/program/failure.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { RENEWED_CERTIFICATE } from '#platform/files/renewed-certificate.js';
import { encryptKeyCopies } from '#node/runtime/backup/keys.js';
import { readUsedAccess } from '#node/runtime/backup/offsite-access.js';
import { checksumAt, describeCopy, type CopiedKeys } from '#node/runtime/backup/safe-note.js';
import { readGenesis } from '#node/runtime/config/genesis-file.js';
import { readConfig, type NodeConfig } from '#node/runtime/config/index.js';
import { readNtpKeys } from '#node/runtime/ntp/key-file.js';
import { encodeDeviceKeys } from '#node/runtime/ntp/keys.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { readKeyReference } from '#platform/pki/signers/pkcs11/reference.js';
import { namedFiles, readValues } from '../configuration.js';
import { SiteError } from '../errors.js';
import type { OffsiteAccess, Safe, SafeContents } from './format.js';

export interface Collected extends Pick<Safe, 'genesis' | 'keys'> {
  readonly copied: CopiedKeys;
  /** When an off-site run last opened its repository; null if none has. */
  readonly lastRunMs: number | null;
  readonly contents: Omit<SafeContents, 'chrony' | 'offsite'>;
}

/** @throws SiteError, and the errors of the configuration, the keys and the named files */
export async function collectSafe(
  configFile: string,
  passphrase: Uint8Array,
  spareLogKey: string | null,
): Promise<Collected> {
  const config = readConfig(configFile);
  const configuration = readNamedText(configFile, fileKinds.configuration);
  const named = [...namedFiles(readValues(configFile, configuration))].map(
    ([key, name]) => [key, resolve(dirname(configFile), name)] as const,
  );
  const { directory, ntpFile, tlsCertificate } = config.keys;
  const certificates = [tlsCertificate, join(config.dataDirectory, RENEWED_CERTIFICATE)];
  const others = [configFile, ntpFile, ...certificates, ...named.map(([, file]) => file)];
  const keys = encryptKeyCopies(config, passphrase, spareLogKey);
  return {
    copied: describeCopy(directory, keys, others),
    lastRunMs: readUsedAccess(config.dataDirectory)?.usedMs ?? null,
    genesis: readGenesis(config).genesisBytes,
    keys,
    contents: {
      configuration,
      files: new Map(named.map(([key, file]) => [key, readForSafe(config, file)])),
      ntpKeys: await plainNtpKeys(config),
    },
  };
}

async function plainNtpKeys({
  keys: { ntpFile: path, passphraseFile },
}: NodeConfig): Promise<Uint8Array | null> {
  if (!existsSync(path)) return null;
  const passphrase = passphraseFile === null ? null : readPassphrase(passphraseFile);
  try {
    return encodeDeviceKeys(await readNtpKeys({ path, passphrase }));
  } catch (cause) {
    throw new SiteError(
      'SAFE_INCOMPLETE',
      `${path} cannot be copied (${operatorMessage(cause)}); move it away, and issue the NTP keys again`,
      { cause },
    );
  }
}

/**
 * @param paths values of restic's variables, of which those that name files are read
 * @param root comes before every path (./access-tree.ts)
 */
export function readAccessFiles(
  configFile: string,
  paths: readonly string[],
  home: string,
  root: string,
): Omit<OffsiteAccess, 'environment'> {
  const config = readConfig(configFile);
  const sshDirectory = join(root, home, '.ssh');
  const read = (directory: string, names: readonly string[]): Map<string, Uint8Array> => {
    const files = names.filter(
      (name) => existsSync(join(directory, name)) && statSync(join(directory, name)).isFile(),
    );
    return new Map(files.map((name) => [name, readForSafe(config, join(directory, name))]));
  };
  return {
    files: read(join('/', root), paths),
    ssh: read(sshDirectory, existsSync(sshDirectory) ? readdirSync(sshDirectory) : []),
  };
}

/** With the node's passphrase or PIN, whoever opens the safe could also use a stolen disk or token. */
function readForSafe({ keys }: NodeConfig, file: string): Uint8Array {
  const pinFiles = (['issuing', 'log'] as const).map((name) => {
    const source = (keys[name] ?? readKeyReference(join(keys.directory, `${name}.key`))?.uri)?.pinSource;
    return source != null && 'file' in source ? source.file : null;
  });
  const bytes = readNamedFile(file, fileKinds.pem);
  const secret = [keys.passphraseFile, keys.pinFile, ...pinFiles].find(
    (other) => other != null && checksumAt(other) === checksumAt(file),
  );
  if (secret == null) return bytes;
  throw new SiteError(
    'SAFE_INCOMPLETE',
    `${file} belongs into the safe, but holds the secret of ${secret}, which never does; give each use a secret of its own`,
  );
}
