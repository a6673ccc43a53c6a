/**
 * `taactl notice test`: sends one real message, because servers may reject a sender or enforce a quota only after receiving the content.
 */

import { randomUUID } from 'node:crypto';
import type { MailTestResult } from '#rpc/backend.js';
import { addressText } from '#platform/wire/host-port.js';
import { senderAddress } from '../config/notices.js';
import type { SmtpAccess } from './secrets.js';
import { SmtpClient } from './smtp-client.js';
import { classifySmtpError, statusCodes } from './smtp-errors.js';

/** A person waits for the result, so this is shorter than the timeouts for notices. */
const TIMEOUT_MS = 60_000;

/** Uses a new connection. Never rejects. @param to null for the sender's own address */
export async function sendTestMail(
  smtp: SmtpAccess | null,
  { cluster, node }: { readonly cluster: string; readonly node: string },
  to: string | null,
): Promise<Omit<MailTestResult, 'warnings'>> {
  if (smtp === null) {
    const problem = 'this node has no mail server; add notices.smtp to its configuration';
    return { server: '', recipient: '', reply: '', problem };
  }
  const tried = { server: addressText(smtp.server), recipient: to ?? senderAddress(smtp.sender) };
  const client = new SmtpClient(smtp);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const response = await client.send({
      to: tried.recipient,
      subject: `[${cluster}] メール送信のテスト / Mail test (${node})`,
      text:
        `ノード ${node} からのテストメールです（taactl notice test）。対応は不要です。\n\n` +
        `Node ${node} sent this message for "taactl notice test". No action is needed.\n`,
      messageId: `<test-${randomUUID()}@${cluster}>`,
      signal,
    });
    return { ...tried, reply: statusCodes(response), problem: '' };
  } catch (error) {
    const problem = signal.aborted
      ? `the mail server ${tried.server} has not accepted the message within ${TIMEOUT_MS / 1_000} s; check notices.smtp.server, notices.smtp.tls and the firewall`
      : classifySmtpError(error, smtp, tried.recipient).cause;
    return { ...tried, reply: '', problem };
  } finally {
    client.close();
  }
}
