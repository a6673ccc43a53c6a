/**
 * A doubt is a later discovery that makes the evidence of a certain period unreliable. `doubtsAbout` is the only place that decides whether
 * a certificate or a moment is in doubt (docs/reference/formats.md, "Doubts").
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { asText, type CborReader } from '#base/cbor-reader.js';
import { taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';

/** The names are stored in records and files, so none is renamed or reused. Stops and entries of the register cause no doubt. */
export const storedCauses = [
  /** The key with which a device signs its clock readings was reported as compromised. */
  'deviceKey',
  /** The key of a time-stamping unit was reported as compromised. */
  'unitKey',
  /** The key with which a node signs certificates was reported as compromised. */
  'nodeKey',
  /** The clock of a node was faulty, as the node itself, a common view or people found. */
  'clockFault',
  /** The cluster was recovered, and whatever it recorded after the last surviving record is lost. */
  'recovery',
] as const;
type StoredCause = (typeof storedCauses)[number];

/** `wrongTime`: an audit by token or a probe proved that a TSA's clock was wrong. The period holds the times that this clock wrote. */
export type DoubtCause = StoredCause | 'wrongTime';

/**
 * `wrongTime` is stored as `unitKey` without a key. Older verifiers then doubt the moments of its period and accept the others, whereas a
 * new name would make them refuse the whole file.
 */
export const storedCauseOf = ({ cause }: Pick<Doubt, 'cause'>): StoredCause =>
  cause === 'wrongTime' ? 'unitKey' : cause;

export const fromStored = (doubt: Doubt): Doubt =>
  doubt.cause === 'unitKey' && doubt.key === null && doubt.devices.length > 0
    ? { ...doubt, cause: 'wrongTime' }
    : doubt;

/** Both ends belong to the period. */
export interface DoubtPeriod {
  /** Null if the start is unknown; the period then has no lower bound. */
  readonly since: TaiNs | null;
  /** 2^62 while a clock that was seen wrong has not been shown right; the period then has no upper bound. */
  readonly until: TaiNs;
}

/** The `until` of a period without an end. Older verifiers take it for a date in 2116, which gives the same answers. */
export const OPEN_END = taiNs(1n << 62n);

export const isOpenEnded = ({ until }: Pick<DoubtPeriod, 'until'>): boolean => until >= OPEN_END;

/** The end of a period as people are shown it; null if it has none. */
export const endOfPeriod = (period: DoubtPeriod): TaiNs | null => (isOpenEnded(period) ? null : period.until);

/** The last order that changed a doubt. */
export interface Amendment {
  readonly kind: 'corrected' | 'withdrawn';
  readonly time: TaiNs;
  /** Leaf index of the order's record, which holds its reason and signatures. */
  readonly leaf: number;
  /** The period as it was first reported. */
  readonly original: DoubtPeriod;
}

/** What audits or probes have shown about a wrong clock. */
export interface MeasuredError {
  /** The bounds of the time that it wrote minus the true time, in ns. */
  readonly low: bigint;
  readonly high: bigint;
  /** The true times at which it was first and last seen wrong, in TAI ns. */
  readonly firstFailure: bigint;
  readonly lastFailure: bigint;
}

/** A period whose certificates or tokens may be wrong, with the cause and whom it concerns. */
export interface Doubt extends DoubtPeriod {
  /** Leaf index of the record that caused it. Orders name a doubt by this number. */
  readonly id: number;
  readonly cause: DoubtCause;
  /** The devices that held the stolen key or a key of the wrong clock, sorted. Empty for the other causes, which concern every device. */
  readonly devices: readonly string[];
  /** For `nodeKey` and `clockFault`, the node whose certificates are in doubt. */
  readonly node: string | null;
  /** SHA-256 of the DER SubjectPublicKeyInfo of a compromised key. */
  readonly key: Uint8Array | null;
  /** Cluster time of the report. */
  readonly reported: TaiNs;
  /** Null unless an order has corrected or withdrawn the doubt. */
  readonly amendment: Amendment | null;
  /** Present while the doubt awaits people's decision. It applies meanwhile, and may have the id of a doubt in force. */
  readonly proposed?: true;
  /** From state machine version 11 on, present in a doubts file if audits or a device's reports found the wrong clock, and not people. */
  readonly automatic?: true;
  /** The device whose clock was found wrong, if `devices` has others. No doubts file holds this field or the next two. */
  readonly source?: string | undefined;
  /** SHA-256 of the key whose token proved the clock wrong, if a token did. */
  readonly unit?: Uint8Array | undefined;
  readonly measured?: MeasuredError | undefined;
}

