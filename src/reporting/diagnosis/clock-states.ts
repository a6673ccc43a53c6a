/** The states of a node's clock in words, for the console, `taactl status` and `taactl doctor`. The browser loads this file too. */

import type { Bilingual } from '#base/language.js';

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
