/** The pages of `taactl console`, in the order of the navigation. */

import type { ConsolePage } from '../route.js';
import { clocksPage } from './clocks.js';
import { overviewPage } from './overview.js';
import { tsasPage } from './tsas.js';

/** @param genesis the file that the person trusts; null: that of a node */
export const pagesUnder = (genesis: Uint8Array | null): readonly ConsolePage[] => [
  overviewPage,
  clocksPage,
  tsasPage(genesis),
];
