/**
 * An unprivileged TCP proxy that stands for the network between two programs. It can delay, throttle or cut their traffic, and preserves
 * byte order. There is no loss, slow start or congestion window.
 *
 * Real networks end an outage in three ways, and a client must survive each: `heal` resets the old connections, `resume` delivers the bytes
 * that were held back, and `forget` leaves the old connections silent for ever.
 */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { HostPort } from '#platform/wire/host-port.js';
import { Line, Pipe } from './link-line.js';

/** How far a connection has come, including the bytes that are about to pass. */
export interface Progress {
  /** How often the speaker has changed. In TLS 1.3, the client's greeting is turn 1, and turn 3 ends the handshake. */
  turn: number;
  bytesToClient: number;
  bytesToServer: number;
}

export class LinkProxy {
  readonly #server: Server;
  readonly #target: () => number | null;
  readonly #sockets = new Set<Socket>();
  readonly #toServer = new Line();
  readonly #toClient = new Line();
  /** Connections that came while the link was cut, of which the server knows nothing yet. */
  #unconnected: Socket[] = [];
  #isCut = false;
  #cutsAt: ((progress: Progress) => boolean) | null = null;
  #largestWrite = Infinity;
  #accepted = 0;

  private constructor(target: () => number | null) {
    this.#target = target;
    this.#server = createServer({ allowHalfOpen: true }, (inbound) => this.#accept(inbound));
  }

  /** @param target returns the loopback port for each new connection, or null to drop the connection */
  static async start(
    target: () => number | null,
    { host, port }: HostPort = { host: '127.0.0.1', port: 0 },
  ): Promise<LinkProxy> {
    const proxy = new LinkProxy(target);
    await once(proxy.#server.listen(port, host), 'listening');
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  /** How many connections clients have made. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Sets the delay in each direction. Timers are coarse and may add up to a millisecond. */
  delay(milliseconds: number): void {
    for (const line of this.#lines) line.delayMs = milliseconds;
  }

  /** Sets the speed of each direction, which the connections share evenly. `Infinity` lifts the limit. */
  throttle(bitsPerSecond: number): void {
    for (const line of this.#lines) line.bytesPerMs = bitsPerSecond / 8_000;
  }

  /** Silently holds all traffic, like a pulled cable. New connections hang as well. */
  cut(): void {
    this.#setCut(true);
  }

  /** Cuts the link once, just before the bytes with which any connection reaches this point. */
  cutAt(isReached: (progress: Progress) => boolean): void {
    this.#cutsAt = isReached;
  }

  /** Like a path that drops large packets: a larger write never arrives, and TCP holds back all that follows it on its connection. */
  stallAbove(bytes: number): void {
    this.#largestWrite = bytes;
  }

  /** Restores the link and resets its connections, like a firewall that rejects the packets of connections that it does not know. */
  heal(): void {
    if (!this.#isCut && this.#largestWrite === Infinity) return;
    this.#largestWrite = Infinity;
    for (const socket of this.#sockets) socket.destroy();
    this.forget();
  }

  /** Restores the link, and the held bytes arrive, as after TCP's retransmissions. */
  resume(): void {
    this.#setCut(false);
    for (const inbound of this.#unconnected.splice(0)) this.#connect(inbound);
  }

  /** The open connections stay silent for ever, without a reset, while new ones pass. The link need not have been cut. */
  forget(): void {
    for (const line of this.#lines) line.forget();
    for (const inbound of this.#unconnected.splice(0)) inbound.resume();
    this.#setCut(false);
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.forget();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  get #lines(): readonly Line[] {
    return [this.#toServer, this.#toClient];
  }

  #setCut(isCut: boolean): void {
    this.#isCut = isCut;
    for (const line of this.#lines) line.hold(isCut);
  }

  #accept(inbound: Socket): void {
    this.#accepted += 1;
    this.#track(inbound);
    if (this.#isCut) this.#unconnected.push(inbound);
    else this.#connect(inbound);
  }

  #connect(inbound: Socket): void {
    const port = inbound.destroyed || inbound.readableEnded ? null : this.#target();
    if (port === null) {
      inbound.destroy();
      return;
    }
    const outbound = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
    this.#track(outbound);
    const progress: Progress = { turn: 0, bytesToClient: 0, bytesToServer: 0 };
    let speaker: Socket | null = null;
    const relay = (from: Socket, to: Socket, line: Line, counter: Exclude<keyof Progress, 'turn'>): void => {
      const pipe = new Pipe(from, to, line);
      from.on('data', (chunk: Buffer) => {
        if (speaker !== from) progress.turn += 1;
        speaker = from;
        progress[counter] += chunk.length;
        if (this.#cutsAt?.(progress) === true) {
          this.#cutsAt = null;
          this.cut();
        }
        if (chunk.length > this.#largestWrite) pipe.stall();
        pipe.put(chunk);
      });
    };
    relay(inbound, outbound, this.#toServer, 'bytesToServer');
    relay(outbound, inbound, this.#toClient, 'bytesToClient');
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    socket.setNoDelay(true);
  }
}
