/**
 * Checks the doubts of a log. Each `doubtRoot` record must hold the Merkle root of exactly the doubts and devices that follow from the records
 * before it. The doubts that people added by order, and what people stated about keys, must agree with the events that the log records.
 */

import type { LeafIndex } from '#audit/types.js';
import { digestOfDevices } from '#state-machine/doubts.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { encode, type CborInput, type CborMap } from '#base/cbor.js';
import { orNull } from '#base/cbor-reader.js';
import { enteredDoubtsOf } from '#evidence/doubts/earlier-versions/entered-doubts.js';
import { isSameDoubt, type KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { isEmptyHistory } from '#evidence/doubts/earlier-versions/clock-history.js';
import { decisionFields } from '#evidence/doubts/decisions.js';
import { covers, sourceOf, type Doubt } from '#evidence/doubts/doubt.js';
import { EarlierClocks } from '#evidence/doubts/earlier-versions/earlier-clocks.js';
import { changedFailingKeys } from '#evidence/doubts/key-holders.js';
import { instantIn } from '#evidence/doubts/record-fields.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import {
  decodeDoubtLists,
  DoubtTree,
  encodeDoubtLists,
  readDoubtRootRecord,
  type DoubtRootRecord,
} from '#evidence/doubts/lists.js';
import { type ClusterOrigin, type UnitClock, type WrittenTimes } from '#evidence/doubts/written-times.js';
import { hasFeature, introducesFeature } from '#evidence/features.js';
import { runsAfter } from '#evidence/doubts/failure-runs.js';
import { contentsOfLists } from '#evidence/doubts/proposals.js';
import { interlockIn } from '#evidence/interlock-report.js';
import { unitCertificatesIn, withoutIssuers } from '#evidence/moment/units.js';
import { recordingKeysIn } from '#evidence/token-lists.js';
import { checksEachToken } from '#state-machine/unchecked-devices.js';
import { sha256 } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

export interface LeafFault {
  readonly leaf: LeafIndex;
  readonly detail: string;
}

/** A `doubtRoot` record with the doubts and devices expected at its position. The salts are in its detached body, which is read later. */
interface ExpectedTree {
  readonly leaf: LeafIndex;
  readonly record: DoubtRootRecord;
  readonly doubts: KnownDoubts['doubts'];
  /** Undefined before the lists hold proposals. */
  readonly proposed: KnownDoubts['proposed'];
  readonly devices: Uint8Array;
  /** Of the state machine. */
  readonly version: number;
}

const MISSTATED_UNITS = 'the record misstates which failing units are registered';
const MISSTATED_KEYS = 'the record misstates the keys or the subscriber of the device';

export class DoubtChecks {
  private readonly found: DoubtsInLog;
  private readonly earlier: EarlierClocks;
  /** The subscriber of each registered device. */
  private readonly devices = new Map<string, string | undefined>();
  private devicesDigest: Uint8Array | null = null;
  /** By the hexadecimal hash of the detached body. */
  private readonly trees = new Map<string, ExpectedTree>();
  private readonly units = new Map<string, Uint8Array>();
  private readonly entered: (readonly [leaf: LeafIndex, doubt: Doubt])[] = [];
  private readonly origin: ClusterOrigin;
  /** By device. */
  private readonly clocks = new Map<string, readonly UnitClock[]>();
  /** The `wrongTime` records that the last measurement requires, and that have not come yet. */
  private due: WrittenTimes[] = [];
  private dueInEntry: number | null | undefined = null;
  /** The devices for which that entry still owes a `failingUnits` record. */
  private readonly dueUnits = new Set<string>();
  /** What such records say about the registration of a unit, by the hexadecimal hash of the list that must bear it out. */
  private readonly registrations = new Map<
    string,
    { leaf: LeafIndex; unit: Uint8Array; isRemoved: boolean }[]
  >();
  /** The devices for which that entry still owes a `heldKeys` record, each with the hexadecimal hash of the list that it must name. */
  private readonly dueKeys = new Map<string, string | null>();
  /** The keys that such records state, by the hexadecimal hash of the list that must bear them out. */
  private readonly heldKeys = new Map<string, { leaf: LeafIndex; keys: string }[]>();

  constructor({ members, createdAt, taiMinusUtc }: Pick<Genesis, 'members'> & ClusterOrigin) {
    this.origin = { createdAt, taiMinusUtc };
    this.found = new DoubtsInLog(members);
    this.earlier = new EarlierClocks(this.origin);
  }

  /** The doubts that the cluster must know after the records so far; null before version 7. */
  get recorded(): KnownDoubts | null {
    return this.found.recorded;
  }

