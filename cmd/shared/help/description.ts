/** Describes a program's commands as data, from which the help, the manual pages, the reference and the shell completion are all derived. */

/** What a command says about itself. */
export interface CommandHelp {
  /** One line that begins with a verb, without a full stop. */
  readonly summary: string;
  /** Whole sentences that only the command's own help shows. */
  readonly details?: string;
  /** Whole command lines, each of which a test parses. A comment line may precede the command. */
  readonly examples: readonly string[];
  /** Marks a command that never connects, and lists the connection flags that it reads nevertheless. */
  readonly offline?: readonly string[];
  /** Marks a command that connects, and also needs the shared flag `--genesis`, above all to verify evidence. */
  readonly readsGenesis?: true;
}

export interface OptionDescription {
  /** Without dashes. */
  readonly name: string;
  readonly describe: string;
  /** The placeholder of its value, such as `FILE`; null for a switch. */
  readonly value: string | null;
  readonly alias?: string | undefined;
  readonly isRequired?: boolean;
  /** Absent if any value is allowed. */
  readonly choices?: readonly string[] | undefined;
  readonly default?: string | undefined;
  /** Set on the options of a program that all its commands accept. */
  readonly heading?: 'Connection flags' | 'General flags';
}

export interface CommandDescription extends CommandHelp {
  /** The words after the program's name; empty for the program itself. */
  readonly words: readonly string[];
  /** What follows the words, e.g. `<device> [certificates..]`. */
  readonly synopsis: string;
  /** The task under which the program's help lists the command. */
  readonly heading?: string | undefined;
  readonly positionals: readonly OptionDescription[];
  /** The command's own options. */
  readonly options: readonly OptionDescription[];
  readonly commands: readonly CommandDescription[];
}

export interface ProgramDescription extends CommandDescription {
  readonly name: string;
  /** The line that stands for the shared flags in the help of a command. Without it, each command's help lists them. */
  readonly sharedFlagsLine?: string;
  /** The meaning of each exit code. */
  readonly exitCodes: Readonly<Record<number, string>>;
}

export const helpAndVersion: readonly OptionDescription[] = [
  { name: 'help', alias: 'h', value: null, describe: 'show the help of a command', heading: 'General flags' },
  { name: 'version', value: null, describe: 'show the version', heading: 'General flags' },
];

/** Describes a command without subcommands. */
export const simpleCommand = (
  word: string,
  given: CommandHelp & Partial<CommandDescription>,
): CommandDescription => ({
  words: [word],
  synopsis: '',
  positionals: [],
  options: [],
  commands: [],
  ...given,
});

/** The command and all its descendants, parents first. */
export const everyCommand = (command: CommandDescription): readonly CommandDescription[] => [
  command,
  ...command.commands.flatMap(everyCommand),
];

/** The last command that the words name, or the program if they name none. */
export const commandNamed = (program: CommandDescription, words: readonly string[]): CommandDescription =>
  everyCommand(program).findLast((known) => known.words.every((word, i) => word === words[i])) ?? program;

/** Adds a command line that works to a usage error: one that has the flag which the error names, if there is such an example. */
export function withExample(message: string, command: CommandDescription): string {
  const lines = examplesOf(command).map((example) => example.split('\n').at(-1) ?? '');
  const [flag = ''] = /--[a-z-]+/.exec(message) ?? [];
  return `${message}; for example: ${lines.find((line) => line.includes(flag)) ?? lines[0]}`;
}

/** A group without examples of its own shows the first example of each of its commands. */
export const examplesOf = (command: CommandDescription): readonly string[] =>
  command.examples.length > 0
    ? command.examples
    : command.commands.flatMap((inner) => examplesOf(inner).slice(0, 1));

/** The command's own options, followed by the shared flags that a reader would not expect it to read. */
export const flagsOf = (
  program: CommandDescription,
  command: CommandDescription,
): readonly OptionDescription[] => [
  ...command.options.filter(({ heading }) => heading === undefined),
  ...program.options.filter(
    ({ name }) =>
      command.offline?.includes(name) === true || (name === 'genesis' && command.readsGenesis === true),
  ),
];

/** For example `taactl client stop <device>`. */
export const usageOf = ({ name }: ProgramDescription, { words, synopsis }: CommandDescription): string =>
  [name, ...words, synopsis].join(' ').trim();

/** For example `-o` and `--output`, or `--from` and `--since`. */
export function spellings({ name, alias }: OptionDescription): readonly string[] {
  return alias === undefined ? [`--${name}`] : [`-${alias}`, `--${name}`];
}

/** For example `-o, --output VALUE`. */
export const spellingOf = (option: OptionDescription): string =>
  `${spellings(option).join(', ')}${option.value === null ? '' : ` ${option.value}`}`;

/** The description of an option, with what is required, allowed and assumed. */
export function explanationOf({
  describe,
  isRequired,
  choices,
  default: byDefault,
}: OptionDescription): string {
  const remarks = [
    ...(isRequired === true ? ['required'] : []),
    ...(choices === undefined ? [] : [`one of: ${choices.join(', ')}`]),
    ...(byDefault === undefined ? [] : [`default: ${byDefault}`]),
  ];
  return remarks.length === 0 ? describe : `${describe} (${remarks.join('; ')})`;
}
