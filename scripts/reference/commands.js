// The reference of the three programs, from the descriptions that their --help prints.
import { code, made, table } from './markdown.js';

const compiled = (module) => import(`../../dist/cmd/${module}`);
const prose = (text) => text.replaceAll(/[<|*]/g, '\\$&');

export async function commandsPage() {
  const { everyCommand, explanationOf, flagsOf, spellingOf, usageOf } = await compiled(
    'shared/help/description.js',
  );
  const programs = [
    await (await compiled('taactl/description.js')).describeProgram(),
    (await compiled('taad/help.js')).taad,
    (await compiled('taa-agent/help.js')).agent,
  ];

  function section(program, command) {
    const nameOf = ({ words }) => [program.name, ...words].join(' ');
    const isProgram = command === program;
    const inner = command.commands.map((one) => [
      ...(isProgram ? [one.heading] : []),
      `[${one.words.join(' ')}](#${nameOf(one).replaceAll(' ', '-')})`,
      prose(one.summary),
    ]);
    const flags = [
      ...command.positionals.map((argument) => [code(argument.name), prose(explanationOf(argument))]),
      ...(isProgram ? program.options : flagsOf(program, command)).map((option) => [
        code(spellingOf(option)),
        prose(explanationOf(option)),
      ]),
    ];
    return [
      `${isProgram ? '##' : '###'} ${nameOf(command)}`,
      prose(
        [`${command.summary}.`, command.details, command.offline && 'It needs no connection.']
          .filter(Boolean)
          .join(' '),
      ),
      `\`\`\`text\n${usageOf(program, command)} [flags]\n\`\`\``,
      inner.length > 0 && table([...(isProgram ? ['Task'] : []), 'Command', 'What it does'], inner),
      flags.length > 0 && table(['Argument or flag', 'Meaning'], flags),
      command.examples.length > 0 && `\`\`\`sh\n${command.examples.join('\n')}\n\`\`\``,
    ].filter(Boolean);
  }

  const sections = programs.flatMap((program) =>
    everyCommand(program).flatMap((command) => section(program, command)),
  );
  return `# Commands

These are the commands of [taactl](#taactl), [taad](#taad) and [taa-agent](#taa-agent), as \`--help\` describes them. See also the
[exit codes](exit-codes.md). ${made('cmd/')}

In every flag and argument that names a local path, \`~/\` means your home folder, also where the shell leaves it as it is, as in
\`--out=~/ca\`. Write \`./~/ca\` for a folder that is really named \`~\`.

A command that cannot write all of its output, for example to a full disk, says so and exits with 1. A reader that stops early, such as
\`head\`, changes no exit code. A node, an agent and the laboratory do not count a lost log as a failure.

${sections.join('\n\n')}
`;
}
