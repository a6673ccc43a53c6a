/** `taactl completion`. */

import { completionScript, shells } from '../../../shared/completion.js';
import { describeProgram } from './description.js';
import { command } from '../../cli/options.js';
import { plurals } from '../../aliases.js';

export const completionCommand = command(
  'completion <shell>',
  'a script for your shell that completes commands and options: source <(taactl completion bash)',
  (sub) => sub.positional('shell', { choices: shells, demandOption: true, describe: 'your shell' }),
  async ({ shell }, { stdout }) =>
    stdout.write(completionScript('taactl', await describeProgram(), shell, { ...plurals, ls: 'list' })),
);
