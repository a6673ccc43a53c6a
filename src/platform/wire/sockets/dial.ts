/**
 * Opens a TCP connection to a host name, for every client that uses Node's own sockets: mail, webhooks, requests to TSAs, and the SDK's
 * measurement of distances.
 *
 * A name may have several addresses, of which some lead nowhere. The next address is tried after 250 ms, and the earlier attempts stay open
 * until one connects (RFC 8305). Node's `autoSelectFamily` closes each attempt but the last after 250 ms instead. So it never reaches a
 * server on another continent over IPv4, if that server also has an IPv6 address to which this host has no route.
 */

import { ADDRCONFIG, promises as dns, type LookupAddress } from 'node:dns';
import { connect, type Socket } from 'node:net';
import { CodedError } from '#base/errors.js';
import type { HostPort } from '../host-port.js';

/** RFC 8305 §5. */
const NEXT_ADDRESS_MS = 250;

/** As in `net.connect`: a host without any IPv6 address asks for none. On Windows, this hint would hide `localhost` while offline. */
const HINTS = process.platform === 'win32' ? 0 : ADDRCONFIG;

/** A host name gave no address. The code is that of the system's resolver, such as `ENOTFOUND`. */
export class LookUpError extends CodedError<string> {
  override readonly name = 'LookUpError';

  /** @param cause the resolver's error; without it, the caller's time has ended first */
  constructor(host: string, cause?: NodeJS.ErrnoException) {
    const code = cause?.code ?? 'EAI_AGAIN';
    const what = cause === undefined ? 'got no answer in time' : `has failed with ${code}`;
    super(code, `the look-up of ${host} ${what}: check the name, and the name servers of this host`, {
      cause,
    });
  }
}

export interface Dialled {
  /** The caller must listen for its errors at once. */
  readonly socket: Socket;
  /** How long TCP's handshake took on this socket, without the look-up and the attempts at other addresses. */
  readonly handshakeNs: bigint;
}

/**
 * @param signal ends the look-up and the attempts, but not the connection that they have made. Without it, the kernel gives up an
 * unanswered attempt after about two minutes
 * @param checkAddress sees each IP address before any is tried, and throws to refuse the host
 * @throws LookUpError, also if the signal ends the look-up; the signal's reason if it ends the attempts; otherwise the system's error, or
 * an AggregateError with the errors of several addresses
 */
export async function dial(
  { host, port }: HostPort,
  signal?: AbortSignal,
  checkAddress?: (address: string) => void,
): Promise<Dialled> {
  signal?.throwIfAborted();
  const addresses = alternateFamilies(await lookUp(host, signal));
  signal?.throwIfAborted();
  for (const address of addresses) checkAddress?.(address);
  return connectToFirst(addresses, port, signal);
}

/**
 * Prepares a connected socket for `tls.connect`, if an HTTP request is to take the TLS socket at once. The handshake then begins in the next
 * turn of the event loop, as on a socket that has only just connected. Otherwise a fast server could answer before the request has the
 * socket, and Node hangs up on a socket with unread bytes.
 */
export function withLateHandshake(socket: Socket): Socket {
  setImmediate(() => {
    if (!socket.destroyed) Object.assign(socket, { connecting: false }).emit('connect');
  });
  return Object.assign(socket, { connecting: true });
}

/** The system's resolver cannot be interrupted, so the signal ends only the wait for it. */
function lookUp(host: string, signal: AbortSignal | undefined): Promise<readonly LookupAddress[]> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new LookUpError(host));
    signal?.addEventListener('abort', giveUp);
    void dns
      .lookup(host, { all: true, hints: HINTS })
      .then(resolve, (cause: unknown) => reject(new LookUpError(host, cause as NodeJS.ErrnoException)))
      .finally(() => signal?.removeEventListener('abort', giveUp));
  });
}

/** Lets IPv4 and IPv6 take turns, so that a family that does not work costs one pause, however many addresses it has (RFC 8305 §4). */
function alternateFamilies(found: readonly LookupAddress[]): readonly string[] {
  const preferred = found.filter(({ family }) => family === found[0]?.family);
  const others = found.filter((each) => !preferred.includes(each));
  const inTurns = found.flatMap((_, turn) => [preferred[turn], others[turn]]);
  return [...new Set(inTurns.filter((each) => each !== undefined).map(({ address }) => address))];
}

function connectToFirst(
  addresses: readonly string[],
  port: number,
  signal: AbortSignal | undefined,
): Promise<Dialled> {
  return new Promise((resolve, reject) => {
    const untried = [...addresses];
    const attempts = new Set<Socket>();
    const errors: NodeJS.ErrnoException[] = [];
    let timer: NodeJS.Timeout | undefined;

    function endAttempts(): void {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      for (const socket of attempts) socket.destroy();
    }

    function abort(): void {
      endAttempts();
      reject(signal?.reason as Error);
    }

    function tryNext(): void {
      clearTimeout(timer);
      const host = untried.shift();
      if (host !== undefined) {
        attempt(host);
        timer = setTimeout(tryNext, NEXT_ADDRESS_MS);
      } else if (attempts.size === 0) {
        endAttempts();
        reject(oneErrorOf(errors));
      }
    }

    function attempt(host: string): void {
      const began = process.hrtime.bigint();
      const socket = connect({ host, port, noDelay: true });
      const onError = (error: Error): void => {
        errors.push(error);
        attempts.delete(socket);
        tryNext();
      };
      attempts.add(socket.once('error', onError));
      socket.once('connect', () => {
        const handshakeNs = process.hrtime.bigint() - began;
        attempts.delete(socket.off('error', onError));
        endAttempts();
        resolve({ socket, handshakeNs });
      });
    }

    signal?.addEventListener('abort', abort);
    tryNext();
  });
}

/** In the form that `net.connect` gives. */
function oneErrorOf(errors: readonly NodeJS.ErrnoException[]): Error {
  const [first] = errors;
  if (first !== undefined && errors.length === 1) return first;
  return Object.assign(new AggregateError(errors), { code: first?.code });
}
