/**
 * Reads each subscriber's *concerns* from the log: events such as stops, stolen keys and incidents. The monthly report and the subscriber's
 * console show them.
 */

import { concernKinds, concernsOfRecord, type ConcernKind } from '#state-machine/concerns/table.js';
import type { RecordType } from '#state-machine/records.js';
import type { CborMap } from '#base/cbor.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { Concern, ConcernReader, TrackedConcern } from './concern.js';
import { Stops, SuspendedKeys } from './devices.js';
import { Doubts, StolenKeys, type DoubtScope } from './evidence.js';
import { Incidents } from './incidents.js';
import { Interruptions, LostRecords } from './service.js';
import { commonOf, strictFieldsOf } from '#state-machine/records/index.js';

/** `ConcernLog` ignores all other types, so a reader with an index need fetch only these. */
export const concernRecordTypes: readonly RecordType[] = (
  Object.keys(concernsOfRecord) as RecordType[]
).filter((type) => type === 'registration' || concernsOfRecord[type].length > 0);

export class ConcernLog {
  readonly doubts: Doubts;
  readonly #readers: { readonly [K in ConcernKind]: ConcernReader };
  /** The subscriber of each device. */
  readonly #owners = new Map<string, string>();
  /** When each subscriber's first device was registered. */
  readonly #joined = new Map<string, TaiNs>();

  constructor(scope: DoubtScope) {
    this.doubts = new Doubts(scope);
    this.#readers = {
      keyCompromised: new StolenKeys(this.doubts),
      doubt: this.doubts,
      recordsLost: new LostRecords(),
      incident: new Incidents(),
      emergency: new Interruptions('emergency'),
      hold: new Stops('hold'),
      stop: new Stops('stop'),
      keySuspended: new SuspendedKeys(),
      interruption: new Interruptions('interruption'),
      termination: new Interruptions('termination'),
    };
  }

  /** Takes the records in the order of the log. @throws CborError for one that cannot be read */
  add(leaf: number, map: CborMap): void {
    const stated = commonOf(map).type;
    const type = concernRecordTypes.find((known) => known === stated);
    if (type === undefined) return;
    const time = taiNs(strictFieldsOf(type, map, leaf).time);
    if (type === 'registration') {
      const { subscriber, device } = strictFieldsOf(type, map, leaf);
      this.#owners.set(device, subscriber);
      if (!this.#joined.has(subscriber)) this.#joined.set(subscriber, time);
    }
    for (const kind of concernsOfRecord[type]) this.#readers[kind].add({ leaf, type, time, map });
  }

  /** In the order in which they were recorded. */
  of(subscriber: string): readonly Concern[] {
    const found: Concern[] = [];
    for (const kind of concernKinds)
      for (const { audience, ...concern } of this.#readers[kind].all()) {
        if (this.#isOf(subscriber, { audience, ...concern })) found.push({ kind, ...concern });
      }
    return found.sort((a, b) => a.leaf - b.leaf);
  }

  #isOf(subscriber: string, { device, audience, until }: TrackedConcern): boolean {
    if (device !== '') return this.#owners.get(device) === subscriber;
    if (audience !== 'all') return audience.includes(subscriber);
    // A concern that ended before a subscriber's first device was registered does not apply to that subscriber.
    const joined = this.#joined.get(subscriber);
    return until === null || (joined !== undefined && until >= joined);
  }
}
