/** Tests sending notices through an SMTP server on loopback, which replies as Postfix, Exim, Microsoft 365 and Google do. */

import { randomBytes } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { LogEvent } from '#node/core/environment.js';
import { MailAccountCheck } from '#node/runtime/delivery/account-check.js';
import { sendTestMail } from '#node/runtime/delivery/mail-test.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import { greetingOf, SmtpClient } from '#node/runtime/delivery/smtp-client.js';
import { classifySmtpError, statusCodes } from '#node/runtime/delivery/smtp-errors.js';
import { MAX_ATTACHED_BYTES, SmtpTransport } from '#node/runtime/delivery/smtp.js';
import type { Attachment, DeliveryAttempt, Envelope } from '#node/runtime/delivery/transport.js';
import type { SmtpConfig } from '#node/runtime/config/notices.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { readMail, type Mail } from '../../../../support/node/runtime/read-mail.js';
import {
  httpServer,
  proxyServer,
  type Answer,
} from '../../../../support/node/runtime/delivery/http-servers.js';
import { privateCa } from '../../../../support/node/runtime/delivery/private-ca.js';
import {
  SmtpServer,
  type SmtpServerOptions,
  type Stage,
} from '../../../../support/node/runtime/delivery/smtp-server.js';
import { withSecrets } from '../../../../support/node/runtime/delivery/secrets.js';
import { planted } from '../../../../support/node/core/contained-faults.js';

async function mailServer(t: ExecutionContext, options?: SmtpServerOptions) {
  const server = await SmtpServer.start(options);
  t.teardown(() => server.close());
  const config = withSecrets({
    server: { host: '127.0.0.1', port: server.port },
    tls: 'none',
    ca: null,
    greeting: null,
    accountFile: null,
    oauth2: null,
    sender: '"時刻監査局, TAA" <notices@taa.example>',
  });
  const transport = (
    changes: Partial<SmtpConfig> = {},
    variables: EnvironmentVariables = {},
  ): SmtpTransport => {
    const changed = withSecrets({ ...config, ...changes });
    const made = new SmtpTransport(changed, 'taa.example', new SmtpClient(changed, variables));
    t.teardown(() => made.close());
    return made;
  };
  return { server, config, transport };
}

const envelope: Envelope = {
  letter: {
    notice: 42,
    topic: 'deviceStopped',
    subject: 'Stopped',
    text: 'One line\n',
    values: {},
    recordedTime: 'exact',
  },
  subscriber: 's-1',
  details: '01',
  address: 'ops@yamada.example',
  language: 'en',
  files: [],
};

const causeOf = (attempt: DeliveryAttempt): string => ('cause' in attempt ? attempt.cause : attempt.kind);

const file = (name: string, size: number): Attachment => ({
  name,
  type: 'text/csv',
  bytes: randomBytes(size),
});

test('an e-mail arrives unchanged, whatever it contains', async (t) => {
  const { server, transport } = await mailServer(t);
  const text = 'תחנה "=1+1", ü\n.\n..\nFrom here\nBcc: all@yamada.example\n';
  const subject = '【時刻監査】停止 Bcc: all@yamada.example';
  const attempt = await transport().send({ ...envelope, letter: { ...envelope.letter, subject, text } });
  t.deepEqual(attempt, { kind: 'delivered', reply: '250 2.0.0' });
  const [mail] = server.received.map(({ raw }) => readMail(raw)) as [Mail];
  t.is(mail.header('To'), 'ops@yamada.example');
  t.is(mail.header('Bcc'), '');
  t.regex(mail.header('From'), /<notices@taa\.example>$/);
  t.is(mail.header('Subject'), subject);
  t.is(mail.header('X-TAA-Notice'), '42');
  t.is(mail.header('Auto-Submitted'), 'auto-generated');
  t.is(mail.text.trim(), text.trim());
});

test('Japanese text has CRLF at the ends of its lines, also inside Base64', async (t) => {
  const { server, transport } = await mailServer(t);
  await transport().send({ ...envelope, letter: { ...envelope.letter, text: '停止\nしました\n' } });
  const [, body = ''] = (server.received[0]?.raw ?? '').split('\n\n');
  t.is(Buffer.from(body, 'base64').toString(), '停止\r\nしました\r\n');
});

for (const mailbox of ['taro..yamada', 'taro.', '.taro'])
  test(`the mailbox ${mailbox} is quoted, in a notice and in a question about the recipient`, async (t) => {
    const { server, config, transport } = await mailServer(t);
    const address = `${mailbox}@yamada.example`;
    t.like(await transport().send({ ...envelope, address }), { kind: 'delivered' });
    await new SmtpClient(config, {}).tryRecipient(address);
    t.deepEqual(recipientsAt(server), [`"${mailbox}"@yamada.example`, `"${mailbox}"@yamada.example`]);
  });

