/** Finds the address of the client whose request may have passed through load balancers. Only the proxies in `gate.trustedProxies` are believed. */

import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';

export interface Sender {
  readonly address: string;
  readonly protocol: 'http' | 'https';
}

interface Network {
  readonly address: string;
  readonly prefix: number;
}

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 4 ? 'ipv4' : 'ipv6');

/** Null unless the text is an IP address, or a network like 10.0.0.0/24. */
export function parseNetwork(text: string): Network | null {
  const [, address = '', prefix] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = isIP(address) === 4 ? 32 : 128;
  return isIP(address) === 0 || Number(prefix) > bits ? null : { address, prefix: Number(prefix ?? bits) };
}

/** Some balancers add the client's port. Null if the entry names no IP address. */
function addressIn(entry: string): string | null {
  const address = entry.trim().replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
  return isIP(address) === 0 ? null : address;
}

const entriesOf = ({ headersDistinct }: IncomingMessage, name: string): readonly string[] =>
  headersDistinct[name]?.join().split(',') ?? [];

export class TrustedProxies {
  /** Null if there are none, which spares each request the look-up. */
  readonly #networks: BlockList | null;

  constructor(networks: readonly string[]) {
    this.#networks = networks.length === 0 ? null : new BlockList();
    for (const { address, prefix } of networks.flatMap((text) => parseNetwork(text) ?? []))
      this.#networks?.addSubnet(address, prefix, familyOf(address));
  }

  /**
   * Each proxy appends the address of its own client to `X-Forwarded-For`. The sender is therefore the last entry that is no trusted
   * proxy, and all entries before it may be invented.
   * @param protocol of the connection to the gate
   */
  senderOf(request: IncomingMessage, protocol: Sender['protocol']): Sender {
    let address = request.socket.remoteAddress ?? 'unknown';
    if (!this.#trusts(address)) return { address, protocol };
    for (const entry of entriesOf(request, 'x-forwarded-for').toReversed()) {
      const earlier = addressIn(entry);
      if (earlier === null) break;
      address = earlier;
      if (!this.#trusts(address)) break;
    }
    const stated = entriesOf(request, 'x-forwarded-proto').at(-1)?.trim().toLowerCase();
    return { address, protocol: stated === 'http' || stated === 'https' ? stated : protocol };
  }

  #trusts(address: string): boolean {
    return this.#networks?.check(address, familyOf(address)) ?? false;
  }
}
