import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { directoryFor } from '../../../support/directory-for.js';

test('a failed start closes guard and witness, so that the garbage collector warns of nothing', (t) => {
  const module = new URL('../../../../src/node/store/slot-file.js', import.meta.url).href;
  const program = `
    import { createSlotFile, openSlotFile } from ${JSON.stringify(module)};
    const slot = [process.argv[1], 'guard', new Uint8Array(16)];
    await createSlotFile(...slot, Uint8Array.of(1));
    await openSlotFile(...slot, { readOnly: false }).then(() => undefined);
    for (let turn = 0; turn < 3; turn++) await new Promise((next) => setTimeout(() => next(gc()), 10));`;
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--expose-gc', '--input-type=module', '--eval', program, join(directoryFor(t), 'guard')],
    { encoding: 'utf8' },
  );
  t.deepEqual({ status, stderr }, { status: 0, stderr: '' });
});
