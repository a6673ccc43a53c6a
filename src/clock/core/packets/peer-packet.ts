/**
 * The datagram with which two nodes compare their clocks: 104 octets, big-endian. Request and response have the same size, so a
 * node cannot be used to amplify traffic.
 *
 *   0 version   1 kind   2 state   3 disputed (0, 1)   4 key id (32)    8 number (64)     16 nonce (64)
 *   24 epoch (32)   28 rate ppb (32, signed)   32 rho ppb (32)   36 zero (32)
 *   40 received: mono, earliest, latest (64 each, signed)    64 sent: mono, earliest, latest
 *   88 AES-CMAC over everything before, 16 octets
 *
 * The highest bit of the epoch is set while the sender waits after a jump of its reference (../own-view.ts).
 *
 * `decodePeerPacket` is total: it returns null for anything but exactly such a datagram. It does not check authenticity.
 */

import { clockStates, monoNs, taiNs, type ClockState, type MonoNs, type TaiNs } from '#base/time/types.js';

export const PEER_PACKET_BYTES = 104;
/** Number of leading octets that the MAC covers. */
export const PEER_PACKET_COVERED = 88;
const VERSION = 1;

/** The index is the number on the wire, as in `clockStates`. Append only. */
const kinds = ['request', 'response'] as const;

/** One reading of a node's clock: its oscillator, and the range in which it places TAI at that instant. */
export interface PeerStamp {
  readonly mono: MonoNs;
  readonly earliest: TaiNs;
  readonly latest: TaiNs;
}

/** The full range of the fields means that the node knows no time. */
export const NOTHING_KNOWN = { earliest: taiNs(-(2n ** 63n)), latest: taiNs(2n ** 63n - 1n) } as const;

export const ZERO_STAMP: PeerStamp = { mono: monoNs(0n), earliest: taiNs(0n), latest: taiNs(0n) };

export interface PeerPacket {
  readonly kind: (typeof kinds)[number];
  /** Clock state of the sender. */
  readonly state: ClockState;
  /** The sender has stopped serving because of a dispute that no majority decided. */
  readonly disputed: boolean;
  /** Identifies the key of the two nodes. */
  readonly keyId: number;
  /** Sequence number of the sender under this key. A number that was seen before is a replay. */
  readonly number: bigint;
  /** A random value in a request, which the response echoes. */
  readonly nonce: bigint;
  readonly epoch: number;
  /** Assumed rate of TAI against the sender's oscillator, minus one, and the bound of its error. */
  readonly ratePpb: number;
  readonly rhoPpb: number;
  /** In a response: when the request was received. Zeros in a request. */
  readonly received: PeerStamp;
  /** Taken just before the datagram was sent. */
  readonly sent: PeerStamp;
}

/** Encodes the part of the datagram that the MAC covers. */
export function encodePeerPacket(packet: PeerPacket): Uint8Array {
  const bytes = new Uint8Array(PEER_PACKET_COVERED);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, VERSION);
  view.setUint8(1, kinds.indexOf(packet.kind) + 1);
  view.setUint8(2, clockStates.indexOf(packet.state));
  view.setUint8(3, packet.disputed ? 1 : 0);
  view.setUint32(4, packet.keyId);
  view.setBigUint64(8, packet.number);
  view.setBigUint64(16, packet.nonce);
  view.setUint32(24, packet.epoch);
  view.setInt32(28, packet.ratePpb);
  view.setUint32(32, packet.rhoPpb);
  writeStamp(view, 40, packet.received);
  writeStamp(view, 64, packet.sent);
  return bytes;
}

/** Null for anything that is not a complete datagram of this version. The MAC, the last 16 octets, is not checked here. */
export function decodePeerPacket(bytes: Uint8Array): PeerPacket | null {
  if (bytes.length !== PEER_PACKET_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const kind = kinds[view.getUint8(1) - 1];
  const state = clockStates[view.getUint8(2)];
  if (view.getUint8(0) !== VERSION || kind === undefined || state === undefined) return null;
  if (view.getUint8(3) > 1 || view.getUint32(36) !== 0) return null;
  const received = readStamp(view, 40);
  const sent = readStamp(view, 64);
  if (received === null || sent === null) return null;
  return {
    kind,
    state,
    disputed: view.getUint8(3) === 1,
    keyId: view.getUint32(4),
    number: view.getBigUint64(8),
    nonce: view.getBigUint64(16),
    epoch: view.getUint32(24),
    ratePpb: view.getInt32(28),
    rhoPpb: view.getUint32(32),
    received,
    sent,
  };
}

function writeStamp(view: DataView, at: number, { mono, earliest, latest }: PeerStamp): void {
  view.setBigInt64(at, mono);
  view.setBigInt64(at + 8, earliest);
  view.setBigInt64(at + 16, latest);
}

/** Null if the range is empty or the oscillator's count is negative. */
function readStamp(view: DataView, at: number): PeerStamp | null {
  const mono = monoNs(view.getBigInt64(at));
  const earliest = taiNs(view.getBigInt64(at + 8));
  const latest = taiNs(view.getBigInt64(at + 16));
  return mono < 0n || earliest > latest ? null : { mono, earliest, latest };
}
