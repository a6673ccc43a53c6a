/**
 * Defines a caller's *scope*: the caller's subscriber, and that subscriber's devices. Responses to a subscriber's staff or devices hold
 * only data within that scope.
 */

import { personNamed } from '#evidence/members/people.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AdminBackend, Caller, ClientView } from '../backend.js';

export class CallerScope {
  /** Opaque id of the subscriber. */
  readonly subscriber: string;
  readonly #admin: AdminBackend;

  /**
   * @param caller already admitted by the auth interceptor
   * @throws RpcError if the caller belongs to no subscriber
   */
  constructor(admin: AdminBackend, { role, name, identity }: Caller) {
    const subscriber =
      role === 'client'
        ? admin.clients(null).find(({ device }) => device.identity === identity)?.device.subscriber
        : personNamed(admin.people(), name)?.subscriber;
    if (subscriber === undefined)
      throw new RpcError('CREDENTIAL_NOT_REGISTERED', 'it does not belong to a subscriber');
    this.subscriber = subscriber;
    this.#admin = admin;
  }

  devices(): readonly ClientView[] {
    return this.#admin.clients(null).filter(this.#isOwn);
  }

  has(device: string): boolean {
    return this.#admin.clients(device).some(this.#isOwn);
  }

  /** @throws RpcError NOT_FOUND */
  requireDevice(device: string): void {
    if (!this.has(device)) throw notInScope('device');
  }

  readonly #isOwn = ({ device }: ClientView): boolean => device.subscriber === this.subscriber;
}

/** One error both for what belongs to another subscriber and for what does not exist, so that callers cannot tell which. */
export const notInScope = (what: string): RpcError => new RpcError('NOT_FOUND', `you have no such ${what}`);
