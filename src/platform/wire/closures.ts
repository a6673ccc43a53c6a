/** The codes with which a TSA reports that it refuses its customers because of a local problem. The codes are only shown to people, and decide nothing. */

/** The code of each closed TSA, by the id of its device. */
export type Closures = ReadonlyMap<string, string>;

/** Any such word is a code, so that a newer agent can name a cause that its node does not know. */
export const isClosureCode = (text: string): boolean => /^[A-Z][A-Z\d_]{0,39}$/.test(text);
