/** The post of notices on a running node: what it needs of the node, and the ways that the configuration gives it. */

import type { Notifier } from '../../node/environment.js';
import type { NodeCore } from '../../node/node.js';
import { formatUtcOf } from '../../time/utc-label.js';
import { SmtpTransport } from './smtp.js';
import type { NoticeConfig } from '../notice-config.js';
import { Dispatcher } from './dispatcher.js';
import { ReportMail } from '../report-mail.js';
import { WebhookTransport } from './webhook.js';

export function deliverNotices(
  core: NodeCore,
  { smtp, issuer }: NoticeConfig,
  notifier: Notifier,
): Dispatcher {
  const { genesis, node, environment } = core.options;
  const { clusterId: cluster } = genesis;
  const webhook = new WebhookTransport({
    cluster,
    node,
    sign: (message) =>
      new Promise((resolve, reject) => {
        environment.signer.testify(message, (error, signature) => {
          if (signature === undefined) reject(error ?? new Error('the log key did not sign'));
          else resolve(signature);
        });
      }),
    now: () => formatUtcOf(environment.clockReading()),
  });
  const reports = new ReportMail(core, issuer ?? cluster);
  return new Dispatcher(
    {
      isLeader: () => !core.impairments().includes('SHUTTING_DOWN') && core.raft.status().role === 'leader',
      subscribers: () => core.authority.subscribers(),
      newest: () => core.authority.notices(null, 1)[0]?.leaf,
      mailbox: (subscriber) => core.authority.mailbox(subscriber),
      details: (hash) => new Promise((resolve) => core.letters.details(hash, resolve)),
      write: (notice, to) => new Promise((resolve) => core.letters.write(notice, to, resolve)),
      files: (letter, to) => reports.filesOf(letter, to),
      close: () => reports.close(),
      // What could not be committed is sent again, by whoever leads then.
      record: (results) => new Promise((resolve) => core.testimony.noticesSent(results, () => resolve())),
    },
    { email: smtp === null ? null : new SmtpTransport(smtp, cluster), webhook },
    notifier,
  );
}
