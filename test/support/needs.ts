/**
 * Wraps `test.skip` so that the title says what this machine lacks. `npm test` counts the skipped tests by that ending.
 * @param what a program, or anything else that completes "it needs …"
 */
export const needs = <Skip extends (title: string, ...rest: never[]) => void>(
  what: string,
  skip: Skip,
): Skip => ((title: string, ...rest: never[]) => skip(`${title} (it needs ${what})`, ...rest)) as Skip;
