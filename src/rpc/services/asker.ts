/**
 * The caller's scope: the subscriber that it belongs to, and that subscriber's devices. Every answer to a subscriber's staff or devices is
 * limited by it.
 */

import { personNamed } from '../../verify/members/people.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { AdminDoor, Caller, ClientView } from '../backend.js';

export class Asker {
  /** Opaque id of the subscriber. */
  readonly subscriber: string;
  readonly #admin: AdminDoor;

  /**
   * @param caller already admitted by the auth interceptor
   * @throws RpcError if the caller belongs to no subscriber
   */
  constructor(admin: AdminDoor, { role, name, identity }: Caller) {
    const subscriber =
      role === 'client'
        ? admin.clients(null).find(({ device }) => device.identity === identity)?.device.subscriber
        : personNamed(admin.people(), name)?.subscriber;
    if (subscriber === undefined) throw new RpcError('CREDENTIAL_NOT_REGISTERED', 'it is of no subscriber');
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
    if (!this.has(device)) throw notTheirs('device');
  }

  readonly #isOwn = ({ device }: ClientView): boolean => device.subscriber === this.subscriber;
}

/** One error both for what belongs to another subscriber and for what does not exist, so that callers cannot tell which. */
export const notTheirs = (what: string): RpcError => new RpcError('NOT_FOUND', `you have no such ${what}`);