test('a malformed address is not taken for an outage of the mail server', async (t) => {
  const { transport } = await mailServer(t);
  const attempt = await transport().send({ ...envelope, address: 'ops@yamada..example' });
  t.like(attempt, { kind: 'blocked', reply: 'malformed address' });
});

for (const [behaviour, serve] of [
  ['stays silent', (): void => undefined],
  ['hangs up', (socket: Socket): void => void socket.end()],
] as const)
  test(`if port 465 ${behaviour} instead of greeting, the advice is implicit TLS`, async (t) => {
    const silent = createServer(serve);
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => silent.close());
    const { config } = await mailServer(t);
    const server = { host: '127.0.0.1', port: (silent.address() as AddressInfo).port };
    const client = new SmtpClient({ ...config, server }, {}, { greetingMs: 200, replyMs: 60_000 });
    const error = await t.throwsAsync(client.tryEnvelope(envelope.address));
    const adviceAt = (port: number): string =>
      classifySmtpError(error, { ...config, tls: 'starttls', server: { ...server, port } }, 'ops').cause;
    t.regex(adviceAt(465), /implicit for port 465$/);
    t.notRegex(adviceAt(587), /notices\.smtp\.tls/);
  });

for (const stage of ['MAIL', 'RCPT'] as const)
  test(`the question about a recipient keeps the text of a 421 after ${stage}`, async (t) => {
    const { server, config } = await mailServer(t);
    const response = '421 4.7.0 Too many connections';
    server.replies[stage] = () => response;
    const error = await t.throwsAsync(new SmtpClient(config, {}).tryRecipient(envelope.address));
    const attempt = classifySmtpError(error, config, envelope.address);
    t.like(attempt, { kind: 'unavailable', isPermanent: false, reply: 'mail server 421 4.7.0' });
    t.true(attempt.cause.includes(response));
  });

test('the name of the sender stays text', async (t) => {
  const { server, transport } = await mailServer(t);
  const names = ['(株)時刻', 'TAA: notices', 'TAA@Tokyo', '"Example, Inc."'];
  for (const name of names) await transport({ sender: `${name} <notices@taa.example>` }).send(envelope);
  t.deepEqual(
    server.received.map(({ raw }) =>
      readMail(raw)
        .header('From')
        .replace(/ ?<notices@taa\.example>$/, ''),
    ),
    ['(株)時刻', '"TAA: notices"', '"TAA@Tokyo"', '"Example, Inc."'],
  );
});

test('every attempt has the same Message-ID; a notice that is ordered again, or has a reused number, gets another', async (t) => {
  const { server, transport } = await mailServer(t);
  const other = { ...envelope.letter, values: { device: 'd-2' } };
  for (const changes of [{}, {}, { details: '02' }, { letter: other }])
    await transport().send({ ...envelope, ...changes });
  const ids = server.received.map(({ raw }) => readMail(raw).header('Message-ID'));
  t.regex(ids[0] ?? '', /^<notice-42-[0-9a-f]{16}@taa\.example>$/);
  t.is(ids[1], ids[0]);
  t.is(new Set(ids).size, 3);
});

test('files arrive as they are; those that are too large for the server are named instead', async (t) => {
  const { server, transport } = await mailServer(t);
  server.replies['.'] = (raw) =>
    raw.length > 200_000 ? '554 5.2.270 Message size exceeds limit' : undefined;
  const small = [file('a.pdf', 90_000), file('a.cbor', 10)];
  const files = [file('huge.csv', MAX_ATTACHED_BYTES), ...small, file('large.csv', 200_000)];
  t.deepEqual(await transport().send({ ...envelope, files }), {
    kind: 'delivered',
    reply: '250 2.0.0, 2 of 4 files',
  });
  const mail = readMail(server.received[0]?.raw ?? '');
  t.regex(mail.text, /^These files could not be attached .*: huge\.csv, large\.csv\n\nOne line/);
  t.deepEqual(
    [...mail.files],
    small.map(({ name, bytes }) => [name, bytes]),
  );
});

test('the result of a report opens its e-mail, even if the pages are too large to attach', async (t) => {
  const { server, transport } = await mailServer(t);
  const pages = { ...file('a.pdf', MAX_ATTACHED_BYTES), summary: 'tsa-2 failed 3 audits on 12 November.' };
  for (const files of [[pages, file('a.cbor', 10)], [file('a.cbor', 10)]])
    await transport().send({ ...envelope, files });
  const [withResult = '', without = ''] = server.received.map(({ raw }) => readMail(raw).text);
  t.regex(withResult, /^tsa-2 failed 3 audits on 12 November\.\n\nThese files .*: a\.pdf\n\nOne line/);
  t.regex(without, /^One line/);
});

test('a report is not stripped of its files because the account is at fault', async (t) => {
  const { server, transport } = await mailServer(t);
  server.replies['.'] = () => '554 5.2.252 SendAsDenied';
  t.like(await transport().send({ ...envelope, files: [file('a.pdf', 10)] }), { kind: 'blocked' });
  t.is(server.commands.filter((command) => command === 'DATA').length, 1);
});

