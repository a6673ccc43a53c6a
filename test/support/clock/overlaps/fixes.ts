/**
 * Lists planted bugs (mutants), each of which removes one of the clock's defences against two simultaneous faults from a copy of the build.
 * Each bug comes with the scenarios to run, and the violation that one of those scenarios must then show.
 */

import type { Alteration } from '../../cluster/builds/altered-build.js';
import { core } from '../service/fixes.js';

export interface MissingRule {
  readonly without: string;
  readonly alterations: readonly Alteration[];
  /** The part of the sweep that is searched. */
  readonly scenes: RegExp;
  readonly fault: RegExp;
}

export const missingRules: readonly MissingRule[] = [
  {
    without: 'the rule that no sample drops the earlier bound',
    alterations: [
      core(
        'sources/reference-samples',
        'this.#time.forgetDrift();',
        'this.#time.forgetDrift(); this.#parts.continuity.oscillatorDoubted();',
      ),
    ],
    scenes: /routeChange,\d+,jump/,
    fault: /false by \d{3,} and \d{3,}/,
  },
  {
    without: 'the end of a vote that nobody answers',
    alterations: [core('sources/reference-samples', 'this.#vote.closeIfUnanswered();', ';')],
    scenes: /^standards,silence,\d+,strayAnswer$/,
    fault: /a vote without answers/,
  },
  {
    without: 'the wait beside a waiting voter',
    alterations: [core('continuity/jump-monitor', 'this.#peers.waitingSince(0n)', 'null')],
    scenes: /^public,longStop,\d+,jump/,
    fault: /false by \d{2,} ms/,
  },
  {
    without: 'the count of an address that has just fallen silent',
    alterations: [core('sources/inquiry', 'entitled.size', 'answering.length')],
    scenes: /^public.*halfWrong/,
    fault: /false by \d{2,}/,
  },
  {
    without: 'the rule that silent peers allow no step',
    alterations: [core('continuity/jump-monitor', '!this.#peers.hasVoters', '!this.isOscillatorSteady')],
    scenes: /^public,partition,\d+,jump1000$/,
    fault: /false by \d{3,} and \d{3,}/,
  },
];
