/**
 * A process that appends to the Raft log's journal and trims the journal's front, step by step, until it is killed:
 * `node journal-writer.js PATH FIRST_STEP`. Prints the number of each step when it is done.
 */

import { writeSync } from 'node:fs';
import { journalEngine } from '#node/store/journal/journal.js';
import { ALL_KEYS, openKeyValueStore, type KeyValueStore } from '#node/store/engines/kv.js';

const VALUE = new Uint8Array(1 << 20);
/** Blocks that stay when the front goes. */
const KEPT = 12;
const BLOCKS = 'block ';

const key = (name: string): Uint8Array => new TextEncoder().encode(name);
export const blockName = (step: number): string => `${BLOCKS}${String(step).padStart(6, '0')}`;

/** Every tenth step gives up the front, the others add a block and change a small value. */
async function take(store: KeyValueStore, step: number): Promise<void> {
  if (step % 10 === 0) {
    await store.clear({ gte: key(BLOCKS), lt: key(blockName(step - KEPT)) });
    return;
  }
  await store.batch(
    [
      { type: 'put', key: key('A small value'), value: key(String(step)) },
      { type: 'put', key: key(blockName(step)), value: VALUE },
    ],
    true,
  );
}

/** The small value and the names of the blocks after so many steps. */
export function contentsAfter(steps: number): readonly string[] {
  const cleared = steps - (steps % 10);
  const first = cleared === 0 ? 1 : Math.max(1, cleared - KEPT);
  const blocks = Array.from({ length: steps - first + 1 }, (_, at) => first + at).filter(
    (step) => step % 10 !== 0,
  );
  const newest = steps % 10 === 0 ? steps - 1 : steps;
  return steps === 0 ? [] : [String(newest), ...blocks.map(blockName)];
}

async function main(path: string, firstStep: number): Promise<void> {
  const store = await openKeyValueStore(journalEngine(path));
  for (let step = firstStep; ; step++) {
    await take(store, step);
    writeSync(1, `${step}\n`);
    if (step % 10 === 0) await store.compact(ALL_KEYS);
  }
}

if (process.argv[1] === import.meta.filename) void main(process.argv[2] ?? '', Number(process.argv[3]));