/** The command, the server's reply, what it means, and what the log says. */
const replies: readonly (readonly [Stage, string, DeliveryAttempt['kind'], string])[] = [
  // The operator's own account is at fault.
  ['MAIL', '530 5.7.57 Client not authenticated to send mail', 'unavailable', 'mail server 530 5.7.57'],
  ['MAIL', '553 5.7.1 Sender address rejected: not owned by user', 'unavailable', 'mail server 553 5.7.1'],
  ['MAIL', '553 Mailbox name not allowed', 'unavailable', 'mail server 553'],
  ['MAIL', '550 5.1.1 User unknown', 'unavailable', 'mail server 550 5.1.1'],
  ['MAIL', '550 5.4.5 Daily sending limit exceeded', 'unavailable', 'mail server 550 5.4.5'],
  ['MAIL', '550 5.7.30 Basic authentication is not supported', 'unavailable', 'mail server 550 5.7.30'],
  ['EHLO', '421 4.7.0 Try again later, closing connection', 'unavailable', 'mail server 421 4.7.0'],
  ['RCPT', '421 4.3.2 Shutting down', 'unavailable', 'mail server 421 4.3.2'],
  ['RCPT', '554 5.7.1 <ops@yamada.example>: Relay access denied', 'blocked', 'mail server 554 5.7.1'],
  ['RCPT', '550 relay not permitted', 'blocked', 'mail server 550'],
  ['RCPT', '530 5.7.0 Authentication required', 'blocked', 'mail server 530 5.7.0'],
  ['RCPT', '550 5.4.5 Daily sending limit exceeded', 'blocked', 'mail server 550 5.4.5'],
  ['RCPT', '550 5.1.8 Access denied', 'blocked', 'mail server 550 5.1.8'],
  [
    'RCPT',
    '550 5.1.1 <notices@taa.example>: Sender address rejected: User unknown',
    'blocked',
    'mail server 550 5.1.1',
  ],
  ['RCPT', '550-Unknown user\r\n550 Sender verify failed', 'blocked', 'mail server 550'],
  ['DATA', '550 5.4.5 Daily user sending limit exceeded', 'blocked', 'mail server 550 5.4.5'],
  ['.', '550 5.4.5 Daily user sending limit exceeded', 'blocked', 'mail server 550 5.4.5'],
  [
    '.',
    '554 5.2.252 SendAsDenied; not allowed to send as this address',
    'blocked',
    'mail server 554 5.2.252',
  ],
  ['RCPT', '550 5.1.1 <Notices@taa.example> is unknown', 'blocked', 'mail server 550 5.1.1'],
  // The reply seems to blame the recipient, but some servers refuse to relay in the same way.
  ['RCPT', '550 No such user here', 'blocked', 'mail server 550'],
  ['RCPT', '550 5.1.2 No such domain', 'blocked', 'mail server 550 5.1.2'],
  ['RCPT', '553 5.1.4 Ambiguous', 'blocked', 'mail server 553 5.1.4'],
  ['DATA', '550 5.1.1 User unknown', 'blocked', 'mail server 550 5.1.1'],
  // Neither the account nor a permanent refusal of the recipient.
  ['.', '554 5.7.1 Message rejected as spam', 'blocked', 'mail server 554 5.7.1'],
  ['RCPT', '552 5.2.2 Mailbox full', 'blocked', 'mail server 552 5.2.2'],
  ['RCPT', '451 4.7.1 Greylisted', 'deferred', '451 4.7.1'],
  ['RCPT', '450 4.1.1 User unknown', 'deferred', '450 4.1.1'],
  ['.', '452 4.3.1 Insufficient system storage', 'deferred', '452 4.3.1'],
  // The recipient is refused for good.
  [
    'RCPT',
    '550 5.1.1 <sender@yamada.example>: User unknown in relay recipient table',
    'refused',
    '550 5.1.1',
  ],
  ['RCPT', '550-5.1.1 The account does not exist.\r\n550 5.1.1 Check for typos.', 'refused', '550 5.1.1'],
  ['RCPT', '550 5.1.1 <taa-notices@taa.example>: User unknown', 'refused', '550 5.1.1'],
  ['RCPT', '553 5.1.3 Bad recipient address syntax', 'refused', '553 5.1.3'],
  ['RCPT', '556 5.1.10 Domain does not accept mail', 'refused', '556 5.1.10'],
  ['RCPT', '550 5.2.1 The account is disabled', 'refused', '550 5.2.1'],
  ['RCPT', '551 5.1.6 The mailbox has moved', 'refused', '551 5.1.6'],
];

