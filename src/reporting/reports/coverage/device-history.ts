/**
 * Collects the records of one device around one day, and selects for a given moment the records that a bracket would hold. Leaving out
 * distant records is safe, because the verifier gives no Yes if the evidence lacks a record that matters.
 */

import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import type { CborMap } from '#base/cbor.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import type { BundleTrust, VerifiedBundle } from '#evidence/certificate/bundle.js';
import { isBackdated } from '#evidence/certificate/dating.js';
import { verifyExceptSignature } from '#evidence/certificate/signed-statement.js';
import {
  certificateIn,
  measurementIn,
  recordOf,
  type MeasurementRecord,
} from '#evidence/log/audit-records.js';
import { reachOf } from '#evidence/moment/audits.js';
import { areReadingsSigned, type Evidence, type PassedAudit } from '#evidence/moment/evidence.js';
import { readRestriction, type Restriction } from '#evidence/moment/restriction.js';
import {
  readLapse,
  readDeviceState,
  readStopAcknowledgement,
  type Lapse,
  type DeviceStateRecord,
  type StopAcknowledgement,
} from '#evidence/moment/device-state.js';
import { dueAt, windowOf } from '#evidence/coverage/statement.js';

/** How many records before and after the day are read. That is three audits of each of 32 units, with a reserve. */
const NEIGHBOURS = 256;

/** The keys by which a record is chosen. Most records of a log are not decoded any further. */
export const headPicker = new CborKeyPicker(['type', 'time', 'device', 'restriction']);

export interface DeviceRecord {
  readonly index: number;
  readonly leaf: Uint8Array;
  readonly head: CborMap;
  readonly time: bigint;
  /** The number of recoveries between the first record that was read and this one. */
  readonly recoveries: number;
}

/** What one record adds to the evidence, apart from a certified audit. */
interface Entry {
  readonly leaf: number;
  readonly standing: DeviceStateRecord | null;
  readonly lapse: Lapse | null;
  readonly acknowledgement: StopAcknowledgement | null;
  readonly failure: Evidence['failures'][number] | null;
  readonly wrongSigner: Evidence['wrongSigners'][number] | null;
  readonly restriction: Restriction | null;
  readonly restrictionNumber: number | null;
}

interface Pass extends PassedAudit {
  readonly certificateLeaf: number;
}

const evidenceTypes = new Set<unknown>(['measurement', 'certificate', 'standing', 'stopAcknowledgement']);

export class DeviceHistory {
  readonly device: string;
  /** Sorted by audit number. */
  readonly passes: Pass[] = [];
  /** True once a record from the time at which the day is due has been added. Nothing later is read. */
  isSettled = false;
  readonly #window: TaiInterval;
  readonly #due: TaiNs;
  readonly #trust: BundleTrust;
  readonly #verifier: SignatureVerifier;
  readonly #entries: Entry[] = [];
  /** The entries that can matter for a much earlier moment: numbered restrictions, and the settlement. */
  readonly #farReaching: Entry[] = [];
  readonly #earlier: DeviceRecord[] = [];
  #laterCount = 0;
  readonly #recentMeasurements: (DeviceRecord & { readonly measurement: MeasurementRecord })[] = [];
  /** By leaf, the measurements shortly before a key was refused. Only of them is it asked which key signed. */
  readonly #beforeRefusal = new Map<number, Uint8Array>();
  #reach = 0n;
  #lastExcerpt: { readonly low: number; readonly high: number; readonly evidence: Evidence } | null = null;

  constructor(device: string, day: number, trust: BundleTrust, verifier: SignatureVerifier) {
    this.device = device;
    this.#window = windowOf(day);
    this.#due = dueAt(day);
    this.#trust = trust;
    this.#verifier = verifier;
  }

