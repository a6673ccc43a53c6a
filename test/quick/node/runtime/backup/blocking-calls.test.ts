/** Tests that a running node never writes a backup itself, because a backup's blocking file calls would stall the thread that sends Raft heartbeats. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';

const sources = ['src', 'cmd']
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  )
  .filter((file) => file.endsWith('.ts') && !file.includes('/gen/'))
  .map((file) => ({ file, text: readFileSync(file, 'utf8') }));

const callersOf = (call: RegExp): readonly string[] =>
  sources.filter(({ text }) => call.test(text)).map(({ file }) => file);

test('only the process of taad backup writes a backup', (t) => {
  t.deepEqual(callersOf(/BackupWriter\.withWriter\(/), ['src/node/runtime/backup/index.ts']);
  t.deepEqual(callersOf(/(?<!function )\bbackUp\(/), ['cmd/taad/backup.ts']);
});
