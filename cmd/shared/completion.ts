/** Generates a shell completion script. The script lists all commands and options, so that Tab never waits for the program to start. */

import { shellQuote } from '#base/safe-text.js';
import { everyCommand, spellings, type CommandDescription } from './help/description.js';

export const shells = ['bash', 'zsh'] as const;
export type Shell = (typeof shells)[number];

/** Names that the script reads from a file at each Tab. */
export interface KnownNames {
  /** Its path as the shell expands it. Each line is a kind and a name. */
  readonly file: string;
  /** The kind of name that an argument or option takes, by its own name. */
  readonly kinds: Readonly<Record<string, string>>;
}

/** Formats one completion candidate for each shell. */
const offers: Readonly<Record<Shell, (word: string, describe: string) => string>> = {
  bash: (word) => shellQuote(word),
  zsh: (word, describe) => shellQuote(describe === '' ? word : `${word}:${describe.split('\n')[0] ?? ''}`),
};

/** A shell function, the same in both shells, that adds a command's subcommands and options to its caller's variables. */
function lookupFunction(
  name: string,
  program: CommandDescription,
  shell: Shell,
  kinds: KnownNames['kinds'],
): string {
  const offer = offers[shell];
  const cases = everyCommand(program).map(({ words, synopsis, commands, positionals, options }) => {
    const next = [
      ...commands.map((inner) => offer(inner.words.at(-1) ?? '', inner.summary)),
      ...(positionals[0]?.choices ?? []).map((choice) => offer(choice, '')),
    ];
    const withValue = options.filter(({ value }) => value !== null);
    const choices = withValue
      .filter((option) => option.choices !== undefined)
      .map(
        (option) =>
          `      case $previous in ${spellings(option).join('|')}) choices=(${(option.choices ?? []).map(shellQuote).join(' ')}) ;; esac\n`,
      );
    const named = withValue
      .filter((option) => option.name in kinds)
      .map((option) => `      [[ $previous == --${option.name} ]] && value_kind=${kinds[option.name]}\n`);
    const isRepeated = positionals.length === 1 && synopsis.includes('..');
    return `    ${shellQuote(['', ...words].join(' '))})
      next=(${next.join(' ')}) kind=${kinds[positionals[0]?.name ?? ''] ?? ''} repeats=${isRepeated ? 'yes' : ''}
      flags+=(${options.map((option) => offer(`--${option.name}`, option.describe)).join(' ')})
      valued+=${shellQuote(`${withValue.flatMap(spellings).join(' ')} `)}
${[...choices, ...named].join('')}      ;;
`;
  });
  return `_${name}_knows() {\n  case $1 in\n${cases.join('')}    *) return 1 ;;\n  esac\n  return 0\n}\n`;
}

/** A shell function that takes the words before the cursor and follows them down the command tree. */
const walkFunction = (name: string, synonyms: Readonly<Record<string, string>>): string => `_${name}_walk() {
  local word command= before= repeats=
  _${name}_knows ''
  for word in "$@"; do
    if [[ $word != -* && $valued != *" $before "* ]]; then
      case $word in
${Object.entries(synonyms)
  .map(([synonym, word]) => `        ${synonym}) word=${word} ;;\n`)
  .join('')}      esac
      if _${name}_knows "$command $word"; then command+=" $word"; else next=(); [[ -n $repeats ]] || kind=; fi
    fi
    before=$word
  done
}
`;

/** A shell function that adds the known names of its caller's `kind` to the candidates. */
const namesFunction = (name: string, file: string): string => `_${name}_names() {
  local file="${file}" of known
  [[ -n $kind && -r $file ]] || return 0
  while read -r of known; do [[ $of == "$kind" ]] && offered+=("$known"); done < "$file"
}
`;

/** The entry point for each shell. Both fall back on file names if there is no candidate, unless a name is wanted. */
const entries: Readonly<Record<Shell, (name: string) => string>> = {
  bash: (name) => `_${name}() {
  local word current=\${COMP_WORDS[COMP_CWORD]} previous= kind= value_kind= valued=' ' typed=() next=() flags=() choices=() offered=()
  # bash makes a word of each = and :, as in --output=json and tokyo=192.0.2.1:7403.
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ $word != [=:] && ( $previous != [=:] || \${typed[*]: -1} == -* ) ]]; then typed+=("$word"); fi
    previous=$word
  done
  previous=\${typed[*]: -1}
  [[ $current == = ]] && current=
  _${name}_walk "\${typed[@]}"
  if [[ $valued == *" $previous "* ]]; then offered=("\${choices[@]}") kind=$value_kind
  elif [[ $current == -* ]]; then offered=("\${flags[@]}") kind=
  else offered=("\${next[@]}"); fi
  _${name}_names
  [[ -n $kind ]] && compopt +o default 2>/dev/null
  COMPREPLY=()
  for word in "\${offered[@]}"; do [[ $word == "$current"* ]] && COMPREPLY+=("$word"); done
  return 0
}
complete -o default -F _${name} ${name}
`,
  zsh: (name) => `_${name}() {
  local previous=\${words[CURRENT-1]} kind= value_kind= valued=' '
  local -a next flags choices offered
  if compset -P 1 '--*='; then previous=\${IPREFIX%=}; fi
  _${name}_walk "\${(@)words[2,CURRENT-1]}"
  if [[ $valued == *" $previous "* ]]; then offered=("\${choices[@]}") kind=$value_kind
  elif [[ $PREFIX == -* ]]; then offered=("\${flags[@]}") kind=
  else offered=("\${next[@]}"); fi
  _${name}_names
  if (( $#offered )); then _describe ${name} offered; elif [[ -z $kind ]]; then _files; fi
}
if [[ \${funcstack[1]} == _${name} ]]; then _${name} "$@"; else compdef _${name} ${name}; fi
`,
};

/** @param synonyms words that are accepted but not offered */
export function completionScript(
  name: string,
  program: CommandDescription,
  shell: Shell,
  synonyms: Readonly<Record<string, string>> = {},
  names: KnownNames = { file: '', kinds: {} },
): string {
  const head = shell === 'zsh' ? `#compdef ${name}\n` : '';
  return [
    `${head}${lookupFunction(name, program, shell, names.kinds)}`,
    namesFunction(name, names.file),
    walkFunction(name, synonyms),
    entries[shell](name),
  ].join('\n');
}
