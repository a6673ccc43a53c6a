/** Notices as e-mail, through the mail server of the operator. What it has taken and cannot deliver, it returns to the sender's address. */

import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import type * as Nodemailer from 'nodemailer';
import { fileKinds, readNamedText } from '../../files/named-file.js';
import { withoutFiles } from '../../notices/index.js';
import type { SmtpConfig } from '../notice-config.js';
import type { Attachment, Attempt, Envelope, Transport } from './dispatcher.js';

/** A server that does not answer must not keep the others waiting. */
const TIMEOUT_MS = 30_000;

/** Of all files of a message. Encoded they stay below 10 MB, which nearly every server on the way takes. */
export const MAX_ATTACHED_BYTES = 7_000_000;

/** What `nodemailer` says of a failure. */
interface MailFailure {
  readonly code?: string;
  readonly responseCode?: number;
  readonly response?: string;
  readonly message: string;
}

export class SmtpTransport implements Transport {
  readonly #config: SmtpConfig;
  readonly #cluster: string;
  #transport: ReturnType<typeof transportOf> | null = null;

  constructor(config: SmtpConfig, cluster: string) {
    this.#config = config;
    this.#cluster = cluster;
  }

  /** A message that is too large, or is refused with its files, goes without the largest of them: the notice itself must arrive. */
  async send(envelope: Envelope): Promise<Attempt> {
    const { files } = envelope;
    for (let attached = files; ; attached = withoutLargest(attached)) {
      if (attached.reduce((sum, { bytes }) => sum + bytes.length, 0) > MAX_ATTACHED_BYTES) continue;
      try {
        const codes = codesIn(await this.#submit(envelope, attached));
        const reply = files.length === 0 ? codes : `${codes}, ${attached.length} of ${files.length} files`;
        return { kind: 'delivered', reply };
      } catch (error) {
        const { code, responseCode = 0 } = error as MailFailure;
        const isContentRefused = code === 'EMESSAGE' && responseCode >= 500;
        if (!isContentRefused || attached.length === 0) return this.#failed(error as MailFailure);
      }
    }
  }

  /** @returns the answer of the server @throws MailFailure */
  async #submit(
    { letter, subscriber, address, language, files }: Envelope,
    attached: readonly Attachment[],
  ): Promise<string> {
    const { subject, notice } = letter;
    const lacking = files.filter((file) => !attached.includes(file)).map(({ name }) => name);
    const text = lacking.length === 0 ? letter.text : `${withoutFiles(lacking, language)}\n\n${letter.text}`;
    const contact = createHash('sha256').update(`${subscriber}\n${address}`).digest('hex').slice(0, 16);
    this.#transport ??= transportOf(this.#config);
    const { response } = await this.#transport.sendMail({
      from: this.#config.sender,
      to: { name: '', address },
      subject,
      text,
      attachments: attached.map(({ name, type, bytes }) => ({
        filename: name,
        contentType: type,
        content: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length),
      })),
      // Lines keep their length, and no server on the way changes them.
      textEncoding: 'base64',
      // The same for every attempt: mail programs show it once.
      messageId: `<notice-${notice}-${contact}@${this.#cluster}>`,
      headers: { 'Auto-Submitted': 'auto-generated', 'X-TAA-Notice': String(notice) },
      disableFileAccess: true,
      disableUrlAccess: true,
    });
    return response;
  }

  close(): void {
    this.#transport?.close();
    this.#transport = null;
  }

  /** Only an answer about this recipient or message is about them. */
  #failed({ code = '', responseCode, response, message }: MailFailure): Attempt {
    const isAboutMessage = ['EENVELOPE', 'EMESSAGE'].includes(code) && responseCode !== undefined;
    if (isAboutMessage && responseCode >= 500) return { kind: 'refused', reply: codesIn(response ?? '') };
    if (isAboutMessage) return { kind: 'later', why: message, reply: codesIn(response ?? '') };
    // The account may be another one by then.
    this.close();
    const { host, port } = this.#config.server;
    return { kind: 'away', why: `the mail server ${host}:${port} cannot be used (${message})` };
  }
}

function withoutLargest(files: readonly Attachment[]): readonly Attachment[] {
  const [largest] = files.toSorted((a, b) => b.bytes.length - a.bytes.length);
  return files.filter((file) => file !== largest);
}

/** `250 2.1.5`: the text behind it repeats addresses, and does not belong into the log. */
const codesIn = (response: string): string => /^\d{3}(?:[ -]\d\.\d{1,3}\.\d{1,3})?/.exec(response)?.[0] ?? '';

export function transportOf({ server, tls, accountFile }: SmtpConfig) {
  // Only now: loading it would take a tenth of the start of every node.
  const { createTransport } = createRequire(import.meta.url)('nodemailer') as typeof Nodemailer;
  return createTransport({
    pool: true,
    maxConnections: 2,
    ...server,
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    ...(accountFile === null ? {} : { auth: accountIn(accountFile) }),
    connectionTimeout: TIMEOUT_MS,
    greetingTimeout: TIMEOUT_MS,
    socketTimeout: TIMEOUT_MS,
  });
}

/** Two lines: the name of the account, and its password. */
function accountIn(file: string): { readonly user: string; readonly pass: string } {
  const [user = '', pass = ''] = readNamedText(file, fileKinds.passphrase).split(/\r?\n/);
  return { user, pass };
}
