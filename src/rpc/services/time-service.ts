/**
 * Serves taa.v1.TimeService. The node's clock is read as soon as a time query arrives, and again just before the response is sent. Delays
 * in between make the client's interval for the time wider, but never wrong.
 */

import type { ServerDuplexStream } from '@grpc/grpc-js';
import { clockReason, isContradicted, type ClockReading } from '#base/time/types.js';
import type { TimeServiceDefinition } from '#platform/wire/gen/taa/v1/TimeService.js';
import type { SessionRequest__Output } from '#platform/wire/gen/taa/v1/SessionRequest.js';
import type { SessionResponse as ProtoResponse } from '#platform/wire/gen/taa/v1/SessionResponse.js';
import type { NodeBackend } from '../backend.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { errorOfRefusal, type AuthInterceptor } from '../authorize.js';
import { failureStatus, requireReadable, unary, type Answers, type Unreadable } from '../handlers.js';
import { TokenBucket, type RpcLimits } from '../limits.js';
import { resetStream } from '../reset-stream.js';
import {
  requestFromProto,
  responseToProto,
  timeRequestFromProto,
  timeToProto,
} from '#platform/wire/mapping/session.js';
import type { SessionPeer } from '#platform/wire/node-types.js';

/** @throws RpcError while the clock serves no time, or none with which a client may confirm another site's */
export function requireServable(reading: ClockReading): void {
  const reason = clockReason(reading.state);
  if (reason) throw new RpcError(reason);
  if (isContradicted(reading)) throw new RpcError('CLOCK_DISPUTED');
}

export function timeHandlers(
  backend: Pick<NodeBackend, 'clockReading' | 'certified' | 'sessions'>,
  auth: AuthInterceptor,
  limits: RpcLimits,
) {
  const answers = unary(auth, {
    GetTime: (request) => {
      const received = backend.clockReading();
      requireServable(received);
      const nonce = timeRequestFromProto(request);
      const transmitted = backend.clockReading();
      requireServable(transmitted);
      return timeToProto({
        kind: 'time',
        nonce,
        received,
        transmitted,
        clockState: transmitted.state,
        leap: transmitted.leap,
        uncertified: !backend.certified(),
      });
    },
  } satisfies Answers<TimeServiceDefinition>);
  return { ...answers, Session: (call: SessionCall) => new SessionStream(call, backend, auth, limits) };
}

export type SessionCall = ServerDuplexStream<SessionRequest__Output | Unreadable, ProtoResponse>;

/**
 * One session stream: opens the session at Hello, passes messages in both directions, and ends when either side ends it, or when
 * the client sends no Hello, sends too much, or does not read.
 */
class SessionStream {
  readonly #call: SessionCall;
  readonly #backend: Pick<NodeBackend, 'sessions'>;
  readonly #auth: AuthInterceptor;
  readonly #limits: RpcLimits;
  readonly #meter: TokenBucket;
  readonly #helloTimer: NodeJS.Timeout;
  #unreadTimer: NodeJS.Timeout | null = null;
  #peer: SessionPeer | null = null;
  #ended = false;

  constructor(
    call: SessionCall,
    backend: Pick<NodeBackend, 'sessions'>,
    auth: AuthInterceptor,
    limits: RpcLimits,
  ) {
    this.#call = call;
    this.#backend = backend;
    this.#auth = auth;
    this.#limits = limits;
    this.#meter = new TokenBucket(limits.messagesPerSecond, limits.messageBurst, performance.now());
    this.#helloTimer = setTimeout(() => this.#end(new RpcError('SESSION_STALLED')), limits.helloTimeoutMs);
    call.on('data', (message: SessionRequest__Output | Unreadable) => this.#receive(message));
    call.on('end', () => this.#end(null));
    call.on('cancelled', () => this.#cleanUp());
    call.on('drain', () => this.#stopUnreadTimer());
  }

  #receive(proto: SessionRequest__Output | Unreadable): void {
    if (this.#ended) return;
    try {
      const message = requestFromProto(requireReadable(proto));
      if (!this.#meter.take(performance.now())) throw new RpcError('RATE_LIMITED');
      if (!this.#peer) {
        if (message.kind !== 'hello')
          throw new RpcError('UNEXPECTED_MESSAGE', 'the first message must be Hello');
        clearTimeout(this.#helloTimer);
        this.#open();
      }
      this.#peer?.receive(message);
    } catch (caught) {
      this.#end(RpcError.from(caught));
    }
  }

  #open(): void {
    const caller = this.#auth.callerOf(this.#call);
    this.#auth.requireSession(caller);
    const peer = this.#backend.sessions.open(
      caller,
      (message) => this.#send(responseToProto(message)),
      (refusal) => this.#end(refusal && errorOfRefusal(refusal)),
    );
    // The node may have ended the session before `open` returned.
    if (this.#ended) peer.closed();
    else this.#peer = peer;
  }

  /** @returns false if the session has ended, or ends now because the client does not read */
  #send(message: ProtoResponse): boolean {
    if (this.#ended) return false;
    if (this.#call.writableLength >= this.#limits.maxUnreadMessages) {
      this.#end(new RpcError('SLOW_CONSUMER'));
      return false;
    }
    if (!this.#call.write(message)) {
      this.#unreadTimer ??= setTimeout(
        () => this.#end(new RpcError('SLOW_CONSUMER')),
        this.#limits.maxUnreadMs,
      );
    }
    return true;
  }

  #end(error: RpcError | null): void {
    if (this.#ended) return;
    const unread = this.#call.writableLength > 0;
    this.#cleanUp();
    if (error) this.#call.emit('error', failureStatus(this.#auth, this.#call, error));
    else this.#call.end();
    // The status is sent only after what the client has not read yet.
    if (unread) resetStream(this.#call);
  }

  #cleanUp(): void {
    if (this.#ended) return;
    this.#ended = true;
    clearTimeout(this.#helloTimer);
    this.#stopUnreadTimer();
    this.#peer?.closed();
    this.#peer = null;
  }

  #stopUnreadTimer(): void {
    if (this.#unreadTimer) clearTimeout(this.#unreadTimer);
    this.#unreadTimer = null;
  }
}
