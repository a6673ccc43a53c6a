/** Reports why notices are not delivered: as a log event when a cause first appears, and in `taactl status` while it lasts. */

import type { Contact } from '#state-machine/subscribers/details.js';
import type { Logger } from '../../core/environment.js';
import type { DeliveryFailure } from './transport.js';
import type { NoticeSent } from '#state-machine/subscribers/delivery-results.js';

export type Recipient = Pick<NoticeSent, 'subscriber' | 'contact' | 'notice'>;

/** The last failure at a contact for which a notice waits. */
export interface PendingDelivery extends Recipient, DeliveryFailure {
  readonly way: Contact['way'];
  /**
   * Which failures share one finding.
   * - `transport`: all with this reply. The cause lies with the operator's server, proxy or node, whoever the subscriber is.
   * - `reply`: all with this reply of the mail server. The cause may lie with the addresses too, so the finding names the subscribers.
   * - `contact`: none. The cause lies with this contact.
   */
  readonly scope: 'transport' | 'reply' | 'contact';
  /** Somebody has to act: the failure will not pass by itself, or has lasted too long. */
  readonly isAlarming: boolean;
}

/** `taactl status` stays readable when a thousand contacts fail. */
const MAX_WARNINGS = 5;
const MAX_NAMED_SUBSCRIBERS = 3;

/** The failures that share a cause. */
interface Finding {
  /** The failure whose cause is quoted: an alarming one, if there is any. */
  failure: PendingDelivery;
  readonly subscribers: Set<string>;
}

const causeKey = ({ scope, way, reply, subscriber, contact }: PendingDelivery): string =>
  JSON.stringify(scope === 'contact' ? [subscriber, contact, reply] : [way, reply]);

function findingsByCause(failing: Iterable<PendingDelivery>): ReadonlyMap<string, Finding> {
  const findings = new Map<string, Finding>();
  for (const failure of failing) {
    const key = causeKey(failure);
    const finding = findings.get(key) ?? { failure, subscribers: new Set() };
    if (failure.isAlarming && !finding.failure.isAlarming) finding.failure = failure;
    finding.subscribers.add(failure.subscriber);
    findings.set(key, finding);
  }
  return findings;
}

const namedSubscribers = ({ subscribers }: Finding): readonly string[] =>
  [...subscribers].slice(0, MAX_NAMED_SUBSCRIBERS);

/** For example `subscribers s-1, s-2, s-3 and 4 more`. */
function subscribersText(finding: Finding): string {
  const named = namedSubscribers(finding);
  const more = finding.subscribers.size - named.length;
  const noun = named.length === 1 ? 'subscriber' : 'subscribers';
  return `${noun} ${named.join(', ')}${more === 0 ? '' : ` and ${more} more`}`;
}

function describeFinding(finding: Finding): string {
  const { scope, way, cause, notice, contact, subscriber } = finding.failure;
  switch (scope) {
    case 'transport':
      return `notices by ${way} wait: ${cause}`;
    case 'reply':
      return `notices by ${way} wait for ${subscribersText(finding)}: ${cause}`;
    case 'contact':
      return `notice ${notice} waits for contact ${contact + 1} (${way}) of subscriber ${subscriber}: ${cause}`;
  }
}

/** Whether the finding has changed its severity since it was logged, or is now about other subscribers than those that the log names. */
function isOutdated(logged: Finding, current: Finding): boolean {
  if (current.failure.isAlarming !== logged.failure.isAlarming) return true;
  if (current.failure.scope !== 'reply') return false;
  return !namedSubscribers(logged).some((subscriber) => current.subscribers.has(subscriber));
}

export class DeliveryAlarms {
  readonly #logger: Logger;
  #current: readonly Finding[] = [];
  /** The findings that stand, as they were when they were last logged; by cause. */
  readonly #logged = new Map<string, Finding>();
  #isRaised = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get warnings(): readonly string[] {
    const rank = ({ failure }: Finding): number =>
      2 * Number(failure.scope !== 'contact') + Number(failure.isAlarming);
    const all = this.#current.toSorted((a, b) => rank(b) - rank(a)).map(describeFinding);
    const more = all.length - MAX_WARNINGS;
    if (more <= 0) return all;
    return [...all.slice(0, MAX_WARNINGS), `notices wait for ${more} more reasons, which the journal names`];
  }

  /** @param failing every contact whose last attempt failed */
  update(failing: Iterable<PendingDelivery>): void {
    const findings = findingsByCause(failing);
    this.#current = [...findings.values()];
    for (const key of this.#logged.keys()) if (!findings.has(key)) this.#logged.delete(key);
    for (const [key, finding] of findings) {
      const logged = this.#logged.get(key);
      if (logged !== undefined && !isOutdated(logged, finding)) continue;
      this.#logged.set(key, finding);
      const { isAlarming } = finding.failure;
      const severity = isAlarming ? 'alarm' : 'warning';
      this.#logger.notify({ severity, code: 'NOTICES_WAIT', message: describeFinding(finding) });
      this.#isRaised ||= isAlarming;
    }
    if (!this.#current.some(({ failure }) => failure.isAlarming))
      this.#clearAlarm('the notices that raised this alarm no longer wait');
  }

  /** The node has lost the leadership. The new leader raises its own alarms. */
  onLeadershipLost(): void {
    this.#current = [];
    this.#logged.clear();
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
