import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { HasTeardown } from './teardown.js';

/** Imitates a file system that this machine lacks: while `work` runs, which must be synchronous, a function of node:fs is another one. */
export function withReplacedFs<T>(name: keyof typeof fs, replacement: unknown, work: () => T): T {
  const real = fs[name];
  const use = (chosen: unknown): void => {
    Object.assign(fs, { [name]: chosen });
    syncBuiltinESMExports();
  };
  use(replacement);
  try {
    return work();
  } finally {
    use(real);
  }
}

/**
 * Like `withReplacedFs`, for work that is asynchronous.
 * @param module `fs` or `fs.promises`
 * @returns a function that puts the real one back before the test ends
 */
export function replaceFs<Module extends object>(
  t: HasTeardown,
  module: Module,
  name: keyof Module,
  replacement: unknown,
): () => void {
  const real = module[name];
  const use = (chosen: unknown): void => {
    Object.assign(module, { [name]: chosen });
    syncBuiltinESMExports();
  };
  const restore = (): void => use(real);
  use(replacement);
  t.teardown(restore);
  return restore;
}

/** An error as Node reports a failed system call. @param code such as ENOSPC */
export const systemError = (code: string): Error =>
  Object.assign(new Error(`${code}: the test has made this call fail`), { code, syscall: 'write' });
