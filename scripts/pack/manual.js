// Manual pages in man(7), from what the programs themselves say of their commands and options.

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

/** @param help what `NAME --help` prints: forms and what they do, in two columns; an indented form adds to the one above it */
function usageSections(name, help) {
  const rows = help
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [, indent, form, does] = /^( *)(\S.*?)(?: {2,}(.*))?$/.exec(line) ?? [];
      if (form === undefined || !(indent !== '' || form.startsWith(`${name} `)))
        throw new Error(`${name} --help has a line that is no command: ${line}`);
      return { isAddition: indent !== '', form, does };
    });
  const commands = rows
    .filter(({ does }) => does !== undefined)
    .flatMap(({ isAddition, form, does }) =>
      isAddition ? ['.RS', ...item(bold(form), does), '.RE'] : item(bold(form), does),
    );
  const synopsis = rows.flatMap(({ isAddition, form }, i) => [
    ...(isAddition || i === 0 ? [] : ['.br']),
    plain(form),
  ]);
  return { SYNOPSIS: synopsis, COMMANDS: commands };
}

export function agentPage(help, release) {
  return page(
    {
      name: 'taa-agent',
      section: 8,
      summary: 'have the clock of a TSA audited, and stop the TSA when it must not issue',
    },
    release,
    {
      ...usageSections('taa-agent', help),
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

export function taadPage(help, release) {
  return page({ name: 'taad', section: 8, summary: 'node of a Time Assessment Authority' }, release, {
    ...usageSections('taad', help),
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

function remarks({ describe, choices, default: byDefault }) {
  const parts = [
    describe,
    choices.length > 0 && `one of ${choices.join(', ')}`,
    byDefault && `by default ${byDefault}`,
  ];
  return parts.filter(Boolean).join('; ');
}

function optionItem(option) {
  const names = [...(option.alias === null ? [] : [`-${option.alias}`]), `--${option.name}`]
    .map(bold)
    .join(', ');
  const value = option.takesValue ? ` ${italic('value')}` : '';
  return item(`${names}${value}${option.isRequired ? ' (required)' : ''}`, remarks(option));
}

const formOf = ({ words, synopsis }) => ['taactl', ...words, synopsis].join(' ');
/** The leaf commands, each with the options inherited from its parent groups. */
const runnable = (command, inherited = []) => {
  const options = [...inherited, ...command.options];
  return command.commands.length === 0
    ? [{ ...command, options }]
    : command.commands.flatMap((inner) => runnable(inner, options));
};

function commandPage(group, release) {
  const commands = runnable(group);
  return page({ name: `taactl-${group.words[0]}`, section: 1, summary: group.describe }, release, {
    SYNOPSIS: commands.flatMap((command) => ['.br', `${plain(formOf(command))} [options]`]).slice(1),
    COMMANDS: commands.flatMap((command) => [
      `.SS ${plain(formOf(command))}`,
      sentence(command.describe),
      ...command.positionals.flatMap((argument) => item(italic(argument.name), remarks(argument))),
      ...command.options.flatMap(optionItem),
    ]),
    'SEE ALSO': [`${bold('taactl')}(1) has the options of all commands, and the exit codes.`],
  });
}

/**
 * One page for the program, and one for each top-level command.
 * @param program see cmd/taactl/commands/completion/description.ts
 */
export function taactlPages(program, help, release) {
  const [, exitCodes] = /^Exit codes: (.*)/ms.exec(help) ?? [];
  if (exitCodes === undefined) throw new Error('taactl --help no longer ends with the exit codes');
  const overview = page({ name: 'taactl', section: 1, summary: program.describe }, release, {
    SYNOPSIS: [`${plain(formOf(program))} [options]`],
    COMMANDS: program.commands.flatMap(({ words, describe }) =>
      item(`${bold(`taactl-${words[0]}`)}(1)`, describe),
    ),
    OPTIONS: program.options.flatMap(optionItem),
    ENVIRONMENT: [
      sentence('options of the connection can be given as variables, such as TAACTL_PASSPHRASE_FILE'),
      sentence('an option precedes its variable, and that precedes the file ~/.config/taactl/config.yaml'),
    ],
    'EXIT STATUS': exitCodes
      .split(/,\s+(?=\d)/)
      .flatMap((code) => item(bold(code.split(/\s/, 1)[0]), code.replace(/^\d+/, ''))),
    'SEE ALSO': seeAlso(['taad', 8]),
  });
  return [overview, ...program.commands.map((group) => commandPage(group, release))];
}
