/** The file that carries the minutes of a key ceremony from person to person, and collects their signatures. */

import { bytesOf, equalBytes } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import { writeKeepingMode } from '#platform/files/atomic-file.js';
import { usageError } from '../../cluster-client/errors.js';
import { readFileOf } from '../../operator/trust.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import {
  decodeSignedMinutes,
  encodeSignedMinutes,
  minutesToBeSigned,
  signingKeyOf,
  type SignedMinutes,
} from '#state-machine/register/ceremony.js';
import { minutesText } from './minutes-text.js';

/** Writes the minutes, and their text beside them. */
export async function saveMinutes(file: string, signed: Omit<SignedMinutes, 'minutes'>): Promise<void> {
  const bytes = encodeSignedMinutes(signed);
  await writeKeepingMode(file, bytes, 0o644);
  await writeKeepingMode(`${file}.txt`, bytesOf(minutesText(decodeSignedMinutes(bytes))), 0o644);
}

/** @throws CliError usage */
export function readMinutes(file: string): SignedMinutes {
  const bytes = readFileOf('FILE', file);
  const signed = orNull(() => decodeSignedMinutes(bytes));
  if (signed !== null) return signed;
  throw usageError(
    `${file} holds no minutes; give the --out of the ceremony, not its .txt, and copy it as a binary file`,
  );
}

export const unsignedOf = (signed: SignedMinutes): string[] =>
  signed.minutes.people.filter((name) => signingKeyOf(signed, name, nodeVerifier) === null);

/**
 * Adds a person's signature, or replaces their earlier one.
 * @param openKey is called only for a person who was present, because it may ask for a PIN
 * @throws CliError usage, and the errors of the key
 */
export async function signMinutes(
  file: string,
  name: string,
  openKey: () => SynchronousSigner,
): Promise<void> {
  const { body, minutes, signatures } = readMinutes(file);
  if (!minutes.people.includes(name))
    throw usageError(`${name} was not present; the minutes name ${minutes.people.join(', ')}`);
  const key = openKey();
  const { spki, algorithm } = key;
  if (algorithm === 'ed25519') throw usageError('this is a log key; sign with the key of a person');
  const others = signatures.filter((other) => other.name !== name);
  const twice = others.find((other) => equalBytes(other.spki, spki));
  if (twice !== undefined)
    throw usageError(
      `this key has signed as ${twice.name} already; ${name} signs with their own --key or --signing-key`,
    );
  const own = { name, spki, algorithm, signature: key.signNow(minutesToBeSigned(body)) };
  await saveMinutes(file, { body, signatures: [...others, own] });
}
