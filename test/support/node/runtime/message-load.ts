/**
 * A process that allocates memory as a node does, with messages outside the heap and small objects within, and prints its garbage
 * collections. Its arguments are V8 flags.
 */

import { constants, PerformanceObserver } from 'node:perf_hooks';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';

const MESSAGES = 20_000;
const IN_FLIGHT = 30;

for (const flag of process.argv.slice(2)) setFlagsFromString(flag);
const state = Array.from({ length: 300_000 }, (_, i) => ({ i, name: `x${i}`, list: [i] }));
const collections = { full: 0, young: 0 };
new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const { kind } = (entry as unknown as { readonly detail: { readonly kind: number } }).detail;
    if (kind === constants.NODE_PERFORMANCE_GC_MAJOR) collections.full += 1;
    if (kind === constants.NODE_PERFORMANCE_GC_MINOR) collections.young += 1;
  }
}).observe({ entryTypes: ['gc'] });
const flying: Buffer[] = [];
for (let i = 0; i < MESSAGES; i++) {
  const message = Buffer.allocUnsafeSlow(65_536 + (i % 7) * 1000);
  const fields = Array.from({ length: 200 }, (_, at) => ({ at, bytes: message.subarray(at, at + 10) }));
  flying.push(message);
  if (flying.length > IN_FLIGHT) flying.shift();
  if (fields.length > 0 && i % 4 === 0) await nextTurn();
}
await sleep(50);
process.stdout.write(JSON.stringify({ ...collections, kept: state.length }));
