/**
 * Messages as bytes. Version 2:
 *
 *     version 1 · kind 1 · cluster tag 8 · incarnation 16 · sender (length, name) · term varint · fields of the kind
 *
 * An entry is `flags · [term] · [time 8] · length · payload`: its index follows from its place, term and time are
 * written only where they differ from the entry before. A batch of one leader and one stamp costs two bytes an entry
 * beside its payload.
 *
 * Decoding is total: any bytes give a message or a reason. It also checks what no honest leader violates (terms and
 * times never decrease, no entry is newer than its leader), so that the core need not meet it. Payloads are views into
 * the bytes decoded.
 */

import { sha256 } from '#base/crypto.js';
import { NAME_MAX_BYTES, Reader, VARINT_MAX_BYTES, Writer } from './bytes.js';
import type { Append, HeartbeatReply, Message, MessageKind } from './core/messages.js';
import { isMembership } from './core/membership/membership-rules.js';
import { logIndex, type Entry, type EntryKind, type LogIndex, type NodeId, type Term } from './types.js';

export const CODEC_VERSION = 2;

/** The identity of a sender, which is in the header of all its messages. */
export interface Sender {
  readonly tag: ClusterTag;
  readonly id: NodeId;
  /** 16 bytes. */
  readonly incarnation: Uint8Array;
}

/** Which cluster a message belongs to; those of another have no effect. First 8 bytes of SHA-256(cluster id). */
export type ClusterTag = Uint8Array;

const TAG_BYTES = 8;

export function clusterTag(clusterId: string): ClusterTag {
  const text = `taa-raft-cluster:${clusterId}`;
  const bytes: number[] = [];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    bytes.push(unit >> 8, unit & 0xff);
  }
  return sha256(Uint8Array.from(bytes)).subarray(0, TAG_BYTES);
}

export type Decoded =
  | {
      readonly ok: true;
      readonly from: NodeId;
      /** 16 bytes. */
      readonly incarnation: Uint8Array;
      readonly message: Message;
    }
  | { readonly ok: false; readonly reason: 'malformed' | 'version' | 'cluster' };

const entryKinds: readonly EntryKind[] = ['command', 'noop', 'config'];

const INCARNATION_BYTES = 16;
const HEADER_MAX_BYTES = 2 + TAG_BYTES + INCARNATION_BYTES + NAME_MAX_BYTES + VARINT_MAX_BYTES;
/** The bound for any message without payloads: at most four numbers, a name and some flags. */
const FIELDS_MAX_BYTES = 4 * VARINT_MAX_BYTES + NAME_MAX_BYTES + 8;
const ENTRY_MAX_BYTES = 1 + VARINT_MAX_BYTES + 8 + VARINT_MAX_BYTES;

const FLAG_KIND = 0b0011;
const FLAG_TERM = 0b0100;
const FLAG_TIME = 0b1000;

// ---- fields --------------------------------------------------------------------------------------------------------

interface Field<T> {
  readonly write: (writer: Writer, value: T) => void;
  readonly read: (reader: Reader) => T;
}

const numberField = <N extends number>(): Field<N> => ({
  write: (writer, value) => writer.varint(value),
  read: (reader) => reader.varint() as N,
});
const index = numberField<LogIndex>();
const term = numberField<Term>();
const count = numberField<number>();

/** Encodes a value as one byte: its position in a list. */
const oneOf = <T>(values: readonly [T, ...T[]]): Field<T> => ({
  write: (writer, value) => writer.byte(values.indexOf(value)),
  read: (reader) => {
    const place = reader.byte();
    if (place >= values.length) reader.fail();
    return values[place] ?? values[0];
  },
});
const flag = oneOf([false, true]);

const leader: Field<NodeId | null> = {
  write: (writer, value) => writer.name(value),
  read: (reader) => reader.name(),
};

const knownIndex: Field<LogIndex | null> = {
  write: (writer, value) => {
    flag.write(writer, value !== null);
    if (value !== null) index.write(writer, value);
  },
  read: (reader) => (flag.read(reader) ? index.read(reader) : null),
};

