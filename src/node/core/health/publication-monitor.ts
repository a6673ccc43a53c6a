/**
 * Explains why checkpoints are no longer published. While too few members sign, the log grows and clocks serve time as usual; the only
 * symptom is that audits never end, because certificates need a published checkpoint.
 */

/** A voter, as this node sees it. */
export interface VoterStatus {
  readonly name: string;
  /** Whether it has signed a larger tree than the published one. */
  readonly signed: boolean;
  /** Whether its clock serves time; null for a witness, which has none. */
  readonly serves: boolean | null;
}

function listNames(voters: readonly VoterStatus[]): string {
  const names = voters.map(({ name }) => name);
  return [names.slice(0, -1).join(', '), ...names.slice(-1)].filter((part) => part !== '').join(' and ');
}

/**
 * Explains why nothing is published, and what to do. A checkpoint needs cosignatures from a majority, two of them time-stamped. So while
 * the clocks are not synchronised, as after the first start or a power cut, all nodes sign and yet nothing is published.
 */
export function whyUnpublished(voters: readonly VoterStatus[]): string {
  const silent = voters.filter(({ signed }) => !signed);
  if (2 * silent.length >= voters.length)
    return `${listNames(silent)} did not sign; check that they run, and that their links, disks and log keys work`;
  const timeless = voters.filter(({ serves }) => serves === false);
  const also = silent.length === 0 ? '' : `; ${listNames(silent)} did not sign either`;
  if (timeless.length === 0)
    return `a majority signed, but no two nodes with a clock that is exact enough; see taactl clock status${also}`;
  const clocks = timeless.length === 1 ? 'the clock' : 'the clocks';
  const needed = voters.length === 1 ? 'a checkpoint must be dated' : 'two nodes must date a checkpoint';
  return (
    `${clocks} of ${listNames(timeless)} cannot serve time yet, and ${needed}; ` +
    `"serves in" of taactl clock status says how long to wait${also}`
  );
}
