/** Helpers that the agent's HTTP servers and clients share: reading certificate files, listening on ports, and reading bodies of limited size. */

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createServer, isIP, type AddressInfo, type Server } from 'node:net';
import { fileKinds, readNamedFile, type ReadFile } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { encodePem } from '#platform/pki/pem.js';
import { addressText, type HostPort } from '#platform/wire/host-port.js';
import { openEachAddress, type OpenPort } from '#platform/wire/listen-addresses.js';
import { AgentError, errorText, type Log } from './log.js';

/** Every certificate in a PEM or DER file, as PEM. @throws NamedFileError, AgentError */
export function readCertificates(file: string, read: ReadFile = readNamedFile): string {
  const bytes = read(file, fileKinds.pem);
  const certificates = certificatesOf(bytes);
  if (certificates.length === 0)
    throw new AgentError('TLS_FILE_INVALID', `${file} ${explainWrongFile('certificate', file, bytes)}`);
  return certificates.map((der) => encodePem('CERTIFICATE', der)).join('');
}

const listenRemedies: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another program uses the port: end it, or choose another port',
  EACCES: 'a port below 1024 needs the capability CAP_NET_BIND_SERVICE, which taa-agent.service gives',
  EADDRNOTAVAIL: 'this host does not have that address',
};

/** @param key of the configuration that names the address */
export function listenError(key: string, address: HostPort, cause: unknown): AgentError {
  const why = listenRemedies[(cause as NodeJS.ErrnoException).code ?? ''] ?? errorText(cause);
  return new AgentError('LISTEN_FAILED', `${key}: cannot listen on ${addressText(address)}; ${why}`, {
    cause,
  });
}

/**
 * Lets an HTTP server take connections on each address of a host name. For example, Debian gives a host's own name the address 127.0.1.1
 * beside its real one, and Node alone would listen only on the first. The log names these addresses, because the configuration does not
 * show them, and the status has no authentication.
 * @throws AgentError
 */
export async function listen(
  server: Server,
  key: string,
  address: HostPort,
  log?: Log,
): Promise<readonly OpenPort[]> {
  const open = (at: HostPort): Promise<OpenPort & HostPort> =>
    listenAt(server.listening ? feederOf(server) : server, at);
  const ports = await openEachAddress(address, open).catch((cause: unknown) => {
    throw listenError(key, address, cause);
  });
  if (isIP(address.host) === 0) {
    const message = `${key}: ${addressText(address)} is open at ${ports.map(addressText).join(' and ')}`;
    log?.({ severity: 'info', code: 'LISTENING', message });
  }
  return ports;
}

async function listenAt(server: Server, { host, port }: HostPort): Promise<OpenPort & HostPort> {
  await once(server.listen(port, host), 'listening');
  // A failure to accept one connection must not end the thread.
  server.on('error', () => undefined);
  return { host, port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** A server listens on one address. For each further address, a plain TCP server hands its connections over, until `server` closes. */
function feederOf(server: Server): Server {
  const feeder = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    if (server.listening) server.emit('connection', socket);
    else socket.destroy();
  });
  server.once('close', () => feeder.close());
  return feeder;
}

/** Calls `done` with the whole body, or with null as soon as it exceeds the limit; never, if the connection breaks before. */
export function readBody(message: IncomingMessage, limit: number, done: (body: Buffer | null) => void): void {
  const parts: Buffer[] = [];
  let length = 0;
  message.on('data', (part: Buffer) => {
    if (length > limit) return;
    length += part.length;
    if (length > limit) done(null);
    else parts.push(part);
  });
  message.on('end', () => {
    if (length <= limit) done((parts.length === 1 ? parts[0] : undefined) ?? Buffer.concat(parts));
  });
}
