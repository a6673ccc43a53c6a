import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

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
