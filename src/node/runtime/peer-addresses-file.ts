/**
 * Stores the addresses that the peers have announced (src/rpc/peers/peer-addresses.ts) in the data directory, one line for each peer. A lost
 * or damaged file does little harm: a peer announces itself again whenever it dials this node.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { Announcement, Announcements } from '#rpc/peers/peer-addresses.js';
import { isWildcard } from '#platform/wire/peers/announced-address.js';
import { addressText, parseHostPort } from '#platform/wire/host-port.js';
import type { NodeConfig } from './config/index.js';

/** What this node announces. Its clock is at the same address, unless that listens on a port or a host of its own. */
export function announcementOf({ listen, advertise }: NodeConfig): Announcement | null {
  const { peers: address } = advertise;
  if (address === null) return null;
  const { host, port } = listen.peerClock;
  const clock = {
    host: host === listen.peers.host || isWildcard(host) ? address.host : host,
    port: port === listen.peers.port ? address.port : port,
  };
  return { address, clock };
}

export class PeerAddressesFile implements Announcements {
  readonly #path: string;
  readonly #known: Map<string, Announcement>;
  #written: Promise<void> = Promise.resolve();

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, 'peer-addresses');
    this.#known = read(this.#path);
  }

  get(peer: string): Announcement | undefined {
    return this.#known.get(peer);
  }

  set(peer: string, announcement: Announcement): void {
    const before = format(this.#known);
    const text = format(this.#known.set(peer, announcement));
    if (text === before) return;
    // A failed write is ignored: a full disk is reported elsewhere.
    this.#written = this.#written
      .then(() => writeFileAtomically(this.#path, Buffer.from(text)))
      .catch(() => undefined);
  }

  /** Resolves when all pending writes are done. */
  close(): Promise<void> {
    return this.#written;
  }
}

const format = (known: ReadonlyMap<string, Announcement>): string =>
  [...known]
    .map(([peer, { address, clock }]) => `${peer} ${addressText(address)} ${addressText(clock)}\n`)
    .join('');

function read(path: string): Map<string, Announcement> {
  const known = new Map<string, Announcement>();
  try {
    for (const line of readFileSync(path, 'utf8').split('\n')) {
      const [peer = '', ...texts] = line.split(' ');
      const [address = null, clock = null] = texts.map((text) => parseHostPort(text));
      if (address !== null && clock !== null) known.set(peer, { address, clock });
    }
  } catch {
    // There is no file until a peer has announced itself.
  }
  return known;
}
