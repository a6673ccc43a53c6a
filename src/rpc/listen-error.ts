/** The error for a listener that could not be opened, usually because of a configuration mistake. The message has address, cause and remedy. */

import { isIP } from 'node:net';
import { addressText, type HostPort } from '#platform/wire/host-port.js';

const causes: readonly (readonly [RegExp, string])[] = [
  [/EADDRINUSE/, 'the port is in use; stop the other program or choose another port'],
  [/EADDRNOTAVAIL/, 'this machine does not have the address; choose one of its own addresses'],
  [/EACCES|EPERM/, 'this user may not open the port; choose one above 1023'],
  [/ENOTFOUND|EAI_AGAIN/, 'the host name is not known; use an IP address'],
];

export class ListenError extends Error {
  override readonly name = 'ListenError';
  readonly code = 'LISTEN_FAILED';

  constructor(listener: string, address: HostPort, cause: Error) {
    const known = causes.find(([pattern]) => pattern.test(cause.message))?.[1];
    // A host name may have several addresses, of which only one has failed.
    const { address: failed = address.host } = cause as { readonly address?: string };
    const where = `${addressText(address)}${isIP(address.host) === 0 && failed !== address.host ? ` (${failed})` : ''}`;
    super(`cannot listen on ${where} for ${listener}: ${known ?? cause.message} (listen.${listener})`, {
      cause,
    });
  }
}
