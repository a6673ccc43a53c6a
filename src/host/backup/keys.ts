/**
 * Optional copies of a node's keys in its backup. `keys/NODE/` is a key directory as `taad` and `taactl recovery sign` read it, under a
 * separate passphrase. The public key beside each key lets later runs find copies that must be destroyed, and checksums let every run
 * verify the files without the passphrase.
 */

import { createPrivateKey } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Authority } from '../../authority/api.js';
import { bytesOf, equalBytes } from '../../base/bytes.js';
import { syncDirectory } from '../../files/atomic-file.js';
import { checksumOf, CHECKSUMS, encodeChecksums, verifyChecksums } from '../../files/checksums.js';
import { fileKinds, readNamedFile } from '../../files/named-file.js';
import { openKey, protectKey } from '../../pki/key-protection.js';
import { readPassphrase } from '../../pki/key-store.js';
import { encodePem, pemContents } from '../../pki/pem.js';
import { spkiOf } from '../../pki/signer.js';
import { listDirectory } from '../../store/backup/files.js';
import { keyDirectoriesIn } from '../../store/backup-key-files.js';
import type { BackupWriter } from '../../store/index.js';
import type { Member, Membership } from '../../verify/members/membership.js';
import type { NodeConfig } from '../config/index.js';
import { openKeys } from '../keys/credentials.js';

/** The log key is written last, so a directory that has it is complete. */
const KEYS = ['tls', 'issuing', 'log'] as const;

/** Files by name, in the order in which they are to be written. */
export type KeyCopies = ReadonlyMap<string, Uint8Array>;

/** Encrypts a copy of each key, and verifies it by decrypting it again. @throws KeyFileError, KeyProtectionError, NamedFileError */
export function encryptKeyCopies(config: NodeConfig, passphraseFile: string): KeyCopies {
  const passphrase = readPassphrase(passphraseFile);
  const keys = openKeys(config);
  const files = new Map<string, Uint8Array>();
  files.set('tls.crt', readNamedFile(config.keys.tlsCertificate, fileKinds.pem));
  for (const name of KEYS) {
    const pem = protectKey(createPrivateKey(keys.tlsKey(name)), passphrase);
    const spki = spkiOf(openKey(pem, passphrase, `the copy of ${name}.key`));
    if (!equalBytes(spki, keys.signer(name).spki)) throw new Error(`the copy of ${name}.key is another key`);
    files.set(`${name}.pub`, bytesOf(encodePem('PUBLIC KEY', spki)));
    files.set(`${name}.key`, bytesOf(pem));
  }
  return files;
}

/**
 * Every copy is encrypted anew, so the old checksums are deleted first. An interrupted run leaves intact files without checksums, which the
 * next run reports, and never intact files that look damaged.
 */
export async function copyKeys(writer: BackupWriter, node: string, copies: KeyCopies): Promise<void> {
  const directory = `keys/${node}`;
  const { damaged } = verifyChecksums(join(writer.path, directory));
  await rm(join(writer.path, directory, CHECKSUMS), { force: true });
  for (const [name, bytes] of copies) await writer.write(`${directory}/${name}`, bytes);
  const checksums = new Map([...copies].map(([name, bytes]) => [name, checksumOf(bytes)]));
  await writer.write(`${directory}/${CHECKSUMS}`, encodeChecksums(checksums));
  writer.mended.push(...damaged.map(({ name }) => `${directory}/${name}`));
}

/** Removes keys that were replaced or reported as stolen, and those of former members. @returns the removed files */
export async function removeRetiredKeys(writer: BackupWriter, authority: Authority): Promise<string[]> {
  const { current, attested } = authority.membership();
  const removed: string[] = [];
  for (const node of await keyDirectoriesIn(writer.path)) {
    // Until a change is attested, a recovery needs the members before it.
    const hasLeft = attested && current.former.some(({ id }) => id === node);
    for (const name of KEYS) {
      const file = `keys/${node}/${name}`;
      const pem = await writer.read(`${file}.pub`);
      const [spki] = pemContents(Buffer.from(pem ?? []).toString('latin1'), 'PUBLIC KEY');
      if (spki === undefined || !(hasLeft || authority.isKeyRetired(spki))) continue;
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
  if (kept.size > 0) await writer.write(`${directory}/${CHECKSUMS}`, encodeChecksums(kept));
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

const votersAmong = (membership: Membership, nodes: readonly string[]): readonly Member[] =>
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
  const { quorum, distinctSites } = membership;
  const voters = votersAmong(membership, copied);
  const known = voters.length === 0 ? 'none' : `only that of ${voters.map(({ id }) => id).join(', ')}`;
  return (
    `if every site is lost, this backup can only be restored with the log keys of ${quorum} members at ${distinctSites} sites; ` +
    `${known} is known to have an encrypted copy. At each site, run taad backup once with --keys-passphrase-file FILE`
  );
}
