/** The option `--genesis-hash` of the commands that install a genesis. Anybody can make a genesis, so the user must give its fingerprint. */

/**
 * An empty value, as from a shell variable that is not set, counts as none.
 * @param refuse makes the program's usage error
 */
export function requireGenesisHash(given: string | undefined, refuse: (message: string) => Error): string {
  const hash = given?.trim() ?? '';
  if (hash !== '') return hash;
  throw refuse(
    "give --genesis-hash with the TAA's fingerprint, the 64 digits that taactl ca enrol printed; take the published value, not one from the files that it checks",
  );
}
