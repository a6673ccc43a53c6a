/**
 * Sends the NTP requests to one reference through sockets with the kernel's time stamps. These stamps leave out the time that Node takes to
 * send a packet and to wake up for the response. Where the kernel gives no usable stamps, the requests go through Node's sockets, and the
 * status says why.
 */

import { messageOf } from '#base/thrown.js';
import { NS_PER_MS } from '#base/time/types.js';
import { readMono } from '../monotonic.js';
import {
  sendThroughNode,
  type Destination,
  type RequestSocket,
  type SendPacket,
  type SocketEvents,
} from '../request-socket.js';
import { openKernel, type Kernel } from './linux.js';
import { narrowed } from './narrowing.js';

export interface StampStatus {
  /** Who read the clock for the source's last answer. */
  readonly kind: 'kernel' | 'program';
  /** Why the kernel does not stamp both requests and answers, although the configuration asks for that; otherwise null. */
  readonly note: string | null;
}

/** An answer is read from a timer, so one without a stamp is less exact than through Node. A step of the host's clock spoils only one. */
const UNSTAMPED_TO_GIVE_UP = 8;

/** A late read costs no precision. So the pauses grow with the wait, and a silent server costs few wake-ups. */
const pauseMs = (waitedNs: bigint): number => Math.max(1, Number(waitedNs / NS_PER_MS / 8n));

const unavailable = (why: string): StampStatus => ({
  kind: 'program',
  note: `the kernel's time stamps cannot be had, so the node takes its own, and its bound is wider: ${why}`,
});

const ONLY_ANSWERS: StampStatus = {
  kind: 'kernel',
  note: 'the kernel stamps only the answers, because the driver of the network card does not stamp what it sends; "ethtool -T" must list software-transmit',
};

export class StampedRequests {
  /** Null once the stamps have been given up. */
  #kernel: Kernel | null = null;
  #status: StampStatus = { kind: 'kernel', note: null };
  #unstampedInARow = 0;

  constructor(open: () => Kernel = openKernel) {
    try {
      this.#kernel = open();
    } catch (error) {
      this.#status = unavailable(messageOf(error).split('\n')[0] ?? '');
    }
  }

  get status(): StampStatus {
    return this.#status;
  }

  /** Like `sendThroughNode`, which also takes a request that cannot leave, and reports that. */
  readonly send: SendPacket = (to, packet, events) => {
    const stamped = this.#kernel && this.#sendStamped(this.#kernel, to, packet, events);
    if (stamped !== null) return stamped;
    return sendThroughNode(to, packet, {
      ...events,
      onDatagram: (datagram) => {
        if (this.#kernel !== null)
          this.#status = unavailable(`no stamping socket can be opened to ${to.address}`);
        events.onDatagram(datagram);
      },
    });
  };

  /** Requests that are under way keep their sockets. */
  close(): void {
    this.#kernel?.release();
    this.#kernel = null;
  }

  #sendStamped(
    kernel: Kernel,
    to: Destination,
    packet: Uint8Array,
    events: SocketEvents,
  ): RequestSocket | null {
    const socket = kernel.connect(to);
    if (socket === null) return null;
    const offsetBefore = kernel.wallOffset();
    const m1 = readMono();
    if (!kernel.send(socket, packet)) {
      kernel.close(socket);
      return null;
    }
    let sentWallNs: bigint | null = null;
    const read = (): void => {
      // Armed first, because a handler may close the socket.
      timer = setTimeout(read, pauseMs(readMono() - m1));
      const received = kernel.receive(socket);
      const own = { m1, m4: readMono() };
      if (received === 'failed') events.onFailure();
      if (typeof received === 'string') return;
      // Not asked for earlier: a request that waits for ARP is stamped only when it leaves.
      sentWallNs ??= kernel.sentAt(socket);
      const { bytes, wallNs: arrivedWallNs } = received;
      const stamps = { sentWallNs, offsetBefore, offsetAfter: kernel.wallOffset() };
      const instants = arrivedWallNs === null ? null : narrowed(own, { ...stamps, arrivedWallNs });
      if (instants === null) this.#onUnstamped(arrivedWallNs !== null);
      else this.#onStamped(sentWallNs !== null);
      events.onDatagram({ ...(instants ?? own), bytes });
    };
    let timer = setTimeout(read, 1);
    return {
      wasSent: () => true,
      close(): void {
        clearTimeout(timer);
        kernel.close(socket);
      },
    };
  }

  #onStamped(isBothWays: boolean): void {
    this.#unstampedInARow = 0;
    if (this.#kernel !== null) this.#status = isBothWays ? { kind: 'kernel', note: null } : ONLY_ANSWERS;
  }

  #onUnstamped(hadStamp: boolean): void {
    if (++this.#unstampedInARow < UNSTAMPED_TO_GIVE_UP) return;
    this.close();
    const what = hadStamp ? 'had stamps outside the times that the node read itself' : 'had no stamp';
    this.#status = unavailable(`${UNSTAMPED_TO_GIVE_UP} answers in a row ${what}; a restart tries again`);
  }
}
