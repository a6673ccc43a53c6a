/**
 * Logs in to a PKCS#11 token, within ./signer-process.ts. A token locks itself after a few wrong PINs, so a rejected PIN is never tried
 * again by this process. A service also remembers the rejection across restarts.
 */

import { pbkdf2Sync } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { textOf } from '#base/unicode.js';
import { fileKinds } from '../../../files/named-file.js';
import { readSecretFile } from '../../key-store.js';
import { minIterations } from '../../passphrase.js';
import { CKF, CryptokiError, type Slot } from './cryptoki.js';
import { TokenError } from './errors.js';
import { fromBase64, toBase64, type TokenRequest } from './protocol.js';
import type { PinSource } from './uri.js';

const WRONG_PIN = ['CKR_PIN_INCORRECT', 'CKR_PIN_INVALID', 'CKR_PIN_LEN_RANGE'];
/** These say that the PIN never reached the token. Any other failure may have cost an attempt. */
const TOKEN_AWAY = ['CKR_DEVICE_REMOVED', 'CKR_TOKEN_NOT_PRESENT', 'CKR_SESSION_HANDLE_INVALID'];

/** The PINs with which this process has logged in. It serves one token. */
const acceptedHere = new Set<string>();
/** Digests that could not be written to a file. */
const rejectedHere = new Set<string>();
const digests = new Map<string, string>();

/** A wrong PIN may be close to the right one, so it is stored like a password. */
function digestOf({ serial, label }: Slot, pin: Uint8Array): string {
  const salt = `taa rejected PIN ${serial} ${label}`;
  const key = `${salt} ${toBase64(pin)}`;
  const digest = digests.get(key) ?? pbkdf2Sync(pin, salt, minIterations, 16, 'sha256').toString('hex');
  digests.set(key, digest);
  return digest;
}

function wasRejected(slot: Slot, pin: Uint8Array, file: string): boolean {
  const rejected = [...rejectedHere, ...(existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [])];
  return rejected.length > 0 && rejected.includes(digestOf(slot, pin));
}

function rememberRejected(slot: Slot, pin: Uint8Array, file: string): void {
  try {
    appendFileSync(file, `${digestOf(slot, pin)}\n`, { flush: true });
  } catch {
    rejectedHere.add(digestOf(slot, pin));
  }
}

function pinFile(source: PinSource): string {
  if ('file' in source) return source.file;
  const directory = process.env['CREDENTIALS_DIRECTORY'];
  if (directory !== undefined) return join(directory, source.credential);
  throw new TokenError(
    'PKCS11_PIN_MISSING',
    `the PIN is the systemd credential ${source.credential}, but systemd gave this process none; add LoadCredentialEncrypted=${source.credential} to the unit, or name a file as pin-source`,
  );
}

/** The one line of a file, in any encoding of Unicode. A file that cannot hold a PIN is refused here, where it costs no attempt. */
function readPin(file: string): Uint8Array {
  const lines = textOf(readSecretFile(file, fileKinds.passphrase)).split(/[\r\n]/);
  const [pin, another] = lines.filter((line) => line.trim() !== '');
  if (pin !== undefined && another === undefined) return Buffer.from(pin);
  throw new Error(
    `${file} ${pin === undefined ? 'is empty' : 'has several lines'}; write the PIN alone in it`,
  );
}

/** Null: the reader has a keypad. */
function pinFor(slot: Slot, { pin, uri }: TokenRequest): Uint8Array | null {
  if (pin !== undefined) return fromBase64(pin);
  if (uri.pinSource === null) {
    if ((slot.flags & CKF.PROTECTED_AUTHENTICATION_PATH) !== 0) return null;
    throw new TokenError(
      'PKCS11_PIN_MISSING',
      `the token "${slot.label}" needs a PIN, and there is no terminal to ask in; add pin-source=FILE to the URI, or keys.pinFile to taad.yaml`,
    );
  }
  const file = pinFile(uri.pinSource);
  try {
    return readPin(file);
  } catch (cause) {
    const { message } = cause as Error;
    throw new TokenError(
      'PKCS11_PIN_MISSING',
      `the PIN of the token "${slot.label}" cannot be read: ${message}`,
    );
  }
}

function hasWorked(pin: Uint8Array, { uri: { pinSource }, pinWorkedAt }: TokenRequest): boolean {
  if (acceptedHere.has(toBase64(pin))) return true;
  return (
    pinSource !== null && pinWorkedAt !== undefined && statSync(pinFile(pinSource)).ctimeMs < pinWorkedAt
  );
}

/** A PIN may have any characters, so it is tried as it is written. These are the ones that get into it unnoticed. */
function oddityOf(pin: Uint8Array | null): string {
  const text = Buffer.from(pin ?? []).toString();
  if (text !== text.trim()) return ', which begins or ends with a space';
  return text === text.normalize('NFKC') ? '' : ', which has full-width or other special characters';
}

function wrongPin(
  { label }: Slot,
  { uri, rejectedPinsFile }: TokenRequest,
  pin: Uint8Array | null,
  unclearCode?: string,
): TokenError {
  const where = uri.pinSource === null ? '' : ` in ${pinFile(uri.pinSource)}`;
  const remedy =
    rejectedPinsFile === undefined
      ? 'check it before you try again, because a few wrong PINs lock a token'
      : `it is not tried again, because a few wrong PINs lock a token. Correct it; or, if the token has this PIN by now, remove ${rejectedPinsFile}`;
  const what =
    unclearCode === undefined ? 'rejected' : `answered the login with ${unclearCode}, and may have rejected`;
  return new TokenError(
    'PKCS11_PIN_WRONG',
    `the token "${label}" ${what} the PIN${where}${oddityOf(pin)}; ${remedy}`,
  );
}

const locked = ({ label }: Slot): TokenError =>
  new TokenError(
    'PKCS11_PIN_LOCKED',
    `the PIN of the token "${label}" is locked or has expired; its security officer must set a new one`,
  );

/** @param attempt calls C_Login @throws TokenError, CryptokiError */
export function logIn(slot: Slot, request: TokenRequest, attempt: (pin: Uint8Array | null) => void): void {
  if ((slot.flags & CKF.USER_PIN_LOCKED) !== 0) throw locked(slot);
  const pin = pinFor(slot, request);
  const file = request.rejectedPinsFile;
  if (file !== undefined && pin !== null) {
    if (wasRejected(slot, pin, file)) throw wrongPin(slot, request, pin);
    if ((slot.flags & CKF.USER_PIN_FINAL_TRY) !== 0)
      throw new TokenError(
        'PKCS11_PIN_LOCKED',
        `one more wrong PIN would lock the token "${slot.label}", and a service does not take that risk; log in once yourself, with taactl key show`,
      );
  }
  try {
    attempt(pin);
    if (pin !== null) acceptedHere.add(toBase64(pin));
  } catch (error) {
    if (!(error instanceof CryptokiError)) throw error;
    if (error.returned === 'CKR_USER_ALREADY_LOGGED_IN') return;
    if (['CKR_PIN_LOCKED', 'CKR_PIN_EXPIRED'].includes(error.returned)) throw locked(slot);
    // Some tokens report a wrong PIN as a general failure. Only a PIN that has worked is tried again after one.
    const isClear = WRONG_PIN.includes(error.returned);
    if (!isClear && (pin === null || TOKEN_AWAY.includes(error.returned) || hasWorked(pin, request)))
      throw error;
    if (file !== undefined && pin !== null) rememberRejected(slot, pin, file);
    throw wrongPin(slot, request, pin, isClear ? undefined : error.returned);
  }
}
