/**
 * Mails this node's alarms to the staff. src/reporting/diagnosis/alarm-mail decides what is mailed when; this
 * file has the timer, the mail server and the file that outlasts a restart. It needs no quorum, and records nothing.
 */

import { randomUUID } from 'node:crypto';
import { operatorMessage } from '#platform/program/failure.js';
import { findAlarms, type NodeReport } from '#reporting/diagnosis/alarm-mail/alarms.js';
import {
  AlarmSchedule,
  NOTHING_MAILED,
  type AlarmMail,
  type MailMemory,
} from '#reporting/diagnosis/alarm-mail/schedule.js';
import { wordAlarmMail, type Sender } from '#reporting/diagnosis/alarm-mail/text.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { Job } from '../../core/health/contained-faults.js';
import type { NodeCore } from '../../core/node.js';
import { AlarmMemoryFile } from './alarm-memory.js';
import type { SmtpAccess } from './secrets.js';
import { SmtpClient } from './smtp-client.js';

const CHECK_MS = 5_000;

const LOOKING: Job = { name: 'looking for alarms', consequence: 'No alarm is mailed to the staff' };

export interface AlarmMailerOptions extends Sender {
  readonly smtp: SmtpAccess;
  readonly staff: readonly string[];
  readonly file: string;
  readonly observe: () => NodeReport;
  readonly faults: Pick<NodeCore['faults'], 'attempt'>;
  readonly logger: Logger;
  /** POSIX time in ms. By default it does not jump with the host's clock while the process runs. */
  readonly now?: () => number;
}

export class AlarmMailer {
  readonly #options: AlarmMailerOptions;
  readonly #now: () => number;
  readonly #file: AlarmMemoryFile;
  readonly #client: SmtpClient;
  readonly #failure: CheckAlarm;
  /** Each address has its own, so that one wrong address neither holds up nor repeats the mails of the others. */
  readonly #schedules: ReadonlyMap<string, AlarmSchedule>;
  /** Why the last attempt failed, for each address that is still owed a mail. */
  readonly #failures = new Map<string, string>();
  readonly #sending = new Set<string>();
  readonly #closing = new AbortController();
  readonly #timer = setInterval(() => void this.check(), CHECK_MS);

  constructor(options: AlarmMailerOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => Math.floor(performance.timeOrigin + performance.now()));
    this.#file = new AlarmMemoryFile(options.file);
    this.#client = new SmtpClient(options.smtp);
    this.#failure = new CheckAlarm('STAFF_MAIL_FAILED', options.logger, 'warning');
    const memories = this.#file.read();
    this.#schedules = new Map(
      options.staff.map((to) => [to, new AlarmSchedule(memories.get(to) ?? NOTHING_MAILED, this.#now())]),
    );
  }

  /** Never rejects. Resolves when the mails that were due have been accepted or refused. */
  async check(): Promise<void> {
    const due = this.#options.faults.attempt(LOOKING, () => this.#takeDueMails()) ?? [];
    this.#publish();
    if (due.length === 0) return;
    await Promise.all(due.map(({ to, schedule, mail }) => this.#send(to, schedule, mail)));
    // The next mail may come days later, and needs the account of that time.
    this.#client.close();
    if (!this.#closing.signal.aborted) this.#publish();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#closing.abort();
    this.#client.close();
    await this.#file.flush(this.#memories());
  }

  #takeDueMails(): readonly { to: string; schedule: AlarmSchedule; mail: AlarmMail }[] {
    const report = this.#options.observe();
    const alarms = findAlarms(report);
    // Otherwise a mail server that is back would first deliver the alarm about itself, and then its all-clear.
    const forFailingAddress = alarms.map((alarm) =>
      alarm.name === 'STAFF_MAIL_FAILED' ? { ...alarm, isExcused: true } : alarm,
    );
    const now = this.#now();
    const due = [];
    for (const [to, schedule] of this.#schedules) {
      schedule.observe(this.#failures.has(to) ? forFailingAddress : alarms, report.role, now);
      if (!schedule.isOwed) this.#failures.delete(to);
      const mail = this.#sending.has(to) ? null : schedule.take(now);
      if (mail !== null) due.push({ to, schedule, mail });
    }
    return due;
  }

  async #send(to: string, schedule: AlarmSchedule, mail: AlarmMail): Promise<void> {
    this.#sending.add(to);
    try {
      await this.#client.send({
        to,
        ...wordAlarmMail(mail, this.#options),
        messageId: `<alarm-${randomUUID()}@${this.#options.cluster}>`,
        signal: this.#closing.signal,
      });
      schedule.accepted(mail, this.#now());
      this.#failures.delete(to);
    } catch (error) {
      this.#failures.set(to, operatorMessage(error));
    }
    this.#sending.delete(to);
  }

  /** Brings the file and the finding about failures up to date. */
  #publish(): void {
    this.#file.save(this.#memories());
    const problems = new Map<string, string>();
    for (const [to, cause] of this.#failures) {
      const problem = `${to} cannot be told of alarms (${cause}); see notices.smtp and notices.staff. It is tried again every ten minutes`;
      // The reminders report their failures about the bare address.
      problems.set(`alarms for ${to}`, problem);
    }
    this.#failure.updateAll(problems);
  }

  #memories(): ReadonlyMap<string, MailMemory> {
    return new Map([...this.#schedules].map(([to, { memory }]) => [to, memory]));
  }
}
