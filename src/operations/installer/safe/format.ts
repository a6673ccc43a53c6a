/**
 * The format of a *safe*: the folder, kept offline on a removable medium, from which a lost node is rebuilt.
 *
 *    keys/NODE/   its keys, as in a backup (src/node/runtime/backup/keys.ts), so that `taactl recovery sign` reads both
 *    genesis
 *    site.enc     all else that the node needs: CBOR, compressed for gzip's checksum, and encrypted like the keys
 *    SHA256SUMS   distinguishes damage from a wrong passphrase
 *
 * Up to release 0.7.0, the folder was a backup with keys, and people put taad.yaml beside it. Such a folder is read too.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { bytesOf } from '#base/bytes.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import { encode, type CborObject } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyChecksums } from '#platform/files/checksums.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { KEYS } from '#node/runtime/backup/keys.js';
import { decryptSalted, encryptSalted } from '#platform/pki/salted-file.js';
import { findFingerprintMismatch, hashGenesisFile, type GenesisHashes } from '#evidence/fingerprint.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { namedFiles, readValues } from '../configuration.js';
import { SiteError } from '../errors.js';

export const CONTENTS_FILE = 'site.enc';
/** In the order in which they are written. */
export const KEY_FILES: readonly string[] = [
  'tls.crt',
  ...KEYS.flatMap((name) => [`${name}.pub`, `${name}.key`]),
];

export type Files = ReadonlyMap<string, Uint8Array>;

export interface OffsiteAccess {
  /** restic's environment variables. */
  readonly environment: string;
  /** The files that the variables name, by path. */
  readonly files: Files;
  /** For SFTP: the files in `~taad/.ssh`, by name. */
  readonly ssh: Files;
}

export interface SafeContents {
  /** The text of taad.yaml. */
  readonly configuration: string;
  /** The files that it names, by key, such as `notices.smtp.accountFile`. */
  readonly files: Files;
  /** The node's `ntp-keys`, decrypted. */
  readonly ntpKeys: Uint8Array | null;
  readonly chrony: string | null;
  /** The present repository first. Earlier ones stay, because a repository can be read only with its password. */
  readonly offsite: readonly OffsiteAccess[];
}

export interface Safe {
  readonly node: string;
  readonly genesis: Uint8Array;
  /** The files of `keys/NODE`, still encrypted. */
  readonly keys: Files;
  readonly contents: SafeContents;
}

const filesBody = (files: Files): CborObject[] => [...files].map(([name, bytes]) => ({ name, bytes }));
const readFiles = (reader: CborReader, key: string): Files =>
  new Map(reader.maps(key, (file) => [file.text('name'), file.bytes('bytes')] as const));

export const encodeContents = ({
  configuration,
  files,
  ntpKeys,
  chrony,
  offsite,
}: SafeContents): Uint8Array =>
  encode({
    v: 1,
    configuration: bytesOf(configuration),
    files: filesBody(files),
    ntpKeys: ntpKeys ?? undefined,
    chrony: chrony === null ? undefined : bytesOf(chrony),
    offsite: offsite.map((access) => ({
      environment: bytesOf(access.environment),
      files: filesBody(access.files),
      ssh: filesBody(access.ssh),
    })),
  });

const decodeContents = (bytes: Uint8Array): SafeContents =>
  decodeMap(bytes, CONTENTS_FILE, (reader) => {
    reader.version(1);
    return {
      configuration: textOf(reader.bytes('configuration')),
      files: readFiles(reader, 'files'),
      ntpKeys: reader.has('ntpKeys') ? reader.bytes('ntpKeys') : null,
      chrony: reader.has('chrony') ? textOf(reader.bytes('chrony')) : null,
      offsite: reader.maps('offsite', (access) => ({
        // With its byte-order mark, which changes what systemd reads.
        environment: Buffer.from(access.bytes('environment')).toString(),
        files: readFiles(access, 'files'),
        ssh: readFiles(access, 'ssh'),
      })),
    };
  });

