/** Tests the parsing of the section `notices` of taad.yaml, as people write it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ConfigError, rootSection } from '#platform/program/config-section.js';
import { unusableFiles } from '#node/runtime/delivery/secrets.js';
import { noticeConfigWarnings, readNotices } from '#node/runtime/config/notices.js';
import { directoryFor } from '../../../../support/directory-for.js';

const read = (text: string) => readNotices(rootSection('/etc/taad.yaml', text));

test('a mail server needs an address and a sender; the account stands in a file', (t) => {
  t.deepEqual(readNotices(null), {
    contact: null,
    issuer: null,
    smtp: null,
    webhook: { ca: null },
    staff: [],
  });
  t.deepEqual(
    read(`
contact: TAA service desk, +81 3 0000 0000
issuer: Example TAA
smtp:
  server: mail.taa.example:587
  accountFile: smtp-account
  sender: TAA <notices@taa.example>
`),
    {
      contact: 'TAA service desk, +81 3 0000 0000',
      issuer: 'Example TAA',
      staff: [],
      webhook: { ca: null },
      smtp: {
        server: { host: 'mail.taa.example', port: 587 },
        tls: 'starttls',
        ca: null,
        greeting: null,
        oauth2: null,
        accountFile: '/etc/smtp-account',
        sender: 'TAA <notices@taa.example>',
      },
    },
  );
});

test('an invalid notice configuration is refused with its line and the remedy', (t) => {
  for (const [text, expected] of [
    ['smtp: {server: "mail:25"}', /1: smtp\.sender: is missing/],
    ['smtp:\n  server: mail\n  sender: a@b.example', /2: smtp\.server: "mail"/],
    ['smtp: {server: "mail:25", sender: nobody}', /"nobody" is not an e-mail address; write "Name/],
    ['smtp: {server: "mail:25", sender: a@b.example, password: x}', /smtp\.password: unknown key/],
    ['smtp: {server: "mail:25", sender: "a@b.example", tls: ssl}', /use one of starttls, implicit, none/],
    ['smtp: {server: "mail:25", sender: a@b.example, greeting: "a b"}', /"a b" is not a host name/],
    ['smtp: {server: "mail:25", sender: a@b.example, accountFile: a, oauth2: {}}', /remove "accountFile"/],
    [
      'smtp: {server: "mail:25", sender: a@b.example, oauth2: {tokenUrl: "http://login.example/"}}',
      /is not an https URL/,
    ],
    [
      'smtp: {server: "mail:25", sender: a@b.example, oauth2: {tokenUrl: "http://127.0.0.1.example/"}}',
      /is not an https URL/,
    ],
    [
      'smtp: {server: "mail:25", sender: a@b.example, oauth2: {tokenUrl: "https://login.example/"}}',
      /clientId: is missing/,
    ],
  ] as const) {
    const error = t.throws(() => read(text), { instanceOf: ConfigError });
    t.regex(error.message, expected);
  }
});

const OAUTH2 =
  'oauth2: { tokenUrl: "https://login.example/token", clientId: c, clientSecretFile: secret, scope: s }';
const withSmtp = (more: string) => read(`smtp: { server: "mail:587", sender: TAA <taa@b.example>, ${more} }`);

test('OAuth logs in as the sender unless another user is named', (t) => {
  t.like(withSmtp(OAUTH2).smtp?.oauth2, { user: 'taa@b.example', clientSecretFile: '/etc/secret' });
  t.is(withSmtp(OAUTH2.replace('scope', 'user: box@b.example, scope')).smtp?.oauth2?.user, 'box@b.example');
});

test('a password or token without TLS is accepted with a warning', (t) => {
  t.regex(noticeConfigWarnings(withSmtp('tls: none, accountFile: a')).join(), /password .* unencrypted; set/);
  t.regex(noticeConfigWarnings(withSmtp(`tls: none, ${OAUTH2}`)).join(), /access token .* unencrypted/);
  for (const safe of ['tls: none', 'accountFile: a', OAUTH2])
    t.deepEqual(noticeConfigWarnings(withSmtp(safe)), []);
});

test('the check of a configuration names each file for mail that cannot be used', (t) => {
  const file = join(directoryFor(t), 'one-line');
  writeFileSync(file, 'password\n');
  const [ca, account] = unusableFiles(withSmtp(`ca: ${file}, accountFile: ${file}`));
  t.regex(ca ?? '', /notices\.smtp\.ca: .*one-line holds no certificate/);
  t.regex(account ?? '', /notices\.smtp\.accountFile: .*must have two lines/);
  t.deepEqual(unusableFiles(withSmtp(OAUTH2.replace(': secret', `: ${file}`))), []);
});
