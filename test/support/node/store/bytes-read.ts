/** Counts the bytes that a task reads, and the files and bytes in a directory. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const readSoFar = (): number => Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);

/** The bytes that read calls gave this process meanwhile, as Linux counts them. The tables that LevelDB maps into memory are not counted. */
export async function bytesReadBy(task: () => Promise<unknown>): Promise<number> {
  const before = readSoFar();
  await task();
  return readSoFar() - before;
}

export function usageOf(directory: string): { readonly files: number; readonly bytes: number } {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(directory, name)))
    .filter((entry) => entry.isFile());
  return { files: files.length, bytes: files.reduce((sum, { size }) => sum + size, 0) };
}
