/**
 * Records: the leaves of the audit log. A leaf is small and permanent: a deterministic CBOR map with text keys,
 * readable without a schema. It names clients only by opaque ids and contains 16 unguessable bytes, so that its hash
 * reveals nothing. Records are made only by apply, so that every node makes the same ones.
 *
 * `recordCatalogue` lists everything that is recorded and how long it is kept. Every record type has a retention class
 * (accreditation criteria O7, O7.1).
 */

import type { TaiNs } from '../time/types.js';
import { RECORD_VERSION } from '../verify/log/audit-records.js';
import { concat } from '../base/bytes.js';
import { encode, type CborInput } from '../base/cbor.js';
import { sha256 } from '../base/crypto.js';

/** Retention classes, with the shortest time for which a record of the class is kept. Years. */
export const retentionClasses = {
  /** Certificates, the measurements and clocks behind them, and people's orders. */
  evidence: { minimumYears: 10 },
  /** The state of nodes and clocks. */
  operation: { minimumYears: 5 },
  /** Sessions and denied access. */
  access: { minimumYears: 3 },
  /** Laboratories only. */
  laboratory: { minimumYears: 0 },
} as const;

export type RetentionClass = keyof typeof retentionClasses;

interface RecordInfo {
  readonly retention: RetentionClass;
  /** What the record says, as a sentence. */
  readonly says: string;
}

const info = (retention: RetentionClass, says: string): RecordInfo => ({ retention, says });

