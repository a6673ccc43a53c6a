/** Read-only queries to a chronyd over its command port: UDP, one connected socket per report. */

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import {
  decodeChronydReply,
  encodeChronydRequest,
  type ChronydReply,
  type ChronydRequest,
  type ChronydSource,
  type ChronydTracking,
} from '../core/packets/chronyd-packets.js';
import { readMono } from '../monotonic.js';
import type { MonoNs } from '#base/time/types.js';

/** Maximum number of sources that are queried. */
const MAX_SOURCES = 64;

export interface ChronydView {
  readonly tracking: ChronydTracking;
  /** The source that chronyd has selected; null if it has none. */
  readonly selected: ChronydSource | null;
  /** Sources that chronyd combines with the selected one. */
  readonly combined: readonly ChronydSource[];
  /** Monotonic instants just before and after the `tracking` request. */
  readonly m1: MonoNs;
  readonly m4: MonoNs;
}

interface Timed<T> {
  readonly reply: T;
  readonly m1: MonoNs;
  readonly m4: MonoNs;
}

type ReplyTo<K extends ChronydRequest['kind']> = Extract<ChronydReply, { kind: K }>;

class ChronydConnection {
  readonly #socket = createSocket('udp4');
  readonly #deadline: NodeJS.Timeout;
  #waiting: {
    kind: ChronydRequest['kind'];
    sequence: number;
    settle: (timed: Timed<ChronydReply> | Error) => void;
  } | null = null;
  #m1 = readMono();
  #ended: Error | null = null;

  constructor(windowMs: number) {
    this.#socket.on('message', (bytes) => this.#receive(bytes));
    this.#socket.on('error', (error) => this.end(error));
    this.#deadline = setTimeout(() => this.end(new Error('no answer in time')), windowMs);
  }

  open(address: string, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#socket.once('connect', resolve);
      this.#socket.once('close', () => reject(this.#ended ?? new Error('closed')));
      this.#socket.connect(port, address);
    });
  }

  async ask<K extends ChronydRequest['kind']>(
    request: ChronydRequest & { kind: K },
  ): Promise<Timed<ReplyTo<K>>> {
    const sequence = randomInt(2 ** 32);
    const packet = encodeChronydRequest(request, sequence);
    const outcome = await new Promise<Timed<ChronydReply> | Error>((settle) => {
      if (this.#ended !== null) {
        settle(this.#ended);
        return;
      }
      this.#waiting = { kind: request.kind, sequence, settle };
      this.#m1 = readMono();
      this.#socket.send(packet);
    });
    if (outcome instanceof Error) throw outcome;
    return outcome as Timed<ReplyTo<K>>;
  }

  end(reason: Error): void {
    if (this.#ended !== null) return;
    this.#ended = reason;
    clearTimeout(this.#deadline);
    this.#socket.close();
    this.#waiting?.settle(reason);
  }

  #receive(bytes: Uint8Array): void {
    const m4 = readMono();
    const waiting = this.#waiting;
    if (waiting === null) return;
    const decoded = decodeChronydReply(bytes, waiting.kind);
    if (!decoded.ok) {
      if (decoded.reason === 'refused' || decoded.reason === 'otherVersion') {
        this.#waiting = null;
        waiting.settle(new Error(`chronyd answers, but not this question (${decoded.reason})`));
      }
      return;
    }
    if (decoded.sequence !== waiting.sequence) return;
    this.#waiting = null;
    waiting.settle({ reply: decoded.reply, m1: this.#m1, m4 });
  }
}

async function followedSources(
  connection: ChronydConnection,
): Promise<Pick<ChronydView, 'selected' | 'combined'>> {
  const { reply } = await connection.ask({ kind: 'sourceCount' });
  const sources: ChronydSource[] = [];
  for (let index = 0; index < Math.min(reply.count, MAX_SOURCES); index++)
    sources.push((await connection.ask({ kind: 'sourceData', index })).reply);
  return {
    selected: sources.find(({ selected }) => selected) ?? null,
    combined: sources.filter(({ combined }) => combined),
  };
}

export interface ChronydQuery {
  /** Rejects if chronyd does not answer every request before the timeout. */
  readonly view: Promise<ChronydView>;
  abandon(): void;
}

/** Queries a chronyd once. @param address IPv4; chronyd listens for commands on 127.0.0.1 by default */
export function queryChronyd(address: string, port: number, windowMs: number): ChronydQuery {
  const connection = new ChronydConnection(windowMs);
  const fetchView = async (): Promise<ChronydView> => {
    await connection.open(address, port);
    const { reply: tracking, m1, m4 } = await connection.ask({ kind: 'tracking' });
    return { tracking, m1, m4, ...(await followedSources(connection)) };
  };
  const view = fetchView().finally(() => connection.end(new Error('done')));
  return { view, abandon: () => connection.end(new Error('abandoned')) };
}
