/** Notices through a real mail server on loopback, as operators have one: it takes, refuses, greylists, returns, and is away. */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { SmtpTransport, MAX_ATTACHED_BYTES } from '../../../src/host/delivery/smtp.js';
import type { SmtpConfig } from '../../../src/host/notice-config.js';
import type { Attachment, Attempt } from '../../../src/host/delivery/dispatcher.js';
import { directoryFor } from '../../directory-for.js';
import { freePorts } from '../../../src/lab/ports.js';
import { MailServer, eximPath } from '../mail-server.js';
import { readMail, type Mail } from '../read-mail.js';

const mailTest = (title: string, body: (t: ExecutionContext) => Promise<void>): void => {
  if (eximPath === undefined)
    test.skip(`${title} (Exim is not installed: apt-get install exim4-daemon-light)`, body);
  else test(title, body);
};

async function withServer(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-mail-');
  const [port = 0] = await freePorts(1);
  const server = new MailServer(directory, port);
  await server.start();
  t.teardown(() => server.stop());
  const way = (changes: Partial<SmtpConfig> = {}): SmtpTransport => {
    const made = new SmtpTransport(
      {
        server: { host: '127.0.0.1', port: server.port },
        tls: 'none',
        accountFile: null,
        sender: '"時刻監査局, TAA" <notices@taa.example>',
        ...changes,
      },
      'taa.example',
    );
    t.teardown(() => made.close());
    return made;
  };
  return { directory, server, way };
}

const send = (
  way: SmtpTransport,
  mailbox: string,
  subject = 'Stopped',
  text = 'One line\n',
  files: readonly Attachment[] = [],
): Promise<Attempt> =>
  way.send({
    letter: { notice: 42, topic: 'deviceStopped', subject, text, values: {} },
    subscriber: 's-1',
    address: `${mailbox}@yamada.example`,
    language: 'en',
    files,
  });

mailTest(
  'a letter arrives as it was written, whatever stands in it, and a repetition can be told by its id',
  async (t) => {
    const { server, way } = await withServer(t);
    const text = 'תחנה "=1+1", ü\n.\n..\nFrom here\nBcc: all@yamada.example\n';
    const subject = '【時刻監査】停止 Bcc: all@yamada.example';
    const mail = way();
    for (let i = 0; i < 2; i++) t.is((await send(mail, 'ops', subject, text)).kind, 'delivered');
    const [first, second] = (await server.letters('ops', 2)).map(readMail) as [Mail, Mail];
    t.is(first.header('To'), 'ops@yamada.example');
    t.is(first.header('Bcc'), '');
    t.regex(first.header('From'), /<notices@taa\.example>$/);
    t.is(first.header('Subject'), subject);
    t.is(first.header('X-TAA-Notice'), '42');
    t.regex(first.header('Message-ID'), /^<notice-42-[0-9a-f]{16}@taa\.example>$/);
    t.is(second.header('Message-ID'), first.header('Message-ID'));
    t.is(first.text.trim(), text.trim());
  },
);

mailTest('files arrive as they are; those that are too large for the server are named instead', async (t) => {
  const { server, way } = await withServer(t);
  const file = (name: string, size: number): Attachment => ({
    name,
    type: 'text/csv',
    bytes: randomBytes(size),
  });
  const small = [file('a.pdf', 90_000), file('a.cbor', 10)];
  const all = [file('huge.csv', MAX_ATTACHED_BYTES), ...small, file('large.csv', 2_000_000)];
  t.deepEqual(await send(way(), 'ops', 'Report', 'Here it is.\n', all), {
    kind: 'delivered',
    reply: '250, 2 of 4 files',
  });
  const { text, files } = readMail((await server.letters('ops'))[0] ?? '');
  t.regex(text, /^These files could not be attached .*: huge\.csv, large\.csv\n\nHere it is/);
  t.deepEqual(
    [...files],
    small.map(({ name, bytes }) => [name, bytes]),
  );
});

mailTest('who is refused, greylisted or full: each answer is understood', async (t) => {
  const { directory, server, way } = await withServer(t);
  const mail = way();
  t.deepEqual(await send(mail, 'gone'), { kind: 'refused', reply: '550 5.1.1' });
  const later = await send(mail, 'grey');
  t.like(later, { kind: 'later', reply: '451 4.7.1' });
  writeFileSync(join(directory, 'known'), '');
  t.like(await send(mail, 'grey'), { kind: 'delivered' });
  t.is((await send(mail, 'full')).kind, 'delivered', 'the server took it, and returns it');
  const [returned = ''] = await server.letters('notices');
  t.regex(returned, /the mailbox is full/);
  t.regex(returned, /^X-TAA-Notice: 42$/im, 'whoever reads the mail of the sender knows which one');
});

mailTest(
  'a server that is away, wants an account, or has no TLS: nobody is refused for it, and nothing is sent',
  async (t) => {
    const { directory, server, way } = await withServer(t);
    const why = async (mail: SmtpTransport): Promise<string> => {
      const attempt = await send(mail, 'ops');
      return attempt.kind === 'away' ? attempt.why : attempt.kind;
    };
    t.regex(await why(way({ tls: 'starttls' })), /STARTTLS|TLS/i);
    const accountFile = join(directory, 'account');
    writeFileSync(accountFile, 'taa\r\nwrong\r\n');
    const mail = way({ accountFile });
    t.regex(await why(mail), /mail server 127\.0\.0\.1:\d+ cannot be used \(.*535/);
    writeFileSync(accountFile, 'taa\r\nright\r\n');
    t.is(await why(mail), 'delivered', 'the file is read again');
    await server.stop();
    t.regex(await why(mail), /ECONN|closed/);
    await server.start();
    t.is(await why(mail), 'delivered');
    t.is((await server.letters('ops', 2)).length, 2);
  },
);
