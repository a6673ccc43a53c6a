/**
 * Tests every interface that takes evidence files against a simulated sender who wants to mislead the verifier with genuine files only. The
 * sender chooses the files' devices and dates and removes records (./stock.ts), and then chooses the files' names, packaging and damage
 * (./forms.ts).
 */

import { Prng } from '../../simulation/prng.js';
import { Reader, type Said } from '../../verifier/interfaces.js';
import type { Traits } from '../description.js';
import type { Files } from '../evidence.js';
import { count } from '../summary.js';
import { proofFor, type Dispute } from './dispute.js';
import { disputeInHistory } from './histories.js';
import { checkLaws, exitsWithZero, isYes } from './laws.js';
import { chooseFiles, describeFiles } from './stock.js';
import { disputesInWorld } from './worlds.js';

const CHOICES_PER_TOKEN = 12;
/** All interfaces together cost ten times what `Verifier` alone does. */
const CHOICES_IN_EVERY_INTERFACE = 3;

export class HostileSender {
  readonly violations: string[] = [];
  /** How often the sender's files alone gave each answer, by the TAA's own answer. */
  readonly answers: Record<string, number> = {};

  async playWorld(seed: number, traits: Traits = {}): Promise<void> {
    const prng = new Prng(seed);
    for await (const dispute of disputesInWorld(seed, traits, prng)) await this.#play(dispute, prng);
  }

  async playHistory(seed: number): Promise<void> {
    const prng = new Prng(seed);
    await this.#play(await disputeInHistory(seed, prng), prng);
  }

  report(): string {
    const counts = Object.entries(this.answers).map(([name, number]) => `${name}: ${number}`);
    return [...this.violations, ...counts.sort(), `${this.violations.length} violations`].join('\n');
  }

  async #play(dispute: Dispute, prng: Prng): Promise<void> {
    const { story, token, now, settled, published } = dispute;
    const byProof = [proofFor(token, dispute.current)];
    const ofTaa = await ask(dispute, now, [...byProof, ...published]);
    const earlier = settled && (await ask(dispute, settled.now, [proofFor(token, settled.files)]));
    const isRefusedForLong = earlier !== null && !exitsWithZero(earlier) && !exitsWithZero(ofTaa);
    const isGood = isYes(ofTaa) || dispute.isGood;
    const readers = [
      { name: 'a current proof file', own: byProof, ownAnswer: await ask(dispute, now, byProof) },
      { name: 'the published evidence', own: published, ownAnswer: await ask(dispute, now, published) },
      { name: 'nothing', own: [], ownAnswer: await ask(dispute, now, []) },
    ];

    for (let choice = 0; choice < CHOICES_PER_TOKEN; choice++) {
      const chosen = chooseFiles(dispute.stock, prng);
      for (const [i, { name, own, ownAnswer }] of readers.entries()) {
        const violate = (what: string): void =>
          void this.violations.push(
            `${story}, ${ofTaa.answer} at the TAA, beside ${name}: ${what}, with ${describeFiles(chosen)}`,
          );
        const answers = [await ask(dispute, now, own, chosen)];
        if (own.length === 0) count(this.answers, `${ofTaa.answer} -> ${answers[0]?.answer}`);
        const violateLaw = (law: number, what: string): void => violate(`law ${law}: ${what}`);
        if (choice < CHOICES_IN_EVERY_INTERFACE && choice % readers.length === i)
          answers.push(await checkLaws({ dispute, own, ownAnswer, chosen, prng, violate: violateLaw }));
        for (const said of answers) {
          if (isGood && said.answer === 'no' && ownAnswer.answer !== 'no') violate('a No from the sender');
          if (isRefusedForLong && exitsWithZero(said)) violate('exit code 0 from the sender');
          if (isYes(ownAnswer) && said.answer !== ownAnswer.answer)
            violate(`${said.answer} in place of the Yes`);
          if (own.length > 0 && isYes(said) && !isYes(ofTaa)) violate('a Yes from the sender');
        }
      }
    }
  }
}

/** Each question gets a new verifier, because a verifier keeps the doubts of earlier senders. */
function ask({ genesis, document, token }: Dispute, now: Date, own: Files, sent: Files = []): Promise<Said> {
  const verifier = new Reader(genesis, now).verifier();
  for (const file of own) {
    const added = verifier.addEvidence(file);
    if (!added.ok) throw new Error(added.message);
  }
  const proof = sent.length === 0 ? null : proofFor(token, sent);
  return verifier.checkDocument({ name: 'invoice.txt', bytes: document, token, proof }, now);
}
