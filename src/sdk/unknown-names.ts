/**
 * Warns of a mistyped name of an option or event, which no compiler catches in JavaScript. It does not throw, because that would break
 * existing programs that contain such a name.
 */

/** Every key of `T`, so that the compiler keeps the list complete. */
export type Names<T> = Readonly<Record<keyof T, true>>;

export function warnOfUnknown(
  kind: 'option' | 'event',
  owner: string,
  given: readonly PropertyKey[],
  known: object,
): void {
  for (const name of given.filter((one) => !Object.hasOwn(known, one)))
    process.emitWarning(`${owner} has no ${kind} "${String(name)}", and ignores it.`, {
      code: `TAA_UNKNOWN_${kind.toUpperCase()}`,
      detail: `The ${kind}s are: ${Object.keys(known).join(', ')}.`,
    });
}
