/**
 * Checks once a day that the mail server would take a notice from this node, and sends nothing. Only the leader sends mail, and weeks may
 * pass without a notice. Without this check, the first to meet a changed password, or a relay that has forgotten this node, would be the
 * notice of a stop or of a stolen key.
 */

import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { HOUR_MS } from '#base/time/types.js';
import { senderAddress, type SmtpConfig } from '../config/notices.js';
import { DailyJob } from '../reporting/daily-job.js';
import { outsideContacts, postmasterOf, STAND_IN, type MailContacts } from './outside-recipients.js';
import { SmtpClient } from './smtp-client.js';
import { classifySmtpError, isRefusedAtRecipient, mayConcernOnlyRecipient } from './smtp-errors.js';

/** Servers lock an account after many wrong passwords, and all nodes may share one. */
const RETRY_MS = HOUR_MS;

/** An envelope that the mail server did not accept. */
interface Refusal {
  readonly recipient: string;
  readonly error: unknown;
}

export class MailAccountCheck {
  readonly #smtp: SmtpConfig;
  readonly #contacts: MailContacts;
  readonly #alarm: CheckAlarm;
  readonly #job = new DailyJob(() => this.check(), RETRY_MS);
  #hasFailed = false;

  constructor(smtp: SmtpConfig, logger: Logger, contacts: MailContacts = () => []) {
    this.#smtp = smtp;
    this.#contacts = contacts;
    this.#alarm = new CheckAlarm('MAIL_ACCOUNT_FAILS', logger, 'warning');
  }

  /** Never rejects. @returns whether the server would take mail from this node */
  async check(): Promise<boolean> {
    const refusal = await this.#findRefusal().catch((error: unknown) => ({ recipient: STAND_IN, error }));
    if (refusal === null) {
      this.#hasFailed = false;
      this.#alarm.update(null);
      return true;
    }
    const failure = classifySmtpError(refusal.error, this.#smtp, refusal.recipient);
    // One failure that may pass by itself, such as a restart of the server, raises no alarm.
    const mayPass = failure.kind === 'deferred' || (failure.kind === 'unavailable' && !failure.isPermanent);
    if (this.#hasFailed || !mayPass)
      this.#alarm.update(`this node could not send a notice: ${failure.cause}`);
    this.#hasFailed = true;
    return false;
  }

  /** @returns null if the server would take a notice */
  async #findRefusal(): Promise<Refusal | null> {
    const client = new SmtpClient(this.#smtp);
    const contacts = await outsideContacts(this.#smtp, this.#contacts);
    const first = await this.#firstRecipient(contacts);
    let refusal = await refusalOf(first, client.tryEnvelope(first));
    // A 5xx for `postmaster` may mean that this mailbox is missing, or that the server will not relay. Each server has its own words for
    // that, so only the real addresses can tell.
    for (const contact of contacts) {
      if (refusal === null || !isRefusedAtRecipient(refusal.error)) break;
      refusal = await refusalOf(contact, client.tryRecipient(contact));
    }
    if (refusal === null) return null;
    const areAllRefused = contacts.length > 0 && isRefusedAtRecipient(refusal.error);
    return areAllRefused || !mayConcernOnlyRecipient(refusal.error) ? refusal : null;
  }

  /** The server need not relay if all subscribers are in the sender's own domain. */
  async #firstRecipient([outside]: readonly string[]): Promise<string> {
    if (outside !== undefined) return postmasterOf(outside);
    for await (const _inside of this.#contacts()) return senderAddress(this.#smtp.sender);
    return STAND_IN;
  }

  close(): void {
    this.#job.close();
  }
}

const refusalOf = (recipient: string, attempt: Promise<void>): Promise<Refusal | null> =>
  attempt.then(
    () => null,
    (error: unknown) => ({ recipient, error }),
  );
