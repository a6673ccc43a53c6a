/**
 * Derives doubts from records. The state machine applies `doubtsAfter` to its own records, and readers of the log apply it to the same
 * records, so both arrive at the same doubts. The result for a released version is therefore frozen: see ./earlier-versions.
 */

import type { CborMap, CborValue } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '../features.js';
import { afterClockTransition } from './clock-faults.js';
import { provingKeyIn, type Amendment, type Doubt, type DoubtPeriod } from './doubt.js';
import { afterEarlierCause } from './earlier-versions/causes.js';
import { afterDoubtsEntered } from './earlier-versions/entered-doubts.js';
import { holdersAfter, holdersOf, withHeirs, type KeyHolder } from './key-holders.js';
import { changeDoubts, headOf, NO_DOUBTS, withDoubts, type Head, type KnownDoubts } from './known-doubts.js';
import { measuredErrorIn } from './measured-error.js';
import type { Proposal } from './proposals.js';
import { instantIn, later, listOf, mapIn } from './record-fields.js';
import { afterWrongTime, proposedUnlessKnown } from './wrong-times.js';

/** Uses of a key that the state cannot determine: it knows units only by a hash, and forgets replaced issuing keys. */
export interface KeyUses {
  /** The devices that ever had a time-stamping unit with this key, sorted. */
  readonly units: readonly string[];
  /** The node whose issuing key it is or was. */
  readonly node: string | null;
  /** When the last of these uses ended; null if the key is still in use. */
  readonly retired: TaiNs | null;
  /** The signer of the report could not read all of the log, so there may be further uses. */
  readonly partial?: true | undefined;
}

/**
 * The doubts after one more record. Returns `known` itself if the record changes nothing. Never throws.
 * @param version of the state machine that wrote the record
 */
export function doubtsAfter(
  known: KnownDoubts,
  leaf: number,
  record: CborMap,
  version: number = firstVersionWith.doubts,
): KnownDoubts {
  if (!hasFeature(version, 'keyDoubts'))
    return afterEarlierCause(known, leaf, record, version, () => afterCause(known, leaf, record));
  if (record.get('type') === 'heldKeys') return afterHeldKeys(known, record);
  return withAllHeirs(known, withFinding(afterCause(known, leaf, record), leaf, record));
}

function afterCause(known: KnownDoubts, leaf: number, record: CborMap): KnownDoubts {
  const head = headOf(leaf, record);
  const time = head.reported;
  switch (record.get('type')) {
    case 'credential':
      return afterCredential(known, leaf, record, head);
    case 'keyCompromised': {
      const next = withDoubts(known, leaf, doubtsOfKey(leaf, record, usesIn(record)));
      return record.get('unattributed') === true ? { ...next, unknownUntil: leaf } : next;
    }
    case 'clockTransition':
      return afterClockTransition(known, record, head);
    case 'wrongTime':
    case 'tokenFault':
      return afterWrongTime(known, record, head);
    case 'wrongReference':
      return proposedUnlessKnown(known, leaf, addedDoubtOf(record, head));
    case 'recovery': {
      const until = later(time, instantIn(record, 'at') ?? time);
      const next = withDoubts(known, leaf, [
        { ...head, cause: 'recovery', since: time, until, reported: until },
      ]);
      return { ...next, awaitsReview: true };
    }
    case 'holdRelease':
      return known.awaitsReview === true ? { ...known, awaitsReview: undefined } : known;
    case 'doubtAdded':
      return withDoubts(known, leaf, [addedDoubtOf(record, head)]);
    case 'doubtCorrected': {
      const ends = mapIn(record, 'claimed') ?? record;
      const period = { since: instantIn(ends, 'since'), until: instantIn(ends, 'until') ?? time };
      return amendDoubt(known, record.get('doubt'), { kind: 'corrected', time, leaf }, period);
    }
    case 'doubtWithdrawn':
      return amendDoubt(known, record.get('doubt'), { kind: 'withdrawn', time, leaf }, null);
    case 'doubtsEntered':
      return afterDoubtsEntered(known, record, head);
    default:
      return known;
  }
}

// ---- keys ----------------------------------------------------------------------------------------------------------

/** The period ends with the report, because the key is refused from then on. A later start is clamped to the report. */
function keyPeriod(record: CborMap, reported: TaiNs): DoubtPeriod {
  const since = instantIn(record, 'since');
  return { since: since === null || since < reported ? since : reported, until: reported };
}

function afterCredential(known: KnownDoubts, leaf: number, record: CborMap, head: Head): KnownDoubts {
  const [device, spki, first] = [record.get('device'), record.get('spki'), record.get('extends')];
  if (record.get('change') !== 'compromised' || typeof device !== 'string' || !(spki instanceof Uint8Array))
    return known;
  // Each further device with the same key has a record that names the first.
  const id = typeof first === 'number' ? first : leaf;
  const period = keyPeriod(record, head.reported);
  return withDoubts(known, leaf, [
    { ...head, ...period, id, cause: 'deviceKey', devices: [device], key: sha256(spki) },
  ]);
}

