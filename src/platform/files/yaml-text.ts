/**
 * Parses YAML from users or templates. Input that would exhaust memory or stack is refused, and every error is one sentence with a line
 * number.
 */

import {
  LineCounter,
  isMap,
  isNode,
  isScalar,
  Lexer,
  parseDocument,
  visit,
  type Document,
  type Node,
  type Scalar,
  type YAMLError,
} from 'yaml';

export class YamlError extends Error {
  override readonly name = 'YamlError';
  readonly code = 'YAML_INVALID';
  readonly line: number;

  /** @param message the problem only; callers add file and line */
  constructor(line: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.line = line;
  }
}

/** Valid YAML that its writer has probably not meant. */
export interface YamlWarning {
  readonly line: number;
  readonly message: string;
}

export interface YamlText {
  readonly value: unknown;
  readonly warnings: readonly YamlWarning[];
  /** The line (from 1) of the value at this path, or of the nearest enclosing value. */
  readonly lineOf: (path: readonly (string | number)[]) => number;
  /** Like `value`, but numbers and booleans are texts in the spelling of the source: `0012` stays `'0012'`. Null stays null. */
  readonly asTyped: () => unknown;
  /** The single value at this path as it was typed, for a message that quotes it. Undefined if the text has none there. */
  readonly sourceOf: (path: readonly (string | number)[]) => string | undefined;
  /** The keys at the top whose values hold no anchor that an alias uses. A reader that skips such a key loses what was written there. */
  readonly unaliasedTopKeys: () => readonly { readonly name: string; readonly line: number }[];
}

/** Maximum nesting. Hand-written files stay below it, and the parser crashes the process at several thousand levels. */
const MAX_DEPTH = 100;

/** `uniqueKeys` is off because the parser's check is quadratic; `requireSound` finds duplicates instead. */
const PARSE_OPTIONS = { uniqueKeys: false, prettyErrors: false };

/** @param keys `normalised` if the caller ignores spaces in keys @throws YamlError */
export function readYaml(given: string, keys: 'exact' | 'normalised' = 'exact'): YamlText {
  // CR, LF and CRLF are all line ends (YAML 1.2 §5.4), but the parser does not accept a lone CR.
  const text = given.replace(/\r\n?/g, '\n');
  requireShallow(text);
  const lines = new LineCounter();
  const document = parseDocument(text, { ...PARSE_OPTIONS, lineCounter: lines });
  const lineAt = (offset: number): number => lines.linePos(offset).line;
  const [fault] = document.errors;
  if (fault !== undefined) {
    const misindented = misindentedAt(text, fault);
    const line = lineAt(misindented ?? fault.pos[0]);
    const pasted = pasteErrorBehind(text, fault, line);
    if (pasted !== null) throw pasted;
    const problem = misindented === null ? describeParseError(fault) : MISINDENTED;
    throw new YamlError(line, describePasteError(text.split('\n')[line - 1] ?? '') ?? problem);
  }
  if (keys === 'exact') requirePlainKeys(document, lineAt);
  requireSound(document, lineAt);
  requireNoAliasCycle(document, lineAt);
  return {
    value: expandAliases(document),
    warnings: findCommentsInValues(text, document, lineAt),
    lineOf: (path) => lineOf(document, path, lineAt),
    asTyped: () => valueAsTyped(document),
    sourceOf: (path) => textAt(valueAsTyped(document), path),
    unaliasedTopKeys: () => unaliasedTopKeys(document, lineAt),
  };
}

