/** Reads the permission bits of a file, and sets the umask for one test. */

import { statSync } from 'node:fs';
import type { ExecutionContext } from 'ava';

export const modeOf = (path: string): number => statSync(path).mode & 0o777;

/** Sets the umask until the end of the test. The umask belongs to the process, so the test must be serial. */
export function useUmask(t: ExecutionContext, umask: number): void {
  const before = process.umask(umask);
  t.teardown(() => void process.umask(before));
}
