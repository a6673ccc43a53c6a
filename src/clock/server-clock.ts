/** Measures a server's clock once by NTP. The result serves only for comparison and never steers the node's clock, so no worker thread is needed. */

import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { decodeNtp, encodeRequest, MODE_SERVER, posixNsFromNtp } from './core/packets/ntp-packet.js';

const TIMEOUT_MS = 2_000;
const ATTEMPTS = 3;

/** POSIX ns. */
interface Bounds {
  readonly earliest: bigint;
  readonly latest: bigint;
}

/** The server's clock − ours lies in [low, high]. Unit: ns. */
export interface ServerDifference {
  readonly low: bigint;
  readonly high: bigint;
}

/**
 * Measures the server's offset, even if the server reports itself as unsynchronised.
 * @param now reads our clock; returns null while it does not know the time
 * @returns null without a response; never rejects
 */
export async function queryServerClock(
  { host, port }: { readonly host: string; readonly port: number },
  now: () => Bounds | null,
): Promise<ServerDifference | null> {
  const found = await lookup(host).catch(() => null);
  if (found === null) return null;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const difference = await exchange({ ...found, port }, now);
    if (difference !== null) return difference;
  }
  return null;
}

function exchange(
  { address, family, port }: { readonly address: string; readonly family: number; readonly port: number },
  now: () => Bounds | null,
): Promise<ServerDifference | null> {
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4').unref();
  const nonce = randomBytes(8).readBigUInt64BE();
  let timer: NodeJS.Timeout;
  let sent: Bounds | null = null;
  return new Promise<ServerDifference | null>((resolve) => {
    timer = setTimeout(() => resolve(null), TIMEOUT_MS);
    socket.on('error', () => resolve(null));
    socket.on('message', (bytes) => {
      const received = now();
      const answer = decodeNtp(bytes);
      if (!answer.ok || answer.packet.mode !== MODE_SERVER || answer.packet.origin !== nonce) return;
      const { receive, transmit } = answer.packet;
      if (sent === null || received === null || transmit === 0n) resolve(null);
      else
        resolve({
          low: posixNsFromNtp(transmit) - received.latest,
          high: posixNsFromNtp(receive) - sent.earliest,
        });
    });
    socket.once('connect', () => {
      sent = now();
      socket.send(encodeRequest(nonce));
    });
    socket.connect(port, address);
  }).finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}
