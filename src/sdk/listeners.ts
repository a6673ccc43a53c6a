/** The events that the SDK's client emits, and the listeners that a TSA's program has added for those events. */

import { EventEmitter } from 'node:events';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import type { Connection, VerdictEvent, VerifiedCertificate } from './core/events.js';
import type { InterlockStatus, Stop } from './core/interlock.js';
import type { SdkError } from './errors.js';
import type { Notice } from './store/notice-inbox.js';
import { warnOfUnknown, type Names } from './unknown-names.js';

/** The interlock and the connection at one moment. `JSON.stringify` writes its bigints as decimal strings. */
export interface ClientState {
  readonly interlock: InterlockStatus;
  readonly connection: Connection;
}

/** Lets `JSON.stringify` write a value with bigints. The method is not enumerable, so the value can still be compared, and sent to a worker. */
export const withToJson = <T extends object>(value: T): T =>
  Object.defineProperty(value, 'toJSON', { value: bigintsAsText });

function bigintsAsText(this: object): unknown {
  return JSON.parse(
    JSON.stringify({ ...this }, (_key, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    ),
  );
}

/** The events of a client, with the arguments of their listeners. */
export interface TsaClientEvents {
  /** An audit was passed, and its certificate is verified and durable in the store. */
  certificate: [certificate: VerifiedCertificate];
  /** An audit has its outcome: pass, fail or inconclusive. */
  verdict: [verdict: VerdictEvent];
  /** A stop order, which is already in effect; null after its release. */
  stop: [stop: Stop | null];
  /**
   * A notice from the time authority to the subscriber. It is acknowledged, on record, as soon as the listener returns, so forward it
   * before returning. Add the listener right after `connect`: only programs that have one receive notices.
   */
  notice: [notice: Notice];
  /** The interlock opened, closed or is closed for another reason; or the connection changed. */
  state: [state: ClientState];
  /** A node has said which units are registered, and which reports are on record: in each session, and at each change. */
  deviceState: [state: DeviceStateMessage];
  /** Something went wrong; the client carries on by itself. Not thrown if there is no listener. */
  error: [error: SdkError];
}

const eventNames: Names<TsaClientEvents> = {
  certificate: true,
  verdict: true,
  stop: true,
  notice: true,
  state: true,
  deviceState: true,
  error: true,
};

export type Listener<K extends keyof TsaClientEvents> = (...args: TsaClientEvents[K]) => void;

export class Listeners {
  readonly #events = new EventEmitter<TsaClientEvents>();
  /** By the number of the notice, because a node repeats those that are not acknowledged. */
  readonly #unheard = new Map<number, () => void>();

  constructor() {
    // Each pending `permitted` has a listener.
    this.#events.setMaxListeners(0);
  }

  add<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>, how: 'on' | 'once' = 'on'): void {
    warnOfUnknown('event', 'TsaClient', [event], eventNames);
    this.#events[how](event, listener as never);
    if (event === 'notice') queueMicrotask(() => this.#deliverNotices());
  }

  /** A delivered notice is acknowledged on record. So while nobody listens, as after `once`, it waits for the next listener. */
  whenNoticeIsHeard(number: number, deliver: () => void): void {
    this.#unheard.set(number, deliver);
    this.#deliverNotices();
  }

  #deliverNotices(): void {
    for (const [number, deliver] of this.#unheard) {
      if (!this.has('notice')) return;
      this.#unheard.delete(number);
      deliver();
    }
  }

  has(event: keyof TsaClientEvents): boolean {
    return this.#events.listenerCount(event) > 0;
  }

  /** Adds a listener before the program's own, because a listener that throws keeps later ones from being called. */
  addFirst<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): void {
    this.#events.prependListener(event, listener as never);
  }

  remove<K extends keyof TsaClientEvents>(event: K, listener: Listener<K>): void {
    this.#events.off(event, listener as never);
  }

  /** Calls the listeners. An exception from one is rethrown asynchronously, so that it cannot interrupt the client. */
  emit<K extends keyof TsaClientEvents>(event: K, ...args: TsaClientEvents[K]): void {
    // EventEmitter would throw an `error` event that has no listener.
    if (event === 'error' && this.#events.listenerCount('error') === 0) return;
    try {
      this.#events.emit(event, ...(args as never));
    } catch (error) {
      process.nextTick(() => {
        throw error;
      });
    }
  }
}