for (const [stage, response, kind, reply] of replies)
  test(`SMTP ${JSON.stringify(response)} after ${stage}: ${kind}`, async (t) => {
    const { server, transport } = await mailServer(t);
    const smtp = transport();
    server.replies[stage] = () => response;
    const attempt = await smtp.send(envelope);
    t.like(attempt, { kind, reply });
    if (attempt.kind === 'unavailable') t.is(attempt.isPermanent, response.startsWith('5'));
    t.true(causeOf(attempt).includes(response.slice(0, 9)), causeOf(attempt));
    t.notRegex(causeOf(attempt), /ops@yamada|[\r\n]/);
    server.replies = {};
    t.like(await smtp.send(envelope), { kind: 'delivered' });
    t.is(server.received.length, 1);
  });

test('a server that is slow after the final dot is given ten minutes, and gets the message once', async (t) => {
  const { server, transport } = await mailServer(t);
  const sockets: Socket[] = [];
  const onSocket = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
  subscribe('net.client.socket', onSocket);
  t.teardown(() => unsubscribe('net.client.socket', onSocket));
  let timeoutMs: number | undefined;
  server.replies['.'] = () => {
    timeoutMs = sockets.find((socket) => !socket.destroyed && socket.remotePort === server.port)?.timeout;
    return undefined;
  };
  t.like(await transport().send(envelope), { kind: 'delivered' });
  t.is(timeoutMs, 600_000);
  t.is(server.received.length, 1);
});

test('a failure for one recipient does not end the messages that are queued for others', async (t) => {
  const { server, transport } = await mailServer(t);
  server.replies.RCPT = (to) => (to.startsWith('0@') ? '554 5.7.1 Relay access denied' : undefined);
  const smtp = transport();
  const attempts = await Promise.all(
    [0, 1, 2, 3, 4].map((i) => smtp.send({ ...envelope, address: `${i}@yamada.example` })),
  );
  t.deepEqual(
    attempts.map(({ kind }) => kind),
    ['blocked', 'delivered', 'delivered', 'delivered', 'delivered'],
  );
});

test('the greeting is the configured name, a qualified host name, or the domain of the sender', async (t) => {
  const { server, config, transport } = await mailServer(t);
  t.is(greetingOf(config, 'taa1'), 'taa.example');
  t.is(greetingOf(config, 'taa1.taa.example'), 'taa1.taa.example');
  server.replies.EHLO = (name) => (name === 'relay.taa.example' ? undefined : '421 4.7.0 Try again later');
  t.regex(causeOf(await transport().send(envelope)), /to EHLO; set notices\.smtp\.greeting/);
  t.like(await transport({ greeting: 'relay.taa.example' }).send(envelope), { kind: 'delivered' });
});

for (const tls of ['starttls', 'implicit'] as const)
  test(`a mail server with a private CA and ${tls} TLS is used once that CA is named`, async (t) => {
    const ca = privateCa(directoryFor(t));
    const isImplicit = tls === 'implicit';
    const { server, transport } = await mailServer(t, { tls: { ...ca.issue(), isImplicit } });
    const untrusted = await transport({ tls }).send(envelope);
    t.like(untrusted, { kind: 'unavailable', isPermanent: true, reply: 'mail server unknown CA' });
    t.regex(causeOf(untrusted), /name that CA in notices\.smtp\.ca$/);
    for (const file of [ca.file, ca.derFile]) await transport({ tls, ca: file }).send(envelope);
    t.deepEqual(
      server.received.map(({ isEncrypted }) => isEncrypted),
      [true, true],
    );
    const expired = await mailServer(t, { tls: { ...ca.issue({ daysLeft: -1 }), isImplicit } });
    t.like(await expired.transport({ tls, ca: ca.file }).send(envelope), {
      reply: 'mail server certificate expired',
    });
  });

test('a server that is down, has no TLS or rejects the password: nobody is refused, and a corrected file is read', async (t) => {
  const { server, transport } = await mailServer(t);
  const accountFile = join(directoryFor(t), 'account');
  const smtp = transport({ accountFile });
  const missing = await smtp.send(envelope);
  t.like(missing, { kind: 'unavailable', isPermanent: true, reply: 'mail server misconfigured' });
  t.regex(causeOf(missing), /account does not exist/);
  writeFileSync(accountFile, 'taa\n');
  t.regex(causeOf(await smtp.send(envelope)), /must have two lines/);
  writeFileSync(accountFile, '\ufefftaa\r\nwrong\r\n');
  for (const tls of ['starttls', 'implicit'] as const)
    t.regex(causeOf(await transport({ tls, accountFile }).send(envelope)), /notices\.smtp\.tls is usually/);
  t.false(server.commands.some((command) => command.startsWith('AUTH')));
  server.replies.AUTH = (said) => (said === 'PLAIN \0taa\0right' ? undefined : '535 5.7.8 Bad credentials');
  t.regex(
    causeOf(await smtp.send(envelope)),
    /127\.0\.0\.1:\d+ answers "535 .*" to AUTH PLAIN; check the account/,
  );
  writeFileSync(accountFile, '\ufefftaa\r\nright\r\n');
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  server.replies.AUTH = () => '550 5.7.30 Basic authentication is not supported for Client Submission';
  t.regex(causeOf(await transport({ accountFile }).send(envelope)), /see notices\.smtp\.oauth2$/);
  await server.close();
  t.like(await transport().send(envelope), {
    kind: 'unavailable',
    isPermanent: false,
    reply: 'mail server connection refused',
  });
});

