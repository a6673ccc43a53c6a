/** `taactl completion`: prints the shell completion script. */

import { completionScript, shells } from '../../../shared/completion.js';
import { describeProgram } from '../../description.js';
import { command } from '../../cli/options.js';
import { aliases } from '../../aliases.js';
import { knownNames } from '../../cli/known-names.js';

export const completionCommand = command(
  'completion <shell>',
  {
    summary: 'Print a shell script that completes commands, flags and names',
    details:
      'The names of TSAs and nodes are those that earlier commands saw, such as "taactl client list". Completion never connects.',
    examples: ['taactl completion bash > ~/.local/share/bash-completion/completions/taactl'],
    offline: [],
  },
  (sub) => sub.positional('shell', { choices: shells, demandOption: true, describe: 'your shell' }),
  async ({ shell }, { stdout }) =>
    stdout.write(
      completionScript('taactl', await describeProgram(), shell, { ...aliases, ls: 'list' }, knownNames),
    ),
);
