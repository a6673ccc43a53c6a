/**
 * Finds the commands that the programs' own texts name, and asks the programs' parsers about them. These texts do not quote their commands,
 * so a command ends at the first word that is neither a part of its name, nor a flag with its value, nor shaped like an argument.
 */

import ts from 'typescript';
import type { CommandDescription, ProgramDescription } from '../../../cmd/shared/help/description.js';
import { actionOf as agentAction } from '../../../cmd/taa-agent/commands.js';
import { agent } from '../../../cmd/taa-agent/help.js';
import { aliases } from '../../../cmd/taactl/aliases.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { actionOf as taadAction } from '../../../cmd/taad/commands.js';
import { taad } from '../../../cmd/taad/help.js';
import { refusalOf } from './documented-commands.js';

/** Stands for a value that the program inserts. */
const INSERTED = '$X';
let taactl: Promise<ProgramDescription> | undefined;

/** Not the account, the unit or the directory of that name. */
const PROGRAM =
  /(?<![\w./-]|(?:-[ugo]|systemctl \S+|--user) )(?:\S*\/cmd\/)?(taactl|taad|taa-agent)(?:\.js)?(?= +[a-z-])/g;
/** A quotation or a word, after a space. Anything else, such as punctuation or Japanese, ends the command. */
const WORD = /^ +('[^'\n]*'|"[^"\n]*"|<\w[\w .-]*>|(?:[\w${}@=/*+%~…-]|[.:,](?=[\w$/]))+)/;
/** A value that is inserted, by the program or by a shell. */
const VARIABLE = /^"?\$/;
/** A placeholder, a number, a quotation, or a name such as tsa-1 or ca/ca.crt. */
const ARGUMENT = /^(?:["'$<…]|[A-Z][A-Z_]+\b|.*[\d./])/;
/** What follows "taactl", or the name of a group of commands, in sentences that speak of them. */
const PROSE = /^(?:and|or|then|of|by|for|to|is|has|keeps|prints|stores)$/;
/** The two services are also the subjects of many sentences, so only these beginnings promise a command. */
const CUE = /(?:\b(?:[Rr]un|[Ss]ee|[Gg]ive|with|sudo) |[(`"（「])$/;

export interface NamedCommand {
  readonly program: ProgramDescription;
  readonly command: CommandDescription;
  readonly args: readonly string[];
  /** It gives a value, so its reader will type it as it stands. Otherwise it only names a command, or a flag. */
  readonly isWhole: boolean;
}

/** The texts in a file of source code, with sums of texts joined. */
export function textsOfSource(source: string): readonly string[] {
  const texts: string[] = [];
  const textOf = (node: ts.Node): string | null => {
    if (ts.isStringLiteralLike(node)) return node.text;
    if (ts.isTemplateExpression(node)) {
      for (const { expression } of node.templateSpans) visit(expression);
      return [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join(INSERTED);
    }
    if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken)
      return [node.left, node.right].map((part) => textOf(part) ?? INSERTED).join('');
    ts.forEachChild(node, visit);
    return null;
  };
  const visit = (node: ts.Node): void => {
    const text = textOf(node);
    if (text !== null) texts.push(text);
  };
  visit(ts.createSourceFile('source.ts', source, ts.ScriptTarget.Latest));
  return texts;
}

/** A script, a unit or a YAML file, with its continued lines and wrapped comments joined. */
export const textOfFile = (contents: string): string =>
  contents.replaceAll(/ *\\\n\s*|(?<=#.*)\n *# (?=\S)/g, ' ');

function wordsOf(text: string): readonly string[] {
  const [found, word] = WORD.exec(text) ?? [];
  if (found === undefined || word === undefined) return [];
  // What is inserted right after a word of the command's name continues the command, or the sentence.
  const parts = /^([a-z][a-z-]*[a-z])(\$X)$/.exec(word)?.slice(1) ?? [word];
  return [...parts, ...wordsOf(text.slice(found.length))];
}

export async function commandsInText(text: string): Promise<readonly NamedCommand[]> {
  const programs = [await (taactl ??= describeProgram()), taad, agent];
  return [...text.matchAll(PROGRAM)].flatMap(({ 0: found, 1: name, index }) => {
    const program = programs.find((each) => each.name === name) as ProgramDescription;
    const words = wordsOf(text.slice(index + found.length));
    const named = commandAt(program, words);
    const [first = ''] = words;
    const isKnown = named.command !== program || first.startsWith('--');
    const isPromised = name === 'taactl' || CUE.test(text.slice(0, index));
    return isKnown || (isPromised && !PROSE.test(first)) ? [named] : [];
  });
}

function commandAt(program: ProgramDescription, words: readonly string[]): NamedCommand {
  let command: CommandDescription = program;
  for (const word of words) {
    const name = command === program ? (aliases[word] ?? word) : word;
    const inner = command.commands.find((each) => each.words.at(-1) === name);
    if (inner === undefined) break;
    command = inner;
  }
  const args = words.slice(0, command.words.length);
  const rest = words.slice(args.length);
  const [next = ''] = rest;
  if ((command.commands.length > 0 && command.synopsis !== '[command]') || command === program) {
    // A misspelt command is handed to the parser.
    if (/^[a-z]/.test(next) && !PROSE.test(next))
      return { program, command, args: [...args, next], isWhole: false };
    if (!next.startsWith('--')) return { program, command, args, isWhole: false };
  }
  return { program, command, ...withArguments(program, command, args, rest) };
}

function withArguments(
  program: ProgramDescription,
  { options, positionals }: CommandDescription,
  name: readonly string[],
  words: readonly string[],
): Pick<NamedCommand, 'args' | 'isWhole'> {
  const args = [...name];
  let given = 0;
  let hasValue = false;
  let hasMoreFlags = false;
  for (const [at, word] of words.entries()) {
    const flag = [...options, ...program.options].find(
      ({ name, value }) => value !== null && words[at - 1] === `--${name}`,
    );
    if (word.startsWith('--')) args.push(word);
    else if (PROSE.test(word)) break;
    else if (flag === undefined && VARIABLE.test(word) && given >= positionals.length) hasMoreFlags = true;
    else if (
      flag !== undefined ||
      ARGUMENT.test(word) ||
      (given < positionals.length && words[at + 1]?.startsWith('--'))
    ) {
      const { choices = ['1'] } = flag ?? positionals[given++] ?? {};
      args.push(word.includes('$') || /^[A-Z_]+$/.test(word) ? (choices[0] ?? '') : word);
      hasValue = true;
    } else break;
  }
  // The inserted flags may be the required ones.
  return { args, isWhole: hasValue && !hasMoreFlags };
}

/** Why the program would refuse the command, or null. Nothing is run. */
export async function refusalOfNamed({
  program,
  command,
  args,
  isWhole,
}: NamedCommand): Promise<string | null> {
  if (program.name === 'taactl') return refusalOf({ text: '', args, isWhole });
  const options = [...command.options, ...program.options];
  const lacksValue = options.some(({ name, value }) => value !== null && args.at(-1) === `--${name}`);
  const omitted = [
    ...(lacksValue ? ['1'] : []),
    ...command.positionals.map(({ choices }) => choices?.[0] ?? '1'),
    ...command.options.flatMap(({ name, isRequired }) =>
      isRequired === true && !args.includes(`--${name}`) ? [`--${name}`, '1'] : [],
    ),
  ];
  // Two commands of taad parse only as they start, so the flags are also looked up in the help.
  const unknown = args.find(
    (word) => word.startsWith('--') && !options.some(({ name }) => word === `--${name}`),
  );
  try {
    await (program === taad ? taadAction : agentAction)(isWhole ? args : [...args, ...omitted]);
    return unknown === undefined ? null : `there is no flag ${unknown}`;
  } catch (error) {
    return (error as Error).message;
  }
}
