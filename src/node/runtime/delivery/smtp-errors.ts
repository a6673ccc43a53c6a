/**
 * Explains why the mail server did not take a message, and decides whether the notice waits or is given up.
 *
 * A 5xx reply alone does not mean that the recipient is wrong. Servers answer in the same way when the operator's account is not
 * authenticated, may not relay, or is over its quota. For example, OpenSMTPD says "550 Invalid recipient" when it will not relay. So a notice
 * is given up only if RCPT TO gets one of five enhanced status codes, and the reply does not mention the sender. Otherwise the notice waits.
 */

import { NamedFileError } from '#platform/files/named-file.js';
import { StalledReadError } from '#platform/files/read-lane.js';
import { addressText } from '#platform/wire/host-port.js';
import { ConfigError } from '#platform/program/config-section.js';
import { senderAddress, type SmtpConfig } from '../config/notices.js';
import { errorText, networkErrorSummary } from '#platform/wire/http/network-errors.js';
import { TokenError } from './oauth2.js';
import type { DeliveryAttempt } from './transport.js';

/** What nodemailer adds to an error. */
interface SmtpError {
  readonly code?: string;
  /** The stage: CONN, EHLO, STARTTLS, AUTH …, MAIL FROM, RCPT TO or DATA. Absent if no connection was tried. */
  readonly command?: string;
  readonly response?: string;
  readonly responseCode?: number;
  /** The recipients that the server, or Nodemailer itself, has refused. */
  readonly rejected?: readonly string[];
}

/**
 * Enhanced status codes that can only mean a bad destination (RFC 3463 §3.2 and §3.3, RFC 7505): no such mailbox, bad syntax, moved, null
 * MX, disabled. 5.1.7 and 5.1.8 are about the sender, a full mailbox (5.2.2) may be emptied, and Stalwart answers 5.1.2 (no such system)
 * when it will not relay.
 */
const BAD_RECIPIENT = ['5.1.1', '5.1.3', '5.1.6', '5.1.10', '5.2.1'];

const enhancedCode = (response: string): string | undefined =>
  /^\d{3}[ -](\d\.\d{1,3}\.\d{1,3})\b/.exec(response)?.[1];

/** The status codes of a reply, such as `250 2.1.5`. The text after them repeats addresses, and must stay out of the log. */
export const statusCodes = (response: string): string =>
  [/^\d{3}/.exec(response)?.[0], enhancedCode(response)].filter(Boolean).join(' ');

const ADDRESS = /[^\s<>]{1,64}@[^\s<>]+/g;
const withoutAddresses = (text: string): string => text.replace(ADDRESS, '…');

/** Nodemailer refuses an address such as `ops@tsa..example` without asking the server. */
function isRecipientMalformed(error: unknown): boolean {
  const { response, rejected = [] } = error as SmtpError;
  return response === undefined && rejected.length > 0;
}

/** Whether this one recipient was refused, with a 4xx or a 5xx. The reply 421 closes the connection instead (RFC 5321 §3.8). */
export function isRefusedAtRecipient(error: unknown): boolean {
  const { command, responseCode } = error as SmtpError;
  return (command === 'RCPT TO' && responseCode !== 421) || isRecipientMalformed(error);
}

/** Postfix and Exim report a rejected sender only at RCPT TO, sometimes with the code for an unknown recipient. */
function mentionsSender(response: string, { sender }: SmtpConfig): boolean {
  const addresses: readonly string[] = response.toLowerCase().match(ADDRESS) ?? [];
  return (
    /\bsender\b/i.test(withoutAddresses(response)) || addresses.includes(senderAddress(sender).toLowerCase())
  );
}

/** The one rule by which a notice is given up. */
function isAddressWrong(error: unknown, config: SmtpConfig): boolean {
  const { command, response = '' } = error as SmtpError;
  const hasCode = BAD_RECIPIENT.includes(enhancedCode(response) ?? '');
  return command === 'RCPT TO' && hasCode && !mentionsSender(response, config);
}

const RELAY_DENIED =
  /\brelay(ing)? (access )?(denied|not (permitted|allowed))|(unable to|credentials for) relay|client host rejected/i;

/** Whether the reply says in words that the server does not relay for this node. */
export function refusesToRelay(error: unknown): boolean {
  const { response = '', responseCode = 0 } = error as SmtpError;
  const text = withoutAddresses(response);
  // Postfix defers a refusal to relay by default. Greylisting may use the other words in a 4xx.
  return responseCode < 500 ? /relay access denied/i.test(text) : RELAY_DENIED.test(text);
}

/**
 * Judges a reply by its words, where there is no other address to try: whether the server might take mail for other recipients. Postfix and
 * Exim answer RCPT TO also for the client and the sender, and then say so.
 */
export function mayConcernOnlyRecipient(error: unknown): boolean {
  const { response = '', responseCode = 0 } = error as SmtpError;
  if (!isRefusedAtRecipient(error) || refusesToRelay(error)) return false;
  return responseCode < 500 || !/\bsender\b|authenticat/i.test(withoutAddresses(response));
}

/** The sending limit, no right to send as that address, and failed authentication: a smaller message would fare no better. */
const ACCOUNT_FAULTS = ['5.4.5', '5.2.252', '5.7.8', '5.7.30', '5.7.57', '5.7.60', '5.7.139'];

