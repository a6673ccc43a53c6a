/** Tests that the file with a node's findings is always brought up to date, also if a finding is raised during a write. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { ActiveFinding } from '#node/runtime/findings/board.js';
import { FindingFile } from '#node/runtime/findings/file.js';
import type { Logger } from '#node/core/environment.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { mockTimers } from '../../../../support/mock-timers.js';

const silent: Logger = { notify: () => undefined };

const suspects = (...members: readonly string[]): readonly ActiveFinding[] =>
  members.map((about) => ({ code: 'MEMBER_SUSPECT', about, message: about, data: [] }));

const keptIn = async (directory: string): Promise<readonly ActiveFinding[]> =>
  (await FindingFile.open(directory, silent)).kept;

test.serial('a finding that is raised while the file is being written is saved too', async (t) => {
  const directory = directoryFor(t);
  const file = await FindingFile.open(directory, silent);
  file.save(suspects('n2'));
  // A write has several steps, and each takes a turn of the event loop.
  await setImmediate();
  file.save(suspects('n2', 'n3'));
  await file.close();
  t.deepEqual(await keptIn(directory), suspects('n2', 'n3'));
});

test.serial('a failed write of the findings is repeated although no finding changes', async (t) => {
  const directory = join(directoryFor(t), 'missing');
  const file = await FindingFile.open(directory, silent);
  const flush = mock.method(file, 'flush');
  const startedWrites = () => Promise.all(flush.mock.calls.map(async ({ result }) => result));
  mockTimers(t, { apis: ['setTimeout'] });
  file.save(suspects('n2'));
  await startedWrites();
  t.deepEqual(await keptIn(directory), []);

  mkdirSync(directory);
  mock.timers.tick(60_000);
  await startedWrites();
  t.deepEqual(await keptIn(directory), suspects('n2'));
});
