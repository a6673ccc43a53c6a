/** Runs the documentation's commands as written, in bash, with the `taactl` and `taad` of this build. */

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scriptArguments, visibleText } from '../terminal.js';

const root = join(import.meta.dirname, '../../../..');

/** What a block needs: the programs alone, an installation's rights, or OpenSSL and the certificate of test/fixtures. */
export const marks = ['run', 'run-as-root', 'run-with-openssl'] as const;

/** The blocks marked `sh run`, or as `mark` says, in order. */
export function runnableBlocks(document: string, mark: (typeof marks)[number] = 'run'): readonly string[] {
  const text = readFileSync(join(root, 'docs', document), 'utf8');
  return [...text.matchAll(/```sh (\S+)\n([\s\S]*?)```/g)]
    .filter(([, marked]) => marked === mark)
    .map(([, , block = '']) => block);
}

export interface ScriptResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

type Environment = Readonly<Record<string, string>>;

function spawnWithPrograms(
  command: string,
  args: readonly string[],
  directory: string,
  environment: Environment,
): ScriptResult {
  const bin = join(directory, '.bin');
  mkdirSync(bin, { recursive: true });
  for (const program of ['taactl', 'taad']) {
    const path = join(bin, program);
    writeFileSync(
      path,
      `#!/bin/sh\nexec "${process.execPath}" "${join(root, 'dist', 'cmd', program)}.js" "$@"\n`,
    );
    chmodSync(path, 0o755);
  }
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd: directory,
    encoding: 'utf8',
    env: { ...process.env, HOME: directory, PATH: `${bin}:${process.env['PATH'] ?? ''}`, ...environment },
  });
  return { code: status, out: stdout, err: stderr };
}

/** With a socket as its input, bash takes itself for a remote shell and would read the machine's startup file. */
const BASH_FLAGS = ['--norc', '-euo', 'pipefail', '-c'];

export const runInShell = (script: string, directory: string, environment: Environment = {}): ScriptResult =>
  spawnWithPrograms('bash', [...BASH_FLAGS, script], directory, environment);

/** Like `runInShell`, but `out` is what a terminal shows, as the samples of the guides are. It includes standard error. */
export function runInTerminal(
  script: string,
  directory: string,
  environment: Environment = {},
): ScriptResult {
  const args = scriptArguments(`bash ${BASH_FLAGS.join(' ')} "$GUIDE_SCRIPT"`);
  const result = spawnWithPrograms('script', args, directory, { ...environment, GUIDE_SCRIPT: script });
  return { ...result, out: visibleText(result.out) };
}
