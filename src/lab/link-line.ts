/** Queues, delays and throttles the bytes that travel in one direction of a simulated network link (./link-proxy.ts). */

import type { Socket } from 'node:net';

/** The most bytes on their way in one direction of a connection. Beyond this, the sender is paused. */
const MAX_BYTES_IN_FLIGHT = 64 << 20;
/** A throttled line sends this often, and makes up for a late timer only up to a limit, so that it never sends a long burst. */
const THROTTLE_STEP_MS = 20;
const LONGEST_BURST_MS = 250;

export class Line {
  delayMs = 0;
  bytesPerMs = Infinity;
  /** The connections whose sender is open, or has left something on its way. */
  readonly pipes = new Set<Pipe>();
  #isHeld = false;
  #timer: NodeJS.Timeout | null = null;
  #sentAt = 0;

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.pump();
  }

  forget(): void {
    for (const pipe of this.pipes) pipe.forget();
  }

  /** Delivers what is due, and sets the timer for the rest. */
  pump(): void {
    const isThrottled = this.bytesPerMs !== Infinity;
    if (this.#isHeld || (isThrottled && this.#timer !== null)) return;
    const now = performance.now();
    const due = [...this.pipes].filter((pipe) => pipe.due <= now);
    const budget = isThrottled ? Math.min(now - this.#sentAt, LONGEST_BURST_MS) * this.bytesPerMs : Infinity;
    for (const pipe of due) pipe.deliver(now, Math.ceil(budget / due.length));
    this.#sentAt = now;
    const next = Math.min(...[...this.pipes].map((pipe) => pipe.due));
    clearTimeout(this.#timer ?? undefined);
    this.#timer = null;
    if (next === Infinity) return;
    const wake = (): void => {
      this.#timer = null;
      this.pump();
    };
    this.#timer = setTimeout(wake, Math.max(isThrottled ? THROTTLE_STEP_MS : 1, Math.ceil(next - now)));
  }
}

interface Sent {
  readonly due: number;
  data: Buffer | 'end' | 'reset';
}

export class Pipe {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #line: Line;
  #waiting: Sent[] = [];
  #bytes = 0;
  #isStalled = false;

  constructor(from: Socket, to: Socket, line: Line) {
    this.#from = from;
    this.#to = to;
    this.#line = line;
    line.pipes.add(this);
    from.on('end', () => this.put('end'));
    from.on('close', () => this.put(from.readableEnded ? 'end' : 'reset'));
    to.on('drain', () => from.resume());
  }

  /** When the next bytes arrive; Infinity if there are none. */
  get due(): number {
    return this.#waiting[0]?.due ?? Infinity;
  }

  put(data: Sent['data']): void {
    const isData = typeof data !== 'string';
    if (!this.#line.pipes.has(this) || (isData && this.#isStalled)) return;
    this.#waiting.push({ due: performance.now() + this.#line.delayMs, data });
    if (isData) this.#bytes += data.length;
    if (this.#bytes > MAX_BYTES_IN_FLIGHT) this.#from.pause();
    this.#line.pump();
  }

  /** No later byte arrives, but the end of the connection does. */
  stall(): void {
    this.#isStalled = true;
  }

  /** Nothing arrives any more, not even the end of the connection. */
  forget(): void {
    this.#line.pipes.delete(this);
    this.#waiting = [];
    this.#from.resume();
  }

  deliver(now: number, maxBytes: number): void {
    let passed = 0;
    let left = maxBytes;
    for (const sent of this.#waiting) {
      if (sent.due > now) break;
      if (typeof sent.data === 'string') {
        this.#finish(sent.data);
        return;
      }
      const part = sent.data.subarray(0, Math.min(left, sent.data.length));
      this.#to.write(part);
      this.#bytes -= part.length;
      left -= part.length;
      sent.data = sent.data.subarray(part.length);
      if (sent.data.length > 0) break;
      passed += 1;
    }
    this.#waiting.splice(0, passed);
    if (this.#to.writableNeedDrain || this.#bytes > MAX_BYTES_IN_FLIGHT) this.#from.pause();
    else this.#from.resume();
  }

  #finish(how: 'end' | 'reset'): void {
    this.forget();
    if (how === 'end') this.#to.end();
    else this.#to.destroy();
  }
}
