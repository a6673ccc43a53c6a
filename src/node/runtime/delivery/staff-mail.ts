/**
 * E-mails reminders: to the people responsible for due register entries, and to all staff about things that expire or near their cap. A
 * reminder is sent when the item becomes due or more urgent, and again every week. Reminders are not recorded, so a new leader sends them
 * again, with the same Message-ID.
 */

import { createHash } from 'node:crypto';
import { safeText } from '#base/safe-text.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { Compliance, DueEntry } from '../monitors/compliance.js';
import { operatorMessage } from '#platform/program/failure.js';
import type { ExpiryWarning } from '#state-machine/expiry/texts.js';
import { staffAddresses, type NoticeConfig } from '../config/notices.js';
import type { SmtpAccess } from './secrets.js';
import { SmtpClient } from './smtp-client.js';
import { DAY_S } from '#base/time/types.js';

const WEEK = 7 * DAY_S;

interface Reminder {
  /** A reminder with a new key is sent at once. */
  readonly key: string;
  readonly subject: string;
  readonly lines: readonly string[];
  readonly commands: readonly string[];
}

const keyOf = ({ key }: Reminder): string => key;

const entryReminder = ({ entry, finding: { colour, says, remedy } }: DueEntry): Reminder => ({
  key: `${entry} ${colour}`,
  subject: '台帳に対応が必要な項目があります / Entries of the register are due',
  lines: [`台帳 ${entry}  ${says.ja}`, `Entry ${entry}  ${says.en}`],
  commands: remedy,
});

const expiryReminder = ({ topic, urgency, problem, advice, commands }: ExpiryWarning): Reminder => ({
  key: `${topic} ${urgency}`,
  subject: '期限や上限への対応が必要です / An expiry or a limit needs attention',
  lines: [`${problem.ja}。${advice.ja}`, `${problem.en}; ${advice.en}`],
  commands,
});

interface StaffMailConfig extends Pick<NoticeConfig, 'staff'> {
  readonly smtp: SmtpAccess | null;
}

export class StaffReminders {
  readonly #config: StaffMailConfig;
  readonly #alarm: CheckAlarm;
  /** The last message that the mail server accepted, by address. */
  readonly #sent = new Map<string, { readonly time: number; readonly keys: readonly string[] }>();

  constructor(config: StaffMailConfig, logger: Logger) {
    this.#config = config;
    this.#alarm = new CheckAlarm('STAFF_MAIL_FAILED', logger, 'warning');
  }

  /** Never rejects. A reminder that could not be sent is retried with the next compliance table. */
  async remind({ table, due }: Compliance, warnings: readonly ExpiryWarning[] = []): Promise<void> {
    const { smtp, staff } = this.#config;
    if (smtp === null) return;
    const addressOf = ({ responsible }: DueEntry): string | undefined =>
      (staff.find(({ name }) => name === responsible) ?? staff.find(({ name }) => name === null))?.email;
    const problems = new Map<string, string>();
    for (const address of staffAddresses(this.#config)) {
      const theirs = [
        ...warnings.map(expiryReminder),
        ...due.filter((entry) => addressOf(entry) === address).map(entryReminder),
      ];
      const last = this.#sent.get(address);
      const known = last === undefined || table.time - last.time >= WEEK ? [] : last.keys;
      if (theirs.every((entry) => known.includes(keyOf(entry)))) continue;
      try {
        await send(smtp, address, theirs, table);
        this.#sent.set(address, { time: table.time, keys: theirs.map(keyOf) });
      } catch (error) {
        const message = `${address} cannot be told of entries that are due (${operatorMessage(error)}); see notices.smtp and notices.staff. It is tried again every ten minutes`;
        problems.set(address, message);
      }
    }
    this.#alarm.updateAll(problems);
  }

  /** The new leader sends the reminders, and raises its own alarm. */
  onLeadershipLost(): void {
    this.#alarm.updateAll(new Map());
  }
}

async function send(
  smtp: SmtpAccess,
  address: string,
  due: readonly Reminder[],
  { cluster, time }: Compliance['table'],
): Promise<void> {
  const paragraphs = due.map(({ lines, commands }) =>
    [...lines, ...commands.map((line) => `    ${line}`)].map(safeText).join('\n'),
  );
  const id = createHash('sha256').update(JSON.stringify([address, Math.floor(time / WEEK), due.map(keyOf)]));
  const client = new SmtpClient(smtp);
  try {
    await client.send({
      to: address,
      subject: `[${cluster}] ${due[0]?.subject ?? ''}`,
      text: `${paragraphs.join('\n\n')}\n`,
      messageId: `<due-${id.digest('hex').slice(0, 32)}@${cluster}>`,
    });
  } finally {
    client.close();
  }
}
