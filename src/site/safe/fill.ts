/**
 * Writes a node's folder on the medium for the safe. Each file is replaced atomically and under the passphrase that the folder had, so an
 * interruption leaves an earlier safe usable. The node learns of the copy only after it was read back, because that record is for ever.
 */

import { existsSync, readdirSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { equalBytes } from '../../base/bytes.js';
import { makeDirectory, writeFileAtomically } from '../../files/atomic-file.js';
import { checksumOf, CHECKSUMS, encodeChecksums, verifyChecksums } from '../../files/checksums.js';
import { fileKinds, readNamedFile } from '../../files/named-file.js';
import { copyKeys } from '../../host/backup/keys.js';
import { ensurePassphrase } from '../../operator/enrolment/own-files.js';
import { openKey } from '../../pki/key-protection.js';
import { isPrivate, passphraseIn } from '../../pki/key-store.js';
import { passphraseWeakness } from '../../pki/passphrase.js';
import { isBackup } from '../../store/index.js';
import { staysInDirectory } from '../configuration.js';
import { SiteError } from '../errors.js';
import { contentsOf } from '../installed-files.js';
import { change, type Machine } from '../machine.js';
import { variablesOf } from '../offsite-setup.js';
import { giveToOperator } from '../this-machine.js';
import {
  CONTENTS_FILE,
  encodeContents,
  encryptContents,
  KEY_FILES,
  readContents,
  type OffsiteAccess,
  type Safe,
} from './format.js';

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

/** statfs(2) */
const TMPFS_MAGIC = 0x01021994;

const unfit = (message: string): SiteError => new SiteError('SAFE_PASSPHRASE_UNFIT', message);

/** Unlike `readPassphrase`, it lets root read the file of the person who ran sudo. */
export function readSafePassphrase(file: string): Uint8Array {
  const bytes = readNamedFile(file, fileKinds.passphrase, (found) => {
    if (!isPrivate(found)) throw unfit(`${file} can be read by others; run chmod 600 ${file}`);
  });
  return passphraseIn(file, bytes);
}

/** Changes nothing. @throws SiteError, KeyProtectionError */
export function checkMedium(
  { paths }: Machine,
  node: string,
  { medium, passphraseFile, allowsUnmounted }: SafeOptions,
): void {
  const deviceOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.dev;
  if (statSync(medium, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new SiteError('SAFE_NOT_MOUNTED', `${medium} is no directory; mount the medium for the safe there`);
  const ownDevices = ['/', '/home', '/tmp', '/var', paths.node, paths.data, paths.backups].map(deviceOf);
  const isMounted = !ownDevices.includes(deviceOf(medium)) && statfsSync(medium).type !== TMPFS_MAGIC;
  if (!isMounted && !allowsUnmounted)
    throw new SiteError(
      'SAFE_NOT_MOUNTED',
      `${medium} would be lost with this machine; mount the medium for the safe there, or add --unmounted-safe and take the folder away yourself`,
    );
  const hasPassphrase = existsSync(passphraseFile);
  if (hasPassphrase && !statSync(passphraseFile).isFile())
    throw unfit(`${passphraseFile} is read several times; name an ordinary file`);
  const place = realpathSync(hasPassphrase ? passphraseFile : dirname(passphraseFile));
  if (
    isMounted ? deviceOf(place) === deviceOf(medium) : staysInDirectory(relative(realpathSync(medium), place))
  )
    throw unfit(`${passphraseFile} is on the medium that it protects; keep it elsewhere`);

  const keyFile = join(medium, node, 'keys', node, 'tls.key');
  const earlierKey = contentsOf(keyFile);
  if (earlierKey !== null) {
    if (!hasPassphrase)
      throw unfit(
        `${join(medium, node)} was filled before; give its passphrase in ${passphraseFile}, or take a new medium`,
      );
    openKey(earlierKey, readSafePassphrase(passphraseFile), keyFile);
    return;
  }
  const weakness = hasPassphrase ? passphraseWeakness(readSafePassphrase(passphraseFile)) : null;
  if (weakness !== null)
    throw unfit(
      `the passphrase in ${passphraseFile} is weak: ${weakness}; name a new file to get a random one`,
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
    const passphrase = readSafePassphrase(passphraseFile);
    const { genesis, keys, contents, checksums } = await machine.asNode(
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
    const offsite = await offsiteAccesses(machine, earlier);
    await writeSafe(folder, { node, genesis, keys, contents: { ...contents, chrony, offsite } }, passphrase);
    const hasLogKey = existsSync(join(folder, 'keys', node, 'log.key'));
    await machine.asNode('noteSafe', { node, hasLogKey, checksums });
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

async function offsiteAccesses(
  machine: Machine,
  earlier: readonly OffsiteAccess[],
): Promise<readonly OffsiteAccess[]> {
  const accessIn = async (file: string): Promise<readonly OffsiteAccess[]> => {
    const environment = contentsOf(file)?.toString();
    if (environment === undefined) return [];
    const variables = variablesOf(environment);
    if (variables.has('RESTIC_PASSWORD_COMMAND'))
      machine.warn(`${file} gets restic's password from a command; put that password into the safe yourself`);
    const paths = [...variables].filter(
      ([name, value]) => value.startsWith('/') && !name.endsWith('_COMMAND'),
    );
    return [
      {
        environment,
        ...(await machine.asNode(
          'readAccessFiles',
          paths.map(([, path]) => path),
        )),
      },
    ];
  };
  const all = [
    ...(await accessIn(machine.paths.offsite)),
    ...earlier,
    ...(await accessIn(machine.paths.restore)),
  ];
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
