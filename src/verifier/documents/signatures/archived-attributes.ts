/** Determines which unsigned attributes of a CMS signature an archive time-stamp covers. Anybody can add further attributes afterwards. */

import { concat, hexOf } from '#base/bytes.js';
import { tokenDigest } from '#base/crypto.js';
import { oid, Tag, type DerElement } from '#base/der.js';
import { oids } from '#base/oids.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { tokenHashes } from '#evidence/token/algorithms.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import {
  childrenOf,
  oidOf,
  readSignedData,
  readSignerInfo,
  valuesOf,
  type Attribute,
  type SignerInfo,
} from './signed-data.js';

export const ARCHIVE_V2 = '1.2.840.113549.1.9.16.2.48';
export const ARCHIVE_V3 = '0.4.0.1733.2.4';
const HASH_INDEXES = ['0.4.0.1733.2.5', '0.4.0.19122.1.4', '0.4.0.19122.1.5'];

/** TS 101 733 §6.4.1: all attributes but itself and the later archive time-stamps. */
export function attributesUnderArchiveV2({ unsigned }: SignerInfo, token: Uint8Array): readonly Attribute[] {
  const time = timeOf(token);
  return unsigned.filter(
    ({ type, values }) =>
      (type !== ARCHIVE_V2 && type !== ARCHIVE_V3) || values.every(({ bytes }) => timeOf(bytes) < time),
  );
}

function timeOf(bytes: Uint8Array): bigint {
  const token = readToken(bytes);
  return 'fault' in token ? 0n : token.made.earliest;
}

/** @param token of version 3 @throws DerError */
export const hashIndexesOf = (token: Uint8Array): readonly DerElement[] =>
  valuesOf(readSignerInfo(readSignedData(token).signers[0]).unsigned, ...HASH_INDEXES);

/** EN 319 122-1 §5.5.2: those that its index lists. The editions hash either a whole attribute, or its type with one value. */
export function attributesUnderArchiveV3({ unsigned }: SignerInfo, token: Uint8Array): readonly Attribute[] {
  const listed = unlessMalformed(() => {
    const fields = childrenOf(hashIndexesOf(token)[0]);
    // Older editions leave the algorithm out if it is SHA-256.
    const hash = tokenHashes[fields.length === 4 ? oidOf(childrenOf(fields[0])[0]) : oids.sha256];
    if (hash === undefined) return [];
    const digests = new Set(
      childrenOf(fields.at(-1))
        .filter(({ tag }) => tag === Tag.octetString)
        .map(({ content }) => hexOf(content)),
    );
    const isListed = (bytes: Uint8Array): boolean => digests.has(hexOf(tokenDigest(hash, bytes)));
    return unsigned.map((attribute) => {
      if (isListed(attribute.bytes)) return attribute;
      const values = attribute.values.filter(({ bytes }) => isListed(concat([oid(attribute.type), bytes])));
      return { ...attribute, values };
    });
  });
  return listed ?? [];
}
