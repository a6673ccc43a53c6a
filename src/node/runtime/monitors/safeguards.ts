/** Rates how well this node's configuration protects the key passphrase and the mail account, for the node's daily report. */

import { existsSync, readdirSync, type Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isLoopback } from '#base/loopback.js';
import { codeOf } from '#base/thrown.js';
import { fileKinds } from '#platform/files/named-file.js';
import { readLanes } from '#platform/files/read-lane.js';
import type { Safeguards } from '#state-machine/members/node-report.js';
import { passphraseIn } from '#platform/pki/key-store.js';
import { passphraseWeakness } from '#platform/pki/passphrase.js';
import type { NodeConfig } from '../config/index.js';
import { sendsCredentialsInClear, type SmtpConfig } from '../config/notices.js';

/**
 * systemd holds a credential in memory. Without a TPM, what opens it is the host's secret on a disk.
 * @returns that secret's file; null if there is a TPM, or the file is no credential
 */
function credentialSecret(file: string, root: string): string | null {
  const tpms = join(root, 'sys/class/tpmrm');
  const secret = join(root, 'var/lib/systemd/credential.secret');
  const hasTpm = existsSync(tpms) && readdirSync(tpms).length > 0;
  return file.startsWith(join(root, 'run/credentials/')) && !hasTpm && existsSync(secret) ? secret : null;
}

const statInLane = (file: string): Promise<Stats> => readLanes.ownKeys.run(file, () => stat(file));

/**
 * Symbolic links are followed: what counts is the volume on which the secret lies.
 * @param root of the file system, for tests
 * @throws StalledReadError, NamedFileError, KeyFileError
 */
export async function passphraseProtection(
  { directory, passphraseFile }: Pick<NodeConfig['keys'], 'directory' | 'passphraseFile'>,
  root = '/',
): Promise<Safeguards['passphrase']> {
  if (passphraseFile === null) return undefined;
  const file = await statInLane(credentialSecret(passphraseFile, root) ?? passphraseFile).catch(
    (error: unknown) => {
      if (['ENOENT', 'ENOTDIR'].includes(codeOf(error))) return null;
      throw error;
    },
  );
  // The medium with the passphrase may be removed after the start.
  if (file === null) return { besideKeys: false, weak: false };
  const key = await statInLane(join(directory, 'tls.key'));
  const bytes = await readLanes.ownKeys.read(passphraseFile, fileKinds.passphrase);
  return {
    besideKeys: file.dev === key.dev,
    weak: passphraseWeakness(passphraseIn(passphraseFile, bytes)) !== null,
  };
}

export function mailProtection(smtp: SmtpConfig | null): Safeguards['mail'] {
  if (smtp === null) return 'unconfigured';
  if (smtp.tls !== 'none') return 'tls';
  if (sendsCredentialsInClear(smtp)) return 'credentialsInClear';
  return isLoopback(smtp.server.host) ? 'local' : 'clear';
}
