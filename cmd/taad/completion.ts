/** `taad completion`: commands and options are read from the text of `taad --help`, so that the two cannot differ. */

import {
  completionScript,
  shells,
  type CommandDescription,
  type OptionDescription,
} from '../shared/completion.js';
import { usageError } from './options.js';

const plain = { alias: null, describe: '', isRequired: false, choices: [], default: null };

const optionsIn = (text: string): readonly OptionDescription[] => [
  ...new Map(
    [...text.matchAll(/--([a-z-]+)( [A-Z])?/g)].map(([, name = '', value]) => [
      name,
      { ...plain, name, takesValue: value !== undefined },
    ]),
  ).values(),
];

/** @param usage lines of the form `taad [COMMAND] OPTIONS  description`; indented lines add options */
function parseUsage(usage: string): CommandDescription {
  const forms = usage.split(/^taad /m).map((text) => ({ text, word: /^[a-z][a-z-]*/.exec(text)?.[0] ?? '' }));
  const commandOf = (word: string): CommandDescription => {
    const text = forms.flatMap((form) => (form.word === word ? [form.text] : [])).join('');
    const choices = /^\S+ (\w+(?:\|\w+)+)/.exec(text)?.[1]?.split('|') ?? [];
    return {
      words: word === '' ? [] : [word],
      synopsis: '',
      describe: / {2,}(.*)/.exec(text)?.[1] ?? '',
      positionals: choices.length === 0 ? [] : [{ ...plain, name: '', takesValue: true, choices }],
      options: optionsIn(text),
      commands: [],
    };
  };
  const words = new Set(forms.map(({ word }) => word).filter((word) => word !== ''));
  return { ...commandOf(''), commands: [...words].map(commandOf) };
}

/**
 * Resolves only when the script is written, because the process exits then.
 * @returns the exit code
 */
export function printCompletion(args: readonly string[], usage: string): Promise<number> {
  const shell = shells.find((known) => known === args.join(' '));
  if (shell === undefined) throw usageError(`give taad completion ${shells.join('|')}`);
  const script = completionScript('taad', parseUsage(usage), shell);
  return new Promise((resolve) => process.stdout.write(script, (error) => resolve(error ? 1 : 0)));
}
