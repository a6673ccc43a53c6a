/** Tests the verification of a data directory whose reading process aborts, as a storage engine does on a damaged table file. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { DirectoryAuditor } from '#operations/auditor/offline/auditor.js';
import { directoryFor } from '../../../support/directory-for.js';
import { setVariable } from '../../../support/set-variable.js';

test.serial('a directory is called damaged if the process that reads it aborts', async (t) => {
  const path = directoryFor(t);
  writeFileSync(join(path, 'VERSION'), '1');
  // The child process changes its directory, so that a core dump is removed after the test.
  const abort = `process.chdir(${JSON.stringify(path)}); process.kill(process.pid, 'SIGABRT');`;
  setVariable(t, 'NODE_OPTIONS', `--import=data:text/javascript,${encodeURIComponent(abort)}`);
  const auditor = new DirectoryAuditor();
  t.teardown(() => auditor.close());
  const report = await auditor.audit({ path, genesis: null });
  t.like(report, { verdict: 'damaged', findings: [{ code: 'STORAGE_ENGINE_ENDED' }] });
  t.regex(JSON.stringify(report.findings), /the storage engine ended with SIGABRT/);
});
