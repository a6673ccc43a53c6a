/**
 * Hands messages to the operator's mail server, for notices, reminders to staff and the checks of the mail account. This file turns the
 * node's configuration into Nodemailer's settings for connections, TLS, the login and timeouts.
 */

import { createRequire } from 'node:module';
import { hostname } from 'node:os';
import { Readable } from 'node:stream';
import type * as Nodemailer from 'nodemailer';
import type { SMTPTransportGetSocket } from 'nodemailer/lib/smtp-transport';
import type { XOAuth2ProvisionCallback } from 'nodemailer/lib/xoauth2';
import { dial } from '#platform/wire/sockets/dial.js';
import { alwaysCheckServer, contextTrusting } from '#platform/wire/sockets/tls-client.js';
import { senderAddress, senderName, type OAuth2Config, type SmtpConfig } from '../config/notices.js';
import { requestToken, type AccessToken } from './oauth2.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import type { MailSecrets, SmtpAccess } from './secrets.js';
import { probeEnvelope } from './smtp-probe.js';

const TIMEOUTS = {
  /** RFC 5321 §4.5.3.2.1. Nodemailer counts the connection and the TLS handshake into this time. */
  greetingMs: 5 * 60_000,
  /**
   * RFC 5321 §4.5.3.2.6, for the reply to the final dot. The server may have accepted the message by then, so a client that gives up
   * earlier delivers it again with every attempt. Nodemailer has one timeout for all replies; the RFC's other minimums are shorter.
   */
  replyMs: 10 * 60_000,
};

export type Mail = Pick<
  Nodemailer.SendMailOptions,
  'subject' | 'text' | 'attachments' | 'messageId' | 'signal'
> & {
  readonly to: string;
  readonly headers?: Readonly<Record<string, string>>;
};

interface Pool {
  readonly mailer: ReturnType<typeof createMailer>;
  /** Messages that are queued or being sent. */
  pending: number;
}

export class SmtpClient {
  readonly #config: SmtpConfig;
  /** With the account and the CA that are in use now. */
  readonly #currentSettings: () => Promise<Settings>;
  #pool: Pool | null = null;

  /** @param variables may name a proxy for the token endpoint */
  constructor(config: SmtpAccess, variables: EnvironmentVariables = process.env, timeouts = TIMEOUTS) {
    this.#config = config;
    this.#currentSettings = async () => settingsOf(config, await config.secrets(), variables, timeouts);
  }

