/**
 * Closes a connection on which no byte arrives. grpc-js cannot do that: it has no timeout for TCP, TLS or the HTTP/2 settings, and after
 * a graceful close it waits for the other side's FIN for ever. Its keepalive counts only the response to a ping, which on a slow line waits
 * behind a whole window of data.
 *
 * Silence is measured by counting periodic checks, and not in seconds: a pause of this process must not look like a fault of the network.
 */

import type { Socket } from 'node:net';

/** Nodes of every release ping each connection this often, so even an idle connection receives bytes. */
export const NODE_PING_MS = 10_000;
/** One ping, and the time that its answer may take. A client in a node's queue for handshakes keeps its place for as long. */
export const SILENCE_MS = NODE_PING_MS + 5_000;
export const SILENCE_CHECK_MS = 1_000;

/** Leaves it to a `SilenceWatch` to end a connection. The pings still give the other side something to answer. */
export const withoutPingTimeout = { 'grpc.keepalive_timeout_ms': 2 ** 31 - 1 } as const;

/** What a line of 0.5 Mbit/s carries between two checks. That is half of the slowest line that the guides allow. */
const SLOW_LINE_BYTES_PER_CHECK = (500_000 / 8_000) * SILENCE_CHECK_MS;

export class SilenceWatch {
  readonly #socket: Socket;
  readonly #close: (error: Error) => void;
  readonly #windowBytes: number;
  readonly #timer: NodeJS.Timeout;
  #bytesRead = 0;
  #bytesWritten = 0;
  /** What a slow line would still have to carry of the bytes written. */
  #backlog = 0;
  #silentChecks = 0;

  /**
   * @param close ends the connection
   * @param windowBytes how much this side may send ahead. The other side can answer a ping only after it has received that much
   */
  constructor(socket: Socket, close: (error: Error) => void, windowBytes = 0) {
    this.#socket = socket;
    this.#close = close;
    this.#windowBytes = windowBytes;
    this.#timer = setInterval(() => this.#check(), SILENCE_CHECK_MS).unref();
    socket.once('close', () => clearInterval(this.#timer));
  }

  /** Whether no byte has arrived since the last check but one. */
  get isSilent(): boolean {
    return this.#silentChecks > 0 && this.#socket.bytesRead === this.#bytesRead;
  }

  #check(): void {
    const { bytesRead, bytesWritten } = this.#socket;
    const sending = Math.min(this.#backlog + bytesWritten - this.#bytesWritten, this.#windowBytes);
    this.#backlog = Math.max(0, sending - SLOW_LINE_BYTES_PER_CHECK);
    if (bytesRead > this.#bytesRead) this.#silentChecks = 0;
    else if (this.#backlog === 0) this.#silentChecks += 1;
    this.#bytesRead = bytesRead;
    this.#bytesWritten = bytesWritten;
    if (this.#silentChecks * SILENCE_CHECK_MS < SILENCE_MS) return;
    clearInterval(this.#timer);
    const message = `the other side has sent nothing for ${SILENCE_MS / 1_000} s`;
    // With this code, grpc-js reports the calls of the connection as UNAVAILABLE, and not as INTERNAL.
    this.#close(Object.assign(new Error(message), { code: 'ETIMEDOUT' }));
  }
}
