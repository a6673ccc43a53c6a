/** Gives an OCSP response other dates, because OpenSSL dates each one by this machine's clock. */

import { bytesOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { encode, Tag } from '#base/der.js';
import { signedWith, withFields, type Path } from '../answers/adding-up/der-fields.js';
import type { Holder } from './openssl-ca.js';

const RESPONSE_DATA: Path = [1, 0, 1, 0, 0];

const generalizedTime = (at: PosixSeconds): Uint8Array =>
  encode(Tag.generalizedTime, bytesOf(new Date(1000 * at).toISOString().replaceAll(/[-:T]|\.000/g, '')));

interface Dates {
  readonly from: PosixSeconds;
  readonly until: PosixSeconds;
  /** By default `from`. */
  readonly producedAt?: PosixSeconds;
}

export function redated(
  response: Uint8Array,
  signer: Holder,
  { from, until, producedAt = from }: Dates,
): Uint8Array {
  const produced = withFields(response, [...RESPONSE_DATA, 1], generalizedTime(producedAt));
  const begun = withFields(produced, [...RESPONSE_DATA, 2, 0, 2], generalizedTime(from));
  return signedWith(withFields(begun, [...RESPONSE_DATA, 2, 0, 3, 0], generalizedTime(until)), signer.key);
}
