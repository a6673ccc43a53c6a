/** The child process in which ./auditor.ts verifies directories. */

import { auditDirectory } from './audit.js';
import type { AuditorResponse, AuditorRequest, AuditorProgress } from './auditor.js';
import { throttleProgress } from '../progress.js';

process.on('message', ({ options, scratch }: AuditorRequest) => {
  // A storage engine makes copies of its own, in the temporary directory.
  process.env['TMPDIR'] = scratch;
  const progress = throttleProgress((now) => answer({ progress: now }));
  auditDirectory(options, progress).then(
    (report) => answer({ report }),
    (error: unknown) => answer({ failure: error instanceof Error ? error.message : String(error) }),
  );
});
// The parent process has ended: nobody waits for the answer.
process.on('disconnect', () => process.exit(0));

function answer(message: AuditorResponse | AuditorProgress): void {
  process.send?.(message);
}
