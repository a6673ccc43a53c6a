/**
 * The transport that posts notices as JSON to a subscriber's server. Requests are signed with the sending node's log key, whose public half
 * every verifier of receipts has. They go only to the URL that an order named; redirects are not followed.
 */

import { bytesOf, concat } from '#base/bytes.js';
import { StalledReadError } from '#platform/files/read-lane.js';
import { unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';
import { httpExchange, type HttpResponse } from '#platform/wire/http/http-client.js';
import { errorText, networkErrorSummary } from '#platform/wire/http/network-errors.js';
import { ProxyError, type EnvironmentVariables } from '#platform/wire/http/proxy.js';
import type { Roots } from './secrets.js';
import type { DeliveryAttempt, Envelope, Transport } from './transport.js';

const TIMEOUT_MS = 30_000;
/** Domain separation: this prefix is signed with the body, so that the signature is valid for nothing else. */
const domain = bytesOf('taa notice v1\0');
/** The statuses by which a subscriber's server refuses a notice permanently, as docs/guides/tsa/subscriber.md promises. */
const PERMANENT: readonly number[] = [400, 410, 413, 415, 422];
/** The target is not named, because a URL may hold the subscriber's secret. */
const REDIRECT_REMEDY =
  '; redirects are not followed, so look at the URL with taactl subscriber show. Once the subscriber has named the final URL, enter it with taactl subscriber set';

export interface WebhookOptions {
  readonly cluster: string;
  readonly node: string;
  /** Signs with the Ed25519 log key. */
  readonly sign: (message: Uint8Array) => Promise<Uint8Array>;
  /** The UTC time to put in the request, by which a receiver recognises an old one. */
  readonly now: () => string;
  /** @throws why the file of `notices.webhook.ca` has never been usable */
  readonly roots: () => Promise<Roots>;
  /** The environment that may name a proxy. */
  readonly variables: EnvironmentVariables;
  /** For the whole exchange. */
  readonly timeoutMs?: number;
}

export class WebhookTransport implements Transport {
  readonly #options: WebhookOptions;

  constructor(options: WebhookOptions) {
    this.#options = options;
  }

  async send({ letter, subscriber, address }: Envelope): Promise<DeliveryAttempt> {
    const { cluster, node, sign, now, roots, variables, timeoutMs = TIMEOUT_MS } = this.#options;
    const { notice, topic, subject, text, values, recordedTime } = letter;
    const body = bytesOf(
      JSON.stringify({
        cluster,
        notice,
        topic,
        subscriber,
        subject,
        text,
        values,
        recordedTime,
        to: address,
        node,
        sent: now(),
      }),
    );
    let prepared: { readonly signature: string; readonly roots: Roots };
    try {
      const signature = Buffer.from(await sign(concat([domain, body]))).toString('base64');
      prepared = { signature, roots: await roots() };
    } catch (error) {
      const isPermanent = !(error instanceof StalledReadError);
      return { kind: 'unavailable', isPermanent, reply: 'sender failure', cause: errorText(error) };
    }
    try {
      const response = await httpExchange(new URL(address), {
        method: 'POST',
        headers: {
          'Content-Type': 'application/json',
          'TAA-Node': node,
          'TAA-Signature': prepared.signature,
        },
        body,
        maxResponseBytes: 0,
        signal: AbortSignal.timeout(timeoutMs),
        ca: prepared.roots.ca,
        variables,
      });
      return classifyResponse(response);
    } catch (error) {
      return classifyError(error);
    }
  }

  close(): void {
    // Each request has a connection of its own.
  }
}

function classifyResponse({ status, headers }: HttpResponse): DeliveryAttempt {
  const reply = String(status);
  if (status >= 200 && status < 300) return { kind: 'delivered', reply };
  if (PERMANENT.includes(status)) return { kind: 'refused', reply };
  const retryAfterMs = retryAfter(headers['retry-after'], headers.date);
  const wait = retryAfterMs === undefined ? '' : ` and asks to wait ${Math.ceil(retryAfterMs / 1_000)} s`;
  const remedy = status >= 300 && status < 400 ? REDIRECT_REMEDY : '';
  const cause = `the webhook answers HTTP ${status}${wait}${remedy}`;
  return { kind: 'deferred', reply, cause, retryAfterMs };
}

/** Retry-After is a number of seconds or a date (RFC 9110 §10.2.3). A date is compared with the server's own clock, if it sends that. */
function retryAfter(value = '', date = ''): number | undefined {
  const serverNow = Date.parse(date) || Date.now();
  // Date.parse takes almost any number for a year.
  const until = value.endsWith('GMT') ? Date.parse(value) : NaN;
  const ms = /^\d+$/.test(value) ? Number(value) * 1_000 : until - serverNow;
  return ms > 0 ? ms : undefined;
}

/** A proxy's error does not come from the recipient, so it never counts as a refusal. */
function classifyError(error: unknown): DeliveryAttempt {
  const remedy = unknownCaRemedy(error, 'notices.webhook.ca');
  if (error instanceof ProxyError) {
    const kind = error.isPermanent ? 'blocked' : 'deferred';
    return { kind, reply: error.reply, cause: error.message + remedy };
  }
  const reply = networkErrorSummary(error);
  return { kind: 'deferred', reply, cause: `the webhook cannot be reached (${errorText(error)})${remedy}` };
}
