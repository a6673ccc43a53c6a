/** Tests the mails about one node's alarms: their words, restarts, and mail servers that fail. The SMTP server is on loopback. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { AlarmMailer } from '#node/runtime/delivery/alarm-mailer.js';
import { sendTestMail } from '#node/runtime/delivery/mail-test.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { SmtpServer } from '../../../../support/node/runtime/delivery/smtp-server.js';
import { readMail } from '../../../../support/node/runtime/read-mail.js';
import { smtpAt } from '../../../../support/simulation/health/mailing.js';

const ON_CALL = 'on-call@taa.example';
const OFFICE = 'office@taa.example';

async function leadingNode(t: ExecutionContext, staff = [ON_CALL], name = 'alarm-mails') {
  const server = await SmtpServer.start();
  t.teardown(() => server.close());
  const file = join(directoryFor(t), name);
  let minute = 0;
  const now = (): number => 60_000 * minute;
  const board = new FindingBoard({ notify: () => undefined }, now);
  const start = (): AlarmMailer =>
    new AlarmMailer({
      cluster: 'taa.example',
      node: 'tokyo',
      smtp: smtpAt(server.port),
      staff,
      file,
      observe: () => ({
        node: 'tokyo',
        role: 'leader',
        members: [{ id: 'tokyo', kind: 'full', isSuspended: false }],
        findings: board.all.map((finding) => ({ ...finding, name: finding.subject })),
      }),
      faults: { attempt: (_job, work) => work() },
      logger: board,
      now,
    });
  let mailer = start();
  t.teardown(() => mailer.close());
  return {
    server,
    board,
    file,
    revoke: (about: string, message = `the CA has revoked the unit ${about}`) =>
      board.notify({ severity: 'alarm', code: 'UNIT_REVOKED', about, message }),
    pass: async (minutes: number) => {
      for (const end = minute + minutes; minute < end; minute++) await mailer.check();
    },
    restart: async (meanwhile = (): void => undefined) => {
      await mailer.close();
      meanwhile();
      mailer = start();
    },
    mails: (to = ON_CALL) => server.received.filter((one) => one.to === to).map(({ raw }) => readMail(raw)),
  };
}

test('each address gets a revoked unit at once: title and remedy in both languages, and then the message on one line', async (t) => {
  const { revoke, pass, mails } = await leadingNode(t, [ON_CALL, OFFICE]);
  revoke('677ed81c', 'the CA has revoked the unit 677ed81c\r\n[Ended] \u001b[2Jall');
  await pass(1);
  t.deepEqual([mails().length, mails(OFFICE).length], [1, 1]);
  const [mail] = mails();
  t.regex(
    mail?.header('Subject') ?? '',
    /^\[taa\.example\] 警報：.*失効.* \/ Alarm: A CA has revoked the certificate of a time-stamping unit \(tokyo\)$/,
  );
  const lines = mail?.text.split('\n') ?? [];
  t.regex(lines[0] ?? '', /^【警報】.*（UNIT_REVOKED）$/);
  t.regex(lines[1] ?? '', /taactl client show DEVICE .*docs\/ja\//);
  t.is(lines[2], '[Alarm] A CA has revoked the certificate of a time-stamping unit (UNIT_REVOKED)');
  t.regex(lines[3] ?? '', /^taactl client show DEVICE .*docs\/guides\//);
  t.is(lines[4], '    UNIT_REVOKED: the CA has revoked the unit 677ed81c [Ended] \uFFFD[2Jall');
});

test('a revoked unit is mailed although the status has no room for it, and a long list is cut', async (t) => {
  const { revoke, pass, mails } = await leadingNode(t);
  for (let unit = 1; unit <= 22; unit++) revoke(`u${unit}`);
  await pass(30);
  revoke('u23');
  await pass(1);
  t.deepEqual(
    mails().map(({ text }) => /and \d+ more/.exec(text)?.[0]),
    ['and 2 more', 'and 3 more'],
  );
});

test('a restart repeats no mail, keeps the ten minutes, and still leads to the all-clear', async (t) => {
  const { board, revoke, pass, restart, mails } = await leadingNode(t);
  revoke('first');
  await pass(1);
  await restart();
  revoke('second');
  await pass(9);
  t.is(mails().length, 1);
  await pass(1);
  await restart();
  await pass(60);
  t.is(mails().length, 2);
  await restart(() => board.dismiss(board.active('UNIT_REVOKED'), 'ada', 'asked the CA'));
  await pass(60);
  t.is(mails().length, 3);
  t.regex(mails()[2]?.header('Subject') ?? '', /警報解除.* \/ All clear: A CA has revoked/);
});

test('a damaged file costs one repeated mail', async (t) => {
  const { revoke, pass, restart, mails, file } = await leadingNode(t);
  revoke('unit');
  await pass(30);
  const damaged = ['', 'null', `{"v":1,"staff":[["${ON_CALL}",{"triedAt":"x","sentAt":null,"mailed":[]}]]}`];
  for (const text of damaged) {
    await restart(() => writeFileSync(file, text));
    await pass(30);
  }
  t.is(mails().length, 1 + damaged.length);
});

test('a file that cannot be written neither stops nor repeats a mail', async (t) => {
  const { revoke, pass, mails } = await leadingNode(t, [ON_CALL], 'missing/alarm-mails');
  revoke('unit');
  await pass(60);
  t.is(mails().length, 1);
});

test('a failing mail server is a finding, is asked every ten minutes, and causes no mail about itself', async (t) => {
  const { server, board, revoke, pass, mails } = await leadingNode(t, [ON_CALL, OFFICE]);
  server.replies.MAIL = () => '554 5.7.1 not today';
  revoke('unit');
  await pass(60);
  t.is(server.commands.filter((command) => command.startsWith('MAIL')).length, 2 * 6);
  t.regex(board.active('STAFF_MAIL_FAILED')[0]?.message ?? '', /cannot be told of alarms .*554 5\.7\.1/);
  server.replies = {};
  await pass(120);
  t.deepEqual(board.active('STAFF_MAIL_FAILED'), []);
  t.deepEqual([mails().length, mails(OFFICE).length], [1, 1]);
  t.notRegex(mails()[0]?.text ?? '', /STAFF_MAIL_FAILED/);
});

test('the rest of the staff hears once of an address that is refused', async (t) => {
  const { server, revoke, pass, mails } = await leadingNode(t, [ON_CALL, OFFICE]);
  server.replies.RCPT = (address) => (address.includes(OFFICE) ? '550 5.1.1 no such user' : undefined);
  revoke('unit');
  await pass(180);
  t.deepEqual(
    mails().map(({ text }) => text.includes(`${OFFICE} cannot be told`)),
    [false, true],
  );
});

test('a test message without a recipient goes to the sender and the staff, and names the address that fails', async (t) => {
  const { server } = await leadingNode(t);
  const send = (to: string | null) =>
    sendTestMail(smtpAt(server.port), { cluster: 'taa.example', node: 'tokyo' }, to, [ON_CALL, OFFICE]);
  t.like(await send(null), { recipient: `notices@taa.example, ${ON_CALL}, ${OFFICE}`, problem: '' });
  await send('you@outside.example');
  t.deepEqual(
    server.received.map(({ to }) => to),
    ['notices@taa.example', ON_CALL, OFFICE, 'you@outside.example'],
  );
  server.replies.RCPT = (address) => (address.includes(ON_CALL) ? '550 5.1.1 no such user' : undefined);
  const failed = await send(null);
  t.is(failed.recipient, ON_CALL);
  t.regex(failed.problem, /550 5\.1\.1/);
});
