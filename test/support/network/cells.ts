/**
 * Runs the cases (cells) of a test matrix of network clients and faults. The cases mostly wait, so several run at once, and each test
 * awaits its own case.
 */

import test from 'ava';
import { needs } from '../needs.js';

export interface Cell {
  /** Runs after the cell, in reverse order. */
  teardown(task: () => unknown): void;
}

/** With many more, the handshakes of some cells would use up the short timeouts of the others. */
const AT_ONCE = 6;

/** The cells need a second loopback address, and /proc. */
const linuxTest = process.platform === 'linux' ? test.serial : needs('Linux', test.skip);

export function testCells(
  cells: readonly (readonly [title: string, run: (cell: Cell) => Promise<void>])[],
): void {
  const running: Promise<unknown>[] = [];
  const outcomeOf = async (run: (cell: Cell) => Promise<void>): Promise<unknown> => {
    const tasks: (() => unknown)[] = [];
    const failure = await run({ teardown: (task) => void tasks.unshift(task) }).catch(
      (error: unknown) => error,
    );
    for (const task of tasks) await task();
    return failure;
  };
  for (const [index, [title]] of cells.entries())
    linuxTest(title, async (t) => {
      for (let next = index; next < index + AT_ONCE; next++) {
        const run = cells[next]?.[1];
        if (run !== undefined) running[next] ??= outcomeOf(run);
      }
      t.is(await running[index], undefined);
    });
}
