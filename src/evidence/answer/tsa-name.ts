/** Finds the name of a TSA. Records name a device only by an opaque id, so an offline verifier takes the name from the certificates of the TSA's units. */

import { rememberingEach } from '#base/caches/remember.js';
import { DerError, DerReader, Tag } from '#base/der.js';
import type { JudgedMoment } from '../moment/index.js';

/** Organisation and common name of the unit that signed the token, or else of the first unit; null if the evidence holds none. */
export function tsaNameIn({ signer, units }: JudgedMoment): string | null {
  return unitName(signer?.registered === true ? signer.unit : units[0]);
}

export const unitName = (unit: { readonly subject: Uint8Array } | undefined): string | null =>
  unit === undefined ? null : nameInSubject(unit.subject);

/** Each token of a unit asks for the same name. */
const nameInSubject = rememberingEach((subject: Uint8Array): string | null => {
  const names = attributesOf(subject).filter(([type]) => type === 'O' || type === 'CN');
  return names.length === 0 ? null : names.map(([, value]) => value).join(', ');
});

/** In the order of the certificate, as OpenSSL prints it. */
export const distinguishedName = (subject: Uint8Array): string =>
  attributesOf(subject)
    .map(([type, value]) => `${type}=${value}`)
    .join(', ');

/** RFC 4514, section 3. */
const shortNames: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
};

const BMP_STRING = 0x1e;

/** Returns the attributes up to the first malformed one: certificates of other authorities may hold anything there. */
function attributesOf(subject: Uint8Array): readonly (readonly [type: string, value: string])[] {
  const attributes: [string, string][] = [];
  try {
    for (const name = DerReader.whole(subject, Tag.sequence); !name.done;)
      for (const part = name.into(Tag.set); !part.done;) {
        const attribute = part.into(Tag.sequence);
        const type = attribute.oid();
        const { tag, content } = attribute.any();
        const value = new TextDecoder(tag === BMP_STRING ? 'utf-16be' : 'utf-8').decode(content);
        attributes.push([shortNames[type] ?? type, value]);
      }
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
  }
  return attributes;
}
