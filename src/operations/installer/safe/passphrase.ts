/** The passphrase of a node's offline recovery copy (the *safe*), which people keep on a USB stick or on paper, and type again years later. */

import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellQuote } from '#base/safe-text.js';
import { codeOf } from '#base/thrown.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { spellingThatOpens } from '#platform/pki/key-protection.js';
import { isPrivate, passphraseIn } from '#platform/pki/key-store.js';
import { passphraseSpellings, trimmedPassphrase } from '#platform/pki/passphrase.js';
import { SiteError } from '../errors.js';

export const unfit = (message: string): SiteError => new SiteError('SAFE_PASSPHRASE_UNFIT', message);

/**
 * Unlike `readPassphrase`, it lets root read the file of the person who ran sudo.
 * @param folder the node's folder on the medium, which need not exist yet
 */
export function readSafePassphrase(file: string, folder: string): Uint8Array {
  const bytes = readNamedFile(file, fileKinds.passphrase, (found) => {
    if (!isPrivate(found))
      throw unfit(
        `${file} can be read by others; run chmod 600 ${shellQuote(file)}, or if it is on a stick without file modes, copy it with install -m 600`,
      );
  });
  return spellingOfSafe(folder, passphraseIn(file, bytes));
}

/**
 * The spelling with which a folder was filled. A refill must keep it, or a slip in the retyped file would lock the paper copy out. A new
 * folder gets a spelling without spaces at its ends, because paper does not show them.
 */
export function spellingOfSafe(folder: string, given: Uint8Array): Uint8Array {
  if (passphraseSpellings(given).length === 1) return given;
  const keys = join(folder, 'keys');
  const files = (existsSync(keys) ? readdirSync(keys) : []).map((node) => join(keys, node, 'tls.key'));
  for (const file of files.filter((each) => existsSync(each))) {
    const spelling = spellingThatOpens(readNamedFile(file, fileKinds.pem), given);
    if (spelling !== null) return spelling;
  }
  return trimmedPassphrase(given);
}

/**
 * Tries the place of a new passphrase with an empty file. The type of a file system does not tell, because exFAT and FAT take the owner and
 * the mode of every file from the options of their mount.
 * @throws SiteError
 */
export function requirePlaceForPassphrase(file: string): void {
  const directory = dirname(file);
  const trial = `${file}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    writeFileSync(trial, '', { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw unfit(
      `no file can be made in ${directory} (${codeOf(error)}); name another place for the passphrase`,
    );
  }
  const found = statSync(trial);
  rmSync(trial);
  if (!isPrivate(found) || found.uid !== process.getuid?.())
    throw unfit(
      `${directory} cannot keep a file private, as exFAT and FAT cannot; name a file on this machine, such as safe.pass, and move it there afterwards`,
    );
}
