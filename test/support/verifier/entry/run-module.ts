/** Runs a program of the examples in the test's process, because loading the library takes longer than the program's work. */

import { mock } from 'node:test';
import { pathToFileURL } from 'node:url';

class Exit extends Error {}

let count = 0;

/** Takes over the console and the working directory, so the test must be serial. Only the main module is evaluated anew. */
export async function runModule(path: string, args: readonly string[], cwd: string) {
  const before = { argv: process.argv, cwd: process.cwd(), exitCode: process.exitCode };
  let stdout = '';
  let stderr = '';
  const mocks = [
    mock.method(console, 'log', (line: string) => (stdout += `${line}\n`)),
    mock.method(console, 'error', (line: string) => (stderr += `${line}\n`)),
    mock.method(process, 'exit', (code: number) => {
      process.exitCode = code;
      throw new Exit();
    }),
  ];
  process.argv = [process.execPath, path, ...args];
  process.exitCode = 0;
  process.chdir(cwd);
  try {
    await import(`${pathToFileURL(path).href}?run=${++count}`).catch((error: unknown) => {
      if (!(error instanceof Exit)) throw error;
    });
    return { code: process.exitCode, stdout, stderr };
  } finally {
    for (const one of mocks) one.mock.restore();
    process.argv = before.argv;
    process.exitCode = before.exitCode;
    process.chdir(before.cwd);
  }
}
