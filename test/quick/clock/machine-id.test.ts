import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { freshMemory } from '#clock/core/memory.js';
import { interpretMemory, memoryText, readMachineId } from '#clock/memory-file.js';
import { directoryFor } from '../../support/directory-for.js';

const ID = '0123456789abcdef0123456789abcdef';
const known = { host: ID, clocksource: 'tsc' };
const unknown = { host: null, clocksource: 'tsc' };

test('the machine-id of a container image does not identify a host', (t) => {
  const path = join(directoryFor(t, 'taa-machine-id-'), 'machine-id');
  t.is(readMachineId(path), null, 'no file');
  for (const text of ['', '\n', 'uninitialized\n', `${'0'.repeat(32)}\n`, ID.slice(1)]) {
    writeFileSync(path, text);
    t.is(readMachineId(path), null, JSON.stringify(text));
  }
  for (const text of [ID, `${ID}\n`, `${ID}\r\n`]) {
    writeFileSync(path, text);
    t.is(readMachineId(path), ID);
  }
});

test('a host with an empty machine-id does not use a stored drift', (t) => {
  const memory = { ...freshMemory, driftPpb: 12_000, quarantined: true };
  for (const [writer, reader, problem] of [
    [unknown, unknown, /\/etc\/machine-id names none .* drift was dropped/],
    [known, unknown, /\/etc\/machine-id names none/],
    [unknown, known, /is of an unknown host\/tsc; its drift was dropped/],
  ] as const) {
    const loaded = interpretMemory(memoryText(memory, writer), reader, 0n);
    t.deepEqual(loaded.memory, { ...memory, driftPpb: null });
    t.regex(loaded.problem ?? '', problem);
  }
});

test('an unknown host is stored in the format of earlier programs, and causes no message without a drift', (t) => {
  const text = memoryText(freshMemory, unknown);
  t.regex(text, /"host":"",/);
  t.deepEqual(interpretMemory(text, unknown, 0n), { memory: freshMemory, problem: null });
});
