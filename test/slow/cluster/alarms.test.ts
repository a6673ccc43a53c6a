/** Tests that real nodes mail their alarms to an SMTP server on loopback. Only the minutes of the schedule are shortened. */

import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { shortAlarmMinutes } from '../../support/cluster/builds/alterations.js';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';
import { readMail } from '../../support/node/runtime/read-mail.js';

const ON_CALL = 'on-call@taa.example';

test('the last node mails the lost quorum to the staff, and calls it off when the others are back', async (t) => {
  t.timeout(10 * 60_000);
  const build = alteredBuild(shortAlarmMinutes);
  t.teardown(() => build.remove());
  const server = await SmtpServer.start();
  t.teardown(() => server.close());
  const smtp = { server: `127.0.0.1:${server.port}`, tls: 'none', sender: 'notices@taa.example' };
  const cluster = await LabCluster.start({
    directory: join(directoryFor(t, 'taa-alarms-'), 'cluster'),
    policy: LAB_POLICY,
    notices: { smtp, staff: [{ email: ON_CALL }] },
    process: { program: join(build.directory, 'dist', 'cmd', 'taad.js') },
  });
  t.teardown(() => cluster.close());
  const taactl = commandLine(cluster);
  const mailed = (pattern: RegExp): Promise<void> =>
    until(`a mail with ${pattern}`, () =>
      server.received.some(({ to, raw }) => to === ON_CALL && pattern.test(readMail(raw).text)),
    );

  t.is((await taactl('notice', 'test')).code, 0);
  for (const node of cluster.names) await mailed(new RegExp(`Node ${node} sent this message for`));
  t.notRegex((await taactl('doctor')).out, /NO_STAFF_MAIL/);

  const others = ['tokyo', 'osaka'];
  for (const node of others) await cluster.process(node).stop();
  await mailed(/^\[Alarm\] .* \(NO_QUORUM\)$[^]*Node fukuoka sent/m);
  await Promise.all(others.map((node) => cluster.startNode(node)));
  await mailed(/^\[Ended\] .* \(NO_QUORUM\)$[^]*Node fukuoka sent/m);
});