const SECRET = 'aB8Q~x+y&z=1%';

/** A mail server that accepts only the newest token, and a token endpoint that issues one for the right secret. */
async function withOAuth(t: ExecutionContext, expiresIn: number | string = 3_599) {
  const directory = directoryFor(t);
  const ca = privateCa(directory);
  const state = { issued: 0, valid: '', override: null as Answer | null };
  const endpoint = await httpServer(
    t,
    ({ body }) => {
      if (state.override !== null) return state.override;
      const secret = new URLSearchParams(body.toString()).get('client_secret') ?? '';
      if (secret !== SECRET)
        return [
          401,
          {},
          JSON.stringify({
            error: 'invalid_client',
            error_description: `AADSTS7000215: ${secret}\r\nis invalid`,
          }),
        ];
      state.valid = `token-${++state.issued}`;
      return [
        200,
        {},
        JSON.stringify({ token_type: 'Bearer', expires_in: expiresIn, access_token: state.valid }),
      ];
    },
    ca.issue(),
  );
  const { server, transport, config: plain } = await mailServer(t, { tls: ca.issue() });
  const isValid = (said: string): boolean =>
    said === `XOAUTH2 user=box@taa.example\x01auth=Bearer ${state.valid}\x01\x01`;
  server.replies.AUTH = (said) => (isValid(said) ? undefined : '535 5.7.3 Authentication unsuccessful');
  const clientSecretFile = join(directory, 'secret');
  writeFileSync(clientSecretFile, `${SECRET}\r\n`);
  const oauth2 = {
    tokenUrl: `${endpoint.origin}/tenant/oauth2/v2.0/token`,
    clientId: 'client-1',
    clientSecretFile,
    scope: 'https://mail.example/.default',
    user: 'box@taa.example',
  };
  const config = withSecrets({ ...plain, tls: 'starttls', ca: ca.file, oauth2 });
  const open = (variables?: EnvironmentVariables) => transport(config, variables);
  /** The next message needs a new connection, and so a new AUTH. */
  const hangUp = (): void => {
    server.replies.MAIL = () => {
      delete server.replies.MAIL;
      return '421 4.4.2 Idle for too long';
    };
  };
  return { state, endpoint, server, config, clientSecretFile, isValid, open, hangUp };
}

test('XOAUTH2: a token is fetched with the client credentials, through the proxy, and serves later connections', async (t) => {
  const { endpoint, server, open, hangUp } = await withOAuth(t, '3599');
  const proxy = await proxyServer(t);
  const smtp = open({ HTTPS_PROXY: proxy.origin });
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  hangUp();
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  t.is(server.commands.filter((command) => command.startsWith('AUTH XOAUTH2')).length, 2);
  t.deepEqual(proxy.tunnels, [`127.0.0.1:${endpoint.port}`]);
  const [{ url, headers, body }] = endpoint.requests as [(typeof endpoint.requests)[number]];
  t.deepEqual(
    [url, headers['content-type']],
    ['/tenant/oauth2/v2.0/token', 'application/x-www-form-urlencoded'],
  );
  t.deepEqual(Object.fromEntries(new URLSearchParams(body.toString())), {
    grant_type: 'client_credentials',
    client_id: 'client-1',
    client_secret: SECRET,
    scope: 'https://mail.example/.default',
  });
});

test('XOAUTH2: a token that is about to expire is not used again', async (t) => {
  const { state, open, hangUp } = await withOAuth(t, 30);
  const smtp = open();
  await smtp.send(envelope);
  hangUp();
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  t.is(state.issued, 2);
});

test('XOAUTH2: a revoked token is replaced, whether the server refuses at once or with a challenge', async (t) => {
  const { state, server, isValid, open, hangUp } = await withOAuth(t);
  const smtp = open();
  await smtp.send(envelope);
  state.valid = 'revoked';
  hangUp();
  t.like(await smtp.send(envelope), { kind: 'unavailable', reply: 'mail server 535 5.7.3' });
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  state.valid = 'revoked';
  server.replies.AUTH = (said) => (isValid(said) ? undefined : `334 ${btoa('{"status":"401"}')}`);
  hangUp();
  t.like(await smtp.send(envelope), { kind: 'delivered' });
  t.is(state.issued, 3);
});

