/**
 * An NTPv4 server (RFC 5905, client/server mode) with AES-CMAC (RFC 8573). Nodes, the agent and the laboratory's reference clock all use it.
 * The server answers on the thread that starts it, so choose a thread that is otherwise idle.
 *
 * Invariant: a response is never longer than its request, and the server keeps no state about clients. It therefore amplifies
 * nothing, and a flood takes no memory.
 */

import { closeAll, openEachAddress } from '#platform/wire/listen-addresses.js';
import {
  MODE_CLIENT,
  MODE_SERVER,
  appendMac,
  decodeNtp,
  encodeNtp,
  ntpFromPosixNs,
  refidFromText,
  type NtpPacket,
} from '../core/packets/ntp-packet.js';
import { openDatagramPort } from '../datagram-port.js';
import { macIsGood, makeMac, type NtpKey } from '../mac.js';
import { NS_PER_S } from '#base/time/types.js';
import type { ServedTime } from './served-time.js';

/** What a server answers with. */
export interface NtpResponder {
  readonly stratum: number;
  readonly refid: number;
  /** Called twice for each request. Null while no time is served: the response then has leap indicator 3 and no time stamps. */
  now(): ServedTime | null;
  /** Without it, every client is answered, and no response has a MAC. */
  readonly authentication?: {
    /** Whether requests without a MAC go unanswered. Those with a wrong MAC always do. */
    readonly required: boolean;
    keyOf(id: number): NtpKey | undefined;
  };
  /** A kiss code such as `RATE`, to be sent in place of stratum and refid; null for none. */
  kissCode?(): string | null;
}

export type NtpExchange =
  | { readonly outcome: 'malformed' | 'unauthenticated' }
  | {
      readonly outcome: 'answered';
      readonly response: Uint8Array;
      /** Null if the exchange was not authenticated. */
      readonly keyId: number | null;
      /** Null if the response has leap indicator 3. */
      readonly time: ServedTime | null;
    };

/** 2^-29 s, about 2 ns: the resolution of the monotonic clock. */
const PRECISION = -29;
const LEAP_UNSYNCHRONISED = 3;
/** MAXDISP of RFC 5905. Clients reject a server that states this much. */
const MAX_DISPERSION_NS = 16n * NS_PER_S;

/** 16.16 seconds, rounded up. At least one unit (15 µs), because the time stamps are taken by software. */
const dispersionOf = (ns: bigint): number => Math.max(1, Number(((ns << 16n) + NS_PER_S - 1n) / NS_PER_S));

type TimeFields = Omit<NtpPacket, 'version' | 'mode' | 'poll' | 'precision' | 'rootDelay' | 'origin'>;

/** The time stamps are zero, so that a client that ignores the leap indicator gets no plausible time either. */
const unsynchronised: TimeFields = {
  leap: LEAP_UNSYNCHRONISED,
  stratum: 0,
  refid: refidFromText('INIT'),
  rootDispersion: dispersionOf(MAX_DISPERSION_NS),
  reference: 0n,
  receive: 0n,
  transmit: 0n,
};

function timeFields(responder: NtpResponder, received: ServedTime, sent: ServedTime): TimeFields {
  const kiss = responder.kissCode?.() ?? null;
  const receive = ntpFromPosixNs(received.posixNs);
  return {
    leap: received.leap,
    stratum: kiss === null ? responder.stratum : 0,
    refid: kiss === null ? responder.refid : refidFromText(kiss),
    // The whole bound, since clients count only half of a root delay.
    rootDispersion: dispersionOf(received.boundNs > sent.boundNs ? received.boundNs : sent.boundNs),
    reference: receive,
    receive,
    transmit: ntpFromPosixNs(sent.posixNs),
  };
}

const usable = (time: ServedTime | null): ServedTime | null =>
  time !== null && time.boundNs < MAX_DISPERSION_NS ? time : null;

/** The response to one datagram, or why it gets none. Never throws. */
export function answerNtp(request: Uint8Array, responder: NtpResponder): NtpExchange {
  const decoded = decodeNtp(request);
  if (!decoded.ok) return { outcome: 'malformed' };
  const { version, mode, poll, transmit: origin } = decoded.packet;
  if (mode !== MODE_CLIENT || version < 3 || version > 4) return { outcome: 'malformed' };
  const { authentication } = responder;
  const { mac, covered } = decoded;
  const key = mac === null ? undefined : authentication?.keyOf(mac.keyId);
  if (authentication !== undefined && key === undefined && (authentication.required || mac !== null))
    return { outcome: 'unauthenticated' };
  // Read before the MAC is checked: the time that this takes would look like a delay on the way in only.
  const received = usable(responder.now());
  if (key !== undefined && !macIsGood(key, covered, mac)) return { outcome: 'unauthenticated' };
  const time = received === null ? null : usable(responder.now());
  const header = encodeNtp({
    version,
    mode: MODE_SERVER,
    poll,
    precision: PRECISION,
    rootDelay: 0,
    origin,
    ...(received === null || time === null ? unsynchronised : timeFields(responder, received, time)),
  });
  const response = key === undefined ? header : appendMac(header, makeMac(key, header));
  return { outcome: 'answered', response, keyId: key?.id ?? null, time };
}

export interface NtpServerOptions extends NtpResponder {
  readonly host: string;
  /** UDP; 0 takes any free port. */
  readonly port: number;
  /** Called for each datagram, after its response was sent. */
  onExchange?(exchange: NtpExchange): void;
}

export interface NtpServer {
  readonly port: number;
  close(): Promise<void>;
}

/** While this many responses wait for the network, further ones are dropped: their time stamps would be stale. */
const MAX_QUEUED_RESPONSES = 64;

/** @throws the system's error (`EADDRINUSE`, `EACCES`, `ENOTFOUND` …) if the address cannot be bound */
export async function startNtpServer(options: NtpServerOptions): Promise<NtpServer> {
  const ports = await openEachAddress(options, openDatagramPort);
  for (const { socket } of ports)
    socket.on('message', (request, from) => {
      // Sending to port 0 throws.
      if (from.port === 0 || socket.getSendQueueCount() >= MAX_QUEUED_RESPONSES) return;
      const exchange = answerNtp(request, options);
      if (exchange.outcome === 'answered') socket.send(exchange.response, from.port, from.address);
      options.onExchange?.(exchange);
    });
  return { port: ports[0].port, close: () => closeAll(ports) };
}
