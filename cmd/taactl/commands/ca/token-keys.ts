/** The options of `taactl ca` that put keys on a PKCS#11 token. */

import type { TokenChoice } from '#operations/operator/keys/new-keys.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { isTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { flag, optionalString } from '../../../shared/options.js';

export const tokenKeyOption = (key: string) =>
  optionalString(`PKCS#11 URI: generate the ${key} on that token`);
export const existingKeysFlag = flag('use keys that are already on their tokens, instead of generating them');
export const authorityKeyOption = optionalString('file or PKCS#11 URI of its key; by default its ca.key');

/** Undefined if the option was not given. @throws CliError usage */
export function tokenChoice(
  option: string,
  uri: string | undefined,
  exists: boolean,
): TokenChoice | undefined {
  if (uri === undefined) return undefined;
  if (!isTokenUri(uri))
    throw usageError(`${option} takes a PKCS#11 URI ("pkcs11:…"); leave it out for a key file`);
  return { uri, exists };
}
