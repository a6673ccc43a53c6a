/** Handles write errors on standard output. A command fails if its result is not written whole, but a daemon that cannot write its log keeps running. */

import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { Writable } from 'node:stream';

const STDOUT = 1;

/** What a checked command line asks for. @returns the exit code; null lets the process end by itself */
export type Action = (() => Promise<number | null>) & { readonly writesLog?: true };

/** Marks a node, an agent or a laboratory, whose standard output is a log instead of a result. */
export const logging = (action: Action): Action => Object.assign(action, { writesLog: true } as const);

/** @param program its name, for the message */
export function runAction(program: string, action: Action): Promise<number | null> {
  // The log collector may be gone, or its disk full. That must not end a service; later lines are still attempted.
  if (action.writesLog === true) process.stdout.on('error', () => undefined);
  else requireWholeOutput(program);
  return action();
}

/**
 * From now on, the process says so and exits with 1 if a part of its standard output is lost. The command itself goes on, because it may have
 * to finish a backup or to clean up.
 * @param program its name, for the message
 */
export function requireWholeOutput(program: string): void {
  // Node handles short writes to a terminal or a pipe, both of which are sockets.
  if (!(process.stdout instanceof Socket)) Object.defineProperty(process, 'stdout', { value: fileOutput() });
  // After `> log 2>&1` the message is lost too, and its error would end the command halfway.
  process.stderr.on('error', () => undefined);
  let isLost = false;
  const report = (error: NodeJS.ErrnoException | null): void => {
    // EPIPE means that the reader (such as `head`) has seen enough, so the command keeps its own exit code.
    if (error === null || error.code === 'EPIPE' || isLost) return;
    isLost = true;
    process.stderr.write(`${program}: the output could not be written: ${error.message}\n`);
  };
  process.stdout.on('error', report);
  process.on('exit', () => {
    // `process.exit` may come before the stream has emitted the error of the last write.
    report(process.stdout.errored);
    if (isLost) process.exitCode = 1;
  });
}

/** A disk that fills up takes a part of a write without an error. Node's own stream drops the rest; writing the rest brings the error. */
function fileOutput(): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        let written = 0;
        while (written < chunk.length) written += writeSync(STDOUT, chunk, written);
      } catch (error) {
        done(error as Error);
        return;
      }
      done();
    },
  });
}
