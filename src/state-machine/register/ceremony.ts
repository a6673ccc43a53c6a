/**
 * The minutes of a key ceremony, and the file in which they collect the signatures of the people present (docs/reference/formats.md,
 * "Minutes of a key ceremony"). The file needs no cluster, so it can come from a machine without a network.
 */

import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { CborError, encode } from '#base/cbor.js';
import { asText, decodeMap, type CborReader } from '#base/cbor-reader.js';
import type { SignatureAlgorithm, SignatureVerifier } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import { personNamed, type People } from '#evidence/members/people.js';
import { NAME } from './entry.js';

/** `imported`: the key was moved to a token, and its file destroyed. */
export const ceremonyActs = ['generated', 'imported', 'destroyed'] as const;
export type CeremonyAct = (typeof ceremonyActs)[number];

export const keyStorages = ['encryptedFile', 'clearFile', 'token', 'extractableToken'] as const;

export interface CeremonyKey {
  /** SHA-256 of the DER SubjectPublicKeyInfo. */
  readonly digest: Uint8Array;
  readonly algorithm: string;
  readonly storage: (typeof keyStorages)[number];
  /** The file's path, or the key's URI with the token's model and serial number. */
  readonly location: string;
  /** True if the token says that it did not generate the key. */
  readonly imported?: boolean | undefined;
  /** True if the key was imported before the ceremony, so that those present did not see its file destroyed. */
  readonly earlier?: boolean | undefined;
}

export interface Minutes {
  readonly act: CeremonyAct;
  /** By the clock of the machine on which the ceremony was held. */
  readonly at: PosixSeconds;
  readonly place: string;
  readonly language: Language;
  /** The names under which the people present are, or will be, registered. */
  readonly people: readonly string[];
  /** SHA-256 of the script that was run; absent if none was. */
  readonly script: Uint8Array | undefined;
  readonly keys: readonly CeremonyKey[];
}

export interface MinutesSignature {
  readonly name: string;
  readonly spki: Uint8Array;
  readonly algorithm: SignatureAlgorithm;
  readonly signature: Uint8Array;
}

export interface SignedMinutes {
  /** The encoded `minutes`, exactly as they are signed. */
  readonly body: Uint8Array;
  readonly minutes: Minutes;
  readonly signatures: readonly MinutesSignature[];
}

export const MAX_CEREMONY_PEOPLE = 12;
export const MAX_CEREMONY_KEYS = 32;
export const MAX_PLACE = 200;
export const MAX_LOCATION = 240;
/** The file fits into an order. */
export const MAX_MINUTES_BYTES = 16_000;
const KIND = 'taa key ceremony';
const algorithms = ['ecdsa-p256-sha256', 'ecdsa-p384-sha384', 'rsa-pkcs1-sha256'] as const;
/** The end of the year 9999. */
const LAST_SECOND = 253_402_300_799;

export const encodeMinutes = (minutes: Minutes): Uint8Array =>
  encode({ ...minutes, keys: minutes.keys.map((key) => ({ ...key })) });

export const minutesToBeSigned = (body: Uint8Array): Uint8Array => concat([bytesOf(`${KIND} v1\0`), body]);

export const encodeSignedMinutes = ({ body, signatures }: Omit<SignedMinutes, 'minutes'>): Uint8Array =>
  encode({ kind: KIND, v: 1, body, signatures: signatures.map((signature) => ({ ...signature })) });

export const readCeremonyKey = (key: CborReader): CeremonyKey => ({
  digest: key.bytes('digest', { length: 32 }),
  algorithm: key.text('algorithm', NAME),
  storage: key.oneOf('storage', keyStorages),
  location: key.text('location', { max: 4 * MAX_LOCATION }),
  imported: key.optionalBool('imported'),
  earlier: key.optionalBool('earlier'),
});

function decodeMinutes(body: Uint8Array): Minutes {
  const minutes = decodeMap(body, 'minutes', (reader): Minutes => ({
    act: reader.oneOf('act', ceremonyActs),
    at: reader.uint('at', LAST_SECOND),
    place: reader.text('place', { max: 4 * MAX_PLACE }),
    language: reader.oneOf('language', ['en', 'ja']),
    people: reader.array('people', (value, path) => asText(value, NAME, path), MAX_CEREMONY_PEOPLE),
    script: reader.has('script') ? reader.bytes('script', { length: 32 }) : undefined,
    keys: reader.maps('keys', readCeremonyKey, MAX_CEREMONY_KEYS),
  }));
  const { people, keys } = minutes;
  if (people.length < 2 || new Set(people).size < people.length || keys.length === 0)
    throw new CborError('outOfRange', 'minutes', 'a key and at least two different people are expected');
  return minutes;
}

/** @throws CborError */
export const decodeSignedMinutes = (file: Uint8Array): SignedMinutes =>
  decodeMap(file, 'ceremony', (reader) => {
    reader.oneOf('kind', [KIND]);
    reader.version(1);
    const body = reader.bytes('body');
    const signatures = reader.maps(
      'signatures',
      (one) => ({
        name: one.text('name', NAME),
        spki: one.bytes('spki', { max: 1024 }),
        algorithm: one.oneOf('algorithm', algorithms),
        signature: one.bytes('signature', { max: 1024 }),
      }),
      MAX_CEREMONY_PEOPLE,
    );
    return { body, minutes: decodeMinutes(body), signatures };
  });

/** The key with which this person has signed the minutes; null without a valid signature. Whose key it is, only a cluster knows. */
export function signingKeyOf(
  { body, signatures }: SignedMinutes,
  person: string,
  verifier: SignatureVerifier,
): Uint8Array | null {
  const found = signatures.find(({ name }) => name === person);
  return found !== undefined &&
    verifier.verify(found.algorithm, found.spki, minutesToBeSigned(body), found.signature)
    ? found.spki
    : null;
}

/** The first person of the minutes who is not active staff, or has not signed with the registered key; undefined if there is none. */
export const missingSigner = (
  signed: SignedMinutes,
  people: People,
  verifier: SignatureVerifier,
): string | undefined =>
  signed.minutes.people.find((name) => {
    const person = personNamed(people, name);
    const key = signingKeyOf(signed, name, verifier);
    const isStaff = person !== undefined && person.role !== 'subscriber' && !person.suspended;
    return !isStaff || key === null || !equalBytes(key, person.spki);
  });
