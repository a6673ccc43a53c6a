/** Changes the environment for one test, and for the programs that it starts. */

import type { ExecutionContext } from 'ava';

/** Sets a variable until the test ends. Use it in serial tests only, because the tests of a process share the environment. */
export function setVariable(t: ExecutionContext, name: string, value: string): void {
  const before = process.env[name];
  process.env[name] = value;
  t.teardown(() => {
    if (before === undefined) Reflect.deleteProperty(process.env, name);
    else process.env[name] = before;
  });
}
