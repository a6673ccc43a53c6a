/** Tests that the flags for the garbage collector take effect. V8 ignores flags silently, and their meaning changes between its versions. */

import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import {
  HeavyLoadWatch,
  LARGE_HEAP_FLAGS,
  SINGLE_THREAD_FLAGS,
  SMALL_HEAP_FLAGS,
} from '#node/runtime/process/gc-flags.js';

test('this version of Node knows every setting of the collector', (t) => {
  const flags = [...SINGLE_THREAD_FLAGS, ...LARGE_HEAP_FLAGS, ...SMALL_HEAP_FLAGS];
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', ''], { encoding: 'utf8' });
  t.is(status, 0, stderr);
});

test('with the usual flags the young generation does not grow, and with those for a heavy load it does again', (t) => {
  // A small young generation shows in the number of its collections. Its reported size differs fivefold from run to run.
  const script = `
    const { GCProfiler, setFlagsFromString } = require('node:v8');
    const counts = JSON.parse(process.argv[1]).map((flags) => {
      for (const flag of flags) setFlagsFromString(flag);
      const profiler = new GCProfiler();
      profiler.start();
      const surviving = [];
      for (let n = 0; n < 2e6; n++) surviving[n % 1e5] = { n };
      return profiler.stop().statistics.filter(({ gcType }) => gcType === 'Scavenge').length;
    });
    console.log(JSON.stringify(counts));`;
  // The first phase gives the young generation time to grow, if the flags let it.
  const phases = [SMALL_HEAP_FLAGS, SMALL_HEAP_FLAGS, LARGE_HEAP_FLAGS];
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', script, JSON.stringify(phases)], {
    encoding: 'utf8',
  });
  const [, usual, heavy] = JSON.parse(stdout) as [number, number, number];
  t.true(3 * heavy < usual, stdout + stderr);
});

/** @returns a function that lets seconds pass in which the ledger grows at this rate, and tells which flags were set */
function watch(t: ExecutionContext, start: number) {
  let counter = start;
  const flags: string[] = [];
  const watching = new HeavyLoadWatch(
    () => counter,
    (flag) => flags.push(flag),
  );
  t.teardown(() => watching.close());
  return (seconds: number, perSecond: number): readonly string[] => {
    for (let second = 0; second < seconds; second++) {
      counter += perSecond;
      watching.check();
    }
    return flags.splice(0);
  };
}

test('heaps may grow from the first second of a heavy load until it has ended, but not for audits', (t) => {
  const flagsAfter = watch(t, 50_000_000);
  t.deepEqual(flagsAfter(1, 500), [], '100 TSAs connect');
  t.deepEqual(flagsAfter(500, 60), [], 'and are audited every 5 s');
  t.deepEqual(flagsAfter(1, 5_000), LARGE_HEAP_FLAGS);
  t.deepEqual(flagsAfter(100, 5_000), []);
  t.deepEqual(flagsAfter(10, 60), []);
  t.deepEqual(flagsAfter(30, 60), SMALL_HEAP_FLAGS);
  t.deepEqual(flagsAfter(15, 150), LARGE_HEAP_FLAGS, '50 audits a second are a heavy load');
});

test('the flags for a heavy load spare a load of messages most full garbage collections', (t) => {
  const load = fileURLToPath(new URL('../../../../support/node/runtime/message-load.js', import.meta.url));
  const fullCollectionsWith = (flags: readonly string[]): number => {
    // Otherwise the count depends on how soon V8's other threads get a processor.
    const printed = execFileSync(process.execPath, ['--single-threaded-gc', load, ...flags], {
      encoding: 'utf8',
    });
    return (JSON.parse(printed) as { readonly full: number }).full;
  };
  const usual = fullCollectionsWith(SMALL_HEAP_FLAGS);
  const heavy = fullCollectionsWith(LARGE_HEAP_FLAGS);
  t.true(4 * heavy < usual, `${heavy} and ${usual} full collections`);
});
