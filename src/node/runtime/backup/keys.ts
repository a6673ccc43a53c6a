/**
 * Optional copies of a node's keys in its backup. `keys/NODE/` is a key directory as `taad` and `taactl recovery sign` read it, under a
 * separate passphrase. The public key beside each key lets later runs find copies that must be destroyed, and checksums let every run
 * verify the files without the passphrase.
 */

import { createPrivateKey } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { StateMachine } from '#state-machine/api.js';
import { bytesOf, equalBytes } from '#base/bytes.js';
import { syncDirectory } from '#platform/files/atomic-file.js';
import { checksumOf, CHECKSUMS, encodeChecksums, verifyChecksums } from '#platform/files/checksums.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { RENEWED_CERTIFICATE } from '#platform/files/renewed-certificate.js';
import { certificatesOf } from '#platform/pki/foreign-files.js';
import { openKey, protectKey } from '#platform/pki/key-protection.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { spkiOf } from '#platform/pki/signer.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import { openTokenKey, proveKey } from '#platform/pki/signers/pkcs11/index.js';
import { encodeKeyReference } from '#platform/pki/signers/pkcs11/reference.js';
import { parseTokenUri, type TokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { listDirectory } from '../../store/backup/files.js';
import { keyDirectoriesIn } from '../../store/backup-key-files.js';
import type { BackupWriter } from '../../store/index.js';
import type { Member, Membership } from '#evidence/members/membership.js';
import type { NodeConfig } from '../config/index.js';
import { openKeys } from '../keys/credentials.js';
import { rejectedPinsFile, type KeySource } from '../keys/signing-keys.js';

/** The log key is written last, so a directory that has it is complete. */
export const KEYS = ['tls', 'issuing', 'log'] as const;

/** Files by name, in the order in which they are to be written. */
export type KeyCopies = ReadonlyMap<string, Uint8Array>;

/**
 * Encrypts a copy of each key file, and verifies it by decrypting it again. A key on a token cannot be copied. For the issuing key, which
 * an order can replace, the backup gets a reference. A `log.key` in a backup counts towards a recovery, so it refers only to a spare token.
 * @param spareLogKey URI of the log key on another token; null if there is none
 * @throws KeyFileError, KeyProtectionError, NamedFileError, TokenError
 */
export function encryptKeyCopies(
  config: NodeConfig,
  passphrase: Uint8Array,
  spareLogKey: string | null = null,
): KeyCopies {
  const keys = openKeys(config);
  const files = new Map<string, Uint8Array>();
  const add = (name: string, spki: Uint8Array, contents: string): void => {
    files.set(`${name}.pub`, bytesOf(encodePem('PUBLIC KEY', spki)));
    files.set(`${name}.key`, bytesOf(contents));
  };
  const addReference = (name: string, uri: TokenUri, spki: Uint8Array): void =>
    add(name, spki, encodeKeyReference({ ...uri, pinSource: null }, spki));
  files.set('tls.crt', tlsCertificates(config));
  for (const name of KEYS) {
    const source =
      name === 'tls' ? { pem: keys.tlsKey(name), spki: keys.signer(name).spki } : keys.source(name);
    if (name === 'log' && spareLogKey !== null) {
      const uri = parseTokenUri(spareLogKey);
      addReference(name, uri, proveSpare(config, source, uri));
    } else if ('pem' in source) {
      const pem = protectKey(createPrivateKey(source.pem), passphrase);
      const spki = spkiOf(openKey(pem, passphrase, `the copy of ${name}.key`));
      if (!equalBytes(spki, source.spki)) throw new Error(`the copy of ${name}.key is another key`);
      add(name, spki, pem);
    } else if (name === 'issuing' && source.spki !== null) addReference(name, source.uri, source.spki);
  }
  return files;
}

/** The configured certificate may have expired long ago. Of several in one file, a node takes the last to end. */
function tlsCertificates({ keys, dataDirectory }: NodeConfig): Uint8Array {
  const configured = readNamedFile(keys.tlsCertificate, fileKinds.pem);
  const renewed = join(dataDirectory, RENEWED_CERTIFICATE);
  if (!existsSync(renewed)) return configured;
  const certificates = [readNamedFile(renewed, fileKinds.pem), configured].flatMap((file) =>
    certificatesOf(file),
  );
  return bytesOf(certificates.map((der) => encodePem('CERTIFICATE', der)).join(''));
}

/** Makes the spare sign, and shows that it is not the node's own token. @returns the public key @throws TokenError */
function proveSpare(config: NodeConfig, own: KeySource, uri: TokenUri): Uint8Array {
  // A timer repeats the backup, so a wrong PIN would lock the spare.
  const options = { rejectedPinsFile: rejectedPinsFile(config) };
  if ('pem' in own) return proveKey(openTokenKey({ uri, spki: own.spki }, options)).spki;
  const { spki, custody } = openTokenKey(own, options);
  if (isDeepStrictEqual(proveKey(openTokenKey({ uri, spki }, options)).custody.token, custody.token))
    throw new TokenError(
      'PKCS11_URI_INVALID',
      `--spare-log-key names the token "${custody.token.label}" that the node itself uses; a spare is another token`,
    );
  return spki;
}

/**
 * Every copy is encrypted anew, so the old checksums are deleted first. An interrupted run leaves intact files without checksums, which the
 * next run reports, and never intact files that look damaged.
 */
export async function copyKeys(
  writer: Pick<BackupWriter, 'path' | 'mended'> & {
    write(file: string, bytes: Uint8Array): void | Promise<void>;
  },
  node: string,
  copies: KeyCopies,
): Promise<void> {
  const directory = `keys/${node}`;
  const { damaged, checksums: before } = verifyChecksums(join(writer.path, directory));
  await rm(join(writer.path, directory, CHECKSUMS), { force: true });
  for (const [name, bytes] of copies) await writer.write(`${directory}/${name}`, bytes);
  // A copy that was made before its key moved to a token cannot be made again, and stays.
  const checksums = new Map(before);
  for (const [name, bytes] of copies) checksums.set(name, checksumOf(bytes));
  await writer.write(`${directory}/${CHECKSUMS}`, encodeChecksums(checksums));
  writer.mended.push(
    ...damaged
      .filter(({ name }) => copies.has(name) || name === CHECKSUMS)
      .map(({ name }) => `${directory}/${name}`),
  );
}

/** Removes keys that were replaced or reported as stolen, and those of former members. @returns the removed files */
export async function removeRetiredKeys(writer: BackupWriter, stateMachine: StateMachine): Promise<string[]> {
  const { current, attested } = stateMachine.membership();
  const removed: string[] = [];
  for (const node of await keyDirectoriesIn(writer.path)) {
    // Until a change is attested, a recovery needs the members before it.
    const hasLeft = attested && current.former.some(({ id }) => id === node);
    for (const name of KEYS) {
      const file = `keys/${node}/${name}`;
      const pem = await writer.read(`${file}.pub`);
      const [spki] = pemContents(Buffer.from(pem ?? []).toString('latin1'), 'PUBLIC KEY');
      if (spki === undefined || !(hasLeft || stateMachine.isKeyRetired(spki))) continue;
      await removeFiles(writer, `keys/${node}`, [`${name}.key`, `${name}.pub`]);
      removed.push(`${file}.key`);
    }
  }
  return removed;
}

/** Removes the checksums before the files, so that an interrupted run leaves no file that appears lost. */
async function removeFiles(writer: BackupWriter, directory: string, names: readonly string[]): Promise<void> {
  const path = join(writer.path, directory);
  const kept = new Map([...verifyChecksums(path).checksums].filter(([name]) => !names.includes(name)));
  if (kept.size > 0) writer.write(`${directory}/${CHECKSUMS}`, encodeChecksums(kept));
  for (const name of names) await rm(join(path, name), { force: true });
  await syncDirectory(path);
}

/** Nodes whose log keys are in this backup. */
export async function nodesWithKeys(path: string): Promise<readonly string[]> {
  const nodes: string[] = [];
  for (const node of await keyDirectoriesIn(path))
    if ((await listDirectory(join(path, 'keys', node))).includes('log.key')) nodes.push(node);
  return nodes;
}

export const votersAmong = (membership: Membership, nodes: readonly string[]): readonly Member[] =>
  membership.members.filter(({ id, kind }) => kind !== 'standby' && nodes.includes(id));

/** Whether the log keys of these nodes suffice for a recovery. */
export function allowsRecovery(membership: Membership, nodes: readonly string[]): boolean {
  const voters = votersAmong(membership, nodes);
  const sites = new Set(voters.map(({ site }) => site));
  return voters.length >= membership.quorum && sites.size >= membership.distinctSites;
}

/** A warning if the copied log keys would not allow a recovery; otherwise null. */
export function tooFewCopiesWarning(membership: Membership, copied: readonly string[]): string | null {
  if (allowsRecovery(membership, copied)) return null;
  const voters = votersAmong(membership, copied);
  const known = voters.length === 0 ? 'none' : `only that of ${voters.map(({ id }) => id).join(', ')}`;
  return (
    `if every site is lost, this backup can only be restored with ${keysForRecovery(membership)}; ` +
    `${known} is known to have an encrypted copy. At each site, run taad fill-safe, or add --keys-passphrase-file FILE to one backup`
  );
}

/** What a recovery needs, in words. */
export const keysForRecovery = ({ quorum, distinctSites }: Membership): string =>
  quorum === 1
    ? 'the log key of one member'
    : `the log keys of ${quorum} members at ${distinctSites} ${distinctSites === 1 ? 'site' : 'sites'}`;
