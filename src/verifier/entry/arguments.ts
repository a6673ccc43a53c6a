/**
 * Checks the types of the arguments of `Verifier`. A caller's mistake, such as a file name in place of the contents, must not be reported as
 * the sender's fault.
 */

import type { SentDocument } from './document.js';
import { taasOf, type PublishedTaa, type SeveralTaasOptions, type VerifierSettings } from './options.js';

type Named = Readonly<Record<string, unknown>>;

/** A test runner may have a `Uint8Array` of its own, so `instanceof` would refuse too much. */
export const isBytes = (value: unknown): value is Uint8Array =>
  ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]';

/** @throws TypeError */
export function requireBytes(required: Named, optional: Named = {}): void {
  const given = Object.entries(optional).filter(([, value]) => value != null);
  for (const [name, value] of [...Object.entries(required), ...given])
    if (!isBytes(value))
      throw new TypeError(`${name} must be the contents of a file, as a Uint8Array or a Buffer`);
}

/** @throws TypeError */
export function requireObject(named: Named): void {
  for (const [name, value] of Object.entries(named))
    if (typeof value !== 'object' || value === null) throw new TypeError(`${name} must be an object`);
}

/** @throws TypeError */
export function requireDocument(document: SentDocument): void {
  requireObject({ document });
  const { name, bytes, token, proof }: Partial<Record<keyof SentDocument, unknown>> = document;
  if (typeof name !== 'string')
    throw new TypeError('name must be the file name of the document, as a string');
  requireBytes({ bytes }, { token, proof });
}

/** A missing fingerprint is a `TrustError`, which says where to get one. @throws TypeError */
export function requireTaas(options: PublishedTaa | SeveralTaasOptions<PublishedTaa>): void {
  requireObject({ options });
  const { taas, ...beside }: Partial<Record<keyof PublishedTaa | 'taas', unknown>> = options;
  if ('taas' in options && !(Array.isArray(taas) && taas.length > 0))
    throw new TypeError('taas must be an array of at least one TAA');
  // A TAA that is silently left out, or is not asked, could not object.
  if ('taas' in options && (beside.fingerprint ?? beside.read) !== undefined)
    throw new TypeError('taas must hold every TAA, so give neither fingerprint nor read beside it');
  for (const taa of taasOf<PublishedTaa>(options)) {
    requireObject({ 'each of taas': taa });
    const { genesis, read }: Partial<Record<keyof PublishedTaa, unknown>> = taa;
    if (read !== undefined && typeof read !== 'function')
      throw new TypeError('read must be a function, such as (name) => fetch(address + name)');
    if (read === undefined || genesis != null) requireBytes({ genesis });
  }
}

/** @throws TypeError */
export function requireSettings(settings: VerifierSettings): void {
  const {
    confirmed,
    outsideDateRoots: roots,
    cacheBytes,
    maxListBytes,
  }: Partial<Record<keyof VerifierSettings, unknown>> = settings;
  for (const [name, size] of Object.entries({ cacheBytes, maxListBytes }))
    if (size !== undefined && !(typeof size === 'number' && size >= 0))
      throw new TypeError(`${name} must be a number of bytes`);
  if (confirmed !== undefined && typeof confirmed !== 'boolean')
    throw new TypeError('confirmed must be true or false');
  if (roots !== undefined && !(Array.isArray(roots) && roots.every(isBytes)))
    throw new TypeError(
      'outsideDateRoots must be an array of DER certificates, each a Uint8Array or a Buffer',
    );
}
