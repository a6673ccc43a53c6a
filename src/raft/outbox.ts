/**
 * Sends this node's messages: encodes them, and holds back those that assert a fact until the write that makes it durable.
 *
 * Invariant: a message is sent after every write up to the one it names; messages that wait for the same write keep their order. So after a
 * crash, no peer has been told anything that this node does not remember.
 */

import { encodeMessage, type Sender } from './codec.js';
import type { Message } from './core/messages.js';
import type { Lane, PeerTransport } from './transport.js';
import type { NodeId } from './types.js';

interface Held {
  /** Sequence of the write; 0 for none. */
  readonly after: number;
  readonly to: NodeId;
  readonly message: Message;
}

export class Outbox {
  readonly #sender: Sender;
  readonly #transport: Pick<PeerTransport, 'send'>;
  #persisted = 0;
  #held: Held[] = [];
  #encoded: { readonly message: Message; readonly bytes: Uint8Array } | null = null;

  constructor(sender: Sender, transport: Pick<PeerTransport, 'send'>) {
    this.#sender = sender;
    this.#transport = transport;
  }

  /** @returns whether the message was sent; otherwise it waits for its write */
  post(one: Held): boolean {
    const leaves = one.after <= this.#persisted;
    if (leaves) this.#send(one.to, one.message);
    else this.#held.push(one);
    return leaves;
  }

  /** Every write up to this one is durable. */
  persisted(seq: number): void {
    this.#persisted = seq;
    if (this.#held.length === 0) return;
    const held = this.#held;
    this.#held = [];
    for (const one of held) this.post(one);
  }

  /** Messages that are still held are never sent. */
  close(): void {
    this.#held = [];
  }

  /** One object sent to several peers in a row is encoded once. */
  #send(to: NodeId, message: Message): void {
    if (this.#encoded?.message !== message) {
      this.#encoded = { message, bytes: encodeMessage(this.#sender, message) };
    }
    this.#transport.send(to, laneOf(message), this.#encoded.bytes);
  }
}

/** Appends and forwarded batches may be large; everything else must not wait behind them. */
function laneOf(message: Message): Lane {
  return message.kind === 'append' || message.kind === 'forward' ? 'append' : 'control';
}
