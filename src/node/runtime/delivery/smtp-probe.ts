/**
 * Asks the mail server whether it would take mail for an address, and never sends DATA. So the question is safe for the real address of a
 * subscriber: no server can mistake it for an empty message.
 *
 * Nodemailer's call for sending mail always goes on to DATA. Its only public hook for single SMTP commands is a custom login method, so this
 * file sends MAIL FROM and RCPT TO as a second "login".
 */

import { createRequire } from 'node:module';
import { domainToASCII } from 'node:url';
import type SMTPConnection from 'nodemailer/lib/smtp-connection';
import type {
  SMTPConnectionAuth,
  SMTPConnectionCustomAuthContext,
  SMTPConnectionOptions,
} from 'nodemailer/lib/smtp-connection';
import type XOAuth2 from 'nodemailer/lib/xoauth2';
import type { XOAuth2Options } from 'nodemailer/lib/xoauth2';

/** A user with a password, or with a source of access tokens. */
export type SmtpAccount = Pick<SMTPConnectionAuth, 'user' | 'pass'> &
  Pick<XOAuth2Options, 'provisionCallback'>;

export interface ProbedEnvelope {
  readonly from: string;
  readonly to: string;
}

const ENVELOPE = 'ENVELOPE';

/** Nodemailer is loaded only when it is needed, as in ./smtp-client.ts. */
const load = createRequire(import.meta.url);

/**
 * Resolves if the server accepts sender and recipient. Rejects with an error that `classifySmtpError` explains.
 * @param options with the open socket in `connection`, which is closed at the end
 */
export function probeEnvelope(
  options: SMTPConnectionOptions,
  account: SmtpAccount | undefined,
  envelope: ProbedEnvelope,
): Promise<void> {
  const Connection = load('nodemailer/lib/smtp-connection') as typeof SMTPConnection;
  return new Promise((resolve, reject) => {
    const end = (error?: Error): void => {
      if (error === undefined) resolve();
      else reject(error);
      connection.close();
    };
    const connection = new Connection({
      ...options,
      customAuth: { [ENVELOPE]: (context) => void sendEnvelope(context, envelope).then(() => end(), end) },
    });
    const afterLogin = (error: Error | null): void => {
      if (error === null) connection.login({ method: ENVELOPE }, () => undefined);
      else end(error);
    };
    connection.on('error', end);
    // At a 421, Nodemailer closes the connection before `sendEnvelope` has seen the reply, which says more.
    connection.on('end', () => setImmediate(reject, new Error('the connection was closed')));
    connection.connect((error) => {
      if (error !== undefined) end(error);
      else if (account !== undefined && connection.allowsAuth) connection.login(loginOf(account), afterLogin);
      else afterLogin(null);
    });
  });
}

function loginOf(account: SmtpAccount): SMTPConnectionAuth {
  if (account.provisionCallback === undefined) return { ...account };
  const Tokens = load('nodemailer/lib/xoauth2') as typeof XOAuth2;
  return { user: account.user, oauth2: new Tokens(account) };
}

/** As Nodemailer writes a domain with Japanese letters in a message's envelope. */
const withAsciiDomain = (address: string): string =>
  address.replace(/[^@]*$/, (domain) => domainToASCII(domain) || domain);

async function sendEnvelope(
  context: SMTPConnectionCustomAuthContext,
  { from, to }: ProbedEnvelope,
): Promise<void> {
  for (const [command, address] of [
    ['MAIL FROM', from],
    ['RCPT TO', to],
  ] as const) {
    const { response } = await context.sendCommand(`${command}:<${withAsciiDomain(address)}>`);
    const responseCode = Number(response.slice(0, 3));
    if (!response.startsWith('2'))
      throw Object.assign(new Error(response), { command, response, responseCode });
  }
}
