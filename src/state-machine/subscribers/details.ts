/**
 * Name, language and contacts of a subscriber: a CBOR map that is kept as a detached body, because it names people and can be erased.
 * Records and state hold only SHA-256(salt ‖ body).
 */

import { encode, type CborObject, type CborValue } from '#base/cbor.js';
import { decodeMap, parse, readMap, type CborReader } from '#base/cbor-reader.js';
import type { Language } from '#base/language.js';

export const MAX_CONTACTS = 16;
const LIMITS = { maxBytes: 16_384, maxDepth: 3 };

export const languages = ['ja', 'en'] as const;

/** The delivery channels: e-mail, or a signed request to a server of the subscriber. */
export const contactChannels = ['email', 'webhook'] as const;

export interface Contact {
  readonly way: (typeof contactChannels)[number];
  readonly address: string;
}

export interface SubscriberDetails {
  readonly name: string;
  readonly language: Language;
  readonly contacts: readonly Contact[];
}

/**
 * The permitted forms of addresses. Every node must reach the same result whichever program it runs, so these are plain ASCII patterns, and
 * internationalised names must be in their DNS form. No permitted character can end a header or a line.
 */
const EMAIL = /^[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]{1,64}@[A-Za-z0-9](?:[A-Za-z0-9.-]{0,189}[A-Za-z0-9])?$/;
const HOST = '(?:[A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])';
const URL_OF_HTTPS = new RegExp(`^https://${HOST}(?::\\d{1,5})?(?:/[!-~]{0,1024})?$`);
const URL_OF_LABORATORY = new RegExp(`^https?://${HOST}(?::\\d{1,5})?(?:/[!-~]{0,1024})?$`);

/**
 * Why the contact's address is unusable, or null.
 * @param lab laboratories may use webhooks without TLS
 */
export function contactFault({ way, address }: Contact, lab: boolean): string | null {
  if (way === 'email')
    return EMAIL.test(address) ? null : 'is not a plain e-mail address such as ops@example.jp';
  const pattern = lab ? URL_OF_LABORATORY : URL_OF_HTTPS;
  return pattern.test(address) ? null : 'is not a URL such as https://tsa.example.jp/taa-notices';
}

export const encodeDetails = ({ name, language, contacts }: SubscriberDetails): Uint8Array =>
  encode({ v: 1, name, language, contacts: contacts.map((contact): CborObject => ({ ...contact })) });

/** Returns null if the bytes cannot be decoded. */
export function decodeDetails(body: Uint8Array): SubscriberDetails | null {
  const read = parse(() => decodeMap(body, 'subscriber', readDetails, LIMITS));
  return read.ok ? read.value : null;
}

export function readDetails(reader: CborReader): SubscriberDetails {
  reader.version(1);
  return {
    name: reader.text('name', { min: 1, max: 200 }),
    language: reader.oneOf('language', languages),
    contacts: reader.array('contacts', readContact, MAX_CONTACTS),
  };
}

const readContact = (value: CborValue, path: string): Contact =>
  readMap(value, path, (reader) => ({
    way: reader.oneOf('way', contactChannels),
    address: reader.text('address', { min: 1, max: 1400 }),
  }));
