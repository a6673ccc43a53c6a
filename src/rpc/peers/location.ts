/**
 * Resolves the host name of a peer. While the first of two name servers is down, every lookup succeeds only after 5 s, which is longer
 * than a dial may take. So names are resolved separately from the dials, once for all lanes, and the last known addresses are used
 * while another lookup is in progress or the name service is down.
 */

import { promises as dns } from 'node:dns';
import { isIP } from 'node:net';
import { experimental } from '@grpc/grpc-js';
import type { HostPort } from '#platform/wire/host-port.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export class PeerLocation {
  readonly #peer: HostPort;
  #found: string | null = null;
  #lookup: Promise<string> | null = null;

  constructor(peer: HostPort) {
    this.#peer = peer;
  }

  /**
   * The target for a gRPC channel, with all addresses. Only the first call waits for a lookup; each later one starts another, so that
   * the next dial uses a changed address.
   * @throws RpcError UNREACHABLE if no address was ever found
   */
  find(): Promise<string> {
    this.#lookup ??= this.#lookUp().finally(() => {
      this.#lookup = null;
    });
    if (this.#found === null) return this.#lookup;
    this.#lookup.catch(() => undefined); // the last known addresses are used
    return Promise.resolve(this.#found);
  }

  async #lookUp(): Promise<string> {
    const { host, port } = this.#peer;
    try {
      const found = await dns.lookup(host, { all: true });
      this.#found = targetOf(
        found.map(({ address }) => address),
        port,
      );
      return this.#found;
    } catch (cause) {
      throw new RpcError('UNREACHABLE', `no address was found for ${host}: ${(cause as Error).message}`, {
        cause,
      });
    }
  }
}

const SCHEME = 'taa-addresses';

const targetOf = (addresses: readonly string[], port: number): string =>
  `${SCHEME}:${addresses.map((address) => (isIP(address) === 6 ? `[${address}]:${port}` : `${address}:${port}`)).join()}`;

type Listener = ConstructorParameters<Parameters<typeof experimental.registerResolver>[1]>[1];

/** A list of addresses that the channel tries in turn. The schemes `ipv4` and `ipv6` of grpc-js cannot mix both kinds. */
class AddressList implements experimental.Resolver {
  readonly #addresses: readonly string[];
  readonly #listener: Listener;
  #isResolved = false;

  constructor({ path }: experimental.GrpcUri, listener: Listener) {
    this.#addresses = path.split(',');
    this.#listener = listener;
  }

  updateResolution(): void {
    if (this.#isResolved) return;
    this.#isResolved = true;
    setImmediate(() => {
      if (!this.#isResolved) return;
      const endpoints = this.#addresses.flatMap((text) => {
        const address = experimental.splitHostPort(text);
        return address?.port === undefined
          ? []
          : [{ addresses: [{ host: address.host, port: address.port }] }];
      });
      this.#listener(experimental.statusOrFromValue(endpoints), {}, null, '');
    });
  }

  destroy(): void {
    this.#isResolved = false;
  }

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path.split(',', 1).join();
  }
}

experimental.registerResolver(SCHEME, AddressList);