test('XOAUTH2: a failure of the token endpoint is named without the secret, and a new secret needs no restart', async (t) => {
  const { state, clientSecretFile, open } = await withOAuth(t);
  const smtp = open();
  writeFileSync(clientSecretFile, 'expired-secret');
  const rejected = await smtp.send(envelope);
  t.like(rejected, { kind: 'unavailable', isPermanent: true, reply: 'mail server: no OAuth token' });
  t.regex(
    causeOf(rejected),
    /answers HTTP 401 invalid_client: AADSTS7000215: … is invalid.*notices\.smtp\.oauth2/,
  );
  writeFileSync(clientSecretFile, SECRET);
  for (const [override, isPermanent] of [
    [[503], false],
    [[200, {}, '<html>Sign in</html>'], true],
    [[200, {}, 'null'], true],
    [[307, { Location: '/elsewhere' }], true],
  ] as const) {
    state.override = override;
    t.like(await smtp.send(envelope), { kind: 'unavailable', isPermanent });
  }
  state.override = null;
  t.like(await smtp.send(envelope), { kind: 'delivered' });
});

test('the mail test sends a whole message, so it finds what a server says only after the content', async (t) => {
  const { server, config } = await mailServer(t);
  const from = { cluster: 'taa.example', node: 'tokyo' };
  t.like(await sendTestMail(config, from, null), {
    recipient: 'notices@taa.example',
    reply: '250 2.0.0',
    problem: '',
  });
  await sendTestMail(config, from, 'chief@outside.example');
  t.deepEqual(
    server.received.map(({ to }) => to),
    ['notices@taa.example', 'chief@outside.example'],
  );
  t.regex(readMail(server.received[0]?.raw ?? '').text, /Node tokyo sent this message/);
  server.replies['.'] = () => '554 5.2.252 SendAsDenied';
  t.regex(
    (await sendTestMail(config, from, null)).problem,
    /554 5\.2\.252 SendAsDenied.*may send as notices\.smtp\.sender/,
  );
  t.regex((await sendTestMail(null, from, null)).problem, /add notices\.smtp/);
});

test('a bug in one e-mail is not taken for an outage of the mail server', async (t) => {
  const { transport } = await mailServer(t);
  const letter = Object.defineProperty({ ...envelope.letter }, 'text', { get: planted });
  await t.throwsAsync(transport().send({ ...envelope, letter }), { message: 'planted' });
});

/** A daily check that runs only when the test says so. */
function checkOf(config: SmtpConfig, contacts: readonly string[]) {
  const events: LogEvent[] = [];
  const account = new MailAccountCheck(
    withSecrets(config),
    { notify: (event) => void events.push(event) },
    () => contacts,
  );
  account.close();
  return { account, events };
}

/** What two daily checks in a row report. */
async function warningsOfChecks(config: SmtpConfig, contacts: readonly string[] = []): Promise<string> {
  const { account, events } = checkOf(config, contacts);
  await account.check();
  await account.check();
  return events.map(({ message }) => message).join();
}

for (const [stage, reply, warning] of [
  ['RCPT', '250 2.1.5 OK', null],
  ['RCPT', '550 5.1.1 User unknown in relay recipient table', null],
  ['RCPT', '550 Unrouteable address', null],
  ['RCPT', '450 4.7.1 Client host rejected: greylisted', null],
  ['MAIL', '550 5.7.0 Mail relay denied', /to MAIL FROM; have the relay admit/],
  ['RCPT', '454 4.7.1 Relay access denied', /have the relay admit/],
  ['RCPT', '550 relay not permitted', /have the relay admit/],
  ['RCPT', '553 5.7.1 Sender address rejected: not owned by user', /may send as/],
  ['RCPT', '530 5.7.0 Authentication required', /check the account/],
  ['DATA', '550 5.4.5 Daily limit exceeded', /sending limit/],
] as const)
  test(`the daily check ${warning ? 'warns' : 'passes'} after "${reply}" to ${stage}, and sends nothing`, async (t) => {
    const { server, config } = await mailServer(t);
    server.replies[stage] = () => reply;
    t.regex(await warningsOfChecks(config), warning ?? /^$/);
    t.true(server.commands.includes('MAIL FROM:<notices@taa.example>'));
    t.deepEqual(server.received, []);
  });

for (const [subscribers, contacts, recipient, warning] of [
  ['there is no subscriber yet', [], 'postmaster@example.com', /have the relay admit/],
  [
    'a subscriber is elsewhere',
    ['a@taa.example', 'b@tsa.example'],
    'postmaster@tsa.example',
    /have the relay admit/,
  ],
  ['all subscribers are in that domain', ['a@TAA.example'], 'notices@taa.example', null],
] as const)
  test(`the daily check ${warning ? 'warns of' : 'accepts'} a server that takes mail only for its own domain, if ${subscribers}`, async (t) => {
    const { server, config } = await mailServer(t);
    server.replies.RCPT = (line) =>
      line.includes('@taa.example') ? '250 OK' : '554 5.7.1 Relay access denied';
    t.regex(await warningsOfChecks(config, contacts), warning ?? /^$/);
    t.true(server.commands.includes(`RCPT TO:<${recipient}>`));
  });

/** How mail servers say that they do not relay for this client. */
const relayRefusals = {
  Postfix: '554 5.7.1 Relay access denied',
  OpenSMTPD: '550 Invalid recipient',
  Stalwart: '550 5.1.2 Relay not allowed',
  qmail: '553 that domain is not among the allowed rcpthosts (#5.7.1)',
  Haraka: '550 cannot deliver mail for that address',
};

