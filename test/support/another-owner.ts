import { chownSync } from 'node:fs';
import type { HasTeardown } from './teardown.js';

const ANOTHER_USER = 54_321;

/** Makes a file belong to neither this process nor root. Only root can give a file away, so any other user pretends to be another. */
export function giveToAnotherUser(t: HasTeardown, path: string): void {
  const { getuid } = process;
  if (getuid?.() === 0) return chownSync(path, ANOTHER_USER, ANOTHER_USER);
  Object.assign(process, { getuid: () => ANOTHER_USER });
  t.teardown(() => void Object.assign(process, { getuid }));
}