/** The device whose clock a `wrongTime` doubt is about. */
export const sourceOf = ({ source, devices }: Doubt): string => source ?? devices.join();

/** The `unit` of a `wrongTime` record. Zeros stand for a signer that is not registered. */
export function provingKeyIn(record: CborMap): Uint8Array | undefined {
  const unit = record.get('unit');
  return unit instanceof Uint8Array && unit.some((byte) => byte !== 0) ? unit : undefined;
}

/** A certificate, a moment, or a moment with the certificates on which its answer rests. */
export interface DoubtQuery {
  readonly device: string;
  /** For each certificate, the node that signed it, the time of its measurement, and whether the audit was by token. */
  readonly certificates: readonly {
    readonly node: string;
    readonly measured: TaiInterval;
    readonly byToken?: boolean;
    /** For an audit by token: SHA-256 of the key that signed its tokens. Without it, any stolen unit of the device may have. */
    readonly unitKey?: Uint8Array | undefined;
  }[];
  readonly moment?: TaiInterval | undefined;
  /** If the moment is that of a time-stamp token: SHA-256 of the DER SubjectPublicKeyInfo that signed it. */
  readonly tokenKey?: Uint8Array | undefined;
  /** Two sites have confirmed the time of that token, so automatic doubts about the TSA's clock do not apply to it. */
  readonly isConfirmed?: boolean | undefined;
}

/** The doubts that are in force for a certificate or a moment. It is in doubt unless the result is empty. */
export const doubtsAbout = (doubts: readonly Doubt[], query: DoubtQuery): readonly Doubt[] =>
  doubts.filter((doubt) => !isWithdrawn(doubt) && applies(doubt, query));

/** The doubts that applied as they were first reported, and that an order has since withdrawn or moved away. Show them to the reader. */
export const liftedDoubtsAbout = (doubts: readonly Doubt[], query: DoubtQuery): readonly Doubt[] =>
  doubts.filter(
    (doubt) =>
      doubt.amendment !== null &&
      applies({ ...doubt, ...doubt.amendment.original }, query) &&
      doubtsAbout([doubt], query).length === 0,
  );

/**
 * The doubts that void a list of tokens. A *list* is a record of token hashes that a device signed with its own key, and a thief of that key
 * can list whatever he likes. Its time is that of its record, which he cannot choose.
 *
 * Invariant: no list counts that was recorded while its signer's key was in doubt. Earlier lists stand.
 *
 *   lists recorded    ── a ──── b ──── c ──── d ──
 *   key in doubt                    [since      report]     a and b count
 *
 * @param list `key` is SHA-256 of the DER SubjectPublicKeyInfo that signed it
 */
export const doubtsAboutList = (
  doubts: readonly Doubt[],
  { device, key, time }: { readonly device: string; readonly key: Uint8Array; readonly time: bigint },
): readonly Doubt[] =>
  doubts.filter(
    (doubt) =>
      !isWithdrawn(doubt) &&
      concernsDevice(doubt, device) &&
      isAboutKey(doubt, key) &&
      overlaps(doubt, { earliest: taiNs(time), latest: taiNs(time) }),
  );

export const isWithdrawn = ({ amendment }: Doubt): boolean => amendment?.kind === 'withdrawn';

/** Whether it applies to tokens that are yet to be made. */
export const isLasting = (doubt: Doubt): boolean => isOpenEnded(doubt) && !isWithdrawn(doubt);

/** A correction that keeps the period confirms the doubt. */
export const amendmentKindOf = ({
  amendment,
  since,
  until,
}: Doubt): Amendment['kind'] | 'confirmed' | undefined =>
  amendment?.kind === 'corrected' && amendment.original.since === since && amendment.original.until === until
    ? 'confirmed'
    : amendment?.kind;

/** Whether a doubt can apply to evidence of this device. */
export const concernsDevice = ({ devices }: Doubt, device: string): boolean =>
  devices.length === 0 || devices.includes(device);

