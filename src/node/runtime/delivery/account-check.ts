/**
 * Tries the login and an envelope at the mail server once a day, and sends nothing. Only the leader sends mail, and weeks may pass without a
 * notice, so a changed password or a relay that has forgotten this node would otherwise be found by the notice of a stop or of a stolen key.
 */

import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { HOUR_MS } from '#base/time/types.js';
import { senderAddress, type SmtpConfig } from '../config/notices.js';
import { DailyJob } from '../reporting/daily-job.js';
import { SmtpClient } from './smtp-client.js';
import { classifySmtpError, mayConcernOnlyRecipient } from './smtp-errors.js';

/** Servers lock an account after many wrong passwords, and all nodes may share one. */
const RETRY_MS = HOUR_MS;

/** Stands for the first subscriber's domain. It is reserved, and takes no mail (RFC 2606). */
const OUTSIDE_DOMAIN = 'example.com';

/** The e-mail addresses of the subscribers. */
type MailContacts = () => AsyncIterable<string> | Iterable<string>;

const domainOf = (address: string): string => address.replace(/^.*@/, '').toLowerCase();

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
    let recipient = senderAddress(this.#smtp.sender);
    try {
      recipient = await this.#recipient(recipient);
      await new SmtpClient(this.#smtp).tryEnvelope(recipient).catch((error: unknown) => {
        // The recipient need not have a mailbox.
        if (!mayConcernOnlyRecipient(error)) throw error;
      });
      this.#hasFailed = false;
      this.#alarm.update(null);
      return true;
    } catch (error) {
      const failure = classifySmtpError(error, this.#smtp, recipient);
      // One failure may be a restart of the server.
      if (
        this.#hasFailed ||
        failure.kind === 'blocked' ||
        (failure.kind === 'unavailable' && failure.isPermanent)
      )
        this.#alarm.update(`this node could not send a notice: ${failure.cause}`);
      this.#hasFailed = true;
      return false;
    }
  }

  /**
   * A server takes mail for its own domain from anybody, so only another domain shows whether it relays. It need not relay if all
   * subscribers are in the sender's domain.
   */
  async #recipient(sender: string): Promise<string> {
    let hasContacts = false;
    for await (const address of this.#contacts()) {
      if (domainOf(address) !== domainOf(sender)) return `postmaster@${domainOf(address)}`;
      hasContacts = true;
    }
    return hasContacts ? sender : `postmaster@${OUTSIDE_DOMAIN}`;
  }

  close(): void {
    this.#job.close();
  }
}
