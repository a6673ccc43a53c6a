/** How well the configuration of this node protects its secrets, for its daily report. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Safeguards } from '../../authority/members/node-report.js';
import { isLoopback } from '../../compliance/core/addresses.js';
import { readPassphrase } from '../../pki/key-store.js';
import { passphraseWeakness } from '../../pki/passphrase.js';
import type { NodeConfig } from '../config/index.js';
import { sendsCredentialsInClear, type SmtpConfig } from '../config/notices.js';

/** Symbolic links are followed: what counts is the volume on which the secret lies. */
export function passphraseProtection({
  directory,
  passphraseFile,
}: Pick<NodeConfig['keys'], 'directory' | 'passphraseFile'>): Safeguards['passphrase'] {
  if (passphraseFile === null) return undefined;
  const file = statSync(passphraseFile, { throwIfNoEntry: false });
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
