/** The interface between the dispatcher and the transports that send notices: SMTP and webhooks. */

import type { Language } from '#base/language.js';
import type { RenderedNotice } from '#reporting/notices/index.js';

/** Why an attempt failed. */
export interface DeliveryFailure {
  /** For the audit log, which cannot be erased: at most 32 characters, and never an address. Example: `451 4.7.1`. */
  readonly reply: string;
  /** For the logger and `taactl status`: the server's or the system's message, and the remedy if one is known. */
  readonly cause: string;
}

/** The result of one attempt to send one notice to one contact. */
export type DeliveryAttempt =
  /** The server has accepted the message. `reply` has its status codes. */
  | { readonly kind: 'delivered'; readonly reply: string }
  /** This recipient is refused permanently. No other failure ends the attempts. */
  | { readonly kind: 'refused'; readonly reply: string }
  /** A transient failure. `retryAfterMs` is how long the server asked us to wait. */
  | ({ readonly kind: 'deferred'; readonly retryAfterMs?: number | undefined } & DeliveryFailure)
  /** The operator's own mail server or proxy rejects this message or its address until somebody acts. Other messages may pass. */
  | ({ readonly kind: 'blocked' } & DeliveryFailure)
  /** The whole transport is down. `isPermanent` means that it stays down until somebody acts. */
  | ({ readonly kind: 'unavailable'; readonly isPermanent: boolean } & DeliveryFailure);

export interface Attachment {
  readonly name: string;
  /** Media type. */
  readonly type: string;
  readonly bytes: Uint8Array;
  /** What the file says, in one sentence. It opens the e-mail, even if the file itself is too large to attach. */
  readonly summary?: string;
}

export interface Envelope {
  readonly letter: RenderedNotice;
  readonly subscriber: string;
  /** Hexadecimal hash of the subscriber's details. It is salted, so every `taactl subscriber set` changes it. */
  readonly details: string;
  readonly address: string;
  readonly language: Language;
  /** Attachments; always empty for webhooks. */
  readonly files: readonly Attachment[];
}

export interface Transport {
  /** Rejects only for a bug. */
  send(envelope: Envelope): Promise<DeliveryAttempt>;
  close(): void;
}
