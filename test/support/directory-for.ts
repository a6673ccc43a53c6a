import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HasTeardown } from './teardown.js';

/** A new directory, which is removed after the test. */
export function directoryFor(t: HasTeardown, beginning = 'taa-', parent = tmpdir()): string {
  const path = mkdtempSync(join(parent, beginning));
  t.teardown(() => rmSync(path, { recursive: true, force: true, maxRetries: 5 }));
  return path;
}

/** Like `directoryFor`, for a path in a file that separates its values by spaces, such as chrony.conf. */
export const directoryWithoutSpaces = (t: HasTeardown): string =>
  directoryFor(t, 'taa-', /\s/.test(tmpdir()) ? '/tmp' : tmpdir());
