/**
 * Finds certificates, CRLs and OCSP responses by an index, so that a token costs the same beside ten files
 * and beside ten thousand. Each index is built at its first use, and lives as long as its data.
 */

import { hexOf } from '#base/bytes.js';
import { constantContentKey, rememberingEach } from '#base/caches/remember.js';
import { tokenDigest, type TokenHash } from '#base/crypto.js';
import { isNamed, type TimeStampToken } from '../time-stamp-token.js';
import type { ForeignCertificate } from './certificate.js';
import { distinct, listsIn, type RevocationList, type ValidationData } from './validation-data.js';

/**
 * Data that counts together, such as the reader's files and what one document carries. The layers are not
 * joined, so all documents share the indexes of the reader's files.
 */
export type Layers = readonly ValidationData[];

export function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

function indexed<Item extends { readonly id: string }, Key>(
  itemsIn: (data: ValidationData) => readonly Item[],
  keysOf: (item: Item) => readonly Key[],
): (layers: Layers, key: Key) => readonly Item[] {
  const indexOf = rememberingEach((data: ValidationData) => {
    const index = new Map<Key, Item[]>();
    for (const item of itemsIn(data)) for (const key of keysOf(item)) addTo(index, key, item);
    return index;
  });
  return (layers, key) => distinct(layers.flatMap((data) => indexOf(data).get(key) ?? []));
}

/** An OCSP response often carries the certificate of its CA. */
const certificatesIn = ({ certificates, responses }: ValidationData): readonly ForeignCertificate[] => [
  ...certificates,
  ...responses.flatMap((response) => response.certificates),
];

/** By the key of the subject's name. */
export const certificatesNamed = indexed(certificatesIn, ({ subjectName }) => [subjectName.key]);

const OCSP_SIGNING = '1.3.6.1.5.5.7.3.9';

export const isResponder = ({ purposes }: ForeignCertificate): boolean =>
  purposes?.includes(OCSP_SIGNING) === true;

/** By the key of the issuer's name. */
export const respondersUnder = indexed(certificatesIn, (one) =>
  isResponder(one) ? [one.issuerName.key] : [],
);

/** By the key of the issuer's name. */
export const crlsOf = indexed(
  ({ crls }) => crls,
  ({ issuerName }) => [issuerName.key],
);

/** By the serial number of a certificate. */
export const responsesAbout = indexed(
  ({ responses }) => responses,
  ({ serials }) => serials,
);

const byKey = indexed(certificatesIn, ({ spki }) => [constantContentKey(spki)]);

export const certificatesOfKey = (layers: Layers, spki: Uint8Array): readonly ForeignCertificate[] =>
  byKey(layers, constantContentKey(spki));

const bySerial = indexed(certificatesIn, ({ serial }) => [serial]);
const byKeyId = indexed(certificatesIn, ({ keyId }) => [keyId]);
const byHashOf = (name: TokenHash) => indexed(certificatesIn, ({ der }) => [hexOf(tokenDigest(name, der))]);
const byHash: Partial<Record<TokenHash, ReturnType<typeof byHashOf>>> = {};

/** The certificates that a token names as its signer's, whether or not their keys have signed it. */
export function certificatesNamedBy(
  layers: Layers,
  { signer }: TimeStampToken,
): readonly ForeignCertificate[] {
  const { certificateHash, serial, keyId } = signer;
  if (certificateHash !== null) {
    const { name, value } = certificateHash;
    return (byHash[name] ??= byHashOf(name))(layers, hexOf(value));
  }
  const found = serial === null ? byKeyId(layers, keyId && hexOf(keyId)) : bySerial(layers, serial);
  return found.filter((certificate) => isNamed(signer, certificate));
}

const listsById = indexed(listsIn, ({ id }) => [id]);

export const holdsList = (layers: Layers, { id }: RevocationList): boolean =>
  listsById(layers, id).length > 0;