  /** Takes every record in the order of the log. @returns what is wrong with it, or null */
  inspect(leaf: LeafIndex, bytes: Uint8Array, record: CborMap): string | null {
    const { type, device, details } = commonOf(record);
    const misstated =
      type === 'doubtCorrected' || type === 'doubtWithdrawn' ? this.#decisionFault(record) : null;
    this.found.inspect(leaf, record);
    if (!hasFeature(this.found.version, 'keyDoubts') || type === 'versionRaised')
      this.earlier.inspect(leaf, record);
    if ((type === 'registration' || type === 'deregistration') && device !== undefined) {
      if (type === 'registration') this.devices.set(device, fieldsOf(type, record).subscriber);
      else this.devices.delete(device);
      this.devicesDigest = null;
    }
    if (type === 'units' && details !== undefined) this.units.set(hexOf(details), details);
    if (type === 'doubtsEntered')
      this.entered.push(...enteredDoubtsOf(record).map((doubt) => [leaf, doubt] as const));
    const fault = this.#writtenTimes(leaf, record, type, device ?? '');
    return (type === 'doubtRoot' ? this.#root(leaf, readDoubtRootRecord(bytes)) : null) ?? fault ?? misstated;
  }

  /** Call it before the record has changed the doubts and the runs. */
  #decisionFault(record: CborMap): string | null {
    const { doubts = [], proposed = [] } = this.found.recorded ?? {};
    const order = fieldsOf('doubtCorrected', record);
    const present = [...doubts, ...proposed].filter(({ id }) => id === order.doubt);
    const [doubt] = present;
    const until = instantIn(record, 'until');
    const clearsMeasured = order.clearsMeasured === true;
    const stated = until === null ? null : { since: instantIn(record, 'since'), until, clearsMeasured };
    const clocks = (doubt && this.clocks.get(sourceOf(doubt))) ?? [];
    const { measured, claimed, stopped } = decisionFields(present, clocks, stated, this.found.version);
    return hasField(record, 'measured', measured && { ...measured }) &&
      hasField(record, 'claimed', claimed) &&
      hasField(record, 'stopped', stopped)
      ? null
      : 'the period that this order puts in force does not follow from the measured error of the clock';
  }

  #writtenTimes(leaf: LeafIndex, record: CborMap, type: string | undefined, device: string): string | null {
    if (type === 'wrongTime')
      return statesTimes(record, this.due.shift())
        ? null
        : 'these wrong times do not follow from the audits of the device';
    const { index } = commonOf(record);
    const omission = index === this.dueInEntry ? null : this.#omission();
    this.dueInEntry = index;
    const isDecision = type === 'doubtCorrected' || type === 'doubtWithdrawn';
    for (const id of isDecision ? this.clocks.keys() : [device]) {
      const before = this.clocks.get(id) ?? [];
      const { clocks, records } = runsAfter(before, leaf, record, this.origin, this.found.version);
      if (clocks !== before) this.clocks.set(id, clocks);
      this.due.push(...records);
    }
    if (!hasFeature(this.found.version, 'lastingDoubts')) return omission;
    const misstated = hasFeature(this.found.version, 'keyDoubts')
      ? this.#followKeys(leaf, record, type, device)
      : this.#followUnits(leaf, record, type, device);
    return omission ?? misstated ?? (type === 'measurement' ? this.#uncheckedFault(record, device) : null);
  }

