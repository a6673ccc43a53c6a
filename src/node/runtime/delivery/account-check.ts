/**
 * Checks once a day that the mail server would take a notice from this node, and sends nothing. Only the leader sends mail, and weeks may
 * pass without a notice. Without this check, a changed password or a relay that no longer admits this node would show only when the notice
 * of a stop or of a stolen key fails.
 */

import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { HOUR_MS } from '#base/time/types.js';
import { senderAddress, type SmtpConfig } from '../config/notices.js';
import { DailyJob } from '../reporting/daily-job.js';
import { contactsToTry, postmasterOf, STAND_IN, type MailContacts } from './outside-recipients.js';
import type { SmtpAccess } from './secrets.js';
import { SmtpClient } from './smtp-client.js';
import {
  classifySmtpError,
  isRefusedAtRecipient,
  mayConcernOnlyRecipient,
  refusesToRelay,
} from './smtp-errors.js';

/** Servers lock an account after many wrong passwords, and all nodes may share one. */
const RETRY_MS = HOUR_MS;

/** An envelope that the mail server did not accept. */
interface Refusal {
  readonly error: unknown;
  readonly cause: string;
  /** The failure may end by itself, as greylisting or a restart of the server does. */
  readonly mayPass: boolean;
}

export class MailAccountCheck {
  readonly #smtp: SmtpConfig;
  readonly #client: SmtpClient;
  readonly #contacts: MailContacts;
  readonly #alarm: CheckAlarm;
  readonly #job = new DailyJob(() => this.check(), RETRY_MS);
  #hasFailed = false;

  constructor(smtp: SmtpAccess, logger: Logger, contacts: MailContacts = () => []) {
    this.#smtp = smtp;
    this.#client = new SmtpClient(smtp);
    this.#contacts = contacts;
    this.#alarm = new CheckAlarm('MAIL_ACCOUNT_FAILS', logger, 'warning');
  }

  /** Never rejects. @returns whether the server would take mail from this node */
  async check(): Promise<boolean> {
    const refusal = await this.#findRefusal();
    // One failure that may pass raises no alarm. The next check follows after an hour.
    const isFirstAndMayPass = refusal?.mayPass === true && !this.#hasFailed;
    if (!isFirstAndMayPass) this.#report(refusal);
    this.#hasFailed = refusal !== null;
    return refusal === null;
  }

  /** Never rejects. A failure that may pass does not count, because this check can come seconds after another, while greylisting lasts. */
  async checkOutOfTurn(): Promise<void> {
    const refusal = await this.#findRefusal();
    if (refusal?.mayPass === true) return;
    this.#report(refusal);
    this.#hasFailed = refusal !== null;
  }

  close(): void {
    this.#job.close();
  }

  #report(refusal: Refusal | null): void {
    this.#alarm.update(refusal === null ? null : `this node could not send a notice: ${refusal.cause}`);
  }

  /** @returns null if the server would take a notice */
  async #findRefusal(): Promise<Refusal | null> {
    try {
      const contacts = await contactsToTry(this.#smtp, this.#contacts);
      if (contacts.length === 0) return await this.#tryWithoutContacts();
      // One domain is not enough, because it may be a second domain of the server's owner.
      for (const postmaster of new Set(contacts.map(postmasterOf))) {
        const refusal = await this.#tryEnvelope(postmaster);
        if (refusal === null) continue;
        // The mailbox may be missing, its domain may have ended, or the server will not relay. Only the real addresses can tell.
        return isRefusedAtRecipient(refusal.error) ? await this.#tryContacts(contacts) : refusal;
      }
      return null;
    } catch (error) {
      return this.#explain(error, STAND_IN);
    }
  }

  /** Fails if a reply refuses to relay, or if no contact is accepted. */
  async #tryContacts(contacts: readonly string[]): Promise<Refusal | null> {
    const refusals: Refusal[] = [];
    for (const contact of contacts) {
      try {
        await this.#client.tryRecipient(contact);
      } catch (error) {
        const refusal = this.#explain(error, contact);
        if (refusesToRelay(error)) return refusal;
        refusals.push(refusal);
      }
    }
    if (refusals.length < contacts.length) return null;
    // A contact that is only greylisted may be accepted at the next check.
    return refusals.find(({ mayPass }) => mayPass) ?? refusals[0] ?? null;
  }

  /** No real address can confirm a refusal here, so only the words of the reply count. */
  async #tryWithoutContacts(): Promise<Refusal | null> {
    const refusal = await this.#tryEnvelope(await this.#standIn());
    return refusal === null || mayConcernOnlyRecipient(refusal.error) ? null : refusal;
  }

  /** The server need not relay if all subscribers are in the sender's own domain. */
  async #standIn(): Promise<string> {
    for await (const _inside of this.#contacts()) return senderAddress(this.#smtp.sender);
    return STAND_IN;
  }

  #tryEnvelope(recipient: string): Promise<Refusal | null> {
    return this.#client.tryEnvelope(recipient).then(
      () => null,
      (error: unknown) => this.#explain(error, recipient),
    );
  }

  #explain(error: unknown, recipient: string): Refusal {
    const failure = classifySmtpError(error, this.#smtp, recipient);
    const mayPass = failure.kind === 'deferred' || (failure.kind === 'unavailable' && !failure.isPermanent);
    return { error, cause: failure.cause, mayPass };
  }
}
