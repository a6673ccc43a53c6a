/**
 * Tests that a subset of genuine evidence files from a sender gives no wrong answer, whether or not the recipient also has current
 * evidence. The full run takes all subsets of up to three files, and a sample of the larger ones.
 */

import test from 'ava';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { brokenLaws, Reader } from '../../../support/answers/adding-up/laws.js';
import { proofOf } from '../../../support/answers/adding-up/served-tsa.js';
import { membersOf, sizeOf, subsetsOf } from '../../../support/answers/adding-up/subsets.js';
import { worlds, type Dispute } from '../../../support/answers/adding-up/worlds.js';
import { runs } from '../../../support/runs.js';

/** Every third subset lies loose, and the others are proof files. */
function filesOf({ genuine, token }: Dispute, mask: number): readonly Uint8Array[] {
  const chosen = membersOf(genuine, mask).filter(({ files }) => files.length > 0);
  const isLoose = (files: readonly Uint8Array[]): boolean =>
    mask % 3 === 0 || files.some((file) => kindOfEvidence(file) === 'evidence');
  return chosen.flatMap(({ files }) => (isLoose(files) ? files : [proofOf(token, files)]));
}

/** In a short run, each token meets each file alone, and the tokens take turns with the other subsets. */
const masksFor = ({ genuine }: Dispute, turn: number): readonly number[] =>
  subsetsOf(genuine.length, runs(3, 2), runs(150, 20)).filter(
    (mask, i) => sizeOf(mask) <= 1 || (i + turn) % runs(1, 7) === 0,
  );

for (const [name, tell] of Object.entries(worlds))
  test(`in the world ${name}, no subset of genuine files gives a wrong Yes, a wrong No or an omission`, async (t) => {
    t.timeout(3_600_000);
    const broken: string[] = [];
    for (const [turn, dispute] of (await tell()).entries()) {
      const reader = new Reader(dispute);
      const current = dispute.current.flatMap(({ files }) => files);
      const own = await reader.ask(current);
      const whole = await reader.ask([...current, ...filesOf(dispute, 2 ** dispute.genuine.length - 2)]);
      t.is(whole.answer, dispute.truth === 'unknown' ? 'noEvidence' : dispute.truth, dispute.title);
      t.is(own.answer === 'yes', dispute.truth === 'yes' || dispute.truth === 'no', dispute.title);
      for (const mask of masksFor(dispute, turn)) {
        const sent = filesOf(dispute, mask);
        const beside = await reader.ask(mask % 2 === 0 ? [...current, ...sent] : [...sent, ...current]);
        const laws = [
          ...brokenLaws(dispute, own, beside),
          ...brokenLaws(dispute, null, await reader.ask(sent)),
        ];
        const names = membersOf(dispute.genuine, mask).map((one) => one.name);
        broken.push(...laws.map((law) => `${law}: ${dispute.title}, with ${names.join(', ')}`));
      }
    }
    t.deepEqual(broken.slice(0, 10), []);
  });