/** The doubts that a `keyCompromised` record causes. Those about devices' own keys come from their `credential` records. */
export function doubtsOfKey(leaf: number, record: CborMap, uses: KeyUses | null): readonly Doubt[] {
  const [spki, holder, reported] = [record.get('spki'), record.get('holder'), instantIn(record, 'time')];
  if (!(spki instanceof Uint8Array) || reported === null) return [];
  const { since } = keyPeriod(record, reported);
  const signs = record.get('issuing') === true && typeof holder === 'string';
  const retired = signs ? null : (uses?.retired ?? null);
  const until = retired !== null && retired < reported ? retired : reported;
  const common = { id: leaf, key: sha256(spki), since, reported, amendment: null };
  const [node, units] = [signs ? holder : (uses?.node ?? null), uses?.units ?? []];
  const doubts: Doubt[] = [];
  // An issuing key that was stolen after it had been replaced cannot bring a certificate into the log.
  if (node !== null && (since === null || since <= until))
    doubts.push({ ...common, cause: 'nodeKey', devices: [], node, until });
  if (units.length > 0)
    doubts.push({
      ...common,
      cause: 'unitKey',
      devices: units,
      node: null,
      until: later(until, since ?? until),
    });
  return doubts;
}

function usesIn(record: CborMap): KeyUses | null {
  const uses = mapIn(record, 'uses');
  if (uses === null) return null;
  const [units, node] = [uses.get('units'), uses.get('node')];
  return {
    units: [...new Set(listOf(units).filter((device) => typeof device === 'string'))].sort(),
    node: typeof node === 'string' ? node : null,
    retired: instantIn(uses, 'retired'),
  };
}

// ---- following the key (./key-holders.ts) --------------------------------------------------------------------------

/** Keeps with a doubt what its record says about the key and the error. */
function withFinding(known: KnownDoubts, leaf: number, record: CborMap): KnownDoubts {
  const [id, measured, unit] = [record.get('doubt') ?? leaf, measuredErrorIn(record), provingKeyIn(record)];
  if (measured === undefined) return known;
  // An overflow stands for many findings.
  return changeDoubts(known, (doubt) =>
    doubt.id === id && doubt.kind !== 'overflow' ? { ...doubt, measured, ...(unit && { unit }) } : doubt,
  );
}

/** Gives their heirs to the doubts that have changed since `before`; to all doubts if the holders have changed. */
function withAllHeirs(before: KnownDoubts, known: KnownDoubts): KnownDoubts {
  if (known === before) return known;
  const { doubts, proposed = [] } = before.holders === known.holders ? before : NO_DOUBTS;
  const unchanged = new Set([...doubts, ...proposed]);
  return changeDoubts(known, (doubt) =>
    unchanged.has(doubt) ? doubt : withHeirs(doubt, known.holders ?? []),
  );
}

/** The raise to version 10 makes such a record for each of thousands of devices, so only the holders of its keys are searched for heirs. */
function afterHeldKeys(known: KnownDoubts, record: CborMap): KnownDoubts {
  const next = { ...known, holders: holdersAfter(known.holders ?? [], record) };
  let related: readonly KeyHolder[] | undefined;
  return changeDoubts(next, (doubt) =>
    doubt.cause === 'wrongTime'
      ? withHeirs(doubt, (related ??= holdersOf(next.holders, next.holders.at(-1)?.keys ?? [])))
      : doubt,
  );
}

// ---- orders about doubts -------------------------------------------------------------------------------------------

function addedDoubtOf(record: CborMap, head: Head): Doubt {
  const [device, node] = [record.get('device'), record.get('faulty')];
  const period = { since: instantIn(record, 'since'), until: instantIn(record, 'until') ?? head.reported };
  return typeof device === 'string'
    ? { ...head, ...period, cause: 'wrongTime', devices: [device] }
    : { ...head, ...period, cause: 'clockFault', node: typeof node === 'string' ? node : null };
}

/** An order about a proposed doubt decides it: the doubt enters the lists, corrected or withdrawn. */
function amendDoubt(
  known: KnownDoubts,
  id: CborValue | undefined,
  amendment: Omit<Amendment, 'original'>,
  period: DoubtPeriod | null,
): KnownDoubts {
  const amend = ({ kind: _kind, ...doubt }: Proposal): Doubt => {
    const original = doubt.amendment?.original ?? { since: doubt.since, until: doubt.until };
    return { ...doubt, ...period, amendment: { ...amendment, original } };
  };
  const next = withDoubts(known, amendment.leaf, known.proposed?.filter((doubt) => doubt.id === id) ?? []);
  return {
    ...next,
    doubts: next.doubts.map((doubt) => (doubt.id === id ? amend(doubt) : doubt)),
    ...(known.proposed && { proposed: known.proposed.filter((doubt) => doubt.id !== id) }),
  };
}
