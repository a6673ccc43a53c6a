/** Reports why notices are not delivered: as a log event when a cause first appears, and in `taactl status` while it lasts. */

import type { Contact } from '#state-machine/subscribers/details.js';
import type { Logger } from '../../core/environment.js';
import type { DeliveryFailure } from './transport.js';
import type { NoticeSent } from '#state-machine/subscribers/delivery-results.js';

export type Recipient = Pick<NoticeSent, 'subscriber' | 'contact' | 'notice'>;

/** The last failure at a contact for which a notice waits. */
export interface PendingDelivery extends Recipient, DeliveryFailure {
  readonly way: Contact['way'];
  /** The cause lies with the operator's mail server or proxy, so it is reported once for all contacts. */
  readonly isOperatorFault: boolean;
  /** Somebody has to act: the failure will not pass by itself, or has lasted too long. */
  readonly isAlarming: boolean;
}

/** `taactl status` stays readable when a thousand contacts fail. */
const MAX_WARNINGS = 5;

const causeKey = ({ isOperatorFault, way, reply, subscriber, contact }: PendingDelivery): string =>
  JSON.stringify(isOperatorFault ? [way, reply] : [subscriber, contact, reply]);

const describeFailure = ({
  isOperatorFault,
  way,
  cause,
  notice,
  contact,
  subscriber,
}: PendingDelivery): string =>
  isOperatorFault
    ? `notices by ${way} wait: ${cause}`
    : `notice ${notice} waits for contact ${contact + 1} (${way}) of subscriber ${subscriber}: ${cause}`;

export class DeliveryAlarms {
  readonly #logger: Logger;
  /** By cause. */
  #current = new Map<string, PendingDelivery>();
  #isRaised = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get warnings(): readonly string[] {
    const rank = (waiting: PendingDelivery): number =>
      2 * Number(waiting.isOperatorFault) + Number(waiting.isAlarming);
    const all = [...this.#current.values()].sort((a, b) => rank(b) - rank(a)).map(describeFailure);
    const more = all.length - MAX_WARNINGS;
    if (more <= 0) return all;
    return [...all.slice(0, MAX_WARNINGS), `notices wait for ${more} more reasons, which the journal names`];
  }

  /** @param failing every contact whose last attempt failed */
  update(failing: Iterable<PendingDelivery>): void {
    const before = this.#current;
    this.#current = new Map();
    for (const waiting of failing)
      if (this.#current.get(causeKey(waiting))?.isAlarming !== true)
        this.#current.set(causeKey(waiting), waiting);
    for (const [key, waiting] of this.#current) {
      const known = before.get(key);
      if (known !== undefined && (known.isAlarming || !waiting.isAlarming)) continue;
      const severity = waiting.isAlarming ? 'alarm' : 'warning';
      this.#logger.notify({ severity, code: 'NOTICES_WAIT', message: describeFailure(waiting) });
      this.#isRaised ||= waiting.isAlarming;
    }
    if (![...this.#current.values()].some(({ isAlarming }) => isAlarming))
      this.#clearAlarm('the notices that raised this alarm no longer wait');
  }

  /** The node has lost the leadership. The new leader raises its own alarms. */
  onLeadershipLost(): void {
    this.#current.clear();
    this.#clearAlarm('this node no longer leads; the new leader sends the notices that wait');
  }

  /** A permanent refusal raises an alarm too: the subscriber has not been notified, and there is no further attempt. */
  refused({ subscriber, contact, notice }: Recipient, reply: string): void {
    this.#logger.notify({
      severity: 'alarm',
      code: 'NOTICE_REFUSED',
      message:
        `notice ${notice} was refused for contact ${contact + 1} of subscriber ${subscriber} (${reply}); see taactl subscriber show ${subscriber}. ` +
        `If the address is wrong, correct it with taactl subscriber set ${subscriber}, and --again ${notice} sends it there`,
    });
  }

  #clearAlarm(message: string): void {
    if (this.#isRaised) this.#logger.notify({ severity: 'info', code: 'NOTICES_WAIT', message });
    this.#isRaised = false;
  }
}