export const recordTypes = {
  genesis: info(
    'evidence',
    'A cluster was born from this genesis document, with these members and this policy.',
  ),
  registration: info('evidence', 'A device was registered; names and contacts are in the detached body.'),
  deregistration: info('evidence', 'The registration of a device that was never measured was taken back.'),
  devicePolicy: info('evidence', 'The overrides of a device’s audit policy were replaced.'),
  clusterPolicy: info('evidence', 'The cluster’s policy was changed; the whole policy now in force.'),
  stopOrder: info('evidence', 'A device was ordered to stop issuing.'),
  stopRelease: info('evidence', 'A stop order was lifted.'),
  holdRelease: info('evidence', 'People confirmed the staff and ended the hold on devices after a recovery.'),
  stopAcknowledgement: info('evidence', 'A device acknowledged a stop order; its signed statement.'),
  serviceSuspended: info('evidence', 'Somebody ordered an interruption of the service; the signed order.'),
  serviceTerminated: info('evidence', 'Somebody ordered that the service ends for good; the signed order.'),
  serviceResumed: info('evidence', 'An interruption of the service was ended or called off.'),
  interruption: info('evidence', 'An interruption of the service began or ended.'),
  credential: info(
    'evidence',
    'A key of a device was added, suspended, restored, or reported as compromised.',
  ),
  units: info(
    'evidence',
    'The certificates of a device’s time-stamping units were replaced; they are the detached body.',
  ),
  orderProposed: info('evidence', 'An order was signed that needs more signatures, and waits for them.'),
  orderVote: info('evidence', 'Somebody approved or rejected a waiting order, or withdrew their own.'),
  orderLapsed: info(
    'evidence',
    'A waiting order ended without effect: its time had passed, or another order ended it.',
  ),
  subscriber: info(
    'evidence',
    'Name, language and contacts of a subscriber were replaced; they are in the detached body.',
  ),
  subscriberErased: info(
    'evidence',
    'Earlier names and contacts of a subscriber were erased at every node; the signed order.',
  ),
  noticeOrder: info(
    'evidence',
    'A person has subscribers told something; the words are in the detached body.',
  ),
  noticeText: info('evidence', 'The text of one kind of notice was replaced; it is the detached body.'),
  noticesSent: info('evidence', 'Notices arrived at contacts of subscribers, or were refused there.'),
  noticeAcknowledgement: info(
    'evidence',
    'A device acknowledged a notice, and all before it; its signed statement.',
  ),
  notice: info(
    'evidence',
    'Subscribers have to be told something: whom, what, and which record it is about.',
  ),
  issuerRenewed: info('evidence', 'A node got a new issuing certificate, for the same key or a new one.'),
  keyCompromised: info('evidence', 'Somebody else may have this key: it never comes back, in any role.'),
  doubtCorrected: info('evidence', 'The period of a doubt was corrected; the signed order.'),
  doubtWithdrawn: info('evidence', 'A doubt was withdrawn; the signed order.'),
  doubtsEntered: info('evidence', 'Doubts with earlier causes in the log were entered; the signed order.'),
  doubtRoot: info('evidence', 'The root over all lists of doubts at this time; they are the detached body.'),
  keyDestroyed: info('evidence', 'A node destroyed its copy of a key that was replaced or compromised.'),
  versionRaised: info('evidence', 'The state machine version was raised.'),
  sitePreference: info('evidence', 'An administrator ordered at which site the leader should be, if at any.'),
  person: info(
    'evidence',
    'A person was appointed, suspended or restored, or got a new key; the signed order.',
  ),
  membershipOrder: info('evidence', 'A member was ordered in, out, or to vote; the signed order.'),
  membershipChanged: info(
    'evidence',
    'Consensus took a configuration; with `inForce` an order is fulfilled by it.',
  ),
  membershipAttested: info('evidence', 'A published checkpoint states the new membership; the checkpoint.'),
  recovery: info(
    'evidence',
    'The majority was lost for good and one member goes on alone: a new incarnation of the cluster; the signed order and who allowed it.',
  ),
  membershipAnomaly: info('evidence', 'Consensus took a configuration that no order covers.'),
  measurement: info('evidence', 'A clock was measured: the facts, the policy in force, and the judgement.'),
  confirmation: info(
    'evidence',
    'A later clock sample, or rounds among the peers, confirmed the clock that measured.',
  ),
  certificate: info('evidence', 'The certificate over a measurement was issued.'),
  voided: info('evidence', 'A measurement was given up before it was certified, and why.'),
  clockComparison: info('evidence', 'TAA clock − source, as measured, with its uncertainty.'),
  clockTransition: info('operation', 'A node’s clock changed its state.'),
  clockRelease: info('evidence', 'An operator released a node’s clock: which latch, and why.'),
  clockAnomaly: info('operation', 'Something about a clock or its sources was not as it should be.'),
  leapTable: info('evidence', 'A leap-second table was approved; the file is the detached body.'),
  leapEntry: info('evidence', 'An operator entered what was announced about the end of a month.'),
  leapCheck: info(
    'evidence',
    'A node’s daily check, preset or execution of a leap second, or a midnight that passed in doubt.',
  ),
  commonView: info(
    'evidence',
    'NICT − own reference by GNSS common view, known after the fact; the files are the detached body.',
  ),
  circularT: info(
    'evidence',
    'UTC − UTC(NICT) from a BIPM Circular T, known after the fact; the file is the detached body.',
  ),
  sessionOpened: info('access', 'A device opened a session with a node.'),
  sessionClosed: info('access', 'A session ended.'),
  nodeStarted: info('operation', 'A node’s process started.'),
  nodeStopping: info('operation', 'A node’s process stops as ordered.'),
  nodeReport: info(
    'operation',
    'A node’s daily report: its files, versions, listeners, sources, keys, algorithms, and the clocks of other servers.',
  ),
  backupMade: info('operation', 'A backup of a node was made, read back and verified: how far it goes.'),
  diverged: info('operation', 'A node found that its own tree differs from the published one.'),
  stateDigest: info(
    'operation',
    'The digest of the replicated state before this entry: what a snapshot is proven by.',
  ),
  entryOpened: info('evidence', 'Entries of the register were opened; the signed order.'),
  entryChanged: info(
    'evidence',
    'An entry of the register came to another stage, or was corrected; the signed order.',
  ),
  entryClosed: info('evidence', 'An entry of the register was closed; the signed order.'),
  documentErased: info('evidence', 'A document was erased at every node; the signed order.'),
  incident: info('evidence', 'An incident was opened in the register because of another record.'),
  forkEvidence: info('evidence', 'Two checkpoints were seen that no one log can have.'),
  report: info(
    'evidence',
    'A node derived the report of a subscriber on one month; its number, and the hash of the file.',
  ),
  reportConfirmed: info('evidence', 'A node of another site derived the same report.'),
  reportDisputed: info('evidence', 'A node derived another file for a report.'),
  reportNote: info('evidence', 'A special note for the reports on one month; its text is the detached body.'),
  accessDenied: info(
    'access',
    'Someone was turned away: the first time in a minute, or how often in a past one.',
  ),
  logRead: info(
    'access',
    'A person read what the log holds of others: the first time in an hour, or how often in a past one.',
  ),
  refused: info('access', 'A command was refused, and why.'),
  labItem: info('laboratory', 'Opaque bytes, appended to measure the log itself.'),
} as const satisfies Record<string, RecordInfo>;

export type RecordType = keyof typeof recordTypes;

export interface CatalogueEntry extends RecordInfo {
  readonly type: RecordType;
  readonly minimumYears: number;
}

