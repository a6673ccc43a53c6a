/** Tests the hash by which a node notices that its own X.509 certificate was renewed. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { fingerprintOf } from '#node/runtime/keys/credentials-renewal.js';
import { ReadLane, readLanes } from '#platform/files/read-lane.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { slowFile } from '../../../../support/platform/hung-file.js';

test.serial('a certificate on a slow mount has the fingerprint that it has on a quick disk', async (t) => {
  const file = join(directoryFor(t), 'tls.crt');
  const contents = 'a renewed certificate'.repeat(5);
  writeFileSync(file, contents);
  const onQuickDisk = await fingerprintOf([file]);

  const { ownKeys } = readLanes;
  t.teardown(() => Object.assign(readLanes, { ownKeys }));
  Object.assign(readLanes, { ownKeys: new ReadLane(1_000) });
  const [, onSlowMount] = await Promise.all([slowFile(file, contents), fingerprintOf([file])]);
  t.is(onSlowMount, onQuickDisk);
});

test('the fingerprint leaves a passphrase on standard input for the start', (t) => {
  const script = `
    import { readFileSync } from 'node:fs';
    import { fingerprintOf } from ${JSON.stringify(import.meta.resolve('#node/runtime/keys/credentials-renewal.js'))};
    await fingerprintOf(['/dev/stdin']);
    process.stdout.write(readFileSync(0));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], { input: 'secret' });
  t.is(output.toString(), 'secret');
});
