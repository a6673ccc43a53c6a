/** The states of a node's clock in words, for the console, `taactl status` and `taactl doctor`. The browser loads this file too. */

import type { Bilingual } from '#base/language.js';

/** The delay of the alert TaaClockInHoldover, in ns. A long path or a lost packet causes a holdover of a few minutes. */
export const HOLDOVER_DELAY = 600_000_000_000n;

/** The keys are the states of docs/internals/clock.md. */
export const clockStateNames: Bilingual<Readonly<Record<string, string>>> = {
  en: {
    unsynchronised: 'Unsynchronised',
    acquiring: 'Acquiring',
    synchronised: 'Synchronised',
    holdover: 'Holdover',
    outOfTolerance: 'Out of tolerance',
    disrupted: 'Disrupted',
    quarantined: 'Quarantined',
  },
  ja: {
    unsynchronised: '未同期',
    acquiring: '同期処理中',
    synchronised: '同期',
    holdover: 'ホールドオーバー',
    outOfTolerance: '許容範囲外',
    disrupted: '乱れを検出',
    quarantined: '隔離中',
  },
};

const englishCauses = {
  referenceWrong: 'the reference is wrong',
  referenceSuspected: 'the reference is suspected',
  referenceJumped: 'the reference has jumped',
  peerDisagrees: 'a peer disagrees',
  referenceSilent: 'the reference is silent',
};

/** A fault that can keep a clock from serving time. */
export type OutageCause = keyof typeof englishCauses;

export const outageCauseNames: Bilingual<Readonly<Record<OutageCause, string>>> = {
  en: englishCauses,
  ja: {
    referenceWrong: '基準時刻源の時刻が誤っています',
    referenceSuspected: '基準時刻源の時刻に誤りの疑いがあります',
    referenceJumped: '基準時刻源の時刻が飛びました',
    peerDisagrees: 'ほかのノードの時計と食い違っています',
    referenceSilent: '基準時刻源が応答しません',
  },
};