export const encryptContents = (contents: SafeContents, passphrase: Uint8Array): Promise<Uint8Array> =>
  encryptSalted(gzipSync(encodeContents(contents)), passphrase);

/** @throws SiteError */
export async function readContents(folder: string, passphrase: Uint8Array): Promise<SafeContents> {
  const file = join(folder, CONTENTS_FILE);
  const plain = await decryptSalted(readNamedFile(file, fileKinds.document), passphrase)
    .then((compressed) => gunzipSync(compressed))
    .catch((cause: unknown) => {
      requireIntact(folder, [CONTENTS_FILE]);
      throw new SiteError(
        'SAFE_PASSPHRASE_UNFIT',
        `${file} cannot be decrypted; give the passphrase of this safe`,
        { cause },
      );
    });
  return decodeContents(plain);
}

/** @throws SiteError, NamedFileError, GenesisError */
export async function readSafe(folder: string, passphrase: Uint8Array, genesisHash: string): Promise<Safe> {
  if (!existsSync(join(folder, 'keys')))
    throw new SiteError(
      'SAFE_NOT_FOUND',
      `${folder} holds no keys, or this account may not enter it; name a node's folder on the medium, such as /mnt/safe/osaka`,
    );
  requireIntact(folder, ['genesis']);
  const genesis = readNamedFile(join(folder, 'genesis'), fileKinds.genesis);
  verifyGenesis(genesis, nodeVerifier);
  requireGenesisHash(folder, hashGenesisFile(genesis), genesisHash);
  const contents = existsSync(join(folder, CONTENTS_FILE))
    ? await readContents(folder, passphrase)
    : looseContents(folder);
  const node = String(readValues(join(folder, 'taad.yaml'), contents.configuration)['node']);
  const directory = join(folder, 'keys', node);
  requireIntact(
    directory,
    KEY_FILES.filter((name) => !name.endsWith('.pub')),
  );
  const names = KEY_FILES.filter((name) => /^tls\.(crt|key)/.test(name) || existsSync(join(directory, name)));
  const keys = new Map(names.map((name) => [name, readNamedFile(join(directory, name), fileKinds.pem)]));
  return { node, genesis, keys, contents };
}

/** What people have put into the folder by hand. */
function looseContents(folder: string): SafeContents {
  const file = join(folder, 'taad.yaml');
  const access = join(folder, 'taad-offsite.env');
  if (!existsSync(file))
    throw new SiteError(
      'SAFE_INCOMPLETE',
      `${folder} has keys, but no ${CONTENTS_FILE}; copy the node's taad.yaml into that folder, with the files that it names and taad-offsite.env`,
    );
  const configuration = readNamedText(file, fileKinds.configuration);
  const found = [...namedFiles(readValues(file, configuration))].filter(([, name]) =>
    existsSync(resolve(folder, name)),
  );
  const none: Files = new Map();
  return {
    configuration,
    files: new Map(found.map(([key, name]) => [key, readNamedFile(resolve(folder, name), fileKinds.pem)])),
    ntpKeys: null,
    chrony: null,
    offsite: existsSync(access)
      ? [{ environment: readNamedText(access, fileKinds.configuration), files: none, ssh: none }]
      : [],
  };
}

/** Looks only at the files that are needed, because other damage must not prevent a restore. */
function requireIntact(directory: string, names: readonly string[]): void {
  const damage = verifyChecksums(directory).damaged.find(({ name }) => names.includes(name));
  if (damage !== undefined)
    throw new SiteError(
      'SAFE_DAMAGED',
      `${join(directory, damage.name)} ${damage.problem}; take another safe, and while the node exists, run taad fill-safe there with a new medium`,
    );
}

/** @throws SiteError */
export function requireGenesisHash(folder: string, found: GenesisHashes, expected: string): void {
  const mismatch = findFingerprintMismatch(found, expected, folder);
  if (mismatch !== null) throw new SiteError('SITE_OTHER_GENESIS', mismatch);
}
