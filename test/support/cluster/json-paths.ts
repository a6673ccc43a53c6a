/**
 * Lists the field paths that one JSON value has and a second JSON value lacks. Tests use the list to check that a program which parses the
 * first value can also parse the second.
 */

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Paths of `before` that `after` lacks. Of a list, the first elements are compared; null and an empty list promise nothing. */
export function missingPaths(before: unknown, after: unknown, path = '$'): readonly string[] {
  if (before === null || after === null) return [];
  if (Array.isArray(before)) {
    if (!Array.isArray(after)) return [`${path}[]`];
    return before.length === 0 || after.length === 0 ? [] : missingPaths(before[0], after[0], `${path}[]`);
  }
  if (!isObject(before)) return typeof before === typeof after ? [] : [`${path}: ${typeof before}`];
  if (!isObject(after)) return [path];
  return Object.entries(before).flatMap(([key, value]) => {
    if (key in after) return missingPaths(value, after[key], `${path}.${key}`);
    // No plain number stands beside an unknown value, such as a lag while the leader does not answer.
    return after[key.replace(/Number$/, '')] === null ? [] : [`${path}.${key}`];
  });
}
