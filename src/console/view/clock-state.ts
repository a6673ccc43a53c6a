/** A node's clock as several pages show it. */

import type { Tag } from './html.js';
import { bilingual, translate, type Language } from './language.js';
import { badge } from './components.js';

export interface ClockNow {
  /** As in docs/internals/clock.md: synchronised, holdover, … */
  readonly state: string;
  /** UTC(NICT) lies within ± this of the served time; null while none is served. Unit: ns. */
  readonly bound: number | null;
}

/** The limits on the uncertainty of a node's clock. Unit: ns. */
export interface ClockLimits {
  readonly alarm: number;
  readonly stop: number;
}

const states = bilingual({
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
    outOfTolerance: '許容差超過',
    disrupted: '乱れを検出',
    quarantined: '隔離中',
  },
});

export const stateText = (state: string, language: Language): string => translate(states[language], state);

export const stateBadge = (state: string, language: Language): Tag =>
  badge(
    state === 'synchronised' ? 'good' : state === 'holdover' || state === 'acquiring' ? 'warn' : 'bad',
    stateText(state, language),
  );
