/** Sets up the delivery of notices: connects the dispatcher to the node and to the configured transports. */

import { noticeTime } from '#state-machine/subscribers/outbox.js';
import type { StateMachine } from '#state-machine/api.js';
import type { Logger } from '../../core/environment.js';
import type { NodeCore } from '../../core/node.js';
import type { MailTestResult } from '#rpc/backend.js';
import { formatUtcOf } from '#base/time/utc-label.js';
import type { FileWatcher } from '#platform/files/file-watcher.js';
import {
  NO_STAFF_NOTE,
  noticeConfigWarnings,
  staffAddresses,
  type NoticeConfig,
  type SmtpConfig,
} from '../config/notices.js';
import { WatchedFiles } from '../watched-files.js';
import { MailAccountCheck } from './account-check.js';
import { ReportAttachments, type ReportIndex } from './report-attachments.js';
import { Dispatcher, type DispatcherHost } from './dispatcher.js';
import { sendTestMail } from './mail-test.js';
import { mailSecretsIn, rootsIn, type SmtpAccess } from './secrets.js';
import { SmtpTransport } from './smtp.js';
import { WebhookTransport } from './webhook.js';

export interface Delivery {
  /** For `taactl status`: insecure settings and, on the leader, why notices are waiting. */
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
  /** For other mail than notices; null without a mail server. */
  readonly smtp: SmtpAccess | null;
  /** @param to null for the sender's own address and the staff */
  testMail(to: string | null): Promise<MailTestResult>;
  close(): void;
}

export function startNoticeDelivery(
  core: NodeCore,
  config: NoticeConfig,
  watcher: FileWatcher,
  logger: Logger,
  reportIndex: () => ReportIndex,
): Delivery {
  const { smtp, smtpReadingNow } = watchMailFiles(config.smtp, watcher, logger);
  const webhookRoots = new WatchedFiles(rootsIn(config.webhook.ca), watcher, logger);
  const { genesis, node, environment } = core.options;
  const { clusterId: cluster } = genesis;
  const webhook = new WebhookTransport({
    cluster,
    node,
    sign: (message) =>
      new Promise((resolve, reject) => {
        core.signer.signWebhook(message, (error, signature) => {
          if (signature === undefined) reject(error ?? new Error('the log key did not sign'));
          else resolve(signature);
        });
      }),
    now: () => formatUtcOf(environment.clockReading()),
    roots: () => webhookRoots.get(),
    variables: process.env,
  });
  const reports = new ReportAttachments(core, config.issuer ?? cluster, reportIndex);
  const host = createDispatcherHost(core, reports);
  const email = smtp === null ? null : new SmtpTransport(smtp, cluster);
  const dispatcher = new Dispatcher(host, { email, webhook }, logger);
  const account = smtp === null ? null : new MailAccountCheck(smtp, logger, () => mailContacts(host));
  const weaknesses = noticeConfigWarnings(config);
  for (const message of weaknesses) logger.notify({ severity: 'warning', code: 'MAIL_WITHOUT_TLS', message });
  return {
    get warnings() {
      return [...weaknesses, ...dispatcher.warnings];
    },
    notes: config.staff.length === 0 ? [NO_STAFF_NOTE] : [],
    smtp,
    testMail: async (to) => {
      const result = await sendTestMail(smtpReadingNow, { cluster, node }, to, staffAddresses(config));
      if (result.problem === '') {
        dispatcher.retryNow('email');
        // A test message to the operator's own domain does not show that the server relays.
        await account?.checkOutOfTurn();
      }
      return { ...result, warnings: [...weaknesses] };
    },
    close: () => {
      account?.close();
      dispatcher.close();
    },
  };
}

/** `smtpReadingNow` is for `taactl notice test`, which people run as soon as they have saved a new password. */
function watchMailFiles(
  config: SmtpConfig | null,
  watcher: FileWatcher,
  logger: Logger,
): Readonly<Record<'smtp' | 'smtpReadingNow', SmtpAccess | null>> {
  if (config === null) return { smtp: null, smtpReadingNow: null };
  const files = new WatchedFiles(mailSecretsIn(config), watcher, logger);
  return {
    smtp: { ...config, secrets: () => files.get() },
    smtpReadingNow: { ...config, secrets: () => files.readNow() },
  };
}

async function* mailContacts(host: DispatcherHost): AsyncIterable<string> {
  for (const subscriber of [...host.subscribers().keys()]) {
    const { details } = host.mailbox(subscriber);
    const contacts = details === null ? [] : ((await host.details(details))?.contacts ?? []);
    for (const { way, address } of contacts) if (way === 'email') yield address;
  }
}

const createDispatcherHost = (core: NodeCore, reports: ReportAttachments): DispatcherHost => ({
  faults: core.faults,
  isLeader: () => !core.impairments().includes('SHUTTING_DOWN') && core.raft.status().role === 'leader',
  subscribers: () => core.stateMachine.subscribers(),
  newest: () => core.stateMachine.notices(null, 1)[0]?.leaf,
  numberOf: (leaf) => core.stateMachine.noticeNumber(leaf),
  mailbox: (subscriber) => core.stateMachine.mailbox(subscriber),
  details: (hash) => new Promise((resolve) => core.noticeRenderer.details(hash, resolve)),
  write: (notice, to) => new Promise((resolve) => core.noticeRenderer.write(notice, to, resolve)),
  files: (rendered, to) => reports.filesOf(rendered, to),
  close: () => reports.close(),
  record: (results) =>
    new Promise((resolve) =>
      core.nodeCommands.noticesSent(results, ({ status }) =>
        resolve(status === 'accepted' || status === 'refused'),
      ),
    ),
});

/**
 * The age of the oldest notice that is still queued for a contact, in ns; 0 if there is none. It comes from replicated state, so it is the
 * same on every node and survives restarts and changes of leader.
 */
export function oldestWaitingAge(
  stateMachine: Pick<StateMachine, 'subscribers' | 'mailbox'>,
  now: bigint,
): bigint {
  let oldest = now;
  for (const subscriber of stateMachine.subscribers().keys())
    for (const [first] of stateMachine.mailbox(subscriber).contacts)
      if (first !== undefined && noticeTime(first) < oldest) oldest = noticeTime(first);
  return now - oldest;
}
