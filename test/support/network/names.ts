/** Provides host names whose address a test can change. They replace the system's resolver for `net`, `dgram`, grpc-js and `dns.lookup`. */

import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';

const addresses = new Map<string, string>();

/** The real look-up of an IP address asks no name server, and answers in the form that the caller has asked for. */
function redirect<Lookup extends (host: string, ...rest: never[]) => unknown>(lookup: Lookup): Lookup {
  return ((host, ...rest) => lookup(addresses.get(host) ?? host, ...rest)) as Lookup;
}

export interface TestName {
  readonly host: string;
  /** Linux answers on all of 127.0.0.0/8, so a second server can listen on the same port of 127.0.0.2. */
  moveTo(address: string): void;
}

/** A new name, which no other test uses. */
export function nameFor(address: string): TestName {
  if (addresses.size === 0) {
    dns.lookup = redirect(dns.lookup);
    dns.promises.lookup = redirect(dns.promises.lookup);
    syncBuiltinESMExports();
  }
  const host = `host-${addresses.size}.test`;
  addresses.set(host, address);
  return { host, moveTo: (next) => void addresses.set(host, next) };
}
