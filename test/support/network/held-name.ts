/** Provides a host name whose look-ups stay unanswered until the test lets them end. For serial tests only. */

import { promises as dns } from 'node:dns';
import { mock } from 'node:test';
import type { Cell } from './cells.js';

/** After `answer`, the name has the address 127.0.0.1. */
export function heldName(t: Cell): { readonly host: string; readonly answer: () => void } {
  const host = 'held.taa.test';
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => (answer = resolve));
  const lookup = dns.lookup;
  const held = async (name: string, options: object) => {
    if (name === host) await answered;
    return lookup(name === host ? '127.0.0.1' : name, options);
  };
  const replaced = mock.method(dns, 'lookup', held as typeof lookup);
  t.teardown(() => replaced.mock.restore());
  return { host, answer };
}
