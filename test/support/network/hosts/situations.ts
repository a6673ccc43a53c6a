/**
 * Lists the ways in which the names of ordinary hosts resolve, as the cases of test/medium/network/hosts.test.ts. All addresses are in a private
 * network namespace.
 */

/** The host's real address, on which all servers listen. */
export const REAL = '192.0.2.1';
/** A second host on the same link. */
export const FAR = '192.0.2.2';
/** Drops every packet. */
export const DEAF = '192.0.2.9';
/** Of this host too, but no other host has a route to it. */
export const BRIDGE = '198.51.100.1';
export const LINK_LOCAL = 'fe80::1';
/** The host has no route to it. */
export const IPV6 = '2001:db8::1';
export const DEBIAN = '127.0.1.1';

export const CLOCK_PORT = 7401;

export interface Situation {
  /** What /etc/hosts gives for each name, in this order; or how the name server behaves, which gives the real address. */
  readonly names: readonly string[] | 'the first query is lost' | 'no query is answered';
  /** The first SYN of each connection is lost, and the second follows after a second. */
  readonly hasSlowHandshake?: boolean;
  readonly tries: readonly ('listeners' | 'clients')[];
  /** It varies another situation, so only the full run takes it. */
  readonly isVariant?: boolean;
}

export const situations: Readonly<Record<string, Situation>> = {
  'IPv4 and IPv6, on a host without an IPv6 route': {
    names: [IPV6, REAL],
    tries: ['listeners', 'clients'],
    isVariant: true,
  },
  'IPv4 and IPv6, on a host without an IPv6 route, and a handshake of one second': {
    names: [IPV6, REAL],
    hasSlowHandshake: true,
    tries: ['clients'],
    isVariant: true,
  },
  'a first address that drops every packet': { names: [DEAF, REAL], tries: ['clients'] },
  'a link-local address beside a real one': { names: [LINK_LOCAL, REAL], tries: ['listeners', 'clients'] },
  '127.0.1.1 before a real address': { names: [DEBIAN, REAL], tries: ['listeners'] },
  '127.0.1.1 after a real address': { names: [REAL, DEBIAN], tries: ['listeners'], isVariant: true },
  'the address of a local bridge before a real one': {
    names: [BRIDGE, REAL],
    tries: ['listeners'],
    isVariant: true,
  },
  'a name server that loses the first query': {
    names: 'the first query is lost',
    tries: ['clients'],
    isVariant: true,
  },
  'a name server that is silent': { names: 'no query is answered', tries: ['clients'] },
};

/** By listener or client: `works`, `names the look-up`, or else what went wrong. */
export type Outcomes = Readonly<Record<string, string>>;
