/**
 * Lists planted bugs (mutants) for a copy of the build. Each removes one rule that keeps a clock in service, and names the fault that the
 * simulations must then find.
 */

import type { Alteration } from '../../cluster/builds/altered-build.js';
import type { EventName } from './events.js';

export interface MissingFix {
  readonly without: string;
  readonly alterations: readonly Alteration[];
  readonly event: EventName;
  readonly fault: RegExp;
}

export const core = (file: string, find: string, replace: string): Alteration => ({
  file: `src/clock/core/${file}.js`,
  find,
  replace,
});

export const missingFixes: readonly MissingFix[] = [
  {
    without: 'a leap list that never expires',
    alterations: [
      { file: 'src/base/time/leap-table.js', find: 'expiresPosix >= CONTINUOUS_UTC_POSIX', replace: 'false' },
    ],
    event: 'endOfLeapList',
    fault: /outage/,
  },
  {
    without: 'a reserve of requests for starts',
    alterations: [
      core('profile', 'budgetBurst: 54', 'budgetBurst: 20'),
      core('profile', 'budgetStartShare: 24', 'budgetStartShare: 8'),
      core('sources/polling', 'refund(this.#budget)', 'this.#budget'),
      core('sources/polling', 'UNANSWERED_TO_KEEP = 3', 'UNANSWERED_TO_KEEP = Infinity'),
      core('sources/polling', 'min(startedForNs, limit)', '0n'),
    ],
    event: 'powerCut',
    fault: /all lose power.*outage/,
  },
  {
    without: 'the resumption after a restart',
    alterations: [core('continuity/continuity', 'this.#resumption.onRound(views);', '')],
    event: 'powerCut',
    fault: /restarts; \d+ s: FAULT: outage/,
  },
  {
    without: 'the vote among the addresses',
    alterations: [core('sources/reference-samples', 'this.#mayBeLeapSecond(sample)', 'true')],
    event: 'wrongAddresses',
    fault: /doubt/,
  },
  {
    without: 'the rule that overlapping bounds end no wait',
    alterations: [
      core(
        'continuity/continuity',
        'this.#jumps.narrow(says);',
        "this.#jumps.narrow(says); if (!boundsExclude(this.#carried.bound, says)) this.acceptReference('release', 'back');",
      ),
    ],
    event: 'jump',
    fault: /falseRecord/,
  },
  {
    without: 'the hull after a change of route',
    alterations: [core('sources/reference-samples', 'isDisplaced && ', 'false && ')],
    event: 'routeChanges',
    fault: /doubt/,
  },
  {
    without: "the check of a standard's stratum",
    alterations: [core('standard/identity', 'said.stratum === stratum', 'true')],
    event: 'crystalFallback',
    fault: /falseInterval/,
  },
];
