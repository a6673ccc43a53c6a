/** Tests that each systemd unit sets SyslogIdentifier. Otherwise systemd would tag the log lines of all our services with the program name `node`. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';

test('each unit that runs Node tags its journal lines with its own name', (t) => {
  const deploy = join(findPackageRoot(), 'deploy');
  for (const file of readdirSync(deploy, { recursive: true, encoding: 'utf8' })) {
    const unit = file.endsWith('.service') ? readFileSync(join(deploy, file), 'utf8') : '';
    if (/^ExecStart=.*\bnode /m.test(unit))
      t.is(/^SyslogIdentifier=(.*)/m.exec(unit)?.[1], basename(file, '.service'));
  }
});
