/** Helpers that declare the common kinds of command-line options and arguments. Each takes the description that --help shows. */

export const requiredString = (describe: string) =>
  ({ type: 'string', demandOption: true, describe }) as const;
export const optionalString = (describe: string) => ({ type: 'string', describe }) as const;
export const flag = (describe: string) => ({ type: 'boolean', default: false, describe }) as const;
export const requiredNumber = (describe: string) =>
  ({ type: 'number', demandOption: true, describe }) as const;
export const optionalStrings = (describe: string) => ({ type: 'string', array: true, describe }) as const;
export const requiredStrings = (describe: string) =>
  ({ ...optionalStrings(describe), demandOption: true }) as const;
