/** Wraps text at word boundaries, and keeps any command in the text fit to be pasted into a shell. */

import { widthOf } from './text-width.js';

const PROGRAM = '(?:taactl|taad|taa-agent|sudo|systemctl|journalctl)';

/** A particle or a comma shows where a command ends inside a Japanese sentence, so such a command can stay in one piece. */
const COMMAND_IN_JAPANESE = String.raw`(?:${PROGRAM}|chronyc) [ -~]{0,60}[!-~](?= \p{Script=Hiragana}|[、。])`;
const LATIN_WORD = String.raw`[!-~\p{Script=Latin}±−–µ‘’“”…\u00a0]+`;
const KATAKANA_WORD = String.raw`[\p{Script=Katakana}ー]{2,10}`;

/** A command or a word, or any other character, with the punctuation that must stay on its line. */
const UNBREAKABLE = new RegExp(
  String.raw` *[（「『]*(?:${COMMAND_IN_JAPANESE}|${LATIN_WORD}|${KATAKANA_WORD}|[^ ])[\p{M}、。，．：）」』ーっゃゅょ]*`,
  'gu',
);

/** A word of a shell, with the value that follows it if the word is an option. */
const SHELL_WORD = / *(?:--\S+ (?!-))?(?:'[^']*'|"[^"]*"|\S)+/g;

/** A command that stands alone or follows a colon, and that no further clause follows. */
const FINAL_COMMAND = new RegExp(
  String.raw`(?<=^|[:.→] | {2}|[。：] ?)${PROGRAM} (?!.*(?:[.,;:→] |\.$|[。、：])).+$`,
);

/** Punctuation in the quoted value of an option begins no clause. */
const QUOTED_VALUE = /(?<=--[\w-]+ )(?:'[^']*'|"[^"]*")/g;

/** The indentation of a line, with a short label such as `amber  ` or `1. ` if the line has one. */
const MARGIN = /^ *\w{1,8} {2,}|^\d\. |^ +/;

const INDENT = '  ';
const CONTINUATION = ' \\';

/** @param hanging begins every line but the first */
function fill(text: string, pieces: RegExp, width: number, hanging: string): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const [piece] of text.matchAll(pieces)) {
    if (line === '' || widthOf(line + piece) <= width) line += piece;
    else {
      lines.push(line);
      line = hanging + piece.trimStart();
    }
  }
  return [...lines, line];
}

/** Wraps at spaces, and between Japanese characters. A hash or a path that is wider than the line stays whole, so that it can be copied. */
export const wrapProse = (text: string, width: number, hanging = ''): readonly string[] =>
  fill(text, UNBREAKABLE, width, hanging);

/** Like `wrapProse`, but a command at the end gets a line of its own, which continues as in a shell. */
export function wrapAdvice(text: string, width: number, hanging = ''): readonly string[] {
  if (widthOf(text) <= width) return [text];
  const found = FINAL_COMMAND.exec(text.replace(QUOTED_VALUE, (value) => '_'.repeat(value.length)));
  if (found === null) return wrapProse(text, width, hanging);
  const prose = text.slice(0, found.index).trimEnd();
  const command = prose === '' ? text : hanging + text.slice(found.index);
  const lines =
    widthOf(command) <= width
      ? [command]
      : fill(command, SHELL_WORD, width - CONTINUATION.length, hanging + INDENT);
  return [
    ...(prose === '' ? [] : wrapProse(prose, width, hanging)),
    ...lines.map((line, i) => (i < lines.length - 1 ? line + CONTINUATION : line)),
  ];
}

/** Wraps the lines that are too wide. What continues a line is indented, so that the eye finds the next message. */
export const fitLines = (text: string, width: number): string =>
  text
    .split('\n')
    .flatMap((line) => wrapAdvice(line, width, ' '.repeat(MARGIN.exec(line)?.[0].length ?? INDENT.length)))
    .join('\n');
