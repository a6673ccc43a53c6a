/** The usual kinds of options and arguments, each made of the sentence that --help shows. */

export const requiredString = (describe: string) =>
  ({ type: 'string', demandOption: true, describe }) as const;
export const optionalString = (describe: string) => ({ type: 'string', describe }) as const;
export const flag = (describe: string) => ({ type: 'boolean', default: false, describe }) as const;
