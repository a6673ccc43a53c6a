/**
 * The tree of doubt lists. Leaf 0 lists the doubts that concern everybody, and each registered device has a leaf with its own doubts, also
 * if it has none. A record of the log holds the root, so a list cannot be shortened or left out. Each list has a salt that only its reader
 * gets, so the hashes in a proof say nothing about other devices, not even whether their lists have changed.
 */

import { bytesOf, concat } from '#base/bytes.js';
import { encode, type CborLimits } from '#base/cbor.js';
import { asText, decodeMap } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { integerOf, recordOf } from '../log/audit-records.js';
import { HASH_BYTES, leafHash, nodeHash } from '../log/merkle.js';
import type { ProvenLeaf } from '../log/receipt.js';
import { closingIn, type Closing } from './closing.js';
import { doubtBody, isWithdrawn, readDoubt, type Doubt } from './doubt.js';

/** The limit per cluster, including withdrawn doubts. `countOf` in ./caps.ts says how they count. */
export const MAX_DOUBTS = 16_384;
const SALT_BYTES = 16;
/** The doubts take about 3 MB. The rest is for the ids of the devices that inherit them. */
const LIMITS: CborLimits = { maxBytes: 1 << 26, maxDepth: 6 };

/** The input from which the tree is built. It names all devices, so it is a detached body that only staff can read. */
export interface DoubtLists {
  /** 16 secret bytes, new for each tree. */
  readonly seed: Uint8Array;
  /** Ids of the registered devices, sorted. */
  readonly devices: readonly string[];
  readonly doubts: readonly Doubt[];
  /** From state machine version 8 on, the lists hold the entries of `backdatingGuardOf`. */
  readonly guarded?: boolean | undefined;
  /** From version 9 on, the result of `listedProposals`. */
  readonly proposed?: readonly Doubt[] | undefined;
}

export const encodeDoubtLists = ({ seed, devices, doubts, guarded, proposed = [] }: DoubtLists): Uint8Array =>
  encode({
    v: 1,
    seed,
    devices,
    doubts: withAutomaticMarkers(doubts).map(doubtBody),
    guarded,
    proposed: proposed.length === 0 ? undefined : withAutomaticMarkers(proposed).map(doubtBody),
  });

/** @throws CborError */
export const decodeDoubtLists = (bytes: Uint8Array): DoubtLists =>
  decodeMap(
    bytes,
    'doubtLists',
    (reader) => {
      reader.version(1);
      const doubtsIn = (key: string) => withoutAutomaticMarkers(reader.maps(key, readDoubt, 2 * MAX_DOUBTS));
      return {
        seed: reader.bytes('seed', { length: SALT_BYTES }),
        devices: reader.array('devices', (value, path) => asText(value, { min: 1, max: 64 }, path), 1 << 16),
        doubts: doubtsIn('doubts'),
        guarded: reader.optionalBool('guarded'),
        ...(reader.has('proposed') && { proposed: doubtsIn('proposed') }),
      };
    },
    LIMITS,
  );

/** 2000-01-01T00:00:00Z, which is before any audit. */
const BEFORE_ALL_AUDITS = taiNs(946_684_832_000_000_000n);

/**
 * Older verifiers doubt the tokens of a stolen unit only from `since` on, although the thief chooses their dates. A second entry without a
 * beginning makes them doubt all of these tokens. Its period is over before any audit, so it applies to nothing else.
 */
const backdatingGuardOf = (doubt: Doubt): readonly Doubt[] =>
  doubt.cause === 'unitKey' && doubt.since !== null && !isWithdrawn(doubt)
    ? [{ ...doubt, since: null, until: BEFORE_ALL_AUDITS, amendment: null }]
    : [];

const withoutGuards = (doubts: readonly Doubt[]): readonly Doubt[] =>
  doubts.filter(
    ({ id, since, until }, i) => since !== null || until !== BEFORE_ALL_AUDITS || id !== doubts[i - 1]?.id,
  );

/** Follows the entry of an automatic doubt. It ends like a guard, so older verifiers drop it, or take it for a doubt about no audit. */
const automaticMarkerOf = (doubt: Doubt): Doubt => ({
  ...doubt,
  since: BEFORE_ALL_AUDITS,
  until: BEFORE_ALL_AUDITS,
  amendment: null,
});

const withAutomaticMarkers = (doubts: readonly Doubt[]): readonly Doubt[] =>
  doubts.flatMap((doubt) => (doubt.automatic === true ? [doubt, automaticMarkerOf(doubt)] : [doubt]));

const withoutAutomaticMarkers = (entries: readonly Doubt[]): readonly Doubt[] =>
  foldMarkers(entries, BEFORE_ALL_AUDITS, { automatic: true });

const MARKER_TIME = taiNs(1n);

/**
 * Follows the entry of a proposal. Older verifiers refuse a list with an unknown key, but they take the proposal for a doubt in force, and
 * its marker for one that applies to nothing.
 */
const proposalMarkerOf = (doubt: Doubt): Doubt => ({ ...doubt, since: MARKER_TIME, until: MARKER_TIME });

const withoutMarkers = (entries: readonly Doubt[]): readonly Doubt[] =>
  withoutAutomaticMarkers(foldMarkers(entries, MARKER_TIME, { proposed: true }));

