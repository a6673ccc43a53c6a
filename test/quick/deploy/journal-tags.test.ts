/** Without SyslogIdentifier, systemd tags the lines of a unit with the name of its program, which is `node` for all of ours. */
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
