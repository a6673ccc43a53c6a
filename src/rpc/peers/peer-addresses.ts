/**
 * Decides at which address a peer is dialled. A node announces its own address whenever it dials a peer, so a node that has moved is found
 * again although nobody else's configuration has changed. The announced address is tried in addition to the configured one, and does not
 * replace it, because behind NAT it may be of no use. Whoever answers must prove the member's key in either case.
 */

import { addressText, type HostPort } from '#platform/wire/host-port.js';

export interface Announcement {
  /** The listener for peers. */
  readonly address: HostPort;
  /** The UDP socket for comparing clocks. */
  readonly clock: HostPort;
}

/** What each peer announced last. It must survive a restart, or two nodes that move one after the other would lose each other. */
export interface Announcements {
  get(peer: string): Announcement | undefined;
  set(peer: string, announcement: Announcement): void;
}

export class PeerAddresses {
  readonly #announcements: Announcements;
  readonly #configuredOf: (peer: string) => HostPort | null;
  /** The peers that are being dialled at the address that they announced. */
  readonly #moved = new Set<string>();

  /** @param configuredOf the address in this node's configuration, or else in the order that added the peer */
  constructor(announcements: Announcements, configuredOf: (peer: string) => HostPort | null) {
    this.#announcements = announcements;
    this.#configuredOf = configuredOf;
  }

  /** Null if no address is known. */
  of(peer: string): HostPort | null {
    return this.announcementInUse(peer)?.address ?? this.#configuredOf(peer);
  }

  /** Null while the configured address is dialled. */
  announcementInUse(peer: string): Announcement | null {
    const announced = this.#announcements.get(peer);
    const configured = this.#configuredOf(peer);
    if (announced === undefined || configured === null) return announced ?? null;
    return this.#moved.has(peer) && addressText(announced.address) !== addressText(configured)
      ? announced
      : null;
  }

  /** A dial has failed, so the next one goes to the other address, if there are two. */
  tryOther(peer: string): void {
    if (this.announcementInUse(peer) === null && this.#announcements.get(peer) !== undefined)
      this.#moved.add(peer);
    else this.#moved.delete(peer);
  }
}
