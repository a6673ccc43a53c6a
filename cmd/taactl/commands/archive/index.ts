/** `taactl archive …`: exports the log as plain files that can be read without this software, and renews and verifies their evidence records. */

import { group } from '../../cli/options.js';
import { exportCommand } from './export.js';
import { renewCommand } from './renew.js';
import { verifyCommand } from './verify.js';

export const archiveCommands = group(
  'archive',
  'Export the log for long-term storage, and renew its time-stamps',
  [exportCommand, verifyCommand, renewCommand],
);
