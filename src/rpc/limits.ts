/** Limits how much of a node's capacity one caller's identity may use. A call beyond a limit is refused with a reason, and never waits. */

import type { ListenerName } from '#platform/wire/methods.js';

export interface RpcLimits {
  /** Largest request of a client: a signed statement. Unit: bytes. */
  readonly maxMessageBytes: number;
  /** Largest request of a person: a signed command, with an imported file. Unit: bytes. */
  readonly maxCommandBytes: number;
  /** Largest request of the laboratory's append stream. Unit: bytes. */
  readonly maxLabMessageBytes: number;
  /** Largest request of a peer, which contains the history of the members. Unit: bytes. */
  readonly maxPeerRequestBytes: number;
  /** Open connections of all callers. Their sum must leave enough file descriptors for the store (deploy/taad.service, LimitNOFILE). */
  readonly connections: Readonly<Record<ListenerName, number>>;
  /** Open connections with the same certificate, so that one caller cannot lock out all others. */
  readonly connectionsPerCertificate: number;
  /** Open streams of one identity, and of all identities, per listener. */
  readonly streamsPerIdentity: number;
  readonly streams: number;
  /** Calls per identity and listener: sustained rate per second, and burst. Each key that the node refuses is counted separately. */
  readonly callsPerSecond: number;
  readonly callBurst: number;
  /** Open calls per key of an identity, and listener. Our own programs need a few; each can hold the memory of an incomplete message. */
  readonly openCallsPerIdentity: number;
  /** Messages within one session: sustained rate per second, and burst. */
  readonly messagesPerSecond: number;
  readonly messageBurst: number;
  /** New sessions per identity: sustained rate per second, and burst. Each is a record that every site keeps for ever. */
  readonly sessionsPerSecond: number;
  readonly sessionBurst: number;
  /** Time from the start of a session stream until Hello. Unit: ms. */
  readonly helloTimeoutMs: number;
  /** How many messages may wait until a client reads them, and how long. Unit of the latter: ms. */
  readonly maxUnreadMessages: number;
  readonly maxUnreadMs: number;
}

export const defaultLimits: RpcLimits = {
  maxMessageBytes: 128 * 1024,
  maxCommandBytes: 2304 * 1024,
  maxLabMessageBytes: 4 * 1024 * 1024,
  maxPeerRequestBytes: 5 * 1024 * 1024,
  connections: { peers: 1_024, clients: 8_192, administration: 1_024 },
  connectionsPerCertificate: 128,
  streamsPerIdentity: 8,
  streams: 4_096,
  callsPerSecond: 200,
  callBurst: 400,
  openCallsPerIdentity: 32,
  messagesPerSecond: 200,
  messageBurst: 400,
  sessionsPerSecond: 1,
  sessionBurst: 20,
  helloTimeoutMs: 5_000,
  maxUnreadMessages: 64,
  maxUnreadMs: 10_000,
};

/** A token bucket. `take` returns false if the caller is too fast. Times are in ms of any monotonic clock. */
export class TokenBucket {
  readonly #perMs: number;
  readonly #burst: number;
  #tokens: number;
  #last: number;

  constructor(perSecond: number, burst: number, now: number) {
    this.#perMs = perSecond / 1_000;
    this.#burst = burst;
    this.#tokens = burst;
    this.#last = now;
  }

  take(now: number): boolean {
    this.#tokens = Math.min(this.#burst, this.#tokens + (now - this.#last) * this.#perMs);
    this.#last = now;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Whether the bucket is full again, so that a new one would behave the same. */
  isIdle(now: number): boolean {
    return this.#tokens + (now - this.#last) * this.#perMs >= this.#burst;
  }
}

/** Counts the resources that identities hold at the same time, with a limit per identity and a total limit. */
export class ConcurrencyLimit {
  readonly #each: number;
  readonly #together: number;
  readonly #held = new Map<string, number>();
  #taken = 0;

  constructor(each: number, together: number) {
    this.#each = each;
    this.#together = together;
  }

  /** @returns a release function, to be called once; null if a limit is reached */
  take(identity: string): (() => void) | null {
    const mine = this.#held.get(identity) ?? 0;
    if (mine >= this.#each || this.#taken >= this.#together) return null;
    this.#held.set(identity, mine + 1);
    this.#taken += 1;
    return () => {
      this.#taken -= 1;
      const left = (this.#held.get(identity) ?? 1) - 1;
      if (left === 0) this.#held.delete(identity);
      else this.#held.set(identity, left);
    };
  }
}

/** One token bucket for each identity. */
class RateLimiter {
  readonly #perSecond: number;
  readonly #burst: number;
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(perSecond: number, burst: number) {
    this.#perSecond = perSecond;
    this.#burst = burst;
  }

  take(identity: string, now: number): boolean {
    let bucket = this.#buckets.get(identity);
    if (!bucket) {
      if (this.#buckets.size >= 1_024) this.#forgetIdle(now);
      bucket = new TokenBucket(this.#perSecond, this.#burst, now);
      this.#buckets.set(identity, bucket);
    }
    return bucket.take(now);
  }

  #forgetIdle(now: number): void {
    for (const [identity, bucket] of this.#buckets) if (bucket.isIdle(now)) this.#buckets.delete(identity);
  }
}

/** Open streams, open calls, and the rates of calls and sessions of every identity on one listener. */
export class IdentityLimits {
  readonly #now: () => number;
  readonly #callRates: RateLimiter;
  readonly #sessionRates: RateLimiter;
  readonly #streams: ConcurrencyLimit;
  /** Needed because some calls wait for an event, and not every caller sets a deadline. */
  readonly #calls: ConcurrencyLimit;

  constructor(limits: RpcLimits, now: () => number) {
    this.#now = now;
    this.#callRates = new RateLimiter(limits.callsPerSecond, limits.callBurst);
    this.#sessionRates = new RateLimiter(limits.sessionsPerSecond, limits.sessionBurst);
    this.#streams = new ConcurrencyLimit(limits.streamsPerIdentity, limits.streams);
    this.#calls = new ConcurrencyLimit(limits.openCallsPerIdentity, Infinity);
  }

  mayCall(identity: string): boolean {
    return this.#callRates.take(identity, this.#now());
  }

  mayOpenSession(identity: string): boolean {
    return this.#sessionRates.take(identity, this.#now());
  }

  /** @returns a release function, to be called once; null if a limit is reached */
  openStream(identity: string): (() => void) | null {
    return this.#streams.take(identity);
  }

  /** Like `openStream`, for a unary call. */
  openCall(identity: string): (() => void) | null {
    return this.#calls.take(identity);
  }
}
