/** `taad request`: runs `taactl node request` under the node's account, and brings the request out of the node's private directory. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { REQUEST_SUFFIX, type MadeRequest } from '../operator/enrolment/make-request.js';
import { ACCOUNT, type Machine } from './machine.js';
import { giveToOperator } from './this-machine.js';

/** @returns the exit code of taactl if that has failed, and has said why */
export async function requestSite(
  machine: Machine,
  node: string,
  flags: readonly string[],
): Promise<MadeRequest | number> {
  const taactl = [process.execPath, join(findPackageRoot(), 'dist/cmd/taactl.js')];
  // It keeps the terminal, on which the PIN of a token may be typed.
  const { error, status, stdout } = spawnSync(
    'runuser',
    ['--user', ACCOUNT, '--', ...taactl, 'node', 'request', '--output', 'json', ...flags],
    { cwd: machine.paths.node, encoding: 'utf8', stdio: ['inherit', 'pipe', 'inherit'] },
  );
  if (error !== undefined) throw error;
  if (status !== 0) return status ?? 1;
  const made = JSON.parse(stdout) as MadeRequest;
  const request = node + REQUEST_SUFFIX;
  await writeFileAtomically(request, bytesOf(await machine.asNode('readText', made.request)), 0o644);
  giveToOperator(request);
  return { ...made, request };
}
