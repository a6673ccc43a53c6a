/** Tests that the staff responsible for a register entry get an e-mail when the entry is due. The SMTP server is on loopback. */

import test from 'ava';
import { ComplianceMonitor } from '#node/runtime/monitors/compliance.js';
import { rootSection } from '#platform/program/config-section.js';
import { readNotices } from '#node/runtime/config/notices.js';
import { StaffReminders } from '#node/runtime/delivery/staff-mail.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { warningsOf } from '#state-machine/expiry/texts.js';
import { freePorts } from '#lab/ports.js';
import { Story } from '../../../../support/reporting/compliance/story.js';
import { readMail } from '../../../../support/node/runtime/read-mail.js';
import { withSecrets } from '../../../../support/node/runtime/delivery/secrets.js';
import { SmtpServer } from '../../../../support/node/runtime/delivery/smtp-server.js';

function read(text: string) {
  const { smtp, staff } = readNotices(rootSection('/etc/taad.yaml', text));
  return { smtp: smtp && withSecrets(smtp), staff };
}

test('staff mail is refused without a mail server, or with an invalid address', (t) => {
  t.throws(() => read('staff: [{ email: a@b.example }]'), { message: /staff: needs a mail server/ });
  t.throws(() => read('smtp: { server: "mail:25", sender: a@b.example }\nstaff: [{ email: olga }]'), {
    message: /2: staff.*email: is not a plain e-mail address/,
  });
});

test('staff get an e-mail for each change and each week, also after an outage of the mail server', async (t) => {
  const [port = 0] = await freePorts(1);
  const config = read(`
smtp: { server: "127.0.0.1:${port}", tls: none, sender: notices@taa.example }
staff: [{ name: olga, email: ops@taa.example }, { email: desk@taa.example }]`);
  const story = new Story();
  story.open('fire-alarm', { sites: ['osaka'], until: story.today + 10 });
  story.open('training', { responsible: '-', until: story.today + 10 });
  const told: string[] = [];
  const logger = {
    notify: ({ code, message }: { readonly code: string; readonly message: string }) =>
      told.push(`${code} ${message}`),
  };
  const mail = new StaffReminders(config, logger);
  const watch = new ComplianceMonitor(story.look, logger, (compliance) => mail.remind(compliance));
  t.teardown(() => watch.close());
  await watch.refresh();
  t.regex(told.join('\n'), /STAFF_MAIL_FAILED .*ops@taa\.example cannot be told/);
  const server = await SmtpServer.start({ port });
  t.teardown(() => server.close());
  for (const days of [0, 1, 6, 1, 3]) {
    story.passDays(days);
    await watch.refresh();
  }
  const letters = (await server.messages(3, 'ops@taa.example')).map(({ raw }) => readMail(raw).text);
  t.deepEqual(letters.map((text) => /expire[sd]/.exec(text)?.[0]).sort(), ['expired', 'expires', 'expires']);
  t.regex(letters.join(), /台帳 1.*火災報知.*\nEntry 1 .*\n +taactl register change 1 --from DAY/);
  t.notRegex(letters.join(), /Training/);
  t.regex(readMail((await server.messages(3, 'desk@taa.example'))[0]?.raw ?? '').text, /Entry 2 +Training/);
});

test('staff are told of what fills up, and again when it becomes urgent', async (t) => {
  const [port = 0] = await freePorts(1);
  const server = await SmtpServer.start({ port });
  t.teardown(() => server.close());
  const config = read(`
smtp: { server: "127.0.0.1:${port}", tls: none, sender: notices@taa.example }
staff: [{ name: olga, email: ops@taa.example }]`);
  const mail = new StaffReminders(config, { notify: ({ message }) => t.fail(message) });
  const compliance = { table: await new Story().table(), due: [] };
  for (const used of [79, 80, 81, 95])
    await mail.remind(compliance, warningsOf([newExpiry('cap', 'devices', { used, limit: 100 })], 0));
  const letters = await server.messages(2, 'ops@taa.example');
  t.deepEqual(
    letters.map(({ raw }) => /has (\d+) of/.exec(readMail(raw).text)?.[1]),
    ['80', '95'],
  );
});
