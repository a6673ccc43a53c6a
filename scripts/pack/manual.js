// Manual pages in man(7), from what the programs themselves say of their commands and options.
import {
  everyCommand,
  explanationOf,
  flagsOf,
  spellingOf,
  usageOf,
} from '../../dist/cmd/shared/help/description.js';

/** Escapes text for roff: no accidental escapes or requests, and dashes that survive copying. */
const plain = (text) =>
  text
    .trim()
    .replaceAll(/\s+/g, ' ')
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll("'", '\\(aq')
    .replaceAll('"', '\\(dq')
    .replaceAll('…', '...')
    .replaceAll(
      /[^ -~]/gu,
      (sign) => `\\[u${sign.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}]`,
    )
    .replace(/^\./, '\\&.');
const bold = (text) => `\\fB${plain(text)}\\fR`;
const italic = (text) => `\\fI${plain(text)}\\fR`;
const item = (term, text) => ['.TP', term, plain(text) || '\\&'];
const sentence = (text) => plain(`${text.charAt(0).toUpperCase()}${text.slice(1)}`.replace(/\.?$/, '.'));

/** @param sections title → lines; those without lines are left out */
function page({ name, section, summary }, { version, date }, sections) {
  const day = date.toISOString().slice(0, 10);
  const lines = [
    `.TH ${plain(name.toUpperCase())} ${section} ${day} "taa ${version}" "Time Assessment Authority"`,
    // A hyphen at the end of a line would be read as a part of an option.
    '.nh',
    '.ad l',
    ...Object.entries({ NAME: [`${plain(name)} \\- ${plain(summary)}`], ...sections })
      .filter(([, body]) => body.length > 0)
      .flatMap(([title, body]) => [`.SH ${title}`, ...body]),
  ];
  return { name, section, text: `${lines.join('\n')}\n` };
}

const seeAlso = (...pages) => [
  `${pages.map(([name, section]) => `${bold(name)}(${section})`).join(', ')}`,
  '.PP',
  `The guides, in English and Japanese, are in ${italic('/usr/lib/taad/docs')}.`,
];

const optionItem = (option) => item(bold(spellingOf(option)), explanationOf(option));
const exampleLines = ({ examples }) => [
  '.nf',
  ...examples.flatMap((example) => example.split('\n')).map(plain),
  '.fi',
];

/** The commands in `group` that can be run, which are those with examples of their own. */
const runnable = (group) =>
  everyCommand(group).filter(({ words, examples }) => words.length > 0 && examples.length > 0);

const commandLines = (program, group) =>
  runnable(group).flatMap((command) => [
    `.SS ${plain(usageOf(program, command))}`,
    sentence(command.summary),
    ...(command.details === undefined ? [] : [plain(command.details)]),
    ...command.positionals.flatMap((argument) => item(italic(argument.name), explanationOf(argument))),
    ...flagsOf(program, command).flatMap(optionItem),
    '.PP',
    'Examples:',
    ...exampleLines(command),
  ]);

const programSections = (program, commands = commandLines(program, program)) => ({
  SYNOPSIS: [`${plain(usageOf(program, program))} [flags]`],
  DESCRIPTION: [plain(program.details)],
  COMMANDS: commands,
  OPTIONS: program.options.flatMap(optionItem),
  EXAMPLES: exampleLines(program),
  'EXIT STATUS': Object.entries(program.exitCodes).flatMap(([code, meaning]) => item(bold(code), meaning)),
});

export function agentPage(program, release) {
  return page(
    {
      name: 'taa-agent',
      section: 8,
      summary: program.summary,
    },
    release,
    {
      ...programSections(program),
      SIGNALS: [
        ...item(bold('SIGTERM'), 'close every output, and stop'),
        ...item(bold('SIGHUP'), 'take up a new HTTPS certificate of the gate'),
      ],
      FILES: [
        ...item(italic('/etc/taa-agent/agent.yaml'), 'the configuration'),
        ...item(
          italic('/var/lib/taa-agent'),
          'key, enrolment, receipts and notices; it stays when the package is removed or purged',
        ),
        ...item(italic('/usr/lib/taa-agent/docs'), 'the guides, in English and Japanese'),
      ],
    },
  );
}

export function taadPage(program, release) {
  return page({ name: 'taad', section: 8, summary: program.summary }, release, {
    ...programSections(program),
    SIGNALS: [
      ...item(bold('SIGTERM'), 'stop; a leader hands over first'),
      ...item(bold('SIGHUP'), 'take up a new TLS certificate; in a terminal, stop'),
    ],
    FILES: [
      ...item(
        italic('/etc/taad/taad.yaml'),
        'the configuration; /usr/lib/taad/deploy/taad.yaml explains every key',
      ),
      ...item(italic('/var/lib/taad'), 'the data directory; it stays when the package is removed or purged'),
    ],
    'SEE ALSO': seeAlso(['taactl', 1], ['chronyd', 8]),
  });
}

function commandPage(program, group, release) {
  return page({ name: `taactl-${group.words[0]}`, section: 1, summary: group.summary }, release, {
    SYNOPSIS: runnable(group)
      .flatMap((command) => ['.br', `${plain(usageOf(program, command))} [flags]`])
      .slice(1),
    COMMANDS: commandLines(program, group),
    'SEE ALSO': [`${bold('taactl')}(1) has the options of all commands, and the exit codes.`],
  });
}

/**
 * One page for the program, and one for each top-level command.
 * @param program see cmd/taactl/description.ts
 */
export function taactlPages(program, release) {
  const commands = program.commands.flatMap(({ words, summary, heading }, i) => [
    ...(heading === program.commands[i - 1]?.heading ? [] : [`.SS ${plain(heading)}`]),
    ...item(`${bold(`taactl-${words[0]}`)}(1)`, summary),
  ]);
  const overview = page({ name: 'taactl', section: 1, summary: program.summary }, release, {
    ...programSections(program, commands),
    ENVIRONMENT: [
      sentence('options of the connection can be given as variables, such as TAACTL_PASSPHRASE_FILE'),
      sentence('TAACTL_LANGUAGE=ja chooses Japanese for the text of the commands that have it'),
      sentence('an option precedes its variable, and that precedes the file ~/.config/taactl/config.yaml'),
    ],
    'SEE ALSO': seeAlso(['taad', 8]),
  });
  return [overview, ...program.commands.map((group) => commandPage(program, group, release))];
}
