/** `taactl archive …`: the log as plain files that need no software of ours, and the evidence records that keep them valid. */

import { group } from '../../cli/options.js';
import { exportCommand } from './export.js';
import { renewCommand } from './renew.js';
import { verifyCommand } from './verify.js';

export const archiveCommands = group(
  'archive',
  'Export the log for long-term storage, and renew its time-stamps',
  [exportCommand, verifyCommand, renewCommand],
);
