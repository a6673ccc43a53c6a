/**
 * Delivers notices to a client over its session. Each is sent once per session, in the order of their numbers, and again in the next
 * session until a device of the subscriber has acknowledged it.
 */

import type { StateMachine } from '#state-machine/api.js';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import { isNoticeSigned, type SignedNotice } from '#evidence/device-statements.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import type { Environment } from '../environment.js';
import type { NoticeRenderer } from './notice-renderer.js';
import type { NodeCommands } from '../proposing/node-commands.js';

/** A notice to all subscribers is spread over this time, so that thousands of clients do not get it at once. */
const SPREAD_MS = 20_000;

/** What the delivery of notices needs of its node. */
export interface NoticesNode {
  readonly env: Pick<Environment, 'random' | 'timers' | 'verifier'>;
  readonly cluster: string;
  readonly stateMachine: Pick<StateMachine, 'device' | 'mailbox' | 'noticeNumber'>;
  readonly noticeRenderer: Pick<NoticeRenderer, 'details' | 'write' | 'isFetching'>;
  readonly nodeCommands: Pick<NodeCommands, 'noticeAcknowledged'>;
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
    if (subscribers === null) this.#sendLater();
    else if (subscribers.includes(this.#subscriber ?? '')) this.sendNext();
  }

  /** Sends the next notice that this session has not seen. */
  sendNext(): void {
    const subscriber = this.#subscriber;
    if (this.#isWriting || this.#isClosed || subscriber === undefined) return;
    const { stateMachine, noticeRenderer } = this.#node;
    const { details, devices } = stateMachine.mailbox(subscriber);
    const next = devices.find(({ leaf }) => leaf > this.#sent);
    if (next === undefined) return;
    this.#isWriting = true;
    noticeRenderer.details(details, (to) =>
      noticeRenderer.write(next.leaf, to, (rendered) => {
        this.#isWriting = false;
        if (this.#isClosed) return;
        // An acknowledgement covers all earlier notices, so a notice that is passed over would never be sent.
        if (rendered === null && noticeRenderer.isFetching) {
          this.#sendLater();
          return;
        }
        this.#sent = next.leaf;
        if (rendered !== null)
          this.#send({ kind: 'notice', ...rendered, notice: stateMachine.noticeNumber(next.leaf) });
        this.sendNext();
      }),
    );
  }

  /** Only one acknowledgement at a time is proposed: each also covers all earlier notices. */
  acknowledged(acknowledgement: SignedNotice): void {
    const { env, cluster, stateMachine, nodeCommands } = this.#node;
    const { devices = [] } = this.#subscriber === undefined ? {} : stateMachine.mailbox(this.#subscriber);
    if (!devices.some(({ leaf }) => stateMachine.noticeNumber(leaf) === acknowledgement.notice)) return;
    if (this.#isAcknowledging) {
      this.#nextToAcknowledge = acknowledgement;
      return;
    }
    if (!isNoticeSigned(cluster, acknowledgement, [this.#spki], env.verifier)) return;
    this.#isAcknowledging = true;
    nodeCommands.noticeAcknowledged(this.#device, acknowledgement, () => {
      this.#isAcknowledging = false;
      const next = this.#nextToAcknowledge;
      this.#nextToAcknowledge = null;
      if (next !== null) this.acknowledged(next);
      this.sendNext();
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  get #subscriber(): string | undefined {
    return this.#node.stateMachine.device(this.#device)?.subscriber;
  }

  #sendLater(): void {
    if (this.#cancel !== null) return;
    const pause = ((this.#node.env.random(1)[0] ?? 0) * SPREAD_MS) / 256;
    this.#cancel = this.#node.env.timers.after(durNs(BigInt(Math.round(pause)) * NS_PER_MS), () => {
      this.#cancel = null;
      this.sendNext();
    });
  }
}