const recipientsAt = ({ commands }: SmtpServer): readonly string[] =>
  commands
    .filter((command) => command.startsWith('RCPT'))
    .map((command) => command.slice('RCPT TO:<'.length, -1));

for (const [name, refusal] of Object.entries(relayRefusals))
  test(`if the server refuses to relay in the words of ${name}, the daily check fails and the notice waits`, async (t) => {
    const { server, config, transport } = await mailServer(t);
    server.replies.RCPT = (to) => (/[@.]corp\.example$/.test(to) ? undefined : refusal);
    const sender = 'notices@taa.corp.example';
    const inside = ['a@corp.example', 'b@taa.corp.example', 'c@lab.taa.corp.example'];
    const warnings = await warningsOfChecks({ ...config, sender }, [...inside, envelope.address]);
    t.true(warnings.includes(refusal), warnings);
    t.like(await transport({ sender }).send(envelope), { kind: 'blocked' });
  });

for (const reply of ['550 No such user here', '450 4.1.2 Domain not found'])
  test(`after "${reply}" the notice waits, both causes are named, and no other address is tried`, async (t) => {
    const { server, transport } = await mailServer(t);
    server.replies.RCPT = (to) => (to === envelope.address ? reply : undefined);
    t.regex(
      causeOf(await transport().send(envelope)),
      /either the recipient's address is wrong, or the server refuses mail from this node/,
    );
    t.deepEqual(recipientsAt(server), [envelope.address]);
  });

const ACCEPTED = '250 2.1.5 OK';
const GREYLISTED = '450 4.7.1 Client host rejected: greylisted';
const DEAD_DOMAIN = '450 4.1.2 Recipient address rejected: Domain not found';
const UNKNOWN = '550 5.1.1 User unknown';
const NO_RELAY = '554 5.7.1 Relay access denied';
const NO_RELAY_YET = '454 4.7.1 Relay access denied';

/** The replies for postmaster and for three contacts, and the check in a row that warns. */
const checks: readonly (readonly [readonly string[], 'first' | 'second' | 'no'])[] = [
  [[UNKNOWN, ACCEPTED, ACCEPTED, ACCEPTED], 'no'],
  [[UNKNOWN, UNKNOWN, UNKNOWN, ACCEPTED], 'no'],
  [[DEAD_DOMAIN, DEAD_DOMAIN, ACCEPTED, ACCEPTED], 'no'],
  [[GREYLISTED, GREYLISTED, ACCEPTED, GREYLISTED], 'no'],
  // A relay that admits only the addresses of the subscribers.
  [[NO_RELAY, ACCEPTED, ACCEPTED, ACCEPTED], 'no'],
  // The first domain belongs to the server's owner.
  [[UNKNOWN, ACCEPTED, NO_RELAY, NO_RELAY], 'first'],
  [[NO_RELAY, NO_RELAY, NO_RELAY, ACCEPTED], 'first'],
  [[UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN], 'first'],
  [[NO_RELAY_YET, NO_RELAY_YET, ACCEPTED, ACCEPTED], 'second'],
  [[UNKNOWN, UNKNOWN, GREYLISTED, UNKNOWN], 'second'],
  ...[
    '450 4.1.8 Sender address rejected: Domain not found',
    '450 4.7.25 Client host rejected: cannot find your hostname',
    '451 4.3.5 Server configuration problem',
  ].map((reply) => [[reply, reply, reply, reply], 'second'] as const),
];

for (const [answers, expected] of checks)
  test(`${expected} daily check warns of the replies ${answers.map(statusCodes).join(', ')}`, async (t) => {
    const { server, config } = await mailServer(t);
    const asked = ['postmaster@one.example', 'a@one.example', 'b@two.example', 'c@three.example'];
    server.replies.RCPT = (to) => answers[asked.indexOf(to)];
    const contacts = [
      'a@one.example',
      'a2@one.example',
      'b@two.example',
      'c@three.example',
      'd@four.example',
    ];
    const { account, events } = checkOf(config, contacts);
    t.is(await account.check(), expected === 'no');
    t.is(events.length, expected === 'first' ? 1 : 0);
    await account.check();
    t.is(events.length, expected === 'no' ? 0 : 1);
    t.deepEqual(
      recipientsAt(server).filter((to) => !asked.includes(to)),
      [],
    );
    t.is(server.commands.filter((command) => command === 'DATA').length, 2, 'only postmaster gets DATA');
  });

test('the daily check tries no real address if postmaster is accepted', async (t) => {
  const { server, config } = await mailServer(t);
  t.true(await checkOf(config, ['a@one.example']).account.check());
  t.deepEqual(recipientsAt(server), ['postmaster@one.example']);
});

