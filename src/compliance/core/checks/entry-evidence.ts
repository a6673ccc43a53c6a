/** An entry of the register as the evidence of a finding. */

import type { EntryFacts } from '../cluster-facts.js';
import { lastStepOf } from '../entry-history.js';
import { signedBy, type Scene } from '../finding.js';
import { opening } from '../remedies.js';

/** Those who signed its last step, and with it all that it says now. */
export function signersOf({ histories }: Scene, { number }: Pick<EntryFacts, 'number'>): readonly string[] {
  const history = histories.get(number);
  return history === undefined ? [] : lastStepOf(history).signers;
}

export function evidenceOf(scene: Scene, entry: Pick<EntryFacts, 'number' | 'changed'>) {
  const { number, changed } = entry;
  const [signers, history] = [signersOf(scene, entry), scene.histories.get(number)];
  // An incident that began by itself is an observation until somebody changes it.
  const basis = history !== undefined && signers.length === 0 ? {} : signedBy(signers);
  return { entries: [number], records: [{ leaf: changed }], ...basis };
}

/** What is closed cannot be changed: another entry takes its place. */
export const mending = (scene: Scene, entry: EntryFacts, options: string) => ({
  ...evidenceOf(scene, entry),
  remedy:
    entry.closed === null
      ? [`taactl register change ${entry.number} ${options}`]
      : opening({ kind: entry.kind }),
});
