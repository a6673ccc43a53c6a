/** The section `notices` of taad.yaml, as people write it. */

import test from 'ava';
import { ConfigError, rootSection } from '../../src/host/config-section.js';
import { readNotices } from '../../src/host/notice-config.js';

const read = (text: string) => readNotices(rootSection('/etc/taad.yaml', text));

test('a mail server needs an address and a sender; the account stands in a file', (t) => {
  t.deepEqual(readNotices(null), { contact: null, issuer: null, smtp: null, staff: [] });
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
      smtp: {
        server: { host: 'mail.taa.example', port: 587 },
        tls: 'starttls',
        accountFile: '/etc/smtp-account',
        sender: 'TAA <notices@taa.example>',
      },
    },
  );
});

test('what cannot be used is refused with its line and the remedy', (t) => {
  for (const [text, expected] of [
    ['smtp: {server: "mail:25"}', /1: smtp\.sender: is missing/],
    ['smtp:\n  server: mail\n  sender: a@b.example', /2: smtp\.server: "mail"/],
    ['smtp: {server: "mail:25", sender: nobody}', /"nobody" is no e-mail address; write "Name/],
    ['smtp: {server: "mail:25", sender: a@b.example, password: x}', /smtp\.password: unknown key/],
    ['smtp: {server: "mail:25", sender: "a@b.example", tls: ssl}', /use one of starttls, implicit, none/],
  ] as const) {
    const error = t.throws(() => read(text), { instanceOf: ConfigError });
    t.regex(error.message, expected);
  }
});
