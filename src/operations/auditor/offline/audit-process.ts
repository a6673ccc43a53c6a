/** The child process in which ./auditor.ts verifies directories. */

import { rmSync } from 'node:fs';
import { messageOf } from '#base/thrown.js';
import { auditDirectory } from './audit.js';
import type { AuditorResponse, AuditorRequest, AuditorProgress } from './auditor.js';
import { throttleProgress } from '../progress.js';

let lastScratch: string | null = null;

process.on('message', ({ options, scratch }: AuditorRequest) => {
  lastScratch = scratch;
  // A storage engine makes copies of its own, in the temporary directory.
  process.env['TMPDIR'] = scratch;
  const progress = throttleProgress((now) => answer({ progress: now }));
  auditDirectory(options, progress).then(
    (report) => answer({ report }),
    (error: unknown) => answer({ failure: messageOf(error) }),
  );
});
// The parent process was killed: nobody waits for the answer, and nobody else would remove the copy, which may hold personal data.
process.on('disconnect', () => {
  if (lastScratch !== null) rmSync(lastScratch, { recursive: true, force: true, maxRetries: 5 });
  process.exit(0);
});

function answer(message: AuditorResponse | AuditorProgress): void {
  process.send?.(message);
}
