/** Prints a result on standard output, for programs: one JSON object per line. Messages for people go to standard error. */

export function print(result: object): void {
  process.stdout.write(`${JSON.stringify(result)}\n`);
}
