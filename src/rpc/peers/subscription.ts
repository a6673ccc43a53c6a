/**
 * The receiving side of one lane from one peer: dials, subscribes, delivers the messages, and dials again when the stream is
 * lost. It is a state machine of plain objects; all transitions go through `#enter`.
 *
 *   idle → locating → dialling → open → waiting → locating → …        any → closed
 *
 * Each attempt uses a new channel, so that no state of a broken connection, such as the backoff of grpc-js, is carried over.
 */

import type { ChannelCredentials, ClientOptions, ClientReadableStream, Metadata } from '@grpc/grpc-js';
import { LOG_WINDOW_BYTES, openClient, socketsOf, type Clients } from '#platform/wire/clients.js';
import { addressText } from '#platform/wire/host-port.js';
import type { PeerMessage } from '#platform/wire/peers/peer-message.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { withoutPingTimeout } from '#platform/wire/silence-watch.js';
import {
  ADMINISTRATION_KEY,
  CLIENTS_KEY,
  resolveAnnouncedAddress,
} from '#platform/wire/peers/announced-address.js';
import type { PeerLocation } from './location.js';
import type { PeerLane, PeerMessageKind } from '#platform/wire/peers/peer-network.js';

export interface PeerAddress {
  readonly node: string;
  readonly host: string;
  readonly port: number;
}

export interface SubscriptionTiming {
  /** First pause after a lost stream or failed dial, and the longest one; doubled in between. Unit: ms. */
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
  /** How long a dial may take until the stream is open, without the name lookup. Unit: ms. */
  readonly dialTimeoutMs: number;
}

export const defaultTiming: SubscriptionTiming = {
  backoffMinMs: 50,
  backoffMaxMs: 1_000,
  dialTimeoutMs: 3_000,
};

export interface SubscriptionOptions {
  /** Read at each dial, like `location`, because a peer may move. */
  readonly peer: PeerAddress;
  /** Shared by the lanes of the peer. */
  readonly location: PeerLocation;
  /** Sent with each request. */
  readonly metadata: () => Metadata;
  readonly lane: PeerLane;
  readonly request: {
    readonly cluster: string;
    readonly genesisHash: Uint8Array;
    readonly incarnation: Uint8Array;
  };
  /** Called at each dial, because credentials are renewed while the node runs. */
  readonly credentials: () => ChannelCredentials;
  readonly channel: Readonly<Record<string, string | number>>;
  readonly timing: SubscriptionTiming;
  /** 0 ≤ value < 1. */
  readonly jitter: () => number;
  /** The current history of the members, presented with each request. */
  readonly history: () => Uint8Array;
  /** Whether the peer runs with the expected data directory, by its 16-byte id. */
  readonly isExpected: (incarnation: Uint8Array) => boolean;
  readonly onMessage: (kind: PeerMessageKind, bytes: Uint8Array) => void;
  /** The peer refuses this node, and presents the history of the members to explain it. */
  readonly onHistory: (history: Uint8Array) => void;
  /** The stream is open. The first arguments say where people and TSAs reach the peer; null if it does not say. */
  readonly onOpen: (administration: string | null, clients: string | null, metadata: Metadata) => void;
  /** A stream that was open ended, or a dial failed. */
  readonly onLost: (error: RpcError, wasOpen: boolean) => void;
}

/** Metadata with which a subscription is accepted: the id of the sending node's data directory. */
export const INCARNATION_KEY = 'taa-incarnation-bin';

type Client = Clients['taa.v1.ConsensusService'];

interface Attempt {
  readonly client: Client;
  readonly call: ClientReadableStream<PeerMessage | null>;
}

type State =
  | { readonly kind: 'idle' }
  | { readonly kind: 'locating' }
  | { readonly kind: 'dialling'; readonly attempt: Attempt; readonly timer: NodeJS.Timeout }
  | { readonly kind: 'open'; readonly attempt: Attempt }
  | { readonly kind: 'waiting'; readonly timer: NodeJS.Timeout }
  | { readonly kind: 'closed' };

/**
 * Control: a dead connection is detected within 3 s, even if TCP reports nothing. The other lanes end only when no byte arrives,
 * because on a slow line the answer to a ping may wait behind a whole window of data.
 */
const laneChannel: Readonly<Record<PeerLane, ClientOptions>> = {
  control: { 'grpc.keepalive_time_ms': 1_000, 'grpc.keepalive_timeout_ms': 2_000 },
  append: { 'grpc.keepalive_time_ms': 5_000, ...withoutPingTimeout },
  bulk: { 'grpc.keepalive_time_ms': 10_000, ...withoutPingTimeout },
};

const laneNames = {
  control: 'LANE_CONTROL',
  append: 'LANE_APPEND',
  bulk: 'LANE_BULK',
} as const satisfies Record<PeerLane, string>;

export class PeerSubscription {
  readonly #options: SubscriptionOptions;
  #state: State = { kind: 'idle' };
  #failures = 0;

  constructor(options: SubscriptionOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#state.kind === 'open';
  }

