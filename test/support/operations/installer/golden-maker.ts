/**
 * Holds the passphrase and the plain contents of test/fixtures/formats/safe/site.enc, a golden encrypted copy of a node's keys that
 * `encryptContents` wrote once.
 */

import type { SafeContents } from '#operations/installer/safe/format.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

export const GOLDEN_PASSPHRASE = bytes('the passphrase of the golden safe');

export const GOLDEN_CONTENTS: SafeContents = {
  configuration: 'node: tokyo # 東京\n',
  files: new Map([['notices.smtp.accountFile', bytes('name\npassword\n')]]),
  ntpKeys: bytes('keys'),
  chrony: 'maxslewrate 7\n',
  offsite: [
    {
      environment: 'RESTIC_PASSWORD_FILE=/srv/restic\n',
      files: new Map([['/srv/restic', bytes('password')]]),
      ssh: new Map([['known_hosts', bytes('host')]]),
    },
  ],
};
