/** Bugs that gave wrong answers, each with a world that finds it and the property that it violates there. */

import type { Alteration } from '../cluster/altered-build.js';
import type { Property } from './summary.js';

export interface AnswerMutant extends Alteration {
  readonly id: string;
  readonly bug: string;
  readonly property: Property;
  /** Where the hunt begins. `npm run answers -- --mutant ID` finds others. */
  readonly seed: number;
}

export const answerMutants: readonly AnswerMutant[] = [
  {
    id: 'backdated',
    bug: 'a token of a stolen key is spared if it is dated before the theft',
    property: 'no false Yes',
    seed: 53,
    file: 'src/verify/doubts/doubt.js',
    find: 'hasMoment : isAboutKey(doubt, tokenKey)',
    replace: 'hasMoment : isAboutKey(doubt, tokenKey) && (doubt.since ?? 0n) <= moment.latest',
  },
  {
    id: 'other-key',
    bug: 'a stolen key puts the tokens of other keys in doubt',
    property: 'useful',
    seed: 43,
    file: 'src/verify/doubts/doubt.js',
    find: 'hasMoment : isAboutKey(doubt, tokenKey)',
    replace: 'hasMoment : hasMoment || isAboutKey(doubt, tokenKey)',
  },
  {
    id: 'unreviewed',
    bug: 'doubts count as complete before a recovery is reviewed',
    property: 'no false Yes',
    seed: 1630,
    file: 'src/verify/doubts/causes.js',
    find: 'unknownUntil === null && awaitsReview !== true',
    replace: 'unknownUntil === null',
  },
  {
    id: 'lost-report',
    bug: 'the review of a recovery ignores lost reports of stolen keys',
    property: 'no false Yes',
    seed: 67,
    file: 'src/procedures/recovery/lost-reports.js',
    find: 'return [...byKey.values()];',
    replace: 'return [];',
  },
  {
    id: 'written-times',
    bug: 'the times that a failing clock wrote are not in doubt',
    property: 'no false Yes',
    seed: 728,
    file: 'src/verify/doubts/written-times.js',
    find: "isWrong: judgement.verdict === 'fail'",
    replace: 'isWrong: false',
  },
  {
    id: 'no-probes',
    bug: 'the gate does not probe its TSA',
    property: 'no false Yes',
    seed: 1776,
    file: 'src/agent/core/probing.js',
    find: 'waitBeforeProbe(now) {',
    replace: 'waitBeforeProbe(now) { return NS_PER_S;',
  },
  {
    id: 'wide-interval',
    bug: 'the SDK has distributed time audited while it is uncertain by seconds',
    property: 'no false No',
    seed: 262,
    file: 'src/sdk/core/disciplined-clock.js',
    find: 'this.#tolerance = limit / 2n;',
    replace: '',
  },
  {
    id: 'part-of-moment',
    bug: 'a prohibition during a part of the moment gives a No',
    property: 'no false No',
    seed: 6,
    file: 'src/verify/answer/answer.js',
    find: ' && issuing.partly !== true',
    replace: '',
  },
  {
    id: 'same-key',
    bug: 'a certificate that was renewed for the same key counts as another signer',
    property: 'no false No',
    seed: 44,
    file: 'src/verify/moment/unit-match.js',
    find: 'return matches.find(',
    replace: 'return matches.filter(({ unit, isNamed }) => isNamed || !isCertificate(unit)).find(',
  },
  {
    id: 'inner-audits',
    bug: 'the evidence omits the audits inside the moment',
    property: 'useful',
    seed: 191,
    file: 'src/auditor/evidence/bracket.js',
    find: 'const renewal = all.findLast(',
    replace: 'return [[...main], []]; const renewal = all.findLast(',
  },
  {
    id: 'never-final',
    bug: 'nothing settles the last tokens of a TSA that has left',
    property: 'useful',
    seed: 2,
    file: 'src/authority/audits/device-standing.js',
    find: 'function recordIdleStandings(context) {',
    replace: 'function recordIdleStandings(context) { return;',
  },
];
