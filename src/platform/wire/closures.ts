/** The codes with which TSAs say that they refuse their customers for a cause of their own. They are shown to people, and decide nothing. */

/** The code of each closed TSA, by the id of its device. */
export type Closures = ReadonlyMap<string, string>;

/** Any such word is a code, so that a newer agent can name a cause that its node does not know. */
export const isClosureCode = (text: string): boolean => /^[A-Z][A-Z\d_]{0,39}$/.test(text);
