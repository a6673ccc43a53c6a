/**
 * Writes a node's offline recovery copy, the *safe* (./format.ts), to a removable medium. Each file is replaced atomically and under the same
 * passphrase as before, so an interruption leaves an earlier safe usable. The safe is read back before the node records that it was made,
 * because that record is permanent.
 */

import { accessSync, constants, existsSync, readdirSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { equalBytes } from '#base/bytes.js';
import { codeOf, messageOf } from '#base/thrown.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { checksumOf, CHECKSUMS, encodeChecksums, verifyChecksums } from '#platform/files/checksums.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import { copyKeys } from '#node/runtime/backup/keys.js';
import { hashAccess, hasOutsidePassword, type AccessHashes } from '#node/runtime/backup/offsite-access.js';
import { publicKeysIn } from '#node/runtime/backup/restic/host-key.js';
import { cannotOpen, lackedAccess, replacedKeys, type AccessTrial } from '#node/runtime/backup/safe-note.js';
import { isOnOwnDisk } from '#node/runtime/backup/volumes.js';
import { ensurePassphrase } from '../../operator/enrolment/own-files.js';
import { openKey } from '#platform/pki/key-protection.js';
import { newPassphraseFault } from '#platform/pki/passphrase.js';
import { isBackup } from '#node/store/index.js';
import { staysInDirectory } from '../configuration.js';
import { ignoredAssignments, variablesOf } from '../environment-file.js';
import { SiteError } from '../errors.js';
import { contentsOf } from '../installed-files.js';
import { change, type Machine } from '../machine.js';
import { giveToOperator } from '../this-machine.js';
import { accessIn } from './access-tree.js';
import { tryAtSite } from './access-trial.js';
import {
  CONTENTS_FILE,
  encodeContents,
  encryptContents,
  KEY_FILES,
  readContents,
  type OffsiteAccess,
  type Safe,
} from './format.js';
import { readSafePassphrase, requirePlaceForPassphrase, unfit } from './passphrase.js';

export interface SafeOptions {
  /** Where the medium is mounted. The node gets a folder of its name there. */
  readonly medium: string;
  /** It is made, with a random passphrase, if it does not exist. */
  readonly passphraseFile: string;
  /** URI of the node's log key on a spare token. */
  readonly spareLogKey: string | null;
  /** The operator takes the folder off this machine in another way. */
  readonly allowsUnmounted: boolean;
}

/** A folder has at most 13 files and directories, and a file is written beside the one that it replaces. */
const FOLDER_BLOCKS = 16;

/** Changes nothing. @throws SiteError, KeyProtectionError */
export function checkMedium(
  { paths }: Machine,
  node: string,
  { medium, passphraseFile, allowsUnmounted }: SafeOptions,
): void {
  const deviceOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.dev;
  if (statSync(medium, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new SiteError('SAFE_NOT_MOUNTED', `${medium} is no directory; mount the medium for the safe there`);
  const isMounted = !isOnOwnDisk(medium, [paths.node, paths.data, paths.backups]);
  if (!isMounted && !allowsUnmounted)
    throw new SiteError(
      'SAFE_NOT_MOUNTED',
      `${medium} would be lost with this machine; mount the medium for the safe there, or add --unmounted-safe and take the folder away yourself`,
    );
  requireWritable(medium);
  const hasPassphrase = existsSync(passphraseFile);
  if (hasPassphrase && !statSync(passphraseFile).isFile())
    throw unfit(`${passphraseFile} is read several times; name an ordinary file`);
  const place = realpathSync(hasPassphrase ? passphraseFile : dirname(passphraseFile));
  if (
    isMounted ? deviceOf(place) === deviceOf(medium) : staysInDirectory(relative(realpathSync(medium), place))
  )
    throw unfit(`${passphraseFile} is on the medium that it protects; keep it elsewhere`);

  const folder = join(medium, node);
  const keyFile = join(folder, 'keys', node, 'tls.key');
  const earlierKey = contentsOf(keyFile);
  if (earlierKey !== null) {
    if (!hasPassphrase)
      throw unfit(
        `${folder} was filled before; give its passphrase in ${passphraseFile}, or take a new medium`,
      );
    openKey(earlierKey, readSafePassphrase(passphraseFile, folder), keyFile);
    return;
  }
  if (!hasPassphrase) requirePlaceForPassphrase(passphraseFile);
  const fault = hasPassphrase ? newPassphraseFault(readSafePassphrase(passphraseFile, folder)) : null;
  if (fault !== null)
    throw unfit(`the passphrase in ${passphraseFile} ${fault}; name a new file to get a random one`);
}

function requireWritable(medium: string): void {
  try {
    accessSync(medium, constants.W_OK);
  } catch (error) {
    throw notWritten(medium, error);
  }
  // Some file systems report no size at all.
  const { blocks, bfree } = statfsSync(medium);
  if (blocks > 0 && bfree < FOLDER_BLOCKS) throw mediumFull(medium);
}

const mediumFull = (medium: string): SiteError =>
  new SiteError(
    'SAFE_NOT_WRITTEN',
    `the medium at ${medium} is full; remove other files from it, or take a new medium, and repeat this command`,
  );

function notWritten(medium: string, cause: unknown): unknown {
  if (isDiskFull(cause)) return mediumFull(medium);
  if (!['EROFS', 'EIO'].includes(codeOf(cause))) return cause;
  return new SiteError(
    'SAFE_NOT_WRITTEN',
    `the medium at ${medium} cannot be written (${messageOf(cause)}); mount it for writing, or take a new medium, and repeat this command`,
    { cause },
  );
}

/** To be called after `checkMedium`. @throws SiteError, and the errors of the node's files */
export async function fillSafe(machine: Machine, node: string, options: SafeOptions): Promise<void> {
  const { passphraseFile, spareLogKey } = options;
  const folder = join(options.medium, node);
  if (!existsSync(passphraseFile))
    await change(machine, `write a new passphrase to ${passphraseFile}`, () => {
      ensurePassphrase(passphraseFile);
      giveToOperator(passphraseFile);
    });
  await change(machine, `fill ${folder}, and read it back`, async () => {
    const passphrase = readSafePassphrase(passphraseFile, folder);
    const { genesis, keys, contents, copied, lastRunMs } = await machine.asNode(
      'collectSafe',
      passphrase,
      spareLogKey,
    );
    if (contentsOf(join(folder, 'genesis'))?.equals(genesis) === false)
      throw new SiteError(
        'SITE_OTHER_GENESIS',
        `${folder} holds another genesis than this node; take a new medium`,
      );
    const earlier = existsSync(join(folder, CONTENTS_FILE))
      ? (await readContents(folder, passphrase)).offsite
      : [];
    const chrony = contentsOf(machine.paths.chrony)?.toString() ?? null;
    if (/^\s*(server|pool)\s.*\skey\s/m.test(chrony ?? ''))
      machine.warn(`${machine.paths.chrony} uses a key; put chronyd's keyfile into the safe yourself`);
    const present = await accessIn(machine, machine.paths.offsite);
    for (const warning of ignoredAssignments(machine.paths.offsite, present?.environment ?? ''))
      machine.warn(warning);
    const lacksPassword = hasOutsidePassword(variablesOf(present?.environment ?? ''));
    if (lacksPassword)
      machine.warn(
        `${machine.paths.offsite} gets restic's password from a command or from systemd; put that password into the safe yourself`,
      );
    const offsite = await offsiteAccesses(machine, present, earlier);
    const safe = { node, genesis, keys, contents: { ...contents, chrony, offsite } };
    await writeSafe(folder, safe, passphrase).catch((error: unknown) => {
      throw notWritten(options.medium, error);
    });
    const hasLogKey = existsSync(join(folder, 'keys', node, 'log.key'));
    await machine.asNode('noteSafe', {
      node,
      hasLogKey,
      ...copied,
      offsite: {
        hashes: await hashesOf(machine, present),
        hasOutsidePassword: lacksPassword,
        lastRunMs,
        trial: present === null || lacksPassword ? undefined : await tryAccess(machine, present),
        sshKeys: publicKeysIn(present?.ssh ?? new Map()),
      },
    });
    if (!hasLogKey)
      machine.warn(
        `the log key of ${node} is on a token and was NOT copied; name a spare token with --spare-log-key URI`,
      );
    if (isBackup(folder))
      machine.warn(
        `${folder} also holds an unencrypted log, which taad backup wrote; a new medium would hold none`,
      );
  });
}

/** Says whether a safe that is not at hand is still current. */
export async function reportSafe(machine: Machine, node: string): Promise<void> {
  const note = await machine.asNode('safeNote', node);
  if (note === null) return;
  const { offsite: file } = machine.paths;
  const lacked = replacedKeys(note).map((name) => `the present ${name}.key`);
  const hashes = note.offsite && (await hashesOf(machine, await accessIn(machine, file)));
  if (note.offsite && hashes) lacked.push(...[lackedAccess(note.offsite.hashes, hashes) ?? []].flat());
  if (lacked.length > 0) machine.warn(`the safe lacks ${lacked.join(', and ')}; run taad fill-safe`);
  else if (hashes && note.offsite.trial?.outcome === 'failed')
    machine.warn(`${cannotOpen(note.offsite.trial.cause)}, and run taad fill-safe`);
  else if (note.offsite === undefined && existsSync(file) && statSync(file).mtimeMs > note.filledMs)
    machine.warn(`the safe may be stale, because ${file} is newer; run taad fill-safe once`);
  else if (note.changedFiles.length === 0) machine.say('the safe was filled earlier');
  else
    machine.say(
      `the safe has an earlier ${note.changedFiles.join(', ')}; when convenient, run taad fill-safe`,
    );
}

async function tryAccess(machine: Machine, access: OffsiteAccess): Promise<AccessTrial> {
  machine.say('open the off-site backup with the contents of the safe alone');
  const trial = await tryAtSite(machine, access);
  if (trial.outcome === 'opened') machine.say('the safe opens the off-site backup');
  else if (trial.outcome === 'failed')
    machine.warn(`the keys are copied, but ${cannotOpen(trial.cause)}, and repeat this command`);
  else
    machine.warn(
      `the safe was not tried, because this site cannot open the off-site backup either (${trial.cause}); when that backup works, repeat this command`,
    );
  return trial;
}

async function hashesOf(machine: Machine, access: OffsiteAccess | null): Promise<AccessHashes | null> {
  if (access === null) return null;
  const { node, genesis } = await machine.asNode('identity');
  return hashAccess({ ...access, variables: variablesOf(access.environment) }, genesis.fingerprint, node);
}

async function offsiteAccesses(
  machine: Machine,
  present: OffsiteAccess | null,
  earlier: readonly OffsiteAccess[],
): Promise<readonly OffsiteAccess[]> {
  const restored = await accessIn(machine, machine.paths.restore);
  const all = [present, ...earlier, restored].filter((access) => access !== null);
  return all.filter(
    (access, at) => all.findIndex(({ environment }) => environment === access.environment) === at,
  );
}

async function writeSafe(
  folder: string,
  { node, genesis, keys, contents }: Safe,
  passphrase: Uint8Array,
): Promise<void> {
  const write = (name: string, bytes: Uint8Array): Promise<void> =>
    writeFileAtomically(join(folder, name), bytes);
  const keyDirectory = join(folder, 'keys', node);
  const files = new Map([
    ['genesis', genesis],
    [CONTENTS_FILE, await encryptContents(contents, passphrase)],
  ]);
  await makeDirectory(keyDirectory);
  // Root takes no file name from the node's account.
  await copyKeys(
    { path: folder, write, mended: [] },
    node,
    new Map([...keys].filter(([name]) => KEY_FILES.includes(name))),
  );
  await rm(join(folder, CHECKSUMS), { force: true });
  for (const [name, bytes] of files) await write(name, bytes);
  await write(
    CHECKSUMS,
    encodeChecksums(new Map([...files].map(([name, bytes]) => [name, checksumOf(bytes)]))),
  );
  // The node's account must still be able to update a backup.
  if (!isBackup(folder))
    for (const name of ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })])
      giveToOperator(join(folder, name));

  const isIntact = [folder, keyDirectory]
    .map(verifyChecksums)
    .every(({ checksums, damaged }) => checksums.size > 0 && damaged.length === 0);
  if (
    !isIntact ||
    !equalBytes(encodeContents(await readContents(folder, passphrase)), encodeContents(contents))
  )
    throw new SiteError('SAFE_DAMAGED', `${folder} does not give back what was written; take a new medium`);
}
