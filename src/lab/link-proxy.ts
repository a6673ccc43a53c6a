/**
 * An unprivileged TCP proxy for the connections that one node opens to another. It can forward, delay, cut or drop traffic, or stall at a large write. The delay
 * applies to each direction and preserves byte order. There is no loss, slow start or congestion window, so it models the latency of a long
 * link but not its throughput.
 */

import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

/** The most bytes in flight in one direction of a connection. Beyond this, the sender is paused. */
const MAX_BYTES_IN_FLIGHT = 64 << 20;

export class LinkProxy {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #target: () => number | null;
  #open = true;
  #delayMs = 0;
  #largestWrite = Infinity;

  private constructor(target: () => number | null) {
    this.#target = target;
    this.#server = createServer((inbound) => this.#accept(inbound));
  }

  /** @param target returns the loopback port for each new connection, or null to drop the connection */
  static async start(target: () => number | null): Promise<LinkProxy> {
    const proxy = new LinkProxy(target);
    await new Promise<void>((resolve, reject) => {
      proxy.#server.once('error', reject);
      proxy.#server.listen(0, '127.0.0.1', resolve);
    });
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Sets the delay in each direction. Timers are coarse and may add up to a millisecond. */
  delay(milliseconds: number): void {
    this.#delayMs = milliseconds;
  }

  /** Silently stops all traffic, like a pulled cable. New connections hang as well. */
  cut(): void {
    this.#open = false;
    for (const socket of this.#sockets) socket.pause();
  }

  /** Like a path that drops large packets: a larger write never arrives, and TCP holds back all that follows it on its connection. */
  stallAbove(bytes: number): void {
    this.#largestWrite = bytes;
  }

  /** Restores the link and breaks the stalled connections, as a stateful firewall would after an outage. */
  heal(): void {
    if (this.#open && this.#largestWrite === Infinity) return;
    this.#largestWrite = Infinity;
    this.#open = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #accept(inbound: Socket): void {
    this.#track(inbound);
    const target = this.#open ? this.#target() : null;
    if (target === null) {
      if (this.#open) inbound.destroy();
      else inbound.pause();
      return;
    }
    const outbound = connect(target, '127.0.0.1');
    this.#track(outbound);
    this.#relay(inbound, outbound);
    this.#relay(outbound, inbound);
  }

  #relay(from: Socket, to: Socket): void {
    const passes = (): boolean => this.#open && !to.destroyed;
    const line = new DelayLine(passes, (chunk) => {
      if (chunk === null) to.end();
      else if (!to.write(chunk)) from.pause();
      if (this.#open && from.isPaused() && !to.writableNeedDrain) from.resume();
    });
    let isStalled = false;
    from.on('data', (chunk: Buffer) => {
      isStalled ||= chunk.length > this.#largestWrite;
      if (isStalled) return;
      line.put(chunk, this.#delayMs);
      if (line.bytes > MAX_BYTES_IN_FLIGHT) from.pause();
    });
    from.on('end', () => line.put(null, this.#delayMs));
    to.on('drain', () => {
      if (this.#open) from.resume();
    });
    from.on('close', () => {
      // After a clean close, the delayed data and the end of the stream must still be delivered.
      if (from.readableEnded) return;
      line.clear();
      to.destroy();
    });
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#sockets.delete(socket));
    socket.setNoDelay(true);
  }
}

interface DelayedChunk {
  readonly due: number;
  /** Null ends the stream. */
  readonly chunk: Buffer | null;
}

/** The queue of delayed chunks for one direction. */
class DelayLine {
  readonly #passes: () => boolean;
  readonly #deliver: (chunk: Buffer | null) => void;
  #waiting: DelayedChunk[] = [];
  #lastDue = 0;
  #bytes = 0;
  #timer: NodeJS.Timeout | null = null;

  constructor(passes: () => boolean, deliver: (chunk: Buffer | null) => void) {
    this.#passes = passes;
    this.#deliver = deliver;
  }

  get bytes(): number {
    return this.#bytes;
  }

  put(chunk: Buffer | null, delayMs: number): void {
    const due = Math.max(this.#lastDue, performance.now() + delayMs);
    this.#lastDue = due;
    this.#waiting.push({ due, chunk });
    this.#bytes += chunk?.length ?? 0;
    if (delayMs === 0 && this.#waiting.length === 1) this.#pass();
    else this.#arm();
  }

  clear(): void {
    this.#waiting = [];
    this.#bytes = 0;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #arm(): void {
    const next = this.#waiting[0];
    if (next === undefined || this.#timer !== null) return;
    this.#timer = setTimeout(
      () => {
        this.#timer = null;
        this.#pass();
      },
      Math.max(1, Math.ceil(next.due - performance.now())),
    );
  }

  #pass(): void {
    const now = performance.now();
    let passed = 0;
    for (const { due, chunk } of this.#waiting) {
      if (due > now) break;
      passed += 1;
      this.#bytes -= chunk?.length ?? 0;
      // Data that was queued when the link was cut is lost with its connection.
      if (this.#passes()) this.#deliver(chunk);
    }
    this.#waiting.splice(0, passed);
    this.#arm();
  }
}
