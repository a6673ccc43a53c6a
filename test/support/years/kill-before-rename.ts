/** Loaded with `--import`. Kills the process just before it puts a file in place whose name ends with KILL_BEFORE. */

import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

const { rename } = files;
files.rename = (from, to) => {
  if (String(to).endsWith(process.env['KILL_BEFORE'] ?? '')) process.kill(process.pid, 'SIGKILL');
  return rename(from, to);
};
syncBuiltinESMExports();
