/** Loaded into an agent with `--import`. For as long as the file TAA_TEST_HANG exists, no asynchronous write to an open file ends. */

import { existsSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

type Method = (this: FileHandle, ...args: unknown[]) => Promise<unknown>;

// Node exports no class FileHandle, so its methods can be reached only through an open file.
void open(process.execPath).then((handle) => {
  const methods = Object.getPrototypeOf(handle) as Record<'appendFile' | 'writeFile', Method>;
  for (const name of ['appendFile', 'writeFile'] as const) {
    const write = methods[name];
    methods[name] = async function (...args) {
      while (existsSync(process.env['TAA_TEST_HANG'] ?? '')) await sleep(50);
      return write.apply(this, args);
    };
  }
  return handle.close();
});