const MISINDENTED = 'the line is indented differently from the keys beside it; begin them in the same column';
const COMMENTS = /^(?:\s|#.*)*/;

/** The offset of a key whose indentation is the fault, or null. The parser blames the value before that key, or the key after it. */
function misindentedAt(text: string, { code, message, pos: [at] }: YAMLError): number | null {
  const contentFrom = (from: number): number => from + (COMMENTS.exec(text.slice(from))?.[0].length ?? 0);
  const columnOf = (offset: number): number => offset - text.slice(0, offset).lastIndexOf('\n') - 1;
  if (message.startsWith('All mapping items must start')) return contentFrom(at);
  const first = contentFrom(0);
  return code === 'UNEXPECTED_TOKEN' && columnOf(first) > 0 && columnOf(at) === 0 ? first : null;
}

const describeParseError = ({ code, message }: { readonly code: string; readonly message: string }): string =>
  code === 'MULTIPLE_DOCS'
    ? 'a second document begins here (---); leave one in the file'
    : message.split('\n', 1).join('');

const LOOKALIKES = /[\u00a0\u2000-\u200b\u202f\u3000\uff1a]/g;
/** Each costs one more parse. */
const MAX_SUSPECTS = 4;

/**
 * After a special space, the parser reads a key as text, and fails only at a later line. Such characters are harmless in comments and names,
 * so an earlier line is blamed only if plain characters there remove the fault.
 */
function pasteErrorBehind(text: string, fault: YAMLError, faultLine: number): YamlError | null {
  const lines = text.split('\n');
  const suspects = [...lines.slice(0, faultLine - 1).entries()].filter(
    ([, line]) => line.replace(/(^| )#.*/, '').search(LOOKALIKES) >= 0,
  );
  for (const [index, line] of suspects.slice(-MAX_SUSPECTS)) {
    const plain = line.replace(LOOKALIKES, (found) => (found === '\uff1a' ? ': ' : ' '));
    const [next] = parseDocument(lines.with(index, plain).join('\n'), PARSE_OPTIONS).errors;
    const isCured = next === undefined || next.pos[0] - plain.length > fault.pos[0] - line.length;
    if (isCured) return new YamlError(index + 1, describePasteError(line) ?? describeParseError(fault));
  }
  return null;
}

/**
 * Explains characters pasted from a web page or typed with an input method: they look right, and the parser's message would not help. Null
 * if the line has none.
 */
function describePasteError(line: string): string | null {
  if (line.startsWith('```')) return 'the line with ``` belongs to a web page; remove it';
  if (/^\s*\uff03/.test(line))
    return 'the line begins with a full-width # (U+FF03); write a plain # for a comment';
  if (/^ *\t/.test(line)) return 'the line is indented with a tab; YAML takes only spaces there';
  const [found] = line.match(LOOKALIKES) ?? [];
  if (found === undefined) return null;
  const name = found === '\uff1a' ? 'a full-width colon' : 'a special space';
  return `the line holds ${name} (${codePointOf(found)}); write a plain one`;
}

const codePointOf = (character: string): string =>
  `U+${character.charCodeAt(0).toString(16).padStart(4, '0').toUpperCase()}`;

/** A special space before `#`, with or without plain spaces between the two; or any space before a full-width `#`. */
const MISTYPED_COMMENT = /[\u00a0\u2000-\u200b\u202f\u3000][ \t]*#|[\s\u200b]\uff03/g;

/**
 * Only a plain `#` after a plain space or a tab begins a comment, but a Japanese input method types both in full width. The value keeps what
 * was typed, because a program may have worked with this value for years, for example as the name of its data directory.
 */
function findCommentsInValues(
  text: string,
  document: Document,
  lineAt: (offset: number) => number,
): readonly YamlWarning[] {
  const warnings: YamlWarning[] = [];
  visit(document, {
    Scalar: (_, { type, range }) => {
      if (type !== 'PLAIN' || range == null) return;
      // A match may begin with the space before the value, and may end with the # of a real comment after the value.
      const start = Math.max(range[0] - 1, 0);
      const end = range[1] + commentMarkAt(text, range[1]).length;
      for (const found of text.slice(start, end).matchAll(MISTYPED_COMMENT)) {
        const lastOffset = start + found.index + found[0].length - 1;
        warnings.push({ line: lineAt(lastOffset), message: describeMistypedComment(found[0]) });
      }
    },
  });
  return warnings;
}

/** The spaces and the `#` of a comment that begins at this offset; empty if none does. */
function commentMarkAt(text: string, offset: number): string {
  const mark = /[ \t]+#/y;
  mark.lastIndex = offset;
  return mark.exec(text)?.[0] ?? '';
}

/** @param typed a match of `MISTYPED_COMMENT` */
function describeMistypedComment(typed: string): string {
  const orKeep = 'or put the whole value in quotes to keep it';
  if (typed.endsWith('\uff03'))
    return `a full-width # (U+FF03) begins no comment, so the comment is a part of the value; write a plain space and a plain # there, ${orKeep}`;
  const space = typed.startsWith('\u3000') ? 'a full-width space' : 'a special space';
  const kept = /[ \t]#$/.test(typed) ? 'that space' : 'the comment';
  return `${space} (${codePointOf(typed)}) stands before #, so ${kept} is a part of the value; write a plain space there, ${orKeep}`;
}

function requireShallow(text: string): void {
  let depth = 0;
  let line = 1;
  // Brackets count until they are closed, the dashes of "- - - x" to the end of their line.
  let dashes = 0;
  for (const token of new Lexer().lex(text)) {
    if (token === '[' || token === '{') depth += 1;
    else if (token === ']' || token === '}') depth -= 1;
    else if (token === '-' || token === '?') dashes += 1;
    else if (token.includes('\n')) {
      line += token.split('\n').length - 1;
      dashes = 0;
    }
    if (depth + dashes > MAX_DEPTH)
      throw new YamlError(line, `more than ${MAX_DEPTH} levels are nested; close the brackets`);
  }
}

/** Refuses duplicate keys and text that was not saved as UTF-8, since both would yield a wrong value. */
function requireSound(document: Document, lineAt: (offset: number) => number): void {
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value))
          throw new YamlError(
            lineAt(key.range?.[0] ?? 0),
            describePastedKey(key) ?? `${String(key.value)} appears twice; remove one`,
          );
        seen.add(key.value);
      }
    },
    Scalar: (_, { value, range }) => {
      if (typeof value === 'string' && value.includes('\ufffd'))
        throw new YamlError(lineAt(range?.[0] ?? 0), 'the text is not in UTF-8; save the file as UTF-8');
    },
  });
}

