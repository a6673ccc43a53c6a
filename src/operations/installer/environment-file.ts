/** Reads a file of variables exactly as systemd's `EnvironmentFile=` does (systemd.exec(5)), which is not how a shell reads it. */

/** A value is any number of quoted parts, and then the rest of its line. A backslash continues a comment, as in Debian 12's systemd. */
const ENTRY =
  /[#;](?:\\[^]|[^\\\r\n])*|(?<name>[^ \t\r\n=][^=\r\n]*)=(?<quoted>(?:[ \t]*(?:'[^']*'?|"(?:\\[^]|[^"\\])*"?))*)[ \t]*(?<rest>(?:\\[^]|[^\\\r\n])*)|[^ \t\r\n][^\r\n]*/g;
const QUOTED_PART = /'([^']*)'?|"((?:\\[^]|[^"\\])*)"?/g;

const unquoted = (parts: string): string =>
  [...parts.matchAll(QUOTED_PART)]
    .map(([, single, double = '']) => single ?? double.replaceAll(/\\(?:\n|(["\\`$]))/g, '$1'))
    .join('');

export interface Assignment {
  readonly name: string;
  readonly value: string;
  /** The value as it was written, in its two parts. */
  readonly quoted: string;
  readonly rest: string;
}

export const assignmentsOf = (text: string): readonly Assignment[] =>
  [...text.matchAll(ENTRY)].flatMap(({ groups: { name = '', quoted = '', rest = '' } = {} }) => {
    const value = unquoted(quoted) + rest.replaceAll(/\\(?:[\r\n]|([^]))|[ \t]+$/g, '$1');
    return /^[A-Za-z_]\w*[ \t]*$/.test(name) ? { name: name.trimEnd(), value, quoted, rest } : [];
  });

export const variablesOf = (environment: string): ReadonlyMap<string, string> =>
  new Map(assignmentsOf(environment).map(({ name, value }) => [name, value]));

/** The text as its author has meant it, in the form that every version of systemd reads alike. */
export const tidied = (text: string): string =>
  text
    .trimEnd()
    .split(/\r\n?|\n/)
    .map((line) => line.trim().replace(/^(?:export\s+)?(\w+)\s*=\s*/, '$1='))
    .map((line) => `${/^[#;]/.test(line) ? line.replace(/[\\\s]+$/, '') : line}\n`)
    .join('');

/** A warning for each variable with an assignment that people see, and systemd does not. */
export function ignoredAssignments(file: string, text: string): readonly string[] {
  const read = assignmentsOf(text);
  const meant = assignmentsOf(tidied(text));
  const count = (all: readonly Assignment[], wanted: string): number =>
    all.filter(({ name }) => name === wanted).length;
  return [...new Set(meant.map(({ name }) => name))]
    .filter((name) => count(read, name) < count(meant, name))
    .map(
      (name) =>
        `systemd may ignore ${name} in ${file}; remove any "export", byte-order mark or full-width space beside the name, and any backslash at the end of the comment above`,
    );
}

/** What the author probably meant otherwise, as a phrase that follows the variable's name. It never repeats the value. */
export function surpriseIn({ quoted, rest }: Assignment): string | null {
  if ((quoted === '' ? /[ \t]#/ : /^#/).test(rest))
    return 'has a # comment, which systemd takes for a part of the value; put the comment on a line of its own';
  const expandable = quoted.replaceAll(QUOTED_PART, '$2') + rest;
  // The password in a URL may contain anything.
  if (/(?<!\\)\$[A-Za-z_{(]/.test(expandable.replace(/:\/\/\S*@/, '')))
    return 'has a $NAME, which systemd does not replace; write the value itself, or put it in single quotes if it is meant literally';
  return rest.includes('\\') ? 'has a backslash, which systemd drops; put the value in single quotes' : null;
}
