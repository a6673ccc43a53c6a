/**
 * Lists planted bugs in the overall verdict of `taactl doctor`, which ./agreement.ts or ./gate-scenes.ts must find. Each names the fault that
 * exposes the bug.
 */

import type { Alteration } from '../cluster/builds/altered-build.js';
import type { SceneName } from './gate-scenes.js';

export interface Mutant {
  readonly alterations: readonly Alteration[];
  readonly shows: RegExp;
}

const inDoctor = (name: string, find: string, replace: string): readonly Alteration[] => [
  { file: `src/operations/operator/doctor/${name}.js`, find, replace },
];
const silenceIsExcused = inDoctor(
  'tsas',
  "isDismissed && (one.state === 'silent' || isTurnedDown(one))",
  "one.state === 'silent' || (isDismissed && isTurnedDown(one))",
);

export const situationMutants: Readonly<Record<string, Mutant>> = {
  'a silent TSA is no loss of service': {
    alterations: silenceIsExcused,
    shows: /the service is said to run/,
  },
  'an outage adds no finding': {
    alterations: inDoctor('summary', '...withOutage(diagnosed, outage)', '...diagnosed'),
    shows: /an outage is no problem in its area/,
  },
  'a TSA that is too slow is no loss of service': {
    alterations: inDoctor(
      'tsas',
      "isDismissed && (one.state === 'silent' || isTurnedDown(one))",
      "(isDismissed && one.state === 'silent') || isTurnedDown(one)",
    ),
    shows: /the service is said to run/,
  },
  'a TSA without a lease by policy is a loss of service': {
    alterations: inDoctor('tsas', '&& lastLeaseS !== null', ''),
    shows: /a sound service is not ok/,
  },
};

export const sceneMutants: Readonly<Record<string, Mutant & { readonly scene: SceneName }>> = {
  'silence is reported only after the delay of the nodes': {
    alterations: silenceIsExcused,
    scene: 'cutOffInTurn',
    shows: /0 open: doctor finds no problem/,
  },
  'a certificate counts without a checkpoint': {
    alterations: [
      {
        file: 'src/node/core/health/held-leases.js',
        find: 'publication.publishedSize < this.#dueSize',
        replace: 'false',
      },
    ],
    scene: 'stalledCosigning',
    shows: /0 open: the count is wrong/,
  },
  'leases end by cluster time, which stands still without a leader': {
    alterations: [
      {
        file: 'src/operations/cluster-client/survey.js',
        find: 'times.reduce(max, ',
        replace: 'times.reduce((a) => a, ',
      },
    ],
    scene: 'lostMajority',
    shows: /0 open: the count is wrong/,
  },
};
