/** What the state keeps about the certificates of people, nodes and TSAs, from version 8 on: dates and hashes, never a certificate. */

import type { PosixSeconds } from '#base/calendar.js';
import type { EncodedCbor } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { hasFeature } from '#evidence/features.js';
import { encodedOnce } from '../audits/snapshot.js';
import { readMapOf } from '../snapshot-readers.js';

/** The newest TLS certificate of one key. */
export interface TlsCertificate {
  /** SHA-256 of the DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
  /** The salted hash of the detached body that holds the certificate. */
  readonly body: Uint8Array;
  /** The position of its issuer among the roots of the genesis. */
  readonly root: number;
  readonly notBefore: PosixSeconds;
  readonly notAfter: PosixSeconds;
  /** The end of the certificate that the holder presents. It lies before `notAfter` until the holder has fetched the newest. */
  readonly inUseUntil: PosixSeconds;
  /** False while the holder has never connected. It is then taken to have the first certificate that was uploaded. */
  readonly wasPresented: boolean;
  /** The start of the key's oldest certificate on record. */
  readonly keySince: PosixSeconds;
  readonly leaf: number;
}

/** The NTP key that one node shares with a device. */
export interface NtpKeyAge {
  readonly node: string;
  readonly keySince: PosixSeconds;
  readonly leaf: number;
}

export interface HolderCertificates {
  readonly tls: readonly TlsCertificate[];
  /** When the device's subscriber was last told that a certificate of the device or its units ends. */
  readonly notifiedAt?: PosixSeconds | undefined;
  /** From version 9 on. */
  readonly ntpKeys?: readonly NtpKeyAge[] | undefined;
}

/** By `Holder.id`. */
export type CertificatesState = Map<string, HolderCertificates>;

export function updateHolder(
  state: CertificatesState,
  id: string,
  change: Partial<HolderCertificates>,
): void {
  state.set(id, { tls: [], ...state.get(id), ...change });
}

const holderBody = encodedOnce(({ tls, notifiedAt, ntpKeys }: HolderCertificates) => ({
  tls: tls.map((certificate) => ({ ...certificate })),
  notifiedAt,
  ntpKeys: ntpKeys?.map((key) => ({ ...key })),
}));

/** Undefined while nothing is on record, as always before version 8. */
export const certificatesBody = (state: CertificatesState): Map<string, EncodedCbor> | undefined =>
  state.size === 0 ? undefined : new Map(Array.from(state, ([id, holder]) => [id, holderBody(holder)]));

export function readCertificates(reader: CborReader, version: number): CertificatesState {
  if (!hasFeature(version, 'certificateRenewal') || !reader.has('certificates')) return new Map();
  const state = readMapOf(reader, 'certificates', readHolder);
  // Fills the encoding cache now, while nobody waits for this node.
  for (const holder of state.values()) holderBody(holder);
  return state;
}

const readHolder = (reader: CborReader): HolderCertificates => ({
  tls: reader.maps('tls', (tls) => ({
    key: tls.bytes('key', { length: 32 }),
    body: tls.bytes('body', { length: 32 }),
    root: tls.uint('root'),
    notBefore: tls.int('notBefore'),
    notAfter: tls.int('notAfter'),
    inUseUntil: tls.int('inUseUntil'),
    wasPresented: tls.bool('wasPresented'),
    keySince: tls.int('keySince'),
    leaf: tls.uint('leaf'),
  })),
  notifiedAt: reader.has('notifiedAt') ? reader.int('notifiedAt') : undefined,
  ntpKeys: reader.has('ntpKeys')
    ? reader.maps('ntpKeys', (key) => ({
        node: key.text('node'),
        keySince: key.int('keySince'),
        leaf: key.uint('leaf'),
      }))
    : undefined,
});