const payloads: Field<readonly Uint8Array[]> = {
  write: (writer, value) => {
    writer.varint(value.length);
    for (const payload of value) {
      writer.varint(payload.length);
      writer.raw(payload);
    }
  },
  read: (reader) => {
    const length = reader.varint();
    if (length === 0 || length > reader.remaining) reader.fail();
    const found: Uint8Array[] = [];
    while (found.length < length && !reader.failed()) found.push(reader.raw(reader.varint()));
    return found;
  },
};

// ---- messages ------------------------------------------------------------------------------------------------------

type Of<K extends MessageKind> = Extract<Message, { readonly kind: K }>;

interface Layout<K extends MessageKind> {
  /** The number of the message kind on the wire; never reused. */
  readonly number: number;
  readonly write: (writer: Writer, message: Of<K>) => void;
  readonly read: (reader: Reader, term: Term) => Omit<Of<K>, 'kind' | 'term'> | null;
}

/** @param fields in the order in which they follow each other */
function layout<K extends MessageKind>(
  number: number,
  fields: { readonly [F in Exclude<keyof Of<K>, 'kind' | 'term'>]: Field<Of<K>[F]> },
): Layout<K> {
  const list = Object.entries(fields) as [keyof Of<K>, Field<unknown>][];
  return {
    number,
    write: (writer, message) => {
      for (const [name, field] of list) field.write(writer, message[name]);
    },
    read: (reader) => {
      const found: Partial<Record<keyof Of<K>, unknown>> = {};
      for (const [name, field] of list) found[name] = field.read(reader);
      return found as unknown as Of<K>;
    },
  };
}

const layouts: { readonly [K in MessageKind]: Layout<K> } = {
  preVote: layout(1, { lastIndex: index, lastTerm: term }),
  preVoteReply: layout(2, { granted: flag }),
  vote: layout(3, { lastIndex: index, lastTerm: term, transfer: flag }),
  voteReply: layout(4, { granted: flag }),
  append: { number: 5, write: writeAppend, read: readAppend },
  appendOk: layout(6, { match: index }),
  appendReject: layout(7, { rejected: index, hintIndex: index, hintTerm: term }),
  heartbeat: layout(8, { commit: index, floor: index, round: count }),
  heartbeatReply: { number: 9, write: writeHeartbeatReply, read: readHeartbeatReply },
  commitNotice: layout(10, { commit: index }),
  timeoutNow: layout(11, {}),
  forward: layout(12, { request: count, payloads }),
  forwardReply: layout(13, {
    request: count,
    status: oneOf(['accepted', 'notLeader', 'overloaded']),
    index,
    leader,
  }),
  snapshotNeeded: layout(14, { firstIndex: index }),
  readRequest: layout(15, { request: count }),
  readReply: layout(16, { request: count, index: knownIndex }),
  tailLost: layout(17, { lastIndex: index, lastTerm: term }),
};

const byNumber = new Map(
  Object.entries(layouts).map(([kind, found]) => [found.number, { kind, read: found.read }]),
);

export function encodeMessage(from: Sender, message: Message): Uint8Array {
  const writer = new Writer(HEADER_MAX_BYTES + FIELDS_MAX_BYTES + payloadCapacity(message));
  const { number, write } = layouts[message.kind];
  writer.byte(CODEC_VERSION);
  writer.byte(number);
  writer.raw(from.tag);
  writer.raw(from.incarnation);
  writer.name(from.id);
  writer.varint(message.term);
  write(writer, message as never);
  return writer.finish();
}

function payloadCapacity(message: Message): number {
  let bytes = 0;
  if (message.kind === 'append') {
    for (const entry of message.entries) bytes += entry.payload.length;
    bytes += message.entries.length * ENTRY_MAX_BYTES;
  } else if (message.kind === 'forward') {
    for (const payload of message.payloads) bytes += VARINT_MAX_BYTES + payload.length;
  }
  return bytes;
}

export function decodeMessage(tag: ClusterTag, bytes: Uint8Array): Decoded {
  const reader = new Reader(bytes);
  const version = reader.byte();
  if (reader.failed()) return malformed;
  if (version !== CODEC_VERSION) return { ok: false, reason: 'version' };
  const number = reader.byte();
  const theirs = reader.raw(TAG_BYTES);
  if (reader.failed()) return malformed;
  for (let at = 0; at < TAG_BYTES; at++) if (theirs[at] !== tag[at]) return { ok: false, reason: 'cluster' };
  const incarnation = reader.raw(INCARNATION_BYTES);
  const from = reader.name();
  const ofTerm = term.read(reader);
  const known = byNumber.get(number);
  const fields = known?.read(reader, ofTerm) ?? null;
  if (from === null || known === undefined || fields === null || reader.failed() || reader.remaining > 0)
    return malformed;
  const message = { kind: known.kind, term: ofTerm, ...fields } as Message;
  if (message.kind === 'tailLost' && message.lastTerm > ofTerm) return malformed;
  return { ok: true, from, incarnation, message };
}

