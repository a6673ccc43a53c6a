/**
 * Notices as requests to a server of the subscriber: JSON, signed with the log key of the node that sends it, which everybody has who can
 * verify a receipt. Only to the URL that an order named; a redirection is not followed.
 */

import { bytesOf, concat } from '../../base/bytes.js';
import type { Attempt, Envelope, Transport } from './dispatcher.js';

const TIMEOUT_MS = 30_000;
/** Before the octets of the request, so that the signature can stand for nothing else. */
const domain = bytesOf('taa notice v1\0');
/** Answers that another attempt would only get again. */
const FINAL: readonly number[] = [400, 410, 413, 415, 422];

export interface WebhookSender {
  readonly cluster: string;
  readonly node: string;
  /** With the log key: Ed25519. */
  readonly sign: (message: Uint8Array) => Promise<Uint8Array>;
  /** UTC, as it stands in the request: an old one can be told from a new one. */
  readonly now: () => string;
}

export class WebhookTransport implements Transport {
  readonly #sender: WebhookSender;

  constructor(sender: WebhookSender) {
    this.#sender = sender;
  }

  async send({ letter, subscriber, address }: Envelope): Promise<Attempt> {
    const { cluster, node, sign, now } = this.#sender;
    const { notice, topic, subject, text, values } = letter;
    const body = bytesOf(
      JSON.stringify({
        ...{ cluster, notice, topic, subscriber, subject, text, values },
        ...{ to: address, node, sent: now() },
      }),
    );
    try {
      const signature = Buffer.from(await sign(concat([domain, body]))).toString('base64');
      const answer = await fetch(address, {
        method: 'POST',
        redirect: 'manual',
        signal: AbortSignal.timeout(TIMEOUT_MS),
        headers: { 'Content-Type': 'application/json', 'TAA-Node': node, 'TAA-Signature': signature },
        body,
      });
      // Nothing in it matters, however long it is.
      await answer.body?.cancel();
      return judged(answer.status);
    } catch (error) {
      return { kind: 'later', why: error instanceof Error ? error.message : String(error) };
    }
  }

  close(): void {
    // Requests that are under way end by themselves.
  }
}

function judged(status: number): Attempt {
  const reply = String(status);
  if (status >= 200 && status < 300) return { kind: 'delivered', reply };
  return FINAL.includes(status)
    ? { kind: 'refused', reply }
    : { kind: 'later', why: `HTTP ${status}`, reply };
}
