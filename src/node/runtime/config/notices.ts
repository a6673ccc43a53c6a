/** The `notices` section of the configuration: how notices are delivered. Their recipients and contents come from the log. */

import { contactFault } from '#state-machine/subscribers/details.js';
import type { HostPort } from '#platform/wire/host-port.js';
import type { Section } from '#platform/program/config-section.js';

/** The client credentials grant of OAuth 2.0, for AUTH XOAUTH2. */
export interface OAuth2Config {
  readonly tokenUrl: string;
  readonly clientId: string;
  readonly clientSecretFile: string;
  readonly scope: string;
  /** The mailbox to log in as. */
  readonly user: string;
}

export interface SmtpConfig {
  readonly server: HostPort;
  /** `starttls` and `implicit` accept only a certificate that verifies. */
  readonly tls: 'starttls' | 'implicit' | 'none';
  /** File with roots that are trusted beside the public ones, for the server and the token endpoint. */
  readonly ca: string | null;
  /** The name after EHLO; null for the host's name if it is fully qualified, else the sender's domain. */
  readonly greeting: string | null;
  /** Two lines, name and password. At most one of `accountFile` and `oauth2` is set. */
  readonly accountFile: string | null;
  readonly oauth2: OAuth2Config | null;
  /** As it stands in the header From: `TAA <notices@taa.example>`. */
  readonly sender: string;
}

export interface NoticeConfig {
  /** The contact that every message names for questions; null for none. */
  readonly contact: string | null;
  /** Name of the Time Assessment Authority on the reports that it sends; null: that of the cluster. */
  readonly issuer: string | null;
  /** If null, e-mail waits until a node with a mail server is leader. */
  readonly smtp: SmtpConfig | null;
  /** `ca`: file with roots that are trusted beside the public ones, for subscribers' servers and the proxy. */
  readonly webhook: { readonly ca: string | null };
  /** Each gets all alarms. The name decides who is reminded of a due register entry; one without a name stands in for everybody else. */
  readonly staff: readonly { readonly name: string | null; readonly email: string }[];
}

const SENDER = /^(?:[^<>\p{Cc}]*<)?[^\s<>@,;:"]+@[^\s<>@,;:"]+>?$/u;
/** A domain or an address literal (RFC 5321 §4.1.1.1). */
const GREETING = /^(?:[A-Za-z0-9][A-Za-z0-9.-]{0,252}|\[(?:IPv6:)?[0-9A-Fa-f:.]{2,45}\])$/;
/** Plain http is safe only on loopback. */
const TOKEN_ORIGIN = /^(?:https:.*|http:\/\/(?:127(?:\.\d+){3}|\[::1\]|localhost)(?::\d+)?)$/;

export function readNotices(section: Section | null): NoticeConfig {
  if (section === null) return { contact: null, issuer: null, smtp: null, webhook: { ca: null }, staff: [] };
  section.allow(['contact', 'issuer', 'smtp', 'webhook', 'staff']);
  return {
    contact: section.optionalText('contact'),
    issuer: section.optionalText('issuer'),
    smtp: section.has('smtp') ? readSmtp(section.section('smtp')) : null,
    webhook: { ca: section.has('webhook') ? section.section('webhook').allow(['ca']).path('ca') : null },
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
  smtp.allow(['server', 'tls', 'ca', 'greeting', 'accountFile', 'oauth2', 'sender']);
  const sender = smtp.text('sender');
  if (!SENDER.test(sender))
    throw smtp.error('sender', `"${sender}" is not an e-mail address`, 'write "Name <name@example.jp>"');
  if (smtp.has('accountFile') && smtp.has('oauth2'))
    throw smtp.error('oauth2', 'cannot be used together with a password', 'remove "accountFile"');
  const greeting = smtp.optionalText('greeting');
  if (greeting !== null && !GREETING.test(greeting))
    throw smtp.error('greeting', `"${greeting}" is not a host name`, 'write a name such as taa1.example.jp');
  return {
    server: smtp.hostPort('server'),
    tls: smtp.oneOf('tls', ['starttls', 'implicit', 'none'], 'starttls'),
    ca: smtp.has('ca') ? smtp.path('ca') : null,
    greeting,
    accountFile: smtp.has('accountFile') ? smtp.path('accountFile') : null,
    oauth2: smtp.has('oauth2') ? readOAuth2(smtp.section('oauth2'), sender) : null,
    sender,
  };
}

function readOAuth2(oauth2: Section, sender: string): OAuth2Config {
  oauth2.allow(['tokenUrl', 'clientId', 'clientSecretFile', 'scope', 'user']);
  const tokenUrl = oauth2.text('tokenUrl');
  // The client secret goes to this URL.
  if (!URL.canParse(tokenUrl) || !TOKEN_ORIGIN.test(new URL(tokenUrl).origin))
    throw oauth2.error(
      'tokenUrl',
      `"${tokenUrl}" is not an https URL`,
      'for Microsoft 365, write https://login.microsoftonline.com/TENANT/oauth2/v2.0/token',
    );
  return {
    tokenUrl,
    clientId: oauth2.text('clientId'),
    clientSecretFile: oauth2.path('clientSecretFile'),
    scope: oauth2.text('scope'),
    user: oauth2.optionalText('user') ?? senderAddress(sender),
  };
}

export const staffAddresses = ({ staff }: Pick<NoticeConfig, 'staff'>): readonly string[] => [
  ...new Set(staff.map(({ email }) => email)),
];

export const NO_STAFF_NOTE =
  'NO_STAFF_MAIL: alarms are mailed to nobody; set notices.smtp and notices.staff (docs/guides/notices.md)';

/** `notices@taa.example` of `TAA <notices@taa.example>`. */
export const senderAddress = (sender: string): string => sender.replace(/^.*<|>$/g, '');

/** The name before the address, as plain text. A parser of mail headers would drop the `(株)` of a company's name as a comment. */
export function senderName(sender: string): string {
  const name = /^(.*)</.exec(sender)?.[1]?.trim() ?? '';
  return /^".*"$/.test(name) ? name.slice(1, -1).replace(/\\(.)/g, '$1') : name;
}

/** Whether anybody on the network could read the password or the access token. The node starts all the same, and warns. */
export const sendsCredentialsInClear = (smtp: SmtpConfig | null): boolean =>
  smtp?.tls === 'none' && (smtp.accountFile !== null || smtp.oauth2 !== null);

/** Warnings with their remedies, for the logger, `taactl status` and `taad --check-config`. */
export function noticeConfigWarnings({ smtp }: NoticeConfig): readonly string[] {
  if (!sendsCredentialsInClear(smtp)) return [];
  const secret = smtp?.oauth2 === null ? 'password' : 'access token';
  return [
    `the ${secret} of the mail account is sent unencrypted; set notices.smtp.tls to starttls or implicit`,
  ];
}
