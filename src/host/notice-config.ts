/** The section `notices` of the configuration: how subscribers are told. Whom and what, the log says. */

import { contactFault } from '../authority/subscriber-details.js';
import type { HostPort } from '../wire/host-port.js';
import type { Section } from './config-section.js';

export interface SmtpConfig {
  readonly server: HostPort;
  /** `starttls` and `implicit` accept only a certificate that verifies. */
  readonly tls: 'starttls' | 'implicit' | 'none';
  /** Two lines, name and password; null: the server asks for none. */
  readonly accountFile: string | null;
  /** As it stands in the header From: `TAA <notices@taa.example>`. */
  readonly sender: string;
}

export interface NoticeConfig {
  /** Whom subscribers ask, as it stands in every message; null: nobody is named. */
  readonly contact: string | null;
  /** Name of the Time Assessment Authority on the reports that it sends; null: that of the cluster. */
  readonly issuer: string | null;
  /** Null: e-mail waits until a node with a mail server leads. */
  readonly smtp: SmtpConfig | null;
  /** Who hears of entries of the register that are due. Without a name: of those of everybody else. */
  readonly staff: readonly { readonly name: string | null; readonly email: string }[];
}

const SENDER = /^(?:[^<>\p{Cc}]*<)?[^\s<>@,;:"]+@[^\s<>@,;:"]+>?$/u;

export function readNotices(section: Section | null): NoticeConfig {
  if (section === null) return { contact: null, issuer: null, smtp: null, staff: [] };
  section.allow(['contact', 'issuer', 'smtp', 'staff']);
  return {
    contact: section.optionalText('contact'),
    issuer: section.optionalText('issuer'),
    smtp: section.has('smtp') ? readSmtp(section.section('smtp')) : null,
    staff: section.has('staff') ? readStaff(section) : [],
  };
}

function readStaff(section: Section): NoticeConfig['staff'] {
  if (!section.has('smtp')) throw section.error('staff', 'needs a mail server', 'add "smtp"');
  return section.list('staff').map((person) => {
    const email = person.allow(['name', 'email']).text('email');
    const fault = contactFault({ way: 'email', address: email }, false);
    if (fault !== null) throw person.error('email', fault, 'write the address alone');
    return { name: person.optionalText('name'), email };
  });
}

function readSmtp(smtp: Section): SmtpConfig {
  smtp.allow(['server', 'tls', 'accountFile', 'sender']);
  const sender = smtp.text('sender');
  if (!SENDER.test(sender))
    throw smtp.error('sender', `"${sender}" is no e-mail address`, 'write "Name <name@example.jp>"');
  return {
    server: smtp.hostPort('server'),
    tls: smtp.oneOf('tls', ['starttls', 'implicit', 'none'], 'starttls'),
    accountFile: smtp.has('accountFile') ? smtp.path('accountFile') : null,
    sender,
  };
}