function applies(doubt: Doubt, { device, certificates, moment, tokenKey, isConfirmed }: DoubtQuery): boolean {
  if (!concernsDevice(doubt, device)) return false;
  const hasCertificate = certificates.some(
    ({ node, measured }) => (doubt.node === null || doubt.node === node) && overlaps(doubt, measured),
  );
  const hasMoment = moment !== undefined && overlaps(doubt, moment);
  switch (doubt.cause) {
    case 'deviceKey':
    case 'nodeKey':
    case 'clockFault':
      return hasCertificate;
    case 'unitKey': {
      const isOfAudit = certificates.some(
        ({ byToken, unitKey, measured }) =>
          byToken === true &&
          (unitKey === undefined || isAboutKey(doubt, unitKey)) &&
          overlaps(doubt, measured),
      );
      // A thief chooses `genTime`, so the period does not matter for the tokens of the stolen key (RFC 3161 §4).
      return isOfAudit || (tokenKey === undefined ? hasMoment : isAboutKey(doubt, tokenKey));
    }
    case 'wrongTime':
      return hasMoment && !(isConfirmed === true && doubt.automatic === true);
    case 'recovery':
      return hasCertificate || hasMoment;
  }
}

/** @param key SHA-256 of a DER SubjectPublicKeyInfo */
export const isAboutKey = (doubt: Doubt, key: Uint8Array): boolean =>
  doubt.key !== null && equalBytes(doubt.key, key);

const overlaps = ({ since, until }: DoubtPeriod, time: TaiInterval): boolean =>
  (since === null || since <= time.latest) && time.earliest <= until;

export const intersects = (a: DoubtPeriod, b: DoubtPeriod): boolean =>
  overlaps(a, { earliest: b.since ?? taiNs(0n), latest: b.until });

export const covers = (outer: DoubtPeriod, inner: DoubtPeriod): boolean =>
  outer.until >= inner.until &&
  (outer.since === null || (inner.since !== null && outer.since <= inner.since));

/** The shortest period that covers both. */
export const spanning = (a: DoubtPeriod, b: DoubtPeriod): DoubtPeriod => ({
  since: a.since === null || b.since === null ? null : a.since < b.since ? a.since : b.since,
  until: a.until > b.until ? a.until : b.until,
});

// ---- as CBOR: the same in the state, in orders and in the doubts file -----------------------------------------------

/** Bounds what a reader accepts. A cluster has at most 4,096 devices, and a key may serve all of them. */
const MAX_DEVICES_OF_DOUBT = 1 << 16;

const periodBody = ({ since, until }: DoubtPeriod) => ({ since: since ?? undefined, until });

export const doubtBody = (doubt: Doubt) => ({
  id: doubt.id,
  cause: storedCauseOf(doubt),
  devices: doubt.devices.length === 0 ? undefined : doubt.devices,
  node: doubt.node ?? undefined,
  key: doubt.key ?? undefined,
  ...periodBody(doubt),
  reported: doubt.reported,
  amendment:
    doubt.amendment === null
      ? undefined
      : { ...doubt.amendment, original: periodBody(doubt.amendment.original) },
});

const readPeriod = (reader: CborReader): DoubtPeriod => ({
  since: reader.has('since') ? taiNs(reader.int64('since')) : null,
  until: taiNs(reader.int64('until')),
});

/** An unknown cause or key is an error: a verifier that skipped it could say yes to what is in doubt. @throws CborError */
export const readDoubt = (reader: CborReader): Doubt =>
  fromStored({
    id: reader.uint('id'),
    cause: reader.oneOf('cause', storedCauses),
    devices: reader.has('devices')
      ? reader.array(
          'devices',
          (value, path) => asText(value, { min: 1, max: 64 }, path),
          MAX_DEVICES_OF_DOUBT,
        )
      : [],
    node: reader.optionalText('node', { min: 1, max: 64 }) ?? null,
    key: reader.optionalBytes('key', { length: 32 }) ?? null,
    ...readPeriod(reader),
    reported: taiNs(reader.int64('reported')),
    amendment:
      reader.optionalMap('amendment', (amendment) => ({
        kind: amendment.oneOf('kind', ['corrected', 'withdrawn']),
        time: taiNs(amendment.int64('time')),
        leaf: amendment.uint('leaf'),
        original: amendment.map('original', readPeriod),
      })) ?? null,
  });