/** A *marker* repeats the entry before it, with a period that is one `instant`. Drops those markers, and gives their entries the `flag`. */
function foldMarkers(entries: readonly Doubt[], instant: TaiNs, flag: Partial<Doubt>): readonly Doubt[] {
  const isMarkerOf = (doubt: Doubt | undefined, next: Doubt | undefined): boolean =>
    next?.since === instant && next.until === instant && next.id === doubt?.id;
  return entries.flatMap((doubt, i): Doubt[] => {
    if (isMarkerOf(entries[i - 1], doubt)) return [];
    return [isMarkerOf(doubt, entries[i + 1]) ? { ...doubt, ...flag } : doubt];
  });
}

/** One leaf of the tree. */
export interface DoubtList {
  /** Null in the list that concerns everybody. */
  readonly device: string | null;
  readonly doubts: readonly Doubt[];
}

/** @throws CborError */
export const decodeDoubtList = (bytes: Uint8Array): DoubtList =>
  decodeMap(
    bytes,
    'doubtList',
    (reader) => {
      reader.bytes('salt', { length: SALT_BYTES });
      return {
        device: reader.optionalText('device', { min: 1, max: 64 }) ?? null,
        doubts: withoutMarkers(withoutGuards(reader.maps('doubts', readDoubt, 2 * MAX_DOUBTS))),
      };
    },
    LIMITS,
  );

/** The RFC 6962 tree over the lists. Building it takes three hashes for each device. */
export class DoubtTree {
  readonly #leaves: readonly Uint8Array[];
  /** The hashes of the leaves first, the root last. */
  readonly #levels: (readonly Uint8Array[])[] = [];
  readonly #devices: readonly string[];

  constructor({ seed, devices, doubts, guarded = false, proposed = [] }: DoubtLists) {
    const own = new Map<string | null, Doubt[]>([null, ...devices].map((device) => [device, []]));
    // An older program rebuilds the same tree, because it takes the automatic markers in the body for further doubts and proposals.
    const proposals = withAutomaticMarkers(proposed).flatMap((one) => [one, proposalMarkerOf(one)]);
    for (const doubt of [...withAutomaticMarkers(doubts), ...proposals]) {
      if (doubt.devices.length === 0) own.get(null)?.push(doubt);
      // A key may have served devices of several subscribers, who must not learn of each other.
      for (const device of doubt.devices) own.get(device)?.push({ ...doubt, devices: [device] });
    }
    this.#devices = devices;
    this.#leaves = Array.from(own, ([device, list]) =>
      encode({
        salt: sha256(concat([seed, bytesOf(device ?? '')])).slice(0, SALT_BYTES),
        device: device ?? undefined,
        doubts: (guarded ? list.flatMap((doubt) => [doubt, ...backdatingGuardOf(doubt)]) : list).map(
          doubtBody,
        ),
      }),
    );
    for (let level = this.#leaves.map(leafHash); ; level = parentsOf(level)) {
      this.#levels.push(level);
      if (level.length === 1) break;
    }
  }

  get size(): number {
    return this.#leaves.length;
  }

  get root(): Uint8Array {
    return this.#levels.at(-1)?.[0] as Uint8Array;
  }

  /** The list that concerns everybody, with its proof. */
  common(): ProvenLeaf {
    return this.#proven(0);
  }

  /** Null if the device was not registered when the tree was made. */
  of(device: string): ProvenLeaf | null {
    const position = this.#devices.indexOf(device);
    return position < 0 ? null : this.#proven(position + 1);
  }

  #proven(index: number): ProvenLeaf {
    const path = this.#levels.flatMap((level, height) => level[(index >> height) ^ 1] ?? []);
    return { leaf: this.#leaves[index] as Uint8Array, index, path };
  }
}

/** A last node without a sibling moves up unchanged, which gives the tree of RFC 6962 §2.1. */
export function parentsOf(level: readonly Uint8Array[]): Uint8Array[] {
  const parents: Uint8Array[] = [];
  for (let i = 0; i < level.length; i += 2) {
    const [left, right] = [level[i] as Uint8Array, level[i + 1]];
    parents.push(right === undefined ? left : nodeHash(left, right));
  }
  return parents;
}

/** A record of type `doubtRoot`. */
export interface DoubtRootRecord {
  /** Cluster time at which these were all the doubts. */
  readonly time: TaiNs;
  readonly root: Uint8Array;
  readonly size: number;
  /** False while the log may hold causes of doubt that are not in the lists. */
  readonly complete: boolean;
  /** The lists are incomplete because the review of a recovery is not confirmed. */
  readonly awaitsReview: boolean;
  /** SHA-256(salt ‖ body) of the `DoubtLists`. */
  readonly lists: Uint8Array;
  /** Present in a final root. */
  readonly closed?: Closing;
}

/** Null for any other record. Never throws. */
export function readDoubtRootRecord(leaf: Uint8Array): DoubtRootRecord | null {
  const record = recordOf(leaf, 'doubtRoot');
  if (record === null) return null;
  const [root, size, complete, lists] = ['root', 'size', 'complete', 'lists'].map((key) => record.get(key));
  const time = integerOf(record.get('time'));
  if (time === null || typeof size !== 'number' || typeof complete !== 'boolean') return null;
  const awaitsReview = record.get('awaitsReview') === true;
  const closed = closingIn(record.get('closed'));
  return isHash(root) && isHash(lists)
    ? { time: taiNs(time), root, size, complete, awaitsReview, lists, ...(closed && { closed }) }
    : null;
}

const isHash = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array && value.length === HASH_BYTES;
