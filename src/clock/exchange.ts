/** One NTP request and its response over UDP. Each request has its own socket and its own random nonce, and times out if no response comes. */

import { randomBytes } from 'node:crypto';
import { decodeNtp, encodeRequest } from './core/packets/ntp-packet.js';
import type { Exchange } from './core/packet-tests.js';
import type { Protect } from './protection.js';
import { sendThroughNode, type Destination, type SendPacket } from './request-socket.js';

/**
 * Datagrams examined for one request: more than one, so that a forged one does not displace the true response; few, so that a
 * flood costs little.
 */
const MAX_DATAGRAMS = 4;

export interface NtpRequest extends Destination {
  readonly protect: Protect;
  readonly windowMs: number;
}

export interface ExchangeOutcome {
  /** Called for each datagram examined; the last one may be the true response. */
  readonly onAnswer: (exchange: Exchange) => void;
  /** Called once if the window closed, or the network reported an error, before a response to this request arrived. */
  readonly onSilence: () => void;
  /** Called in place of `onSilence` if the request has not left the host. */
  readonly onNotSent?: () => void;
}

/** Whether the sender has seen the request: the datagram returns its nonce. */
function matchesNonce(bytes: Uint8Array, nonce: bigint): boolean {
  const decoded = decodeNtp(bytes);
  return decoded.ok && decoded.packet.origin === nonce;
}

/** Sends one request. @returns a function that cancels it; no callback is called afterwards */
export function sendNtpRequest(
  request: NtpRequest,
  outcome: ExchangeOutcome,
  send: SendPacket = sendThroughNode,
): () => void {
  const nonce = randomBytes(8).readBigUInt64BE();
  const { packet, authenticate } = request.protect(encodeRequest(nonce));
  let open = true;
  let seen = 0;

  const close = (): void => {
    if (!open) return;
    open = false;
    clearTimeout(deadline);
    socket.close();
  };
  const silence = (): void => {
    if (!open) return;
    close();
    if (socket.wasSent() || outcome.onNotSent === undefined) outcome.onSilence();
    else outcome.onNotSent();
  };
  const deadline = setTimeout(silence, request.windowMs);
  const socket = send(request, packet, {
    onDatagram(datagram): void {
      seen++;
      const authentication = authenticate(datagram.bytes);
      const final = matchesNonce(datagram.bytes, nonce) && authentication !== 'bad';
      if (final) close();
      outcome.onAnswer({ ...datagram, nonce, authentication });
      if (!final && seen >= MAX_DATAGRAMS) silence();
    },
    onFailure: silence,
  });
  return close;
}