const malformed: Decoded = { ok: false, reason: 'malformed' };

/** Three flags share a byte. The third belongs to state machine version 11, so a host sets it only from that version on. */
const replyFlags = oneOf([0b000, 0b001, 0b010, 0b011, 0b100, 0b101, 0b110, 0b111]);

function writeHeartbeatReply(writer: Writer, reply: HeartbeatReply): void {
  for (const value of [reply.matched, reply.synced, reply.round, reply.durable]) writer.varint(value);
  replyFlags.write(
    writer,
    (reply.ready ? 0b001 : 0) | (reply.mayLead ? 0b010 : 0) | (reply.lacksHistory ? 0b100 : 0),
  );
}

function readHeartbeatReply(reader: Reader): Omit<HeartbeatReply, 'kind' | 'term'> {
  const matched = index.read(reader);
  const synced = index.read(reader);
  const round = reader.varint();
  const durable = index.read(reader);
  const flags = replyFlags.read(reader);
  const ready = (flags & 0b001) !== 0;
  const mayLead = (flags & 0b010) !== 0;
  return {
    matched,
    synced,
    round,
    durable,
    ready,
    mayLead,
    ...((flags & 0b100) !== 0 && { lacksHistory: true }),
  };
}

function writeAppend(writer: Writer, append: Append): void {
  writer.varint(append.prevIndex);
  writer.varint(append.prevTerm);
  writer.varint(append.commit);
  writer.varint(append.entries.length);
  let entryTerm = append.prevTerm;
  let time = 0n;
  for (const entry of append.entries) {
    const newTerm = entry.term !== entryTerm;
    const newTime = entry.time !== time;
    writer.byte(entryKinds.indexOf(entry.kind) | (newTerm ? FLAG_TERM : 0) | (newTime ? FLAG_TIME : 0));
    if (newTerm) writer.varint((entryTerm = entry.term));
    if (newTime) writer.int64((time = entry.time));
    writer.varint(entry.payload.length);
    writer.raw(entry.payload);
  }
}

/** The latest cluster time, in the year 2116. A stamp plus whatever the state machine adds to it must fit into 64 bits. */
export const MAX_TIME = 1n << 62n;

function readAppend(reader: Reader, ofTerm: Term): Omit<Append, 'kind' | 'term'> | null {
  const prevIndex = index.read(reader);
  const prevTerm = term.read(reader);
  const commit = index.read(reader);
  const length = reader.varint();
  // An entry takes two bytes at least: a false count cannot make us allocate.
  if (prevTerm > ofTerm || length > reader.remaining / 2) return null;
  if (prevIndex + length > Number.MAX_SAFE_INTEGER) return null;
  const entries: Entry[] = [];
  let entryTerm = prevTerm;
  let time = 0n;
  for (let at = 1; at <= length; at++) {
    const flags = reader.byte();
    if ((flags & FLAG_TERM) !== 0) {
      const next = term.read(reader);
      if (next <= entryTerm || next > ofTerm) return null;
      entryTerm = next;
    }
    if ((flags & FLAG_TIME) !== 0) {
      const next = reader.int64();
      if (next <= time || next > MAX_TIME) return null;
      time = next;
    }
    const kind = entryKinds[flags & FLAG_KIND];
    if (kind === undefined || flags > (FLAG_KIND | FLAG_TERM | FLAG_TIME)) return null;
    const payload = reader.raw(reader.varint());
    if (reader.failed()) return null;
    // The log is trusted when it is read back: a membership that cannot be read would stop this node at every start.
    if (kind === 'config' && !isMembership(payload)) return null;
    entries.push({ index: logIndex(prevIndex + at), term: entryTerm, kind, time, payload });
  }
  return { prevIndex, prevTerm, commit, entries };
}