  /** Resolves with the server's reply to the message. Rejects with an error that `classifySmtpError` explains. */
  async send({ to, headers, ...mail }: Mail): Promise<string> {
    const settings = await this.#currentSettings();
    const pool = (this.#pool ??= { mailer: createMailer(settings), pending: 0 });
    pool.pending += 1;
    try {
      const { response } = (await pool.mailer.sendMail({
        ...mail,
        from: { name: senderName(this.#config.sender), address: senderAddress(this.#config.sender) },
        to: { name: '', address: withQuotedMailbox(to) },
        // Base64 keeps the lines as they are: no relay rewraps or changes them.
        textEncoding: 'base64',
        headers: { 'Auto-Submitted': 'auto-generated', ...headers },
        disableFileAccess: true,
        disableUrlAccess: true,
      })) as { readonly response: string };
      return response;
    } finally {
      pool.pending -= 1;
      if (pool !== this.#pool && pool.pending === 0) pool.mailer.close();
    }
  }

  /**
   * Begins a message, and hangs up when the server asks for the content. Some servers check the sending limit only at DATA, and a server
   * delivers nothing without the final dot. Rejects like `send`.
   */
  async tryEnvelope(to: string): Promise<void> {
    const mailer = createMailer(await this.#currentSettings());
    const accepted = new AbortController();
    const own = { name: '', address: senderAddress(this.#config.sender) };
    mailer.use('stream', ({ message }, done) => {
      message.processFunc(() => new Readable({ read: () => accepted.abort() }));
      done();
    });
    try {
      await mailer.sendMail({ from: own, to: { name: '', address: to }, signal: accepted.signal });
    } catch (error) {
      if (!accepted.signal.aborted) throw error;
    } finally {
      mailer.close();
    }
  }

  /** Asks whether the server takes mail for this address, and hangs up before DATA. Rejects like `send`. */
  async tryRecipient(to: string): Promise<void> {
    const settings = await this.#currentSettings();
    const { socket } = await dial(settings);
    const from = senderAddress(this.#config.sender);
    await probeEnvelope({ ...settings, connection: socket }, settings.auth, {
      from,
      to: withQuotedMailbox(to),
    });
  }

  /** Ends the connections once their messages are sent. A later message takes the present account and CA, and gets a new access token. */
  close(): void {
    if (this.#pool?.pending === 0) this.#pool.mailer.close();
    this.#pool = null;
  }
}

/**
 * Older Japanese addresses, such as `taro..yamada.@example.jp`, have dots where RFC 5321 §4.1.2 allows them only inside quotes. Nodemailer
 * adds the quotes for some of these addresses, and refuses the others.
 */
function withQuotedMailbox(address: string): string {
  return address.replace(/^[^"@]+(?=@)/, (mailbox) =>
    mailbox.split('.').includes('') ? `"${mailbox}"` : mailbox,
  );
}

/**
 * The name after EHLO. RFC 5321 §4.1.1.1 wants a fully qualified one. For a host name without a dot nodemailer would send `[127.0.0.1]`,
 * which Google's relay refuses.
 */
export const greetingOf = ({ greeting, sender }: SmtpConfig, host = hostname()): string =>
  greeting ?? (host.includes('.') ? host : senderAddress(sender).replace(/^.*@/, ''));

type Settings = ReturnType<typeof settingsOf>;

function settingsOf(
  config: SmtpConfig,
  secrets: MailSecrets,
  variables: EnvironmentVariables,
  timeouts: typeof TIMEOUTS,
) {
  const { server, tls, oauth2 } = config;
  const { ca, account, clientSecret } = secrets;
  return {
    ...server,
    name: greetingOf(config),
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    tls: { ...alwaysCheckServer, secureContext: contextTrusting(ca) },
    ...(account !== null && { auth: account }),
    ...(oauth2 !== null &&
      clientSecret !== null && {
        auth: {
          type: 'OAuth2',
          user: oauth2.user,
          provisionCallback: tokenSource(oauth2, clientSecret, ca, variables),
        },
      }),
    connectionTimeout: timeouts.greetingMs,
    greetingTimeout: timeouts.greetingMs,
    socketTimeout: timeouts.replyMs,
  } as const;
}

function createMailer(settings: Settings) {
  // Loaded lazily, because it would take a tenth of every node's start time.
  const { createTransport } = createRequire(import.meta.url)('nodemailer') as typeof Nodemailer;
  // Nodemailer's own resolver passes over /etc/hosts, and keeps an address for five minutes. By that time, three attempts at a server that
  // has moved would have raised the alarm.
  const getSocket: SMTPTransportGetSocket = (_options, done) =>
    void dial(settings).then(({ socket }) => done(null, { connection: socket }), done);
  // Microsoft 365 allows three connections for each mailbox, and `taactl notice test` needs one.
  return createTransport({ ...settings, pool: true, maxConnections: 2, getSocket });
}

/** Nodemailer asks for a token for each connection, and with `renew` after the server has rejected one. */
function tokenSource(
  config: OAuth2Config,
  secret: string,
  ca: string[] | undefined,
  variables: EnvironmentVariables,
): XOAuth2ProvisionCallback {
  let cached = { token: '', until: 0 };
  return (_user, renew, done) => {
    if (!renew && performance.now() < cached.until) {
      done(null, cached.token);
      return;
    }
    requestToken(config, secret, { ca, variables }).then(({ token, reusableMs }: AccessToken) => {
      cached = { token, until: performance.now() + reusableMs };
      done(null, token);
    }, done);
  };
}
