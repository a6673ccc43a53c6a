/** `--watch`: runs a command repeatedly. A terminal shows the newest output; a pipe gets each output that differs from the last. */

import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { Session, ProcessContext, WatchState } from './settings.js';
import { widthOf } from '../../shared/output/table.js';
import { exitCodes } from '#operations/cluster-client/errors.js';

const PAUSE_MS = 2_000;
const CLEAR_SCREEN = '\x1b[H\x1b[J';

/** Exit codes after which a retry would not help. */
const finalExitCodes: readonly number[] = [exitCodes.usage, exitCodes.denied];

interface Frame {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

type Run = (processContext: Omit<Session, 'exitCode'>) => Promise<number>;

/** @returns the exit code of the last run */
export async function watch(run: Run, processContext: ProcessContext, pauseMs = PAUSE_MS): Promise<number> {
  const signal = processContext.interrupted();
  // Every call to every node adds a listener.
  setMaxListeners(0, signal);
  const watching: WatchState = { signal };
  const { stdout, stderr } = processContext;
  let last: Frame | null = null;
  for (;;) {
    const frame = await captureFrame(run, { ...processContext, watching });
    // An interrupted run says nothing about the cluster.
    if (signal.aborted) return last?.code ?? exitCodes.ok;
    // Keep watching unreachable nodes, which may come back. A failure of the first run, such as an unknown name, is a mistake.
    const isOver = finalExitCodes.includes(frame.code) || (last === null && frame.code === exitCodes.failed);
    if (stdout.isTTY === true && !isOver) stdout.write(renderScreen(frame, stdout));
    else if (frame.out !== last?.out || frame.err !== last.err) {
      stdout.write(frame.out);
      stderr.write(frame.err);
    }
    if (isOver) return frame.code;
    last = frame;
    if (await delay(pauseMs, false, { signal }).catch(() => true)) return frame.code;
  }
}

async function captureFrame(run: Run, processContext: Omit<Session, 'exitCode'>): Promise<Frame> {
  let out = '';
  let err = '';
  // Read for each frame, because the window may have been resized.
  const { isTTY = false, columns = 0 } = processContext.stdout;
  const code = await run({
    ...processContext,
    stdout: { isTTY, columns, write: (text) => (out += text) },
    stderr: { isTTY, columns, write: (text) => (err += text) },
  });
  return { code, out, err };
}

/** The time in the heading shows that the watch is alive. Lines that do not fit are dropped, or the top would scroll away. */
function renderScreen({ out, err }: Frame, { rows = 0, columns = 0 }: ProcessContext['stdout']): string {
  const lines = `${err}${out}`.trimEnd().split('\n');
  let rowsLeft = rows === 0 || columns === 0 ? Infinity : rows - 4;
  const shown = lines.filter(
    (line) => (rowsLeft -= Math.max(1, Math.ceil(widthOf(line) / (columns || 1)))) >= 0,
  );
  const more = shown.length < lines.length ? [`… and ${lines.length - shown.length} more lines`] : [];
  const head = `${new Date().toISOString().slice(11, 19)} UTC; Ctrl-C ends`;
  return `${CLEAR_SCREEN}${[head, '', ...shown, ...more].join('\n')}\n`;
}
