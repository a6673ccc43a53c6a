/** Tracks from the log who used which key: the issuing keys of nodes, and the keys of devices' time-stamping units. */

import { max } from '#base/time/arithmetic.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { membershipOrders, type MembershipOrder } from '../members/membership-orders.js';
import { decodeOrder } from '../orders.js';
import { readUnitCertificate } from '../time-stamp-token.js';
import { unitCertificatesIn, withoutIssuers } from '../moment/units.js';
import type { KeyUses } from './causes.js';
import { instantIn } from './record-fields.js';

export interface Issuer {
  readonly id: string;
  /** DER SubjectPublicKeyInfo. */
  readonly issuingKey: Uint8Array;
}

/** One list of a device that has a unit with this key. */
export interface KeyHolding {
  readonly device: string;
  /** SHA-256 of the DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
  readonly added: TaiNs;
  /** When the list was replaced; null if it still is the device's. */
  readonly removed: TaiNs | null;
}

/** A holder's use of a key or list of units, from one record until the holder's next record replaced it. */
interface Use<T> {
  readonly holder: string;
  readonly what: T;
  readonly leaf: number;
  ended: { readonly leaf: number; readonly time: TaiNs } | null;
}

/** `KeyHistory` ignores records of all other types. */
export const keyRecordTypes = ['units', 'issuerRenewed', 'membershipOrder'] as const;

/** Its fields are not declared with `#`, for the same reason as those of `DoubtsInLog`. */
export class KeyHistory {
  private readonly issuers: Use<Uint8Array>[];
  /** Here `what` is the hash by which the record names the list of units. */
  private readonly units: (Use<Uint8Array> & { readonly time: TaiNs })[] = [];
  private readonly currentUnits = new Map<string, Use<Uint8Array>>();
  /** The keys in each list of units, by the hexadecimal hash of the list. */
  private readonly unitKeys = new Map<string, readonly Uint8Array[]>();
  /** The same without the keys of issuing authorities, as SHA-256 hashes. */
  private readonly signingKeys = new Map<string, readonly Uint8Array[]>();

  /** @param first the members in the genesis */
  constructor(first: readonly Issuer[]) {
    this.issuers = first.map(({ id, issuingKey }) => ({
      holder: id,
      what: issuingKey,
      leaf: 0,
      ended: null,
    }));
  }

  /** Takes the records in the order of the log. */
  inspect(leaf: number, record: CborMap): void {
    const type = record.get('type');
    const ended = { leaf, time: instantIn(record, 'time') ?? taiNs(0n) };
    const device = record.get('device');
    const details = record.get('details');
    if (type === 'units' && typeof device === 'string') {
      const before = this.currentUnits.get(device);
      if (before !== undefined) before.ended ??= ended;
      if (!(details instanceof Uint8Array)) return;
      const use = { holder: device, what: details, leaf, time: ended.time, ended: null };
      this.units.push(use);
      this.currentUnits.set(device, use);
    }
    const issuer =
      type === 'issuerRenewed'
        ? renewedIssuerOf(record)
        : type === 'membershipOrder'
          ? addedIssuerOf(record)
          : null;
    if (issuer === null) return;
    for (const use of this.issuers) if (use.holder === issuer.id) use.ended ??= ended;
    this.issuers.push({ holder: issuer.id, what: issuer.issuingKey, leaf, ended: null });
  }

  /** The hashes of the lists of units, recorded before this leaf, whose detached bodies `learnUnits` has not been given. */
  unreadUnits(before = Infinity): readonly Uint8Array[] {
    const unread = this.units.filter(({ what, leaf }) => leaf < before && !this.unitKeys.has(hexOf(what)));
    return unread.map(({ what }) => what);
  }

  /** @param body the detached body with this hash; the caller has checked that */
  learnUnits(hash: Uint8Array, body: Uint8Array): void {
    const certificates = unitCertificatesIn(body);
    this.unitKeys.set(
      hexOf(hash),
      certificates.map(({ spki }) => spki),
    );
    this.signingKeys.set(
      hexOf(hash),
      withoutIssuers(certificates).map(({ spki }) => sha256(spki)),
    );
  }

  /** Who held which key, according to the lists before this leaf that `learnUnits` has been given. */
  holdings(before: number): readonly KeyHolding[] {
    return this.units
      .filter(({ leaf }) => leaf < before)
      .flatMap(({ holder, what, time, ended }) =>
        (this.signingKeys.get(hexOf(what)) ?? []).map((key) => ({
          device: holder,
          key,
          added: time,
          removed: ended?.time ?? null,
        })),
      );
  }

  /** The ids of all nodes that were ever members. */
  nodes(): readonly string[] {
    return this.issuers.map(({ holder }) => holder);
  }

  /** The keys of all nodes, and of the units whose lists `learnUnits` has been given. */
  keys(): readonly Uint8Array[] {
    return [...this.issuers.map(({ what }) => what), ...[...this.unitKeys.values()].flat()];
  }

  /** How the key had been used before this leaf. */
  usesOf(spki: Uint8Array, before = Infinity): KeyUses {
    const isSameKey = (key: Uint8Array): boolean => equalBytes(key, spki);
    const issuers = this.issuers.filter(({ what, leaf }) => leaf < before && isSameKey(what));
    const units = this.units.filter(
      ({ what, leaf }) => leaf < before && this.unitKeys.get(hexOf(what))?.some(isSameKey) === true,
    );
    const ends = [...issuers, ...units].map(({ ended }) =>
      ended !== null && ended.leaf < before ? ended.time : null,
    );
    const known = ends.filter((end) => end !== null);
    return {
      units: [...new Set(units.map(({ holder }) => holder))].sort(),
      node: issuers.at(-1)?.holder ?? null,
      retired: known.length === 0 || known.length < ends.length ? null : known.reduce(max),
    };
  }
}

function renewedIssuerOf(record: CborMap): Issuer | null {
  const id = record.get('renewed');
  const certificate = record.get('certificate');
  const issuingKey = certificate instanceof Uint8Array ? readUnitCertificate(certificate)?.spki : undefined;
  return typeof id === 'string' && issuingKey !== undefined ? { id, issuingKey } : null;
}

function addedIssuerOf(record: CborMap): Issuer | null {
  const statement = record.get('statement');
  if (!(statement instanceof Uint8Array)) return null;
  const order = orNull(() => decodeOrder<MembershipOrder>(statement, Object.values(membershipOrders)).order);
  return order !== null && 'member' in order ? order.member : null;
}
