/**
 * Tests the check whether the key copies in the physical safe are current, while a file that the check reads hangs or is slow.
 * test/slow/safeguards/backups.test.ts has the ways in which those copies become stale.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { describeCopy, writeSafeNote } from '#node/runtime/backup/safe-note.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { SafeMonitor } from '#node/runtime/monitors/safe.js';
import { ReadLane } from '#platform/files/read-lane.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { hangFile, slowFile } from '../../../../support/platform/hung-file.js';

const HANG_MS = 1_000;

async function filledSafe(t: ExecutionContext) {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  for (const name of ['tls.key', 'issuing.key', 'log.key', 'ca.crt']) writeFileSync(at(name), name);
  const configFile = at('taad.yaml');
  const copied = describeCopy(directory, new Map(), [at('ca.crt')]);
  await writeSafeNote(configFile, { ...copied, node: 'tokyo', hasLogKey: true });
  const logger = new FindingBoard({ notify: () => undefined });
  const monitor = new SafeMonitor(
    {
      configFile,
      dataDirectory: directory,
      node: 'tokyo',
      publicKeys: () => ({}),
      isClosed: () => false,
      logger,
    },
    new ReadLane(HANG_MS),
  );
  return { at, monitor, findings: (): readonly string[] => logger.shown.map(({ subject }) => subject) };
}

test('a safe whose files hang from the start is unread, and not unfilled', async (t) => {
  const { at, monitor, findings } = await filledSafe(t);
  t.teardown(hangFile(at('ca.crt')));
  await monitor.check();
  t.is(monitor.note, 'unread');
  t.deepEqual(findings(), []);
});

test('a stale safe stays stale while one of its files hangs', async (t) => {
  const { at, monitor, findings } = await filledSafe(t);
  writeFileSync(at('log.key'), 'another key');
  await monitor.check();
  t.deepEqual(findings(), ['SAFE_STALE']);
  t.teardown(hangFile(at('tls.key')));
  await monitor.check();
  t.like(monitor.note, { hasLogKey: true, changedFiles: [at('log.key')] });
  t.deepEqual(findings(), ['SAFE_STALE']);
});

test('the check of the safe reads a file that answers slowly', async (t) => {
  const { at, monitor } = await filledSafe(t);
  await Promise.all([slowFile(at('ca.crt'), 'the next authority'.repeat(5)), monitor.check()]);
  t.like(monitor.note, { changedFiles: [at('ca.crt')] });
});
