/** The check of a passphrase before it protects a holder's first key. A key may last thirty years, and its copies keep that passphrase. */

import { shellQuote } from '#base/safe-text.js';
import { newPassphraseFault } from '#platform/pki/passphrase.js';
import { usageError } from '../../cluster-client/errors.js';

/** @param file that holds the passphrase, for the message @throws CliError usage */
export function requireFitPassphrase(file: string, passphrase: Uint8Array): void {
  const fault = newPassphraseFault(passphrase);
  if (fault === null) return;
  // Other keys may depend on the present file, so the command that is shown must not overwrite it.
  throw usageError(
    `the passphrase in ${file} ${fault}. To use a random one instead, run (umask 077; head -c 32 /dev/urandom | base64 > ${shellQuote(`${file}.random`)}), and name that file with --passphrase-file`,
  );
}
