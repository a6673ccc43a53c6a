/** Refuses a weak passphrase when a node or a person makes their first key. A key may last thirty years, and its copies keep the same passphrase. */

import { newPassphraseFault } from '#platform/pki/passphrase.js';
import { usageError } from '../../cluster-client/errors.js';

/** @param file that holds the passphrase, for the message @throws CliError usage */
export function requireFitPassphrase(file: string, passphrase: Uint8Array): void {
  const fault = newPassphraseFault(passphrase);
  if (fault === null) return;
  // Other keys may depend on an existing file, so the command that is shown overwrites none.
  throw usageError(
    `the passphrase in ${file} ${fault}. To get a random one, run (umask 077; set -C; head -c 32 /dev/urandom | base64 > new.pass), and use that file instead`,
  );
}