  /** Without the field `unchecked`, a failure would cause no doubt. */
  #uncheckedFault(record: CborMap, device: string): string | null {
    const { judgement, lapse } = fieldsOf('measurement', record);
    if (judgement?.verdict !== 'fail' || record.has('tokenAudit') || record.has('unchecked')) return null;
    const hadLease = lapse?.since !== 0n;
    if (!hadLease && !hasFeature(this.found.version, 'clockFindings')) return null;
    if (hadLease && !checksEachToken(interlockIn(record)))
      return 'the audit failed and the device does not check each token, but the record does not say so';
    const recording = recordingKeysIn(record).map((key) => hexOf(key));
    const keys = this.found.recorded?.holders?.find((holder) => holder.device === device)?.keys ?? [];
    return keys.some(({ key, removed }) => removed === undefined && !recording.includes(key))
      ? 'the audit failed and a unit of the device does not record its tokens, but the record does not say so'
      : null;
  }

  /** What the entry that has just ended should have recorded, and did not. */
  #omission(): string | null {
    const [times] = this.due.splice(0);
    const [device] = this.dueUnits;
    if (times !== undefined)
      return `the wrong times of the failed audit at leaf ${times.doubt} should have been recorded before this record`;
    const [holder] = this.dueKeys.keys();
    this.dueUnits.clear();
    this.dueKeys.clear();
    if (holder !== undefined) return `the keys of ${holder} should have been recorded before this record`;
    return device === undefined
      ? null
      : `the failing units of ${device} should have been recorded before this record`;
  }

  /** From version 10 on, `heldKeys` records say who has which key, and the failing units of all devices follow from them. */
  #followKeys(leaf: LeafIndex, record: CborMap, type: string | undefined, device: string): string | null {
    const isChanged = (id: string): boolean =>
      changedFailingKeys(this.clocks.get(id) ?? [], this.found.recorded?.holders ?? []) !== null;
    if (type === 'versionRaised' && introducesFeature(this.found.version, 'keyDoubts'))
      for (const id of this.devices.keys()) this.dueKeys.set(id, null);
    if (type === 'units') this.dueKeys.set(device, hexOf(commonOf(record).details ?? new Uint8Array(0)));
    if (type === 'failingUnits') {
      this.dueUnits.delete(device);
      return isChanged(device) ? MISSTATED_UNITS : null;
    }
    if (type !== 'heldKeys') return null;
    const { subscriber, keys = [], units = new Uint8Array(0) } = fieldsOf(type, record);
    const list = hexOf(units);
    const due = this.dueKeys.get(device);
    this.dueKeys.delete(device);
    this.heldKeys.set(list, [...(this.heldKeys.get(list) ?? []), { leaf, keys: nameOfSet(keys) }]);
    this.dueUnits.clear();
    if (this.dueKeys.size === 0)
      for (const id of this.clocks.keys()) if (isChanged(id)) this.dueUnits.add(id);
    const isOfDevice = (this.devices.get(device) ?? subscriber) === subscriber && (due ?? list) === list;
    return isOfDevice && (due !== '' || keys.length === 0) ? null : MISSTATED_KEYS;
  }

  #followUnits(leaf: LeafIndex, record: CborMap, type: string | undefined, device: string): null {
    const isRaise = type === 'versionRaised' && introducesFeature(this.found.version, 'lastingDoubts');
    if (isRaise || type === 'units')
      for (const id of isRaise ? this.clocks.keys() : [device])
        if (this.#failingUnits(id).length > 0) this.dueUnits.add(id);
    if (type !== 'failingUnits') return null;
    this.dueUnits.delete(device);
    const list = hexOf(fieldsOf(type, record).units ?? new Uint8Array(0));
    const stated = this.#failingUnits(device).map(({ unit, run }) => ({
      leaf,
      unit,
      isRemoved: run?.isRemoved === true,
    }));
    this.registrations.set(list, [...(this.registrations.get(list) ?? []), ...stated]);
    return null;
  }

  #failingUnits(device: string): readonly UnitClock[] {
    return (
      this.clocks.get(device)?.filter(({ run }) => run !== undefined && run.leaseEnd === undefined) ?? []
    );
  }

  #root(leaf: LeafIndex, record: DoubtRootRecord | null): string | null {
    const known = this.found.recorded;
    if (record === null || known === null)
      return 'the root of the doubts cannot be read, or precedes version 7';
    if (record.complete && known.unknownUntil !== null)
      return 'the root of the doubts claims to be complete, but no order has entered the earlier doubts';
    if (record.complete && known.awaitsReview === true)
      return 'the root of the doubts claims to be complete, but no order has confirmed the review of the recovery';
    const { version } = this.found;
    const devices = (this.devicesDigest ??= digestOfDevices([...this.devices.keys()].sort()));
    const proposed = hasFeature(version, 'proposedDoubts') ? known.proposed : undefined;
    const same = this.trees.get(hexOf(record.lists));
    if (same === undefined) {
      this.trees.set(hexOf(record.lists), { leaf, record, doubts: known.doubts, proposed, devices, version });
      return null;
    }
    const isUnchanged =
      same.doubts === known.doubts && same.proposed === proposed && equalBytes(same.devices, devices);
    return isUnchanged && isRootOf(record, same.record)
      ? null
      : `the root of the doubts repeats the lists of leaf ${same.leaf}, which are not those in force`;
  }

  /** @param hash of a detached body, in hexadecimal */
  inspectBody(hash: string, body: Uint8Array): LeafFault | null {
    const units = this.units.get(hash);
    if (units !== undefined) this.found.keys.learnUnits(units, body);
    const expected = this.trees.get(hash);
    if (expected === undefined) return this.#registrationFault(hash, body) ?? this.#heldKeysFault(hash, body);
    const lists = orNull(() => decodeDoubtLists(body));
    const isRight =
      lists !== null &&
      equalBytes(digestOfDevices(lists.devices), expected.devices) &&
      equalBytes(encodeDoubtLists({ ...lists, ...contentsOfLists(expected, expected.version) }), body) &&
      isRootOf(expected.record, new DoubtTree(lists));
    const detail = 'the root of the doubts is not that of the doubts and devices in the log';
    return isRight ? null : { leaf: expected.leaf, detail };
  }

  #registrationFault(hash: string, body: Uint8Array): LeafFault | null {
    const wrong = this.registrations
      .get(hash)
      ?.find(
        ({ unit, isRemoved }) =>
          unitCertificatesIn(body).some(({ spki }) => equalBytes(sha256(spki), unit)) === isRemoved,
      );
    return wrong === undefined ? null : { leaf: wrong.leaf, detail: MISSTATED_UNITS };
  }

  #heldKeysFault(hash: string, body: Uint8Array): LeafFault | null {
    const wrong = this.heldKeys
      .get(hash)
      ?.find(
        ({ keys }) =>
          keys !== nameOfSet(withoutIssuers(unitCertificatesIn(body)).map(({ spki }) => sha256(spki))),
      );
    return wrong === undefined ? null : { leaf: wrong.leaf, detail: MISSTATED_KEYS };
  }

  /** People have stated that the history before version 10 is entered, and the log shows more. */
  #historyFaults(known: KnownDoubts): readonly LeafFault[] {
    const { raise } = this.earlier;
    if (raise === null || known.historyUnknownUntil !== undefined) return [];
    const missing = this.earlier.missing(known, this.found.keys.holdings(raise.leaf));
    const detail =
      'the cluster lacks keys or wrong clocks from before this record; enter them with taactl doubt enter';
    return isEmptyHistory(missing) ? [] : [{ leaf: raise.leaf, detail }];
  }

  /**
   * Reports where the recorded doubts differ from their causes in the log. Call it after all records and bodies. A difference that a later
   * order has fixed, or that people have signed as a correction, is not reported.
   */
  faults(): readonly LeafFault[] {
    const known = this.found.recorded;
    // A missing body is reported elsewhere.
    if (known === null || this.found.unreadUnits().length > 0) return [];
    const derived = this.found.derived();
    const unamended = known.doubts.filter(({ amendment }) => amendment === null);
    const missing = known.unknownUntil === null ? this.found.missing() : [];
    const shortened = derived.filter((cause) =>
      unamended.some((doubt) => isSameDoubt(doubt, cause) && !covers(doubt, cause)),
    );
    const invented = this.entered.filter(
      ([, entered]) =>
        unamended.some((doubt) => isSameDoubt(doubt, entered)) &&
        !derived.some((cause) => isCauseOf(entered, cause)),
    );
    return [
      ...this.#historyFaults(known),
      ...missing.map(({ id }) => ({
        leaf: id,
        detail: 'this record causes a doubt that the cluster does not list; enter it with taactl doubt enter',
      })),
      ...shortened.map(({ id }) => ({
        leaf: id,
        detail: `the cluster lists doubt ${id} with a shorter period than this record gives; correct it with taactl doubt correct`,
      })),
      ...invented.map(([leaf, { id }]) => ({
        leaf,
        detail: `doubt ${id} was entered, but the log has no such cause; withdraw it with taactl doubt withdraw`,
      })),
    ];
  }
}

