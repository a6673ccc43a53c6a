/**
 * Sends one notice to one contact as an e-mail, through the operator's mail server, and tells the dispatcher whether to try again. Bounces go
 * to the sender's address.
 */

import { createHash } from 'node:crypto';
import { missingAttachmentsText } from '#reporting/notices/index.js';
import type { SmtpConfig } from '../config/notices.js';
import type { SmtpAccess } from './secrets.js';
import { SmtpClient, type Mail } from './smtp-client.js';
import { classifySmtpError, isContentRejected, statusCodes } from './smtp-errors.js';
import type { Attachment, DeliveryAttempt, Envelope, Transport } from './transport.js';

/** The total size of a message's attachments. Once encoded they stay below 10 MB, which nearly every relay accepts. */
export const MAX_ATTACHED_BYTES = 7_000_000;

export class SmtpTransport implements Transport {
  readonly #config: SmtpConfig;
  readonly #cluster: string;
  readonly #client: SmtpClient;

  constructor(config: SmtpAccess, cluster: string, client = new SmtpClient(config)) {
    this.#config = config;
    this.#cluster = cluster;
    this.#client = client;
  }

  /**
   * A message that is too large, or is rejected for its content, is retried without its largest attachment, because the notice itself must
   * arrive.
   */
  async send(envelope: Envelope): Promise<DeliveryAttempt> {
    const { files, address } = envelope;
    for (let attached = files; ; attached = withoutLargest(attached)) {
      if (attached.reduce((sum, { bytes }) => sum + bytes.length, 0) > MAX_ATTACHED_BYTES) continue;
      // Outside the `try`: a bug in one message would pass for an outage of the server, and hold up the mail of all subscribers.
      const mail = this.#compose(envelope, attached);
      try {
        const codes = statusCodes(await this.#client.send(mail));
        const reply = files.length === 0 ? codes : `${codes}, ${attached.length} of ${files.length} files`;
        return { kind: 'delivered', reply };
      } catch (error) {
        if (attached.length > 0 && isContentRejected(error)) continue;
        const attempt = classifySmtpError(error, this.#config, address);
        // The operator may have corrected the account by the next attempt.
        if (attempt.kind === 'unavailable' || attempt.kind === 'blocked') this.close();
        return attempt;
      }
    }
  }

  close(): void {
    this.#client.close();
  }

  #compose(envelope: Envelope, attached: readonly Attachment[]): Mail {
    const { letter, subscriber, details, address, language, files } = envelope;
    const { subject, notice } = letter;
    const lacking = files.filter((file) => !attached.includes(file)).map(({ name }) => name);
    const identity = JSON.stringify([subscriber, details, address, letter.topic, letter.values]);
    const digest = createHash('sha256').update(identity).digest('hex');
    return {
      to: address,
      subject,
      text: [
        ...files.flatMap(({ summary }) => summary ?? []),
        ...(lacking.length === 0 ? [] : [missingAttachmentsText(lacking, language)]),
        letter.text,
      ].join('\n\n'),
      attachments: attached.map(({ name, type, bytes }) => ({
        filename: name,
        contentType: type,
        content: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length),
      })),
      // Servers drop a message whose id they have seen. So the id is the same for all attempts and leaders, but differs after `subscriber
      // set --again`, which changes `details`. Topic and values distinguish two notices that got the same number before and after a
      // recovery.
      messageId: `<notice-${notice}-${digest.slice(0, 16)}@${this.#cluster}>`,
      headers: { 'X-TAA-Notice': String(notice) },
    };
  }
}

function withoutLargest(files: readonly Attachment[]): readonly Attachment[] {
  const [largest] = files.toSorted((a, b) => b.bytes.length - a.bytes.length);
  return files.filter((file) => file !== largest);
}
