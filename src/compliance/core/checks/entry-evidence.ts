/** Helpers that cite a register entry as the evidence of a finding. */

import type { EntryFacts } from '../cluster-facts.js';
import { lastStepOf } from '../entry-history.js';
import { signedBy, type Scene } from '../finding.js';
import { opening } from '../remedies.js';

/** The signers of the entry's last step, who thereby vouch for its whole current content. */
export function signersOf({ histories }: Scene, { number }: Pick<EntryFacts, 'number'>): readonly string[] {
  const history = histories.get(number);
  return history === undefined ? [] : lastStepOf(history).signers;
}

export function evidenceOf(scene: Scene, entry: Pick<EntryFacts, 'number' | 'changed'>) {
  const { number, changed } = entry;
  const [signers, history] = [signersOf(scene, entry), scene.histories.get(number)];
  // An automatically opened incident counts as observed until a person changes it.
  const basis = history !== undefined && signers.length === 0 ? {} : signedBy(signers);
  return { entries: [number], records: [{ leaf: changed }], ...basis };
}

/** The evidence and remedy for a faulty entry. A closed entry cannot be changed, so its remedy opens a new one. */
export const mending = (scene: Scene, entry: EntryFacts, options: string) => ({
  ...evidenceOf(scene, entry),
  remedy:
    entry.closed === null
      ? [`taactl register change ${entry.number} ${options}`]
      : opening({ kind: entry.kind }),
});
