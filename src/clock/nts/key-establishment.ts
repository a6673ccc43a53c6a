/**
 * NTS key establishment over TLS 1.3 (RFC 8915 §4): one connection, one request, one response, and keys from the TLS
 * exporter.
 *
 * Runs on the main thread: a handshake takes milliseconds of computation, which would delay time stamps in the clock's thread. The TLS
 * connection uses only approved algorithms. The cipher that it negotiates for the NTP packets, AES-SIV, is an exception (./aead.ts).
 */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { tlsContextProfile } from '#evidence/peer.js';
import { connectTls } from '#platform/wire/sockets/tls-client.js';
import {
  AES_SIV_CMAC_256,
  MAX_KE_BYTES,
  NTPV4_PROTOCOL,
  decodeKeResponse,
  encodeKeRequest,
  keMessageComplete,
} from '../core/packets/nts-records.js';
import { SIV_KEY_BYTES } from './aead.js';
import type { NtsKeys } from './session.js';

const ALPN = 'ntske/1';
const EXPORTER = 'EXPORTER-network-time-security';
const TIMEOUT_MS = 5_000;

export interface NtsServer {
  /** Name in the server's certificate. */
  readonly server: string;
  /** TCP port, usually 4460. */
  readonly port: number;
  /** PEM of the accepted root certificates; null for those that Node ships. */
  readonly ca: string | null;
}

export interface Establishment {
  readonly keys: NtsKeys;
  /**
   * The NTP server to ask for the time: a name or an address. If the response names none, it is the address that gave the keys
   * (RFC 8915 §4.1.7): the other servers of its name may have keys of their own.
   */
  readonly host: string;
  /** The address with which the keys were established. */
  readonly establishedWith: string;
  readonly port: number;
}

export type EstablishmentResult =
  | { readonly ok: true; readonly established: Establishment }
  | { readonly ok: false; readonly detail: string };

/** RFC 8915 §4.3: protocol, algorithm, direction (0 client to server, 1 server to client). */
function exporterContext(direction: 0 | 1): Buffer {
  return Buffer.from([0, NTPV4_PROTOCOL, 0, AES_SIV_CMAC_256, direction]);
}

function exportKey(socket: TLSSocket, direction: 0 | 1): Uint8Array {
  return new Uint8Array(socket.exportKeyingMaterial(SIV_KEY_BYTES, EXPORTER, exporterContext(direction)));
}

function conclude(socket: TLSSocket, answer: Uint8Array, address: string): EstablishmentResult {
  const agreed = decodeKeResponse(answer);
  if (!agreed.ok) return { ok: false, detail: `${agreed.detail} (${agreed.reason})` };
  return {
    ok: true,
    established: {
      keys: {
        clientToServer: exportKey(socket, 0),
        serverToClient: exportKey(socket, 1),
        cookies: agreed.cookies,
      },
      host: agreed.server ?? address,
      establishedWith: address,
      port: agreed.port ?? 123,
    },
  };
}

/** Establishes keys with one address, within five seconds. */
function establishAt({ server, port, ca }: NtsServer, address: string): Promise<EstablishmentResult> {
  return new Promise((resolve) => {
    const socket = connectTls({
      ...tlsContextProfile,
      host: address,
      port,
      ...(isIP(server) === 0 ? { servername: server } : {}),
      ...(ca === null ? {} : { ca }),
      ALPNProtocols: [ALPN],
    });
    let received = Buffer.alloc(0);
    const finish = (result: EstablishmentResult): void => {
      clearTimeout(deadline);
      socket.destroy();
      resolve(result);
    };
    const fail = (detail: string): void => finish({ ok: false, detail: `${server}:${port}: ${detail}` });
    const deadline = setTimeout(() => fail('no complete answer within five seconds'), TIMEOUT_MS);
    socket.on('error', (error: Error) => fail(error.message));
    socket.on('close', () => fail('the server closed the connection'));
    socket.once('secureConnect', () => {
      if (socket.alpnProtocol !== ALPN) fail('the server does not speak ntske/1 on this port');
      else socket.write(encodeKeRequest());
    });
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length > MAX_KE_BYTES) fail('the answer is too long');
      else if (keMessageComplete(received)) finish(conclude(socket, received, address));
    });
  });
}

/** Addresses that are tried in one attempt. */
const MAX_ADDRESSES = 4;

const addressesOf = async (name: string): Promise<readonly string[]> =>
  (await lookup(name, { all: true })).map(({ address }) => address);

/**
 * Establishes keys with the first address of the server that grants them. Never rejects: a failure is a result with a message.
 *
 * @param attempt number of earlier attempts. Each starts at the next address, because keys are useless if the NTP server at their address
 * does not answer
 */
export async function establishKeys(
  server: NtsServer,
  attempt = 0,
  resolve = addressesOf,
): Promise<EstablishmentResult> {
  const found = await resolve(server.server).catch((error: unknown) => String(error));
  if (typeof found === 'string' || found.length === 0)
    return {
      ok: false,
      detail: `${server.server} has no address (${typeof found === 'string' ? found : 'none is known'})`,
    };
  const first = attempt % found.length;
  const failures = new Set<string>();
  for (const address of [...found.slice(first), ...found.slice(0, first)].slice(0, MAX_ADDRESSES)) {
    const result = await establishAt(server, address);
    if (result.ok) return result;
    failures.add(result.detail);
  }
  return { ok: false, detail: [...failures].join('; ') };
}
