/** `taad completion`. */

import { completionScript, shells } from '../shared/completion.js';
import { taad } from './help.js';
import { missingArgument, type Action } from './options.js';

/** The action resolves only when the script is written, because the process exits then. */
export function completionCommand(args: readonly string[]): Action {
  const shell = shells.find((known) => known === args.join(' '));
  if (shell === undefined) throw missingArgument(`give taad completion ${shells.join('|')}`);
  const script = completionScript('taad', taad, shell);
  return () => new Promise((resolve) => process.stdout.write(script, (error) => resolve(error ? 1 : 0)));
}
