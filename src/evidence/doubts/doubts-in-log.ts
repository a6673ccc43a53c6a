/**
 * Derives the doubts from the records of a log of any state machine version. From version 7 on, the replicated state keeps the doubts, and
 * `DoubtsInLog.recorded` lists the same doubts. Records of earlier versions cause doubts too, but the state lacks those doubts until people
 * add them by an order.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { hasFeature, introducesFeature } from '../features.js';
import { decodeRecoveryOrder } from '../members/recovery.js';
import { doubtsAfter, doubtsOfKey } from './causes.js';
import { isSameDoubt, NO_DOUBTS, withDoubts, type KnownDoubts } from './known-doubts.js';
import type { Doubt } from './doubt.js';
import { KeyHistory, keyRecordTypes, type Issuer } from './key-history.js';
import { listedDoubts } from './proposals.js';
import { instantIn } from './record-fields.js';

/** `DoubtsInLog` ignores all other types, so a reader with an index need fetch only these. */
export const doubtRecordTypes = [
  'genesis',
  'versionRaised',
  'credential',
  'keyCompromised',
  ...keyRecordTypes,
  'clockTransition',
  'recovery',
  'holdRelease',
  'heldKeys',
  'wrongTime',
  'tokenFault',
  'wrongReference',
  'doubtAdded',
  'doubtCorrected',
  'doubtWithdrawn',
  'doubtsEntered',
] as const;

const isRead = new Set<unknown>(doubtRecordTypes);

/** Its fields are not declared with `#`, so that `audit verify --state` can save them (src/operations/auditor/checks/check-state.ts). */
export class DoubtsInLog {
  /** Pass it the bodies that `unreadUnits` lists. Otherwise only those doubts about units are found that the state has. */
  readonly keys: KeyHistory;
  /** Of the state machine, at the last record. */
  version = 0;
  private hasUnreviewedRecovery = false;
  private inState = NO_DOUBTS;
  /** Doubts from records before version 7, except for `keyCompromised` records. */
  private earlier = NO_DOUBTS;
  /** All `keyCompromised` records. What they cause depends on detached bodies, which may be given last. */
  private readonly reports: (readonly [leaf: number, record: CborMap])[] = [];
  /** Ids of recoveries before version 7 after which cluster time has not moved yet. */
  private undated: readonly number[] = [];

  /** @param first the members in the genesis; without them, their retired issuing keys are not recognised */
  constructor(first: readonly Issuer[] = []) {
    this.keys = new KeyHistory(first);
  }

  /** Takes the records in the order of the log. Never throws. */
  inspect(leaf: number, record: CborMap): void {
    const type = record.get('type');
    if (!isRead.has(type)) return;
    this.keys.inspect(leaf, record);
    this.#dateRecoveries(instantIn(record, 'time') ?? taiNs(0n));
    if (type === 'keyCompromised') this.reports.push([leaf, record]);
    if (type === 'genesis' || type === 'versionRaised') this.#takeVersion(leaf, record);
    else if (hasFeature(this.version, 'doubts')) {
      if (type === 'recovery' || type === 'holdRelease') this.hasUnreviewedRecovery = type === 'recovery';
      this.inState = doubtsAfter(this.inState, leaf, record, this.version);
    } else if (type === 'keyCompromised') this.#dateDeviceKey(record);
    else if (type === 'recovery') this.#takeRecovery(leaf, record);
    else this.earlier = doubtsAfter(this.earlier, leaf, record);
  }

  /** The doubts in the replicated state; null before version 7. */
  get recorded(): KnownDoubts | null {
    return hasFeature(this.version, 'doubts') ? this.inState : null;
  }

  /** The doubts that records cause but the state may not have derived itself, before any amendment by an order. */
  derived(): readonly Doubt[] {
    const ofKeys = this.reports.flatMap(([leaf, record]) => {
      const spki = record.get('spki');
      return spki instanceof Uint8Array ? doubtsOfKey(leaf, record, this.keys.usesOf(spki, leaf)) : [];
    });
    return [...this.earlier.doubts, ...ofKeys].sort((a, b) => a.id - b.id);
  }

  /** The doubts that the log shows and the state lacks, each with the devices that it lacks. */
  missing(): readonly Doubt[] {
    return this.derived().flatMap((doubt) => {
      const known = this.inState.doubts.find((other) => isSameDoubt(other, doubt));
      if (known === undefined) return [doubt];
      const devices = doubt.devices.filter((device) => !known.devices.includes(device));
      return devices.length === 0 ? [] : [{ ...doubt, devices }];
    });
  }

  /** Everything that the log shows, in the order of the ids: the doubts of the state and those that it lacks, then the listed proposals. */
  doubts(): readonly Doubt[] {
    return listedDoubts(withDoubts(this.inState, 0, this.missing()), this.version);
  }

  /** The hashes of the detached bodies that `derived` needs and `keys.learnUnits` has not been given. */
  unreadUnits(): readonly Uint8Array[] {
    return this.keys.unreadUnits(this.reports.at(-1)?.[0] ?? 0);
  }

  #takeVersion(leaf: number, record: CborMap): void {
    const isGenesis = record.get('type') === 'genesis';
    const version = record.get(isGenesis ? 'stateMachineVersion' : 'version');
    this.version = typeof version === 'number' ? version : 0;
    if (introducesFeature(version, 'doubts') && !isGenesis) this.inState = { doubts: [], unknownUntil: leaf };
    if (introducesFeature(version, 'wrongTimeDoubts') && this.hasUnreviewedRecovery)
      this.inState = { ...this.inState, awaitsReview: true };
    if (introducesFeature(version, 'keyDoubts') && !isGenesis)
      this.inState = { ...this.inState, historyUnknownUntil: leaf };
  }

  /** Before version 7 the record that refuses a device's key has no `since`, so it is taken from the following report of that key. */
  #dateDeviceKey(record: CborMap): void {
    const spki = record.get('spki');
    const since = instantIn(record, 'since');
    if (!(spki instanceof Uint8Array) || since === null) return;
    const key = sha256(spki);
    this.#changeEarlier((doubt) =>
      doubt.key !== null && equalBytes(doubt.key, key)
        ? { ...doubt, since: since < doubt.until ? since : doubt.until }
        : doubt,
    );
  }

  /**
   * Before version 7 the record of a recovery has only the last surviving cluster time. The recovery was carried out before its order
   * expired, and before the next record that has a later time.
   */
  #takeRecovery(leaf: number, record: CborMap): void {
    const statement = record.get('statement');
    const order = statement instanceof Uint8Array ? orNull(() => decodeRecoveryOrder(statement)) : null;
    this.earlier = doubtsAfter(this.earlier, leaf, new Map([...record, ['at', order?.expires ?? 0]]));
    this.undated = [...this.undated, leaf];
  }

  #dateRecoveries(time: TaiNs): void {
    if (this.undated.length === 0) return;
    const isDue = ({ id, since }: Doubt): boolean => this.undated.includes(id) && time > (since ?? 0n);
    const due = this.earlier.doubts.filter(isDue);
    this.#changeEarlier((doubt) =>
      due.includes(doubt) && time < doubt.until ? { ...doubt, until: time, reported: time } : doubt,
    );
    this.undated = this.undated.filter((id) => !due.some((doubt) => doubt.id === id));
  }

  #changeEarlier(change: (doubt: Doubt) => Doubt): void {
    this.earlier = { ...this.earlier, doubts: this.earlier.doubts.map(change) };
  }
}
