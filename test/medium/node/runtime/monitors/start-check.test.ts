/** Tests a running node's check whether its current configuration file would let it start again. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { StartCheck, type StartCheckOptions } from '#node/runtime/monitors/start-check.js';
import { readLanes } from '#platform/files/read-lane.js';
import { directoryFor } from '../../../../support/directory-for.js';

/** The codes that a requested check logs. @param create makes the configuration file */
async function codesLogged(
  t: ExecutionContext,
  create: (file: string) => unknown,
): Promise<readonly string[]> {
  const directory = directoryFor(t);
  const configFile = join(directory, 'taad.yaml');
  create(configFile);
  const keys = { directory, tlsCertificate: join(directory, 'tls.crt'), passphraseFile: null };
  const config = { dataDirectory: directory, genesis: join(directory, 'genesis'), keys };
  const codes: string[] = [];
  const check = new StartCheck({
    configFile,
    config: config as StartCheckOptions['config'],
    logger: { notify: ({ code }) => void codes.push(code) },
  });
  t.teardown(() => check.close());
  await check.check(true);
  return codes;
}

test('a configuration file that has been emptied blocks the next start', async (t) => {
  t.deepEqual(await codesLogged(t, (file) => writeFileSync(file, '')), ['START_BLOCKED']);
});

test('a configuration that came from a pipe is not read again', async (t) => {
  t.deepEqual(await codesLogged(t, (file) => execFileSync('mkfifo', [file])), []);
  t.is(readLanes.ownKeys.hang, null);
});
