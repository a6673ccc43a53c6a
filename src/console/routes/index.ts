/** The pages of `taactl console`, in the order of the navigation. */

import type { ConsolePage } from '../route.js';
import { clocksPage } from './clocks.js';
import { overviewPage } from './overview.js';
import { tsasPage } from './tsas.js';

export const pages: readonly ConsolePage[] = [overviewPage, clocksPage, tsasPage];
