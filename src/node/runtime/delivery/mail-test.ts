/**
 * `taactl notice test`: sends real messages, because servers may reject a sender or enforce a quota only after receiving the content.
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

type Result = Omit<MailTestResult, 'warnings'>;
type Origin = Readonly<{ cluster: string; node: string }>;

/**
 * Uses a new connection. Never rejects. The result is that of the first failure, if there is one.
 * @param to null for the sender's own address and the staff
 */
export async function sendTestMail(
  smtp: SmtpAccess | null,
  origin: Origin,
  to: string | null,
  staff: readonly string[] = [],
): Promise<Result> {
  if (smtp === null) {
    const problem = 'this node has no mail server; add notices.smtp to its configuration';
    return { server: '', recipient: '', reply: '', problem };
  }
  const recipients = to === null ? [...new Set([senderAddress(smtp.sender), ...staff])] : [to];
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const results: Result[] = [];
  // One after the other, because a mailbox may have only a few connections.
  for (const recipient of recipients) results.push(await sendTo(recipient, smtp, origin, signal));
  const failure = results.find(({ problem }) => problem !== '');
  return failure ?? { ...(results[0] as Result), recipient: recipients.join(', ') };
}

async function sendTo(
  recipient: string,
  smtp: SmtpAccess,
  { cluster, node }: Origin,
  signal: AbortSignal,
): Promise<Result> {
  const tried = { server: addressText(smtp.server), recipient };
  const client = new SmtpClient(smtp);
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