  start(): void {
    if (this.#state.kind === 'idle') this.#dial();
  }

  close(): void {
    this.#enter({ kind: 'closed' });
  }

  /** Dials at once. Called when the peer has just connected to this node, and so is known to be up. */
  skipBackoff(): void {
    if (this.#state.kind === 'waiting') this.#dial();
  }

  /** Replaces an open stream with a new one. */
  redial(): void {
    if (this.#state.kind === 'open') this.#dial();
  }

  /** Replaces an open stream on which nothing arrives. A stream that is only slow stays, or its large message would never arrive. */
  redialIfSilent(): void {
    if (this.#state.kind === 'open' && socketsOf(this.#state.attempt.client).isSilent) this.#dial();
  }

  #enter(next: State): void {
    const previous = this.#state;
    this.#state = next;
    if (previous.kind === 'dialling' || previous.kind === 'waiting') clearTimeout(previous.timer);
    if (previous.kind === 'dialling' || previous.kind === 'open') {
      const kept = next.kind === 'open' && next.attempt === previous.attempt;
      if (!kept) abandon(previous.attempt);
    }
  }

  #dial(): void {
    const locating: State = { kind: 'locating' };
    this.#enter(locating);
    this.#options.location.find().then(
      (target) => {
        if (this.#state === locating) this.#dialAt(target);
      },
      (error: unknown) => {
        if (this.#state === locating) this.#wait(RpcError.from(error), false);
      },
    );
  }

  #dialAt(target: string): void {
    const { peer, lane, request, credentials, channel, timing } = this.#options;
    const client = openClient('taa.v1.ConsensusService', target, credentials(), {
      ...channel,
      ...laneChannel[lane],
      'grpc.keepalive_permit_without_calls': 1,
      'grpc-node.flow_control_window': LOG_WINDOW_BYTES,
      'grpc.max_receive_message_length': 64 * 1024 * 1024,
    });
    const call = client.Subscribe(
      {
        cluster: request.cluster,
        genesisHash: request.genesisHash,
        incarnation: request.incarnation,
        lane: laneNames[lane],
        members: this.#options.history(),
      },
      this.#options.metadata(),
    );
    const attempt: Attempt = { client, call };
    const timer = setTimeout(() => {
      this.#onLost(attempt, new RpcError('DEADLINE_EXCEEDED', `${addressText(peer)} did not answer in time`));
    }, timing.dialTimeoutMs);
    this.#enter({ kind: 'dialling', attempt, timer });
    // The peer sends its metadata at once when it accepts the subscription.
    call.on('metadata', (metadata) => this.#onOpened(attempt, metadata));
    call.on('data', (message: PeerMessage | null) => this.#onMessage(attempt, message));
    call.on('error', (error) => this.#onLost(attempt, RpcError.from(error)));
    call.on('end', () =>
      this.#onLost(attempt, new RpcError('UNREACHABLE', `${addressText(peer)} ended the stream`)),
    );
  }

  #onOpened(attempt: Attempt, metadata: Metadata): void {
    if (this.#state.kind !== 'dialling' || this.#state.attempt !== attempt) return;
    const [incarnation] = metadata.get(INCARNATION_KEY);
    // Metadata without the id means that the subscription is refused; the reason follows.
    if (incarnation === undefined) return;
    if (!Buffer.isBuffer(incarnation) || !this.#options.isExpected(new Uint8Array(incarnation))) {
      const { node } = this.#options.peer;
      this.#onLost(attempt, new RpcError('DIRECTORY_UNKNOWN', `${node} answers with another data directory`));
      return;
    }
    this.#failures = 0;
    this.#enter({ kind: 'open', attempt });
    const announced = (key: string): string | null =>
      resolveAnnouncedAddress(metadata.get(key)[0], this.#options.peer.host);
    this.#options.onOpen(announced(ADMINISTRATION_KEY), announced(CLIENTS_KEY), metadata);
  }

  #onMessage(attempt: Attempt, message: PeerMessage | null): void {
    const state = this.#state;
    if (message === null || (state.kind !== 'dialling' && state.kind !== 'open')) return;
    if (state.attempt !== attempt) return;
    const { kind, bytes } = message;
    if (kind === 'members') this.#options.onHistory(bytes);
    else if (state.kind === 'open') this.#options.onMessage(kind, bytes);
  }

  #onLost(attempt: Attempt, error: RpcError): void {
    const { kind } = this.#state;
    if ((kind !== 'dialling' && kind !== 'open') || this.#state.attempt !== attempt) return;
    this.#wait(error, kind === 'open');
  }

  #wait(error: RpcError, wasOpen: boolean): void {
    const timer = setTimeout(() => this.#dial(), this.#pause());
    this.#failures += 1;
    this.#enter({ kind: 'waiting', timer });
    this.#options.onLost(error, wasOpen);
  }

  /** Exponential backoff with jitter: between half of the pause and all of it. */
  #pause(): number {
    const { backoffMinMs, backoffMaxMs } = this.#options.timing;
    const whole = Math.min(backoffMaxMs, backoffMinMs * 2 ** Math.min(this.#failures, 16));
    return whole * (0.5 + this.#options.jitter() / 2);
  }
}

function abandon({ client, call }: Attempt): void {
  call.cancel();
  client.close();
}
