/** The state of one lane to and from one peer: the subscription by which this node receives, the stream on which it sends, and their counters. */

import type { ServerWritableStream } from '@grpc/grpc-js';
import type { PeerLane } from '#platform/wire/peers/peer-network.js';
import type { SubscribeRequest__Output } from '#platform/wire/gen/taa/v1/SubscribeRequest.js';
import type { PeerMessage } from '#platform/wire/peers/peer-message.js';
import { statusOf } from '../errors.js';
import type { RpcError } from '#platform/wire/rpc-error.js';
import { laneLimits, LaneQueue } from './lane-queue.js';
import type { PeerSubscription } from './subscription.js';

export type SubscribeCall = ServerWritableStream<SubscribeRequest__Output, Buffer | PeerMessage>;

export interface PeerLaneStatistics {
  readonly peer: string;
  readonly lane: PeerLane;
  /** `receiving`: this node receives from the peer. `sending`: the peer receives from this node. */
  readonly receiving: boolean;
  readonly sending: boolean;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** Messages that were not sent: the peer was not subscribed, or the queue was full. */
  readonly dropped: number;
  readonly queuedBytes: number;
}

interface Outgoing {
  readonly call: SubscribeCall;
  readonly queue: LaneQueue;
  readonly incarnation: Uint8Array;
}

export class PeerLink {
  readonly peer: string;
  readonly lane: PeerLane;
  /** Null while the address of the peer is unknown; the peer can still connect to this node. */
  readonly subscription: PeerSubscription | null;
  #outgoing: Outgoing | null = null;
  #sentBytes = 0;
  #receivedBytes = 0;
  #dropped = 0;

  constructor(
    peer: string,
    lane: PeerLane,
    subscribe: ((received: (bytes: Uint8Array) => void) => PeerSubscription) | null,
  ) {
    this.peer = peer;
    this.lane = lane;
    this.subscription = subscribe?.((bytes) => (this.#receivedBytes += bytes.length)) ?? null;
  }

  /** Id of the data directory with which the peer is subscribed; null while it is not. */
  get incarnation(): Uint8Array | null {
    return this.#outgoing?.incarnation ?? null;
  }

  get statistics(): PeerLaneStatistics {
    return {
      peer: this.peer,
      lane: this.lane,
      receiving: this.subscription?.isOpen ?? false,
      sending: this.#outgoing !== null,
      sentBytes: this.#sentBytes,
      receivedBytes: this.#receivedBytes,
      dropped: this.#dropped,
      queuedBytes: this.#outgoing?.queue.bytes ?? 0,
    };
  }

  /** @param length of the message without its envelope. @returns false if it was dropped */
  send(message: () => Buffer, length: number): boolean {
    const queue = this.#outgoing?.queue;
    if (queue === undefined) {
      this.#dropped += 1;
      return false;
    }
    // The queue may drop other messages to make room for this one.
    const before = queue.dropped;
    const isAccepted = queue.push(message());
    this.#dropped += queue.dropped - before;
    if (isAccepted) this.#sentBytes += length;
    return isAccepted;
  }

  /** Starts sending on the peer's new subscription. Any earlier one must have been ended. */
  sendOn(call: SubscribeCall, incarnation: Uint8Array): void {
    const queue = new LaneQueue(call, laneLimits[this.lane]);
    const outgoing = { call, queue, incarnation };
    this.#outgoing = outgoing;
    const gone = (): void => {
      queue.close();
      if (this.#outgoing === outgoing) this.#outgoing = null;
    };
    call.on('cancelled', gone);
    call.on('close', gone);
  }

  /** Sends nothing more, and tells the peer why. */
  end(error: RpcError): void {
    const outgoing = this.#outgoing;
    if (outgoing === null) return;
    this.#outgoing = null;
    outgoing.queue.close();
    outgoing.call.emit('error', statusOf(error));
  }
}
