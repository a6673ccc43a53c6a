/**
 * Finds the records of stops that were drills, for monthly reports (./background.ts) and for the accreditation dossier. Anybody who may stop a TSA can
 * sign an order with the reason text of a drill, so a stop counts as a drill only if the register announced the drill. Any other stop counts as real.
 */

import type { CborMap } from '#base/cbor.js';
import { HOUR } from '#base/time/types.js';
import { commonOf, strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';

export const drillRecordTypes = [
  'entryOpened',
  'entryChanged',
  'entryClosed',
  'stopOrder',
  'serviceSuspended',
  'incident',
] as const;

/** A drill that was killed leaves its mark on the entry, which must not excuse the stops of later days. */
const MARK_LASTS = HOUR;

/** The step of a drill's entry with which an attempt begins (src/state-machine/register/stop-drill.ts). */
interface Mark {
  readonly signer: string;
  readonly time: bigint;
  /** The device is among these. */
  readonly ids: readonly string[];
  /** An attempt stops its device once in each way. */
  readonly unused: Set<'stopOrder' | 'serviceSuspended'>;
}

/** A stop order, an emergency stop, or an incident that one of them opened. */
interface DrillRecord {
  readonly device: string;
  /** The number of the drill's entry. */
  readonly drill: number;
  /** The leaf from which on the record no longer counts as a drill's. */
  disownedAt: number;
}

type EntryFields = Pick<StrictRecord<'entryChanged'>['change'], 'since' | 'subscribers' | 'documents'>;

export class StopDrills {
  /** By the number of each open entry of a stop drill; null while no attempt is under way. */
  readonly #marks = new Map<number, Mark | null>();
  /** By leaf. */
  readonly #records = new Map<number, DrillRecord>();
  /** By the number of the incident. */
  readonly #incidents = new Map<number, DrillRecord>();

  /** Takes the records in the order of the log, and ignores those of other types. @throws CborError for one that cannot be read */
  add(leaf: number, record: CborMap): void {
    const stated = commonOf(record).type;
    const type = drillRecordTypes.find((known) => known === stated);
    if (type === 'entryOpened') this.#opened(strictFieldsOf(type, record, leaf));
    if (type === 'entryChanged') this.#changed(leaf, strictFieldsOf(type, record, leaf));
    if (type === 'entryClosed') this.#closed(leaf, strictFieldsOf(type, record, leaf));
    if (type === 'incident') this.#incidentOpened(leaf, strictFieldsOf(type, record, leaf));
    if (type === 'stopOrder') {
      const stop = strictFieldsOf(type, record, leaf);
      this.#stopped(leaf, type, stop.device, stop);
    }
    if (type === 'serviceSuspended') {
      const stop = strictFieldsOf(type, record, leaf);
      const isEmergencyOfDevice = stop.from === undefined && stop.scope.of === 'device';
      if (isEmergencyOfDevice) this.#stopped(leaf, type, stop.scope.name, stop);
    }
  }

  /** The leaves of the records of drills with these devices, as the first `size` leaves show them. */
  of(devices: readonly string[], size: number): readonly number[] {
    const wanted = new Set(devices);
    return [...this.#records]
      .filter(([leaf, { device, disownedAt }]) => leaf < size && size <= disownedAt && wanted.has(device))
      .map(([leaf]) => leaf);
  }

  /** Maps the number of each incident that a drill opened to the number of the drill's entry, as all records so far show them. */
  incidents(): ReadonlyMap<number, number> {
    const proved = [...this.#incidents].filter(([, { disownedAt }]) => disownedAt === Infinity);
    return new Map(proved.map(([incident, { drill }]) => [incident, drill]));
  }

  #opened(step: StrictRecord<'entryOpened'>): void {
    for (const [place, entry] of step.entries.entries())
      if (entry.kind === 'drill-stop') this.#marks.set(step.first + place, markOf(step, entry));
  }

  #changed(leaf: number, step: StrictRecord<'entryChanged'>): void {
    const { entry, change } = step;
    // Any other step ends the attempt. For example, a failed drill attaches its protocol, and stays open.
    if (this.#marks.has(entry)) this.#marks.set(entry, markOf(step, change));
    // People who date an incident back, or tell more subscribers of it, use it for something real.
    const incident = this.#incidents.get(entry);
    if (incident !== undefined && (change.has('since') || change.has('subscribers'))) disown(incident, leaf);
  }

  #closed(leaf: number, { entry, outcome }: StrictRecord<'entryClosed'>): void {
    const isDrill = this.#marks.delete(entry);
    if (!isDrill || outcome !== 'mistaken') return;
    for (const record of this.#records.values()) if (record.drill === entry) disown(record, leaf);
  }

  #stopped(
    leaf: number,
    type: 'stopOrder' | 'serviceSuspended',
    device: string,
    { signer, time, reason }: Pick<StrictRecord<'stopOrder'>, 'signer' | 'time' | 'reason'>,
  ): void {
    if (reason !== DRILL_REASON) return;
    for (const [drill, mark] of this.#marks) {
      if (mark === null || mark.signer !== signer || !mark.ids.includes(device)) continue;
      if (time - mark.time > MARK_LASTS || !mark.unused.has(type)) continue;
      mark.unused.delete(type);
      this.#records.set(leaf, { device, drill, disownedAt: Infinity });
      return;
    }
  }

  #incidentOpened(leaf: number, { entry, because }: StrictRecord<'incident'>): void {
    const stop = this.#records.get(because);
    if (stop === undefined) return;
    const incident = { ...stop };
    this.#records.set(leaf, incident);
    this.#incidents.set(entry, incident);
  }
}

function markOf(
  { signer, time }: Readonly<{ signer: string; time: bigint }>,
  { since, subscribers, documents }: EntryFields,
): Mark | null {
  if (since == null || subscribers === undefined || documents !== undefined) return null;
  return { signer, time, ids: subscribers, unused: new Set(['stopOrder', 'serviceSuspended']) };
}

function disown(record: DrillRecord, leaf: number): void {
  record.disownedAt = Math.min(record.disownedAt, leaf);
}