const nameOfSet = (keys: readonly (Uint8Array | undefined)[]): string =>
  [...new Set(keys.map((key) => hexOf(key ?? new Uint8Array(0))))].sort().join();

const hasField = (record: CborMap, key: string, expected: CborInput | undefined): boolean =>
  equalBytes(encode(record.get(key) ?? null), encode(expected ?? null));

function statesTimes(record: CborMap, expected: WrittenTimes | undefined): boolean {
  if (expected === undefined) return false;
  const stated = fieldsOf('wrongTime', record);
  const { unit = new Uint8Array(0), measured, ...values } = expected;
  return (
    equalBytes(stated.unit ?? new Uint8Array(0), unit) &&
    hasField(record, 'measured', measured && { ...measured }) &&
    (Object.keys(values) as (keyof typeof values)[]).every((key) => stated[key] === values[key])
  );
}

const isRootOf = (record: DoubtRootRecord, { root, size }: Pick<DoubtTree, 'root' | 'size'>): boolean =>
  record.size === size && equalBytes(record.root, root);

const isCauseOf = (entered: Doubt, cause: Doubt): boolean =>
  isSameDoubt(entered, cause) &&
  entered.node === cause.node &&
  hexOf(entered.key ?? new Uint8Array(0)) === hexOf(cause.key ?? new Uint8Array(0)) &&
  entered.devices.every((device) => cause.devices.includes(device));
