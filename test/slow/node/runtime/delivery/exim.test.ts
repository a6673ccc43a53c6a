/** Tests the SMTP transport against Exim, a mail server that shares no code with this project. */

import test from 'ava';
import { SmtpClient } from '#node/runtime/delivery/smtp-client.js';
import { SmtpTransport } from '#node/runtime/delivery/smtp.js';
import { freePorts } from '#lab/ports.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { withSecrets } from '../../../../support/node/runtime/delivery/secrets.js';
import { eximPath, MailServer } from '../../../../support/node/runtime/mail-server.js';
import { readMail } from '../../../../support/node/runtime/read-mail.js';

(eximPath === undefined ? test.skip : test)(
  'Exim takes a notice, refuses an unknown mailbox, and defers a greylisted one (needs Exim and its account)',
  async (t) => {
    const [port = 0] = await freePorts(1);
    const exim = new MailServer(directoryFor(t), port);
    t.teardown(() => exim.stop());
    await exim.start();
    const config = withSecrets({
      server: { host: '127.0.0.1', port },
      sender: 'notices@taa.example',
      tls: 'none',
      ca: null,
      greeting: null,
      accountFile: null,
      oauth2: null,
    });
    const transport = new SmtpTransport(config, 'taa.example', new SmtpClient(config, {}));
    t.teardown(() => transport.close());
    const letter = {
      notice: 42,
      topic: 'deviceStopped',
      subject: '停止',
      text: '.\n停止しました\n',
      values: {},
      recordedTime: 'exact',
    } as const;
    const envelope = { letter, subscriber: 's-1', details: '01', language: 'ja', files: [] } as const;
    await new SmtpClient(config, {}).tryEnvelope('ops@yamada.example');
    await t.throwsAsync(new SmtpClient(config, {}).tryEnvelope('postmaster@other.example'), {
      message: /relay not permitted/,
    });
    await new SmtpClient(config, {}).tryRecipient('ops@yamada.example');
    await t.throwsAsync(new SmtpClient(config, {}).tryRecipient('ops@other.example'), {
      message: /relay not permitted/,
    });
    const outcomes = [];
    for (const mailbox of ['ops', 'gone', 'grey'])
      outcomes.push((await transport.send({ ...envelope, address: `${mailbox}@yamada.example` })).kind);
    t.deepEqual(outcomes, ['delivered', 'refused', 'deferred']);
    const [received = '', ...others] = await exim.letters('ops');
    t.deepEqual(others, [], 'the daily check delivers nothing');
    t.is(readMail(received).text.trim(), letter.text.trim());
  },
);
