/** How well the configuration of this node protects its secrets, for its daily report. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isLoopback } from '#base/loopback.js';
import type { Safeguards } from '#state-machine/members/node-report.js';
import { readPassphrase } from '#platform/pki/key-store.js';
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

/**
 * Symbolic links are followed: what counts is the volume on which the secret lies.
 * @param root of the file system, for tests
 */
export function passphraseProtection(
  { directory, passphraseFile }: Pick<NodeConfig['keys'], 'directory' | 'passphraseFile'>,
  root = '/',
): Safeguards['passphrase'] {
  if (passphraseFile === null) return undefined;
  const file = statSync(credentialSecret(passphraseFile, root) ?? passphraseFile, { throwIfNoEntry: false });
  // The medium with the passphrase may be removed after the start.
  if (file === undefined) return { besideKeys: false, weak: false };
  return {
    besideKeys: file.dev === statSync(join(directory, 'tls.key')).dev,
    weak: passphraseWeakness(readPassphrase(passphraseFile)) !== null,
  };
}

export function mailProtection(smtp: SmtpConfig | null): Safeguards['mail'] {
  if (smtp === null) return 'unconfigured';
  if (smtp.tls !== 'none') return 'tls';
  if (sendsCredentialsInClear(smtp)) return 'credentialsInClear';
  return isLoopback(smtp.server.host) ? 'local' : 'clear';
}
