/**
 * Joins what several nodes say alike, so that a reader gets one fault and its remedy once. Each node measures
 * for itself, so their sentences may differ in a duration or an offset. No figure is lost:
 *
 *   tokyo, osaka: the reference has jumped by +201.3 ms / +207.0 ms, which UTC(NICT) never does
 *
 * This changes only how messages read, and never the diagnosis.
 */

/** Splits a sentence into words and figures. The figures get the odd positions. */
const FIGURE = /((?<![\w.])[+−-]?\d+(?:\.\d+)? (?:ns|µs|ms|s|min|h))\b/;

export interface Statement {
  /** Null if it concerns the whole cluster. */
  readonly node: string | null;
  readonly text: string;
}

export interface Alike<T> {
  /** In the order of the figures in `text`. */
  readonly statements: readonly [T, ...T[]];
  readonly text: string;
}

const wordsOf = ({ text }: Statement): string =>
  text
    .split(FIGURE)
    .filter((_part, at) => at % 2 === 0)
    .join('\n');

/** No group is empty, which the type of `Map.groupBy` does not say. */
export const groupsOf = <T>(
  items: readonly T[],
  keyOf: (item: T) => string,
): readonly (readonly [T, ...T[]])[] => [...Map.groupBy(items, keyOf).values()] as [T, ...T[]][];

export function joinAlike<T extends Statement>(statements: readonly T[]): readonly Alike<T>[] {
  return groupsOf(statements, wordsOf).flatMap((group) => {
    // With two statements of one node, the reader could not tell whose figure is whose.
    const isOnePerNode = new Set(group.map(({ node }) => node)).size === group.length;
    const joinable = isOnePerNode ? [group] : groupsOf(group, ({ text }) => text);
    return joinable.map((alike) => ({ statements: alike, text: withAllFigures(alike) }));
  });
}

function withAllFigures([first, ...others]: readonly [Statement, ...Statement[]]): string {
  const otherParts = others.map(({ text }) => text.split(FIGURE));
  const joined = first.text.split(FIGURE).map((part, at) => {
    const theirs = otherParts.map((parts) => parts[at]);
    return theirs.every((one) => one === part) ? part : [part, ...theirs].join(' / ');
  });
  return joined.join('');
}