  /** Takes every record of the device, in the order of the log. @returns the records to hand to `read` now */
  select(record: DeviceRecord): readonly DeviceRecord[] {
    const { head, time } = record;
    const { type = '' } = commonOf(head);
    if (this.isSettled || !(evidenceTypes.has(type) || head.has('restriction'))) return [];
    if (time < this.#window.earliest) {
      if (this.#earlier.push(record) > NEIGHBOURS) this.#earlier.shift();
      return [];
    }
    this.isSettled = time >= this.#due && (type === 'measurement' || type === 'standing');
    const isNear = time <= this.#window.latest || this.#laterCount++ < NEIGHBOURS;
    return isNear || this.isSettled || head.has('restriction') ? [...this.#earlier.splice(0), record] : [];
  }

  read(source: DeviceRecord): void {
    const record: CborMap = recordOf(source.leaf) ?? new Map();
    const { type } = commonOf(record);
    const measurement = type === 'measurement' ? measurementIn(record) : null;
    const entry = entryOf(source, record, measurement);
    this.#entries.push(entry);
    if (entry.restrictionNumber !== null || source.time >= this.#due) this.#farReaching.push(entry);
    const recent = this.#recentMeasurements;
    if (measurement !== null && recent.push({ ...source, measurement }) > NEIGHBOURS / 4) recent.shift();
    if (entry.restriction?.spki != null)
      for (const { index, leaf } of recent) this.#beforeRefusal.set(index, leaf);
    if (type === 'certificate') this.#addPass(source, record);
  }

  /** Leaves out a certificate that a verifier would refuse. The state machine has verified its signature. */
  #addPass({ index, time }: DeviceRecord, record: CborMap): void {
    const certificate = certificateIn(record);
    const source = this.#recentMeasurements.findLast((one) => one.index === certificate?.measurement);
    if (certificate === null || source === undefined) return;
    const statement = verifyExceptSignature(certificate.der, this.#trust, this.#verifier)?.statement;
    if (statement === undefined || isBackdated(statement.measuredAt, source.time, source.time)) return;
    const { auditor, clock, limits, measuredAt, result, tokenAudit, validity } = statement;
    const pass: Pass = {
      // The rules read only these parts of a bundle. The rest are proofs, which the reader of a whole log does not need.
      bundle: {
        statement: { auditor, clock, limits, measuredAt, result, tokenAudit, validity },
      } as VerifiedBundle,
      sequence: statement.sequence,
      number: certificate.number,
      leaf: source.index,
      recoveries: source.recoveries,
      measured: measuredAt,
      issued: time,
      leaseEnd: measuredAt.earliest + statement.lease,
      session: null,
      standing: source.measurement.standing,
      tokenAudit: source.measurement.tokenAudit,
      interlock: source.measurement.interlock,
      isSignedWith: this.#signerTest(source.index),
      recorded: source.time,
      certificateLeaf: index,
    };
    this.passes.splice(this.passes.findLastIndex(({ leaf }) => leaf < pass.leaf) + 1, 0, pass);
    if (reachOf(pass) > this.#reach) this.#reach = reachOf(pass);
  }

  /** Without the measurement, any refused key counts against the audit. */
  #signerTest(leaf: number): PassedAudit['isSignedWith'] {
    return (spki) => {
      const measurement = this.#beforeRefusal.get(leaf);
      return measurement === undefined || areReadingsSigned(measurement, spki, this.#verifier);
    };
  }

  wholeEvidence(): Evidence {
    return this.#evidenceOf(this.passes, this.#entries);
  }

  /** Its size does not depend on the number of audits in the day. */
  evidenceAround({ earliest, latest }: TaiInterval): Evidence {
    const { passes } = this;
    let low = countWhile(passes, ({ recorded }) => recorded <= earliest - this.#reach) - 1;
    while ((passes[low]?.issued ?? earliest) > earliest) low -= 1;
    let high = countWhile(passes, ({ recorded }) => recorded <= latest + this.#reach);
    while ((passes[high]?.measured.earliest ?? Infinity) <= latest) high += 1;
    if (this.#lastExcerpt?.low !== low || this.#lastExcerpt.high !== high)
      this.#lastExcerpt = { low, high, evidence: this.#excerpt(low, high) };
    return this.#lastExcerpt.evidence;
  }

  /** From one pass to another. A position outside the list leaves that end open. */
  #excerpt(low: number, high: number): Evidence {
    const first = this.passes[low]?.leaf ?? 0;
    const last = this.passes[high]?.certificateLeaf ?? Infinity;
    const positionOf = (index: number): number => countWhile(this.#entries, ({ leaf }) => leaf < index);
    return this.#evidenceOf(this.passes.slice(Math.max(0, low), high + 1), [
      ...this.#entries.slice(positionOf(first), positionOf(last + 1)),
      ...this.#farReaching.filter(({ leaf }) => leaf > last),
    ]);
  }

  #evidenceOf(passes: readonly PassedAudit[], entries: readonly Entry[]): Evidence {
    const all = <K extends keyof Entry>(key: K) =>
      entries.map((entry) => entry[key]).filter((value): value is NonNullable<Entry[K]> => value !== null);
    return {
      ok: true,
      device: this.device,
      signedAt: this.#due,
      recoveries: [],
      // The files only decide between No and Not shown.
      files: [],
      passes,
      failures: all('failure'),
      wrongSigners: all('wrongSigner'),
      restrictions: all('restriction'),
      restrictionNumbers: all('restrictionNumber'),
      standings: all('standing'),
      lapses: all('lapse'),
      acknowledgements: all('acknowledgement'),
      units: [],
    };
  }
}

function entryOf(
  { index, leaf }: DeviceRecord,
  record: CborMap,
  measurement: MeasurementRecord | null,
): Entry {
  const { restriction: number } = fieldsOf('measurement', record);
  return {
    leaf: index,
    standing: readDeviceState(record, index),
    lapse: readLapse(record),
    acknowledgement: readStopAcknowledgement(record),
    // `began` only decides between No and Not shown.
    failure: measurement?.judgement.verdict === 'fail' ? { ...measurement, leaf: index, began: null } : null,
    wrongSigner: measurement?.tokenAudit?.isWrongSigner === true ? { ...measurement, leaf: index } : null,
    restriction: number === undefined ? null : readRestriction(leaf, index),
    restrictionNumber: number ?? null,
  };
}

/** Binary search for the first item for which the condition no longer holds. */
function countWhile<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}
