/** Tests which password a node uses, and which findings it raises, while the file of its mail account is replaced, is damaged, or hangs. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readNotices, type SmtpConfig } from '#node/runtime/config/notices.js';
import { mailSecretsIn, rootsIn } from '#node/runtime/delivery/secrets.js';
import { sendTestMail } from '#node/runtime/delivery/mail-test.js';
import { classifySmtpError } from '#node/runtime/delivery/smtp-errors.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { reportHungFiles, WatchedFiles } from '#node/runtime/watched-files.js';
import { rootSection } from '#platform/program/config-section.js';
import { directoryFor } from '../../../support/directory-for.js';
import { SmtpServer } from '../../../support/node/runtime/delivery/smtp-server.js';
import { hangFile } from '../../../support/platform/hung-file.js';
import { manualWatcher } from '../../../support/platform/manual-watcher.js';

const HANG_MS = 1_000;

function setUp(t: ExecutionContext, hangMs?: number) {
  const file = join(directoryFor(t), 'account');
  const save = (password: string): void => writeFileSync(file, `taa\n${password}\n`);
  save('old');
  const yaml = `smtp: { server: "127.0.0.1:25", sender: taa@taa.example, accountFile: ${file} }`;
  const smtp = readNotices(rootSection('taad.yaml', yaml)).smtp as SmtpConfig;
  const { lane, watcher, settle } = manualWatcher(t, hangMs);
  const board = new FindingBoard({ notify: () => undefined });
  reportHungFiles(watcher, board, [lane]);
  const start = () => new WatchedFiles(mailSecretsIn(smtp), watcher, board);
  const findings = (): readonly string[] => board.shown.map(({ subject }) => subject);
  return { file, smtp, save, watcher, settle, board, start, findings };
}

test('a new password is used after two polls, or at once for somebody who tries it', async (t) => {
  const { save, settle, start, findings } = setUp(t);
  const files = start();
  t.like(await files.get(), { account: { pass: 'old' } }, 'the first use waits for the first read');
  save('second');
  await settle();
  t.like(await files.get(), { account: { pass: 'second' } });
  save('third');
  t.like(await files.readNow(), { account: { pass: 'third' } });
  t.deepEqual(findings(), []);
});

for (const [fault, damage, code] of [
  ['emptied', (file: string): void => writeFileSync(file, ''), 'CONFIG_INVALID'],
  ['deleted', (file: string): void => rmSync(file), 'ENOENT'],
] as const)
  test(`the password in use stays if its file is ${fault}, and a finding names the file until it is corrected`, async (t) => {
    const { file, save, settle, board, start, findings } = setUp(t);
    const files = start();
    await files.get();
    damage(file);
    await settle();
    t.like(await files.get(), { account: { pass: 'old' } });
    t.like(board.active('FILE_UNUSABLE'), [{ about: file }]);
    await t.throwsAsync(files.readNow(), { code }, 'whoever tries the file learns of its fault');
    save('new');
    await settle();
    t.like(await files.get(), { account: { pass: 'new' } });
    t.deepEqual(findings(), []);
  });

test('the password in use stays while its file hangs, and one finding names the file', async (t) => {
  const { file, save, settle, board, start, findings } = setUp(t, HANG_MS);
  const files = start();
  await files.get();
  const release = hangFile(file);
  t.teardown(release);
  await settle();
  t.like(await files.get(), { account: { pass: 'old' } });
  t.deepEqual(findings(), ['FILE_HANGS']);
  t.like(board.active('FILE_HANGS'), [{ about: file }]);
  release();
  save('new');
  while (findings().length > 0) await settle().then(() => new Promise(setImmediate));
  await settle();
  t.like(await files.get(), { account: { pass: 'new' } });
});

test('the mail test names a file that hangs, and does not try the old password', async (t) => {
  const { file, smtp, start } = setUp(t, HANG_MS);
  const files = start();
  await files.get();
  t.teardown(hangFile(file));
  const mail = await SmtpServer.start({});
  t.teardown(() => mail.close());
  const server = { host: '127.0.0.1', port: mail.port };
  const readingNow = { ...smtp, server, secrets: () => files.readNow() };
  const { problem } = await sendTestMail(readingNow, { cluster: 'taa.example', node: 'tokyo' }, null);
  t.true(problem.includes(`${file} does not answer`), problem);
});

test('a file that hangs from the start delays only the mail that needs it', async (t) => {
  const { file, smtp, watcher, board, start } = setUp(t, HANG_MS);
  t.teardown(hangFile(file));
  const failed = t.throwsAsync(start().get(), { code: 'FILE_HANGS' });
  const withoutFile = new WatchedFiles(rootsIn(null), watcher, board).get();
  t.deepEqual(await Promise.race([failed, withoutFile]), { ca: undefined });
  t.like(classifySmtpError(await failed, smtp, 'ops@tsa.example'), {
    kind: 'unavailable',
    isPermanent: false,
  });
});
