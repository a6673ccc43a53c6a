/**
 * Provides a node whose background jobs poll and retry within a second or two, where a production node waits for up to a minute. Tests of what those
 * jobs do would otherwise spend most of their time waiting. Consensus, clocks and audits keep their real timing.
 */

import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shortTimers } from './builds/alterations.js';
import { alteredBuild } from './builds/altered-build.js';

/** For `process` of a cluster. The tests of one run share the build. */
export function withShortTimers(): { readonly program: string } {
  const directory = join(tmpdir(), `taa-short-timers-${statSync('dist/.bundled').mtimeMs}`);
  if (!existsSync(directory)) buildInto(directory);
  return { program: join(directory, 'dist', 'cmd', 'taad.js') };
}

function buildInto(directory: string): void {
  const build = alteredBuild(shortTimers);
  // Each daily report reads all listed files and dependencies, which takes more than a second for the 9,000 of a checkout.
  const file = join(build.directory, 'package.json');
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as object;
  writeFileSync(file, JSON.stringify({ ...manifest, files: ['dist/cmd/taad-joined'], dependencies: {} }));
  try {
    renameSync(build.directory, directory);
  } catch (error) {
    build.remove();
    // Another test may have been faster.
    if (!existsSync(directory)) throw error;
  }
}