/** Whether the message may pass without its attachments: it is too large, or a content filter or an unnamed policy rejects it. */
export function isContentRejected(error: unknown): boolean {
  const { code, response = '', responseCode = 0 } = error as SmtpError;
  return code === 'EMESSAGE' && responseCode >= 500 && !ACCOUNT_FAULTS.includes(enhancedCode(response) ?? '');
}

const TLS_REMEDY = 'notices.smtp.tls is usually starttls for port 587, and implicit for port 465';

/** A server with implicit TLS waits for the handshake, and never greets a client that waits too. */
const mayAwaitHandshake = ({ tls, server }: SmtpConfig): boolean => tls !== 'implicit' && server.port === 465;

/** The first match names the remedy. */
const remediesFor = ({ oauth2 }: SmtpConfig): readonly (readonly [RegExp, string])[] => [
  [/token endpoint/, 'check notices.smtp.oauth2, and whether the client secret has expired'],
  [
    /SmtpClientAuthentication is disabled/i,
    'have SMTP AUTH ("Authenticated SMTP") switched on for this mailbox',
  ],
  [
    /\b5\.7\.(30|139)\b/,
    oauth2 === null
      ? 'this server may no longer accept passwords; see notices.smtp.oauth2'
      : 'have SMTP AUTH allowed for the mailbox in notices.smtp.oauth2.user, also in the policies for signing in',
  ],
  [/^unknown CA/, 'if a private CA issued its certificate, name that CA in notices.smtp.ca'],
  [/^certificate/, 'notices.smtp.server must be a name in a valid certificate of the server'],
  [/^TLS failure|to STARTTLS/, TLS_REMEDY],
  [/to (EHLO|HELO)/, 'set notices.smtp.greeting to a name that the server accepts'],
  [/\b5\.4\.5\b/, 'the mail account has reached its sending limit'],
  [/to AUTH|^530|\b5\.7\.57\b/, 'check the account in notices.smtp.accountFile or notices.smtp.oauth2'],
  [
    RELAY_DENIED,
    "have the relay admit this node's IP address or mail account, and the domain of notices.smtp.sender",
  ],
  [/^5/, 'check that the mail account may send as notices.smtp.sender, and to other domains'],
];

function describe(error: unknown, config: SmtpConfig, recipient: string): string {
  const { command, response } = error as SmtpError;
  const stage = command === 'CONN' ? '' : ` to ${command ?? ''}`;
  // The address is redacted, because it can be erased from the cluster but not from log output.
  const quoted = errorText((response ?? errorText(error)).replaceAll(recipient, '…'));
  const what = response === undefined ? `cannot be used (${quoted})` : `answers "${quoted}"${stage}`;
  const summary = response === undefined ? networkErrorSummary(error) : statusCodes(response);
  const isSilent = response === undefined && ['timeout', 'connection closed'].includes(summary);
  const remedy =
    isSilent && mayAwaitHandshake(config)
      ? TLS_REMEDY
      : remediesFor(config).find(([pattern]) => pattern.test(`${summary} ${what}`))?.[1];
  const problem = `the mail server ${addressText(config.server)} ${what}`;
  if (isRefusedAtRecipient(error)) return `${problem}; ${bothCauses(remedy)}`;
  return remedy === undefined ? problem : `${problem}; ${remedy}`;
}

/** No reply to RCPT TO shows for certain who is at fault, because servers use the same words for both causes. */
function bothCauses(remedy: string | undefined): string {
  const causes = "either the recipient's address is wrong, or the server refuses mail from this node";
  if (remedy === undefined) return `if this lasts, ${causes}. The server's log gives the reason`;
  return `${causes}. If the address is right, ${remedy}`;
}

export function classifySmtpError(
  error: unknown,
  config: SmtpConfig,
  recipient: string,
):
  | Exclude<DeliveryAttempt, { kind: 'delivered' | 'refused' }>
  | { kind: 'refused'; reply: string; cause: string } {
  if (isRecipientMalformed(error))
    return {
      kind: 'blocked',
      reply: 'malformed address',
      cause: "the recipient's address is malformed; correct the address",
    };
  const { command, response = '', responseCode = 0 } = error as SmtpError;
  const cause = describe(error, config, recipient);
  const codes = statusCodes(response);
  const isPermanent = responseCode >= 500;
  // 421 closes the connection, whatever the command was (RFC 5321 §3.8).
  if ((command === 'RCPT TO' || command === 'DATA') && responseCode !== 421) {
    if (!isPermanent) return { kind: 'deferred', reply: codes, cause };
    if (isAddressWrong(error, config)) return { kind: 'refused', reply: codes, cause };
    return { kind: 'blocked', reply: `mail server ${codes}`, cause };
  }
  if (error instanceof TokenError)
    return {
      kind: 'unavailable',
      isPermanent: error.isPermanent,
      reply: 'mail server: no OAuth token',
      cause,
    };
  if (error instanceof StalledReadError)
    return { kind: 'unavailable', isPermanent: false, reply: 'sender failure', cause };
  if (command === undefined && isAboutFile(error))
    return { kind: 'unavailable', isPermanent: true, reply: 'mail server misconfigured', cause };
  const summary = codes === '' ? networkErrorSummary(error) : codes;
  const isCertificate = /certificate|CA/.test(summary);
  return {
    kind: 'unavailable',
    isPermanent: isPermanent || isCertificate,
    reply: `mail server ${summary}`,
    cause,
  };
}

const isAboutFile = (error: unknown): boolean =>
  error instanceof NamedFileError || error instanceof ConfigError;