/** Every record type with its retention, as the accreditation criteria require. */
export const recordCatalogue: readonly CatalogueEntry[] = Object.entries(recordTypes).map(
  ([type, entry]) => ({
    type: type as RecordType,
    ...entry,
    minimumYears: retentionClasses[entry.retention].minimumYears,
  }),
);

/** The fields that every record has. */
export interface RecordHead {
  readonly type: RecordType;
  /** Cluster time of the entry. */
  readonly time: TaiNs;
  /** Index of the log entry that made it; 0 for the genesis. */
  readonly index: number;
  /** The node that proposed the entry; empty if that could not be read. */
  readonly node: string;
  /** 16 bytes derived from the entry, see `leafRandom`. */
  readonly rnd: Uint8Array;
}

/** The fields of one record type. They must not reuse a name of the head. */
export type RecordFields = { readonly [key: string]: CborInput | undefined } & {
  readonly [K in keyof RecordHead | 'v' | 'ret']?: never;
};

export function encodeRecord(head: RecordHead, fields: RecordFields): Uint8Array {
  const { type, time, index, node, rnd } = head;
  // The spread comes last: V8 adds properties after a spread one by one, which takes longer than the whole encoding.
  return encode({
    v: RECORD_VERSION,
    type,
    ret: recordTypes[type].retention,
    time,
    index,
    node,
    rnd,
    ...fields,
  });
}

/**
 * The unguessable bytes of leaf number `position` of the entry at `index`. They derive from the digest of the entry,
 * which contains the proposer's random nonce. The hash keeps somebody who was given one leaf from computing these bytes
 * for its neighbours, which may belong to another client. The index makes them differ if the same payload is committed
 * twice.
 */
export function leafRandom(entryDigest: Uint8Array, index: number, position: number): Uint8Array {
  const place = new Uint8Array(12);
  const view = new DataView(place.buffer);
  view.setBigUint64(0, BigInt(index));
  view.setUint32(8, position);
  return sha256(concat([entryDigest, place])).slice(0, 16);
}

/**
 * Encodes many laboratory items at once. The result is the same as that of `encodeRecord`, but everything except `rnd`
 * and `data` is encoded only once per command. All items belong to one caller, so `rnd` is simply the digest with the
 * position mixed in, without a hash.
 */
export function encodeLabItems(
  head: Omit<RecordHead, 'type' | 'rnd'>,
  entryDigest: Uint8Array,
  position: number,
  items: readonly Uint8Array[],
): readonly Uint8Array[] {
  const { time, index, node } = head;
  const template = encodeRecord(
    { type: 'labItem', time, index, node, rnd: new Uint8Array(16) },
    { data: new Uint8Array(0) },
  );
  // Keys are ordered by length, then bytewise: v, ret, rnd, data, node, …
  const beforeRnd =
    1 + keyLength('v') + 1 + keyLength('ret') + 1 + 'laboratory'.length + keyLength('rnd') + 1;
  const beforeData = beforeRnd + 16 + keyLength('data');
  const front = template.subarray(0, beforeData);
  const tail = template.subarray(beforeData + 1);
  const heads = items.map((data) => byteStringHead(data.length));
  const overhead = beforeData + tail.length;
  // One buffer for all records: hundreds of small ones would cost more than everything else here.
  const area = new Uint8Array(
    items.reduce((sum, data, i) => sum + overhead + data.length + (heads[i] as Uint8Array).length, 0),
  );
  let at = 0;
  return items.map((data, i) => {
    const length = heads[i] as Uint8Array;
    const start = at;
    area.set(front, at);
    mixIn(area, at + beforeRnd, entryDigest, position + i);
    area.set(length, at + beforeData);
    area.set(data, at + beforeData + length.length);
    at += beforeData + length.length + data.length;
    area.set(tail, at);
    at += tail.length;
    return area.subarray(start, at);
  });
}

/** The unguessable bytes of a laboratory item, see `encodeLabItems`. */
export function labRandom(entryDigest: Uint8Array, position: number): Uint8Array {
  const random = new Uint8Array(16);
  mixIn(random, 0, entryDigest, position);
  return random;
}

function mixIn(target: Uint8Array, at: number, entryDigest: Uint8Array, position: number): void {
  for (let i = 0; i < 12; i++) target[at + i] = entryDigest[i] as number;
  for (let i = 12; i < 16; i++) target[at + i] = (entryDigest[i] as number) ^ (position >>> (8 * (15 - i)));
}

const keyLength = (key: string): number => 1 + key.length;

function byteStringHead(length: number): Uint8Array {
  if (length < 24) return Uint8Array.of(0x40 | length);
  if (length < 0x100) return Uint8Array.of(0x58, length);
  return Uint8Array.of(0x59, length >>> 8, length);
}
