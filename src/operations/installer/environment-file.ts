/** Reads a file of variables exactly as systemd's `EnvironmentFile=` does (systemd.exec(5)), which is not how a shell reads it. */

/** A value is any number of quoted parts, and then the rest of its line. */
const ENTRY =
  /[#;][^\r\n]*|(?<name>[^\s=][^=\r\n]*)=(?<quoted>(?:[ \t]*(?:'[^']*'?|"(?:\\[^]|[^"\\])*"?))*)[ \t]*(?<rest>(?:\\[^]|[^\\\r\n])*)|\S[^\r\n]*/g;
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
