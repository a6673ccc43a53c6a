/** `taad completion`: prints the shell completion script. */

import { completionScript, shells } from '../shared/completion.js';
import { taad } from './help.js';
import { missingArgument, type Action } from './options.js';

export function completionCommand(args: readonly string[]): Action {
  const shell = shells.find((known) => known === args.join(' '));
  if (shell === undefined) throw missingArgument(`give taad completion ${shells.join('|')}`);
  const script = completionScript('taad', taad, shell);
  return () => {
    process.stdout.write(script);
    return Promise.resolve(0);
  };
}
