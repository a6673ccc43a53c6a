/** Changes a certificate, a CRL or an OCSP response in one field at a time. The fields are found by walking its DER. */

import { sign, type KeyObject } from 'node:crypto';
import { concat } from '#base/bytes.js';
import { bitString, DerError, DerReader, encode, Tag, type DerElement } from '#base/der.js';
import type { Changed } from './fields.js';

/** The position of a field among its siblings, on each level. */
export type Path = readonly number[];

const CONSTRUCTED = 0x20;
/** Where an OCSP response has its signed part, its algorithm and its signature. */
const BASIC_RESPONSE: Path = [1, 0, 1, 0];

/** An octet string that holds DER counts as a structure, because extensions and OCSP responses are wrapped in one. */
function childrenOf(der: Uint8Array): readonly DerElement[] {
  const { tag, content } = new DerReader(der).any();
  if ((tag & CONSTRUCTED) === 0 && tag !== Tag.octetString) return [];
  const children: DerElement[] = [];
  try {
    for (const reader = new DerReader(content); !reader.done;) children.push(reader.any());
  } catch (error) {
    if (error instanceof DerError) return [];
    throw error;
  }
  return children;
}

function* pathsIn(der: Uint8Array, path: Path = []): Generator<Path> {
  for (const [at, { bytes }] of childrenOf(der).entries()) {
    yield [...path, at];
    yield* pathsIn(bytes, [...path, at]);
  }
}

export function fieldAt(der: Uint8Array | undefined, [at, ...rest]: Path): Uint8Array | undefined {
  return der === undefined || at === undefined ? der : fieldAt(childrenOf(der)[at]?.bytes, rest);
}

/** @param fields take the place of the old one */
export function withFields(der: Uint8Array, [at, ...rest]: Path, ...fields: Uint8Array[]): Uint8Array {
  if (at === undefined) return concat(fields);
  const children = childrenOf(der).map(({ bytes }, i) =>
    i === at ? withFields(bytes, rest, ...fields) : bytes,
  );
  return encode(der[0] as number, concat(children));
}

const signedStructureIn = (der: Uint8Array): Path =>
  fieldAt(der, [0])?.[0] === Tag.enumerated ? BASIC_RESPONSE : [];

/** The bytes that the signature covers. */
export const signedPartOf = (der: Uint8Array): Uint8Array | undefined =>
  fieldAt(der, [...signedStructureIn(der), 0]);

/** Signs with SHA-256. A file that has lost its signed part stays as it is. */
export function signedWith(der: Uint8Array, key: KeyObject): Uint8Array {
  const signedPart = signedPartOf(der);
  if (signedPart === undefined) return der;
  return withFields(der, [...signedStructureIn(der), 2], bitString(sign('sha256', signedPart, key)));
}

/** Each field removed, doubled, replaced by that of each donor, and preceded by that of each donor. */
export function* withEachDerFieldChanged(
  der: Uint8Array,
  donors: Readonly<Record<string, Uint8Array>>,
): Generator<Changed> {
  for (const path of pathsIn(der)) {
    const old = fieldAt(der, path) as Uint8Array;
    const changed = (how: string, ...fields: Uint8Array[]): Changed => ({
      how: `${path.join('.')} ${how}`,
      file: withFields(der, path, ...fields),
    });
    yield changed('removed');
    yield changed('doubled', old, old);
    for (const [name, donor] of Object.entries(donors)) {
      const other = fieldAt(donor, path);
      if (other === undefined || Buffer.compare(other, old) === 0) continue;
      yield changed(`replaced from ${name}`, other);
      yield changed(`preceded from ${name}`, other, old);
    }
  }
}