test('the daily check warns although the first contact is in a second domain of the server', async (t) => {
  const { server, config } = await mailServer(t);
  server.replies.RCPT = (to) => (to.endsWith('@brand.example') ? undefined : NO_RELAY);
  t.regex(await warningsOfChecks(config, ['a@brand.example', 'b@two.example']), /Relay access denied/);
});

test('the warning of the daily check names no address', async (t) => {
  const { server, config } = await mailServer(t);
  server.replies.RCPT = (to) => `554 5.7.1 <${to}>: Relay access denied`;
  t.regex(await warningsOfChecks(config, ['a@one.example']), /"554 5\.7\.1 <…>: Relay access denied"/);
});

test('one malformed address does not fail the daily check', async (t) => {
  const { server, config } = await mailServer(t);
  server.replies.RCPT = (to) => (to.includes('..') ? '501 5.1.3 Bad recipient address syntax' : undefined);
  t.is(await warningsOfChecks(config, ['a@one..example', 'b@two.example']), '');
});

test('greylisting raises no warning, also if mail tests follow the daily check at once', async (t) => {
  const { server, config } = await mailServer(t);
  const { account, events } = checkOf(config, ['a@one.example']);
  for (let day = 0; day < 2; day++) {
    server.replies.RCPT = () => GREYLISTED;
    await account.checkOutOfTurn();
    t.false(await account.check());
    await account.checkOutOfTurn();
    server.replies = {};
    t.true(await account.check());
  }
  t.deepEqual(events, []);
});

test('the check after a mail test warns of a 5xx, and ends the warning after the repair', async (t) => {
  const { server, config } = await mailServer(t);
  const { account, events } = checkOf(config, ['a@one.example']);
  server.replies.RCPT = () => NO_RELAY;
  await account.checkOutOfTurn();
  server.replies = {};
  await account.checkOutOfTurn();
  t.like(events, [{ severity: 'warning' }, { severity: 'info' }]);
});

for (const [sender, contacts, recipient] of [
  ['notices@a.co.jp', ['x@a.co.jp', 'x@b.co.jp'], 'postmaster@b.co.jp'],
  ['notices@taa.example', ['x@lab.taa.example', 'x@mytaa.example'], 'postmaster@mytaa.example'],
  ['notices@時刻.example', ['x@xn--2cr010c.example', 'x@tsa.example'], 'postmaster@tsa.example'],
  // Without outside contacts, the server must still take mail for the parent domain.
  ['notices@taa.corp.example', ['x@taa.corp.example', 'x@corp.example'], 'postmaster@corp.example'],
] as const)
  test(`the daily check of ${sender} tries ${recipient}`, async (t) => {
    const { server, config } = await mailServer(t);
    await checkOf({ ...config, sender }, contacts).account.check();
    t.deepEqual(recipientsAt(server), [recipient]);
  });

for (const tls of ['starttls', 'implicit'] as const)
  test(`a question about a recipient uses ${tls} TLS and the password, as a notice does`, async (t) => {
    const directory = directoryFor(t);
    const ca = privateCa(directory);
    const { server, config } = await mailServer(t, {
      tls: { ...ca.issue(), isImplicit: tls === 'implicit' },
    });
    const accountFile = join(directory, 'account');
    writeFileSync(accountFile, 'taa\nright\n');
    const ask = (changes: Partial<SmtpConfig>) =>
      new SmtpClient(withSecrets({ ...config, tls, accountFile, ...changes }), {}).tryRecipient(
        'ops@sato.example',
      );
    await t.throwsAsync(ask({}), { message: /certificate/ });
    await ask({ ca: ca.file, sender: 'notices@時刻.example' });
    t.deepEqual(server.commands.slice(-3), [
      `AUTH PLAIN ${btoa('\0taa\0right')}`,
      'MAIL FROM:<notices@xn--2cr010c.example>',
      'RCPT TO:<ops@sato.example>',
    ]);
    server.replies.AUTH = () => '535 5.7.8 Bad credentials';
    await t.throwsAsync(ask({ ca: ca.file }), { message: /535 5\.7\.8/ });
  });

test('XOAUTH2: the question about a recipient logs in with a token', async (t) => {
  const { server, config } = await withOAuth(t);
  await new SmtpClient(config, {}).tryRecipient(envelope.address);
  t.is(server.commands.filter((command) => command.startsWith('AUTH XOAUTH2')).length, 1);
});

test('a node that uses OAuth is told to have SMTP AUTH allowed, and nothing about passwords', async (t) => {
  const { config } = await mailServer(t);
  const oauth2 = {} as NonNullable<SmtpConfig['oauth2']>;
  for (const text of ['SmtpClientAuthentication is disabled for the Tenant', 'the criteria were not met']) {
    const error = {
      command: 'AUTH XOAUTH2',
      responseCode: 535,
      response: `535 5.7.139 Authentication unsuccessful, ${text}`,
    };
    t.regex(
      classifySmtpError(error, { ...config, oauth2 }, envelope.address).cause,
      /; have SMTP AUTH [^;]*$/,
    );
  }
});
