/** Lays out what `--help` prints, for the width of the reader's terminal. */

import { widthOf } from '../output/text-width.js';
import {
  commandNamed,
  examplesOf,
  explanationOf,
  flagsOf,
  spellingOf,
  usageOf,
  type CommandDescription,
  type OptionDescription,
  type ProgramDescription,
} from './description.js';

/** Longer lines are hard to read, even where a terminal has room for them. */
const MAX_COLUMNS = 100;

function wrap(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last === undefined || widthOf(`${last} ${word}`) > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}

type Row = readonly [term: string, text: string];

/** @param aligned the rows whose longest term decides where the second column begins */
function twoColumns(rows: readonly Row[], width: number, aligned = rows): readonly string[] {
  const indent = Math.max(...aligned.map(([term]) => term.length)) + 2;
  return rows.flatMap(([term, text]) =>
    wrap(text, width - 2 - indent).map((line, i) => `${(i === 0 ? term : '').padEnd(indent)}${line}`),
  );
}

const section = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [[title.toUpperCase(), ...lines.map((line) => `  ${line}`)].join('\n')];

const flagSection = (
  title: string,
  options: readonly OptionDescription[],
  width: number,
): readonly string[] =>
  section(
    title,
    twoColumns(
      options.map((option) => [spellingOf(option), explanationOf(option)]),
      width,
    ),
  );

function commandSections({ commands }: CommandDescription, width: number): readonly string[] {
  const rowOf = ({ words, summary }: CommandDescription): Row => [words.at(-1) ?? '', summary];
  return [...new Set(commands.map(({ heading }) => heading))].flatMap((title) =>
    section(
      title ?? 'Commands',
      twoColumns(commands.filter(({ heading }) => heading === title).map(rowOf), width, commands.map(rowOf)),
    ),
  );
}

function sharedFlagSections(
  program: ProgramDescription,
  command: CommandDescription,
  width: number,
): readonly string[] {
  if (command !== program && program.sharedFlagsLine !== undefined)
    return [wrap(program.sharedFlagsLine, width).join('\n')];
  const own = flagsOf(program, command);
  const shared = program.options.filter(({ name }) => !own.some((one) => one.name === name));
  return ['Connection flags', 'General flags'].flatMap((title) =>
    flagSection(
      title,
      shared.filter(({ heading }) => heading === title),
      width,
    ),
  );
}

/** @param words the help is that of the last command that they name, or of the program if they name none */
export function helpText(program: ProgramDescription, words: readonly string[], columns = 0): string {
  const width = Math.min(columns || MAX_COLUMNS, MAX_COLUMNS);
  const command = commandNamed(program, words);
  const isGroup = command.commands.length > 0;
  const paragraphs = [`${command.summary}.`, ...(command.details === undefined ? [] : [command.details])];
  const parts = [
    ...paragraphs.map((text) => wrap(text, width).join('\n')),
    ...section('Usage', [`${usageOf(program, command)} [flags]`]),
    ...commandSections(command, width),
    ...section(
      'Arguments',
      twoColumns(
        command.positionals.map((argument) => [argument.name, explanationOf(argument)]),
        width,
      ),
    ),
    ...flagSection('Flags', flagsOf(program, command), width),
    ...section(
      'Examples',
      examplesOf(command).flatMap((example) => example.split('\n')),
    ),
    ...sharedFlagSections(program, command, width),
    ...section('Exit codes', command === program ? twoColumns(Object.entries(program.exitCodes), width) : []),
    ...(isGroup
      ? [
          wrap(
            `Run "${[program.name, ...command.words].join(' ')} <command> --help" for the flags and examples of a command.`,
            width,
          ).join('\n'),
        ]
      : []),
  ];
  return `${parts.join('\n\n')}\n`;
}
