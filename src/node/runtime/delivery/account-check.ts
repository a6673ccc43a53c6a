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

export class MailAccountCheck {
  readonly #smtp: SmtpConfig;
  readonly #alarm: CheckAlarm;
  readonly #job = new DailyJob(() => this.check(), RETRY_MS);
  #hasFailed = false;

  constructor(smtp: SmtpConfig, logger: Logger) {
    this.#smtp = smtp;
    this.#alarm = new CheckAlarm('MAIL_ACCOUNT_FAILS', logger, 'warning');
  }

  /** Never rejects. @returns whether the server would take mail from this node */
  async check(): Promise<boolean> {
    try {
      await new SmtpClient(this.#smtp).tryEnvelope().catch((error: unknown) => {
        // A sender's address often has no mailbox.
        if (!mayConcernOnlyRecipient(error)) throw error;
      });
      this.passed();
      return true;
    } catch (error) {
      const failure = classifySmtpError(error, this.#smtp, senderAddress(this.#smtp.sender));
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

  /** The server has accepted this node's account. */
  passed(): void {
    this.#hasFailed = false;
    this.#alarm.update(null);
  }

  close(): void {
    this.#job.close();
  }
}