function requirePlainKeys(document: Document, lineAt: (offset: number) => number): void {
  visit(document, {
    Scalar: (place, scalar) => {
      const problem = place === 'key' ? describePastedKey(scalar) : null;
      if (problem !== null) throw new YamlError(lineAt(scalar.range?.[0] ?? 0), problem);
    },
  });
}

/** In the indentation or after the colon, a special space becomes an invisible part of the key. Null for any other key. */
const describePastedKey = ({ type, source = '' }: Scalar): string | null =>
  type === 'PLAIN' && /(^|:)\s/.test(source) ? describePasteError(source) : null;

/** YAML allows a value that contains itself, but whoever walks through it would never finish. */
function requireNoAliasCycle(document: Document, lineAt: (offset: number) => number): void {
  // An alias means the latest anchor of its name.
  const anchored = new Map<string, Node>();
  visit(document, {
    Value: (_, value) => {
      if (value.anchor !== undefined) anchored.set(value.anchor, value);
    },
    Alias: (_, { source, range }, ancestors) => {
      if (ancestors.some((ancestor) => ancestor === anchored.get(source)))
        throw new YamlError(
          lineAt(range?.[0] ?? 0),
          `the alias *${source} stands inside the value that it names; write the value out`,
        );
    },
  });
}

function expandAliases(document: Document): unknown {
  try {
    return document.toJS();
  } catch (cause) {
    // The parser's alias limit was hit: nested aliases can expand a few lines to gigabytes.
    if (!(cause instanceof ReferenceError)) throw cause;
    const problem = cause.message.startsWith('Excessive')
      ? 'its aliases (*name) expand to too many values; write the values out'
      : cause.message;
    throw new YamlError(1, problem, { cause });
  }
}

function unaliasedTopKeys(
  document: Document,
  lineAt: (offset: number) => number,
): ReturnType<YamlText['unaliasedTopKeys']> {
  const used = new Set<string | undefined>();
  visit(document, { Alias: (_, { source }) => void used.add(source) });
  const holdsUsedAnchor = (value: Node): boolean => {
    let isFound = false;
    visit(value, { Value: (_, { anchor }) => void (isFound ||= used.has(anchor)) });
    return isFound;
  };
  const pairs = isMap(document.contents) ? document.contents.items : [];
  return pairs
    .filter(({ value }) => !(isNode(value) && holdsUsedAnchor(value)))
    .map(({ key }) => ({ name: String(key), line: lineAt((isNode(key) ? key.range?.[0] : 0) ?? 0) }));
}

function valueAsTyped(document: Document): unknown {
  const copy = document.clone();
  visit(copy, {
    Scalar: (_, scalar) => {
      // The merge key `<<` of YAML 1.1 is a symbol.
      if (scalar.value !== null && typeof scalar.value !== 'symbol') scalar.value = scalar.source;
    },
  });
  return expandAliases(copy);
}

function textAt(root: unknown, path: readonly (string | number)[]): string | undefined {
  let value = root;
  for (const step of path) value = (value as Readonly<Record<string, unknown>> | null | undefined)?.[step];
  return typeof value === 'string' ? value : undefined;
}

function lineOf(
  document: Document,
  path: readonly (string | number)[],
  lineAt: (offset: number) => number,
): number {
  for (let length = path.length; length >= 0; length -= 1) {
    const node = document.getIn(path.slice(0, length), true) as
      | { range?: [number, number, number] }
      | undefined;
    if (node?.range) return lineAt(node.range[0]);
  }
  return 1;
}
