/**
 * Checks the types of the arguments of `Verifier`. A caller's mistake, such as a file name in place of the contents, must not be reported as
 * the sender's fault.
 */

import type { SentDocument } from './document.js';
import { taasOf, type SeveralTaasOptions, type TaaOptions, type VerifierOptions } from './options.js';

type Named = Readonly<Record<string, unknown>>;

/** A test runner may have a `Uint8Array` of its own, so `instanceof` would refuse too much. */
const isBytes = (value: unknown): boolean =>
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
export function requireOptions(options: VerifierOptions | SeveralTaasOptions): void {
  requireObject({ options });
  const {
    taas,
    fingerprint,
    confirmed,
    outsideDateRoots: roots,
  }: Partial<Record<keyof VerifierOptions | 'taas', unknown>> = options;
  if ('taas' in options && !(Array.isArray(taas) && taas.length > 0))
    throw new TypeError('taas must be an array of at least one TAA');
  // A TAA that is silently left out could not object.
  if ('taas' in options && fingerprint !== undefined)
    throw new TypeError('taas must hold every TAA, so give no fingerprint beside it');
  for (const taa of taasOf<TaaOptions>(options)) {
    requireObject({ 'each of taas': taa });
    requireBytes({ genesis: taa.genesis });
  }
  if (confirmed !== undefined && typeof confirmed !== 'boolean')
    throw new TypeError('confirmed must be true or false');
  if (roots !== undefined && !(Array.isArray(roots) && roots.every(isBytes)))
    throw new TypeError(
      'outsideDateRoots must be an array of DER certificates, each a Uint8Array or a Buffer',
    );
}
