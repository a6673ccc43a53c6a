/**
 * Finds the `taactl` command lines in a document, and checks that the program accepts them. A line in a shell block must be a complete
 * command, while a command that is mentioned in prose may omit arguments.
 */

import { loadCommands } from '../../../cmd/taactl/commands.js';
import { commandTree } from '../../../cmd/taactl/program.js';
import { normaliseCommandLine } from '../../../cmd/taactl/aliases.js';

export interface DocumentedCommand {
  readonly text: string;
  readonly args: readonly string[];
  /** Runs as it stands; otherwise a mention. */
  readonly isWhole: boolean;
}

/** In the order: whole commands, mentions. */
export function commandsIn(markdown: string): readonly DocumentedCommand[] {
  const blocks = [...markdown.matchAll(/^```sh[^\n]*\n([\s\S]*?)^```/gm)].map(([, block = '']) => block);
  const prose = markdown.replaceAll(/^```[\s\S]*?^```/gm, '');
  const whole = blocks.flatMap((block) => [
    ...block.replaceAll('\\\n', ' ').matchAll(/^(?:.*\$\(| *)(taactl .*)$/gm),
  ]);
  const mentioned = [...prose.matchAll(/`(taactl\s[^`]+)`/g)];
  const command =
    (isWhole: boolean) =>
    ([, text = '']: RegExpMatchArray): DocumentedCommand => ({
      text: text.replaceAll(/\s+/g, ' '),
      args: wordsOf(isWhole ? text : text.replaceAll(/[[\]]/g, '')).slice(1),
      isWhole,
    });
  return [...whole.map(command(true)), ...mentioned.map(command(false))];
}

/** Words as a shell takes them, up to the end of the command. */
export function wordsOf(line: string): readonly string[] {
  const words: string[] = [];
  for (const [word] of line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'|<>;&#)]+)+|[|<>;&#)]/g)) {
    if (/^[|<>;&#)]$/.test(word)) break;
    words.push(word.replaceAll(/["']/g, ''));
  }
  return words;
}

class Understood extends Error {}

/** Why the program would not take this command line, or null. Nothing is run. */
export async function refusalOf({ args, isWhole }: DocumentedCommand): Promise<string | null> {
  const complaint = await parse(args);
  if (complaint === null || isWhole) return complaint;
  const completed = completedBy(args, complaint);
  if (completed === null) return complaint;
  return completed === args ? null : refusalOf({ text: '', args: completed, isWhole });
}

async function parse(args: readonly string[]): Promise<string | null> {
  const line = normaliseCommandLine(args);
  const commands = await loadCommands(line.words[0]);
  const stream = { write: () => undefined };
  const session = {
    stdout: stream,
    stderr: stream,
    environment: {},
    exitCode: 0,
    interrupted: () => new AbortController().signal,
  };
  // After everything was validated, and before the command itself.
  const cli = commandTree('0.0.0-test', session, commands, line.words).middleware(() => {
    throw new Understood();
  }, false);
  try {
    void cli.parse([...line.args], {}, () => undefined);
    return null;
  } catch (error) {
    return error instanceof Understood ? null : (error as Error).message;
  }
}

const FILLER = 'x';

/** The command line with what a mention left out; itself if nothing else is wrong with it, null if something is. */
function completedBy(args: readonly string[], complaint: string): readonly string[] | null {
  const [, missing] = /Missing required arguments?: (.*)$/.exec(complaint) ?? [];
  if (missing !== undefined)
    return [...args, ...missing.split(', ').flatMap((name) => [`--${name}`, FILLER])];
  if (/Not enough non-option arguments|Not enough arguments following/.test(complaint))
    return [...args, FILLER];
  // Choices are looked at last: a filler that is none of them has hidden nothing.
  return complaint.includes(`cannot be "${FILLER}"`) || complaint.startsWith('give one of') ? args : null;
}
