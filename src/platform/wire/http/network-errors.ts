/** Describes failed connections for the audit log and the logger. */

import { safeText } from '#base/safe-text.js';
import { messageOf } from '#base/thrown.js';
import { UNKNOWN_CA } from '../sockets/tls-client.js';

/** Matched against the error's code and message: nodemailer replaces the code, and keeps the message of Node or OpenSSL. */
const summaries: readonly (readonly [RegExp, string])[] = [
  [/CERT_HAS_EXPIRED|certificate has expired/, 'certificate expired'],
  [/CERT_ALTNAME|does not match certificate/, 'certificate mismatch'],
  [UNKNOWN_CA, 'unknown CA'],
  [/certificate/i, 'certificate invalid'],
  [/ENOTFOUND|EAI_AGAIN|EDNS/, 'name not found'],
  [/ECONNREFUSED/, 'connection refused'],
  [/ETIMEDOUT|TimeoutError/, 'timeout'],
  [/SSL|ETLS/, 'TLS failure'],
  [/ECONNRESET|EPIPE|closed/i, 'connection closed'],
];

/** A summary of at most 20 characters, without host names. */
export function networkErrorSummary(error: unknown): string {
  const { code = '', name = '' } = error as Partial<NodeJS.ErrnoException>;
  const text = `${code} ${name} ${errorText(error)}`;
  return summaries.find(([pattern]) => pattern.test(text))?.[1] ?? 'unreachable';
}

/** When all addresses of a name fail, Node throws an AggregateError whose own message is empty. */
export function errorText(error: unknown): string {
  if (error instanceof AggregateError) return (error.errors as unknown[]).map(errorText).join(', ');
  return oneLine(messageOf(error));
}

const MAX_QUOTED = 500;

/** Text from another server, made safe to print: one line of bounded length. */
export const oneLine = (text: string): string => safeText(text.trim().slice(0, MAX_QUOTED));
