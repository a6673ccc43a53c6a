/**
 * Decides when a node mails its alarms to one address of the staff. The caller passes on what the node sees
 * every few seconds, sends the mail that is due, and keeps `memory` across restarts. All times are in ms.
 *
 *   raised ── its delay ── mail ── a day ── mail ── … ── ends ── five minutes ── all-clear
 */

import { DAY_MS } from '#base/time/types.js';
import { declarationOfAlarm, keyOf, ruleOf, type Alarm, type AlarmId, type Role } from './alarms.js';

const MINUTE_MS = 60_000;
/** Also after a failure, so that a mail server that refuses everything is not asked in a loop. */
const BETWEEN_MAILS_MS = 10 * MINUTE_MS;
/** A fault that comes and goes gets one mail, and one all-clear. */
const ENDED_AFTER_MS = 5 * MINUTE_MS;
/** A node that has just started has yet to find most of its faults again. */
const STARTING_MS = 15 * MINUTE_MS;

export interface MailedAlarm extends AlarmId {
  /** False if the alarm ends by time, or if another leader has taken it over. */
  readonly owesAllClear: boolean;
}

export interface MailMemory {
  /** When a mail was last tried, and when one was last accepted; null if never. */
  readonly triedAt: number | null;
  readonly sentAt: number | null;
  /** The alarms that this address has heard of, and that have not been called off. */
  readonly mailed: readonly MailedAlarm[];
}

export const NOTHING_MAILED: MailMemory = { triedAt: null, sentAt: null, mailed: [] };

export interface AlarmMail {
  /** All alarms that stand and are this node's to mail, the most urgent first. Some may not be due yet. */
  readonly standing: readonly Alarm[];
  readonly ended: readonly AlarmId[];
}

export class AlarmSchedule {
  readonly #startedAt: number;
  #triedAt: number | null;
  #sentAt: number | null;
  /** These three are by `keyOf`. */
  readonly #mailed: Map<string, MailedAlarm>;
  #standingSince = new Map<string, number>();
  /** For each mailed alarm, the last time at which it stood, or may have. */
  readonly #lastSeen = new Map<string, number>();
  #due: AlarmMail | null = null;

  constructor({ triedAt, sentAt, mailed }: MailMemory, now: number) {
    this.#startedAt = now;
    // The host's clock may have been set back since the last process.
    this.#triedAt = triedAt === null ? null : Math.min(triedAt, now);
    this.#sentAt = sentAt === null ? null : Math.min(sentAt, now);
    this.#mailed = new Map(mailed.map((alarm) => [keyOf(alarm), alarm]));
  }

  get memory(): MailMemory {
    return { triedAt: this.#triedAt, sentAt: this.#sentAt, mailed: [...this.#mailed.values()] };
  }

  /** Whether the address is owed a mail, even if that mail has to wait. */
  get isOwed(): boolean {
    return this.#due !== null;
  }

  observe(alarms: readonly Alarm[], role: Role, now: number): void {
    const unexcused = alarms.filter(({ isExcused }) => !isExcused);
    // A follower counts too, so that a change of leader delays no alarm.
    this.#standingSince = new Map(
      unexcused.map(keyOf).map((key) => [key, this.#standingSince.get(key) ?? now]),
    );
    const ended = this.#followMailed(new Set(alarms.map(keyOf)), role, now);
    const standing = unexcused
      .filter((alarm) => isOwn(alarm, role))
      .toSorted((a, b) => ruleOf(a).afterMinutes - ruleOf(b).afterMinutes);
    const isDue = ended.length > 0 || standing.some((alarm) => this.#isDue(alarm, now));
    this.#due = isDue ? { standing, ended } : null;
  }

  /** The mail to send now, if any. Call `accepted` once the mail server has taken it. */
  take(now: number): AlarmMail | null {
    if (this.#due === null || now - (this.#triedAt ?? -Infinity) < BETWEEN_MAILS_MS) return null;
    this.#triedAt = now;
    return this.#due;
  }

  accepted({ standing, ended }: AlarmMail, now: number): void {
    this.#due = null;
    this.#triedAt = now;
    this.#sentAt = now;
    for (const alarm of ended) this.#forget(keyOf(alarm));
    for (const alarm of standing) {
      this.#mailed.set(keyOf(alarm), remembered(alarm, true));
      this.#lastSeen.set(keyOf(alarm), now);
    }
  }

  #isDue(alarm: Alarm, now: number): boolean {
    const key = keyOf(alarm);
    const hasLasted = now - (this.#standingSince.get(key) ?? now) >= ruleOf(alarm).afterMinutes * MINUTE_MS;
    return hasLasted && (!this.#mailed.has(key) || now - (this.#sentAt ?? -Infinity) >= DAY_MS);
  }

  /** @returns the mailed alarms whose all-clear is due */
  #followMailed(standing: ReadonlySet<string>, role: Role, now: number): readonly AlarmId[] {
    const ended: AlarmId[] = [];
    for (const [key, alarm] of this.#mailed) {
      const { seenBy } = ruleOf(alarm);
      if (role === 'detached' && seenBy !== 'node') this.#lastSeen.set(key, now);
      else if (standing.has(key)) {
        this.#lastSeen.set(key, now);
        this.#mailed.set(key, remembered(alarm, isOwn(alarm, role)));
      } else if (role === 'follower' && seenBy === 'leader') this.#forget(key);
      else if (this.#hasEnded(key, now)) {
        if (alarm.owesAllClear) ended.push(alarm);
        else this.#forget(key);
      }
    }
    return ended;
  }

  #hasEnded(key: string, now: number): boolean {
    const lastSeen = this.#lastSeen.get(key) ?? this.#startedAt;
    return now - lastSeen >= ENDED_AFTER_MS && now - this.#startedAt >= STARTING_MS;
  }

  #forget(key: string): void {
    this.#mailed.delete(key);
    this.#lastSeen.delete(key);
  }
}

const isOwn = (alarm: AlarmId, role: Role): boolean => role === 'leader' || ruleOf(alarm).seenBy !== 'all';

function remembered({ name, about }: AlarmId, isOwnAlarm: boolean): MailedAlarm {
  const endsByTime = declarationOfAlarm({ name }).lifetime.kind === 'event';
  return { name, about, owesAllClear: isOwnAlarm && !endsByTime };
}
