/**
 * Delivers notices to a client over its session. Each is sent once per session, in the order of their numbers, and again in the next
 * session until a device of the subscriber has acknowledged it.
 */

import type { Authority } from '../../authority/api.js';
import { durNs, NS_PER_MS } from '../../time/types.js';
import { isNoticeSigned, type SignedNotice } from '../../verify/device-statements.js';
import type { SessionResponse } from '../../wire/messages.js';
import type { Environment } from '../environment.js';
import type { Letters } from './notice-renderer.js';
import type { Testimony } from '../proposing/node-commands.js';

/** A notice to all subscribers is spread over this time, so that thousands of clients do not get it at once. */
const SPREAD_MS = 20_000;

/** What the delivery of notices needs of its node. */
export interface NoticesNode {
  readonly env: Pick<Environment, 'random' | 'timers' | 'verifier'>;
  readonly cluster: string;
  readonly authority: Pick<Authority, 'device' | 'mailbox' | 'noticeNumber'>;
  readonly letters: Pick<Letters, 'details' | 'write'>;
  readonly testimony: Pick<Testimony, 'noticeAcknowledged'>;
}

export class SessionNotices {
  readonly #node: NoticesNode;
  readonly #device: string;
  readonly #spki: Uint8Array;
  readonly #send: (message: SessionResponse) => void;
  #cancel: (() => void) | null = null;
  /** The leaf of the last notice that was sent in this session. */
  #sent = -1;
  #isWriting = false;
  #isAcknowledging = false;
  /** The newest acknowledgement that arrived while another one was being committed. */
  #nextToAcknowledge: SignedNotice | null = null;
  #isClosed = false;

  constructor(node: NoticesNode, device: string, spki: Uint8Array, send: (message: SessionResponse) => void) {
    this.#node = node;
    this.#device = device;
    this.#spki = spki;
    this.#send = send;
  }

  /** Called for each new notice. @param subscribers its addressees; null for all subscribers */
  noticed(subscribers: readonly string[] | null): void {
    if (subscribers === null) this.#lookLater();
    else if (subscribers.includes(this.#subscriber ?? '')) this.look();
  }

  /** Sends the next notice that this session has not seen. */
  look(): void {
    const subscriber = this.#subscriber;
    if (this.#isWriting || this.#isClosed || subscriber === undefined) return;
    const { authority, letters } = this.#node;
    const { details, devices } = authority.mailbox(subscriber);
    const next = devices.find(({ leaf }) => leaf > this.#sent);
    if (next === undefined) return;
    this.#isWriting = true;
    letters.details(details, (to) =>
      letters.write(next.leaf, to, (letter) => {
        this.#isWriting = false;
        if (this.#isClosed) return;
        this.#sent = next.leaf;
        if (letter !== null)
          this.#send({ kind: 'notice', ...letter, notice: authority.noticeNumber(next.leaf) });
        this.look();
      }),
    );
  }

  /** Only one acknowledgement at a time is proposed: each also covers all earlier notices. */
  acknowledged(said: SignedNotice): void {
    const { env, cluster, authority, testimony } = this.#node;
    const { devices = [] } = this.#subscriber === undefined ? {} : authority.mailbox(this.#subscriber);
    if (!devices.some(({ leaf }) => authority.noticeNumber(leaf) === said.notice)) return;
    if (this.#isAcknowledging) {
      this.#nextToAcknowledge = said;
      return;
    }
    if (!isNoticeSigned(cluster, said, [this.#spki], env.verifier)) return;
    this.#isAcknowledging = true;
    testimony.noticeAcknowledged(this.#device, said, () => {
      this.#isAcknowledging = false;
      const next = this.#nextToAcknowledge;
      this.#nextToAcknowledge = null;
      if (next !== null) this.acknowledged(next);
      this.look();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  get #subscriber(): string | undefined {
    return this.#node.authority.device(this.#device)?.subscriber;
  }

  #lookLater(): void {
    if (this.#cancel !== null) return;
    const pause = ((this.#node.env.random(1)[0] ?? 0) * SPREAD_MS) / 256;
    this.#cancel = this.#node.env.timers.after(durNs(BigInt(Math.round(pause)) * NS_PER_MS), () => {
      this.#cancel = null;
      this.look();
    });
  }
}
