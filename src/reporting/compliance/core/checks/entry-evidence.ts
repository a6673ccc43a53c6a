/** Helpers that cite a register entry as the evidence for the result of a compliance check. */

import type { EntryFacts } from '../cluster-facts.js';
import { lastStepOf } from '../entry-history.js';
import { signedBy, type CheckContext } from '../finding.js';
import { openingCommands } from '../remedies.js';

/** The signers of the entry's last step, who thereby vouch for its whole current content. */
export function signersOf(
  { histories }: CheckContext,
  { number }: Pick<EntryFacts, 'number'>,
): readonly string[] {
  const history = histories.get(number);
  return history === undefined ? [] : lastStepOf(history).signers;
}

export function evidenceOf(context: CheckContext, entry: Pick<EntryFacts, 'number' | 'changed'>) {
  const { number, changed } = entry;
  const signers = signersOf(context, entry);
  const history = context.histories.get(number);
  // An automatically opened incident counts as observed until a person changes it.
  const basis = history !== undefined && signers.length === 0 ? {} : signedBy(signers);
  return { entries: [number], records: [{ leaf: changed }], ...basis };
}

/** The evidence and remedy for a faulty entry. A closed entry cannot be changed, so its remedy opens a new one. */
export const entryRemedy = (context: CheckContext, entry: EntryFacts, options: string) => ({
  ...evidenceOf(context, entry),
  remedy:
    entry.closed === null
      ? [`taactl register change ${entry.number} ${options}`]
      : openingCommands({ kind: entry.kind }),
});
