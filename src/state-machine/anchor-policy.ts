/** The policy key `anchors`, and the reasons why an outside service gave no anchor. ./anchors.ts applies the attempts. */

import { CborError, type CborValue } from '../base/cbor.js';
import type { CborReader } from '../base/cbor-reader.js';
import { tsaFailures } from '../verify/token/audit.js';
import { isTsaUrl } from './token-audits/policy.js';

export const MAX_ANCHOR_SERVICES = 8;

export const anchorFailures = [
  ...tsaFailures,
  'WRONG_IMPRINT',
  'WRONG_SIGNATURE',
  'CERTIFICATE_NOT_VALID',
  'AUDITED_HERE',
  'DATED_AHEAD',
] as const;
export type AnchorFailure = (typeof anchorFailures)[number];

/** @throws CborError */
export function readAnchorUrls(reader: CborReader): readonly string[] {
  const urls = reader.array('anchors', readUrl, MAX_ANCHOR_SERVICES);
  if (new Set(urls).size < urls.length) throw new CborError('outOfRange', 'anchors', 'a URL is named twice');
  return urls;
}

function readUrl(value: CborValue, path: string): string {
  if (typeof value === 'string' && isTsaUrl(value)) return value;
  throw new CborError(
    'outOfRange',
    path,
    'write a URL such as https://tsa.example/, with a path and without a password',
  );
}
