/** The pages of `taactl console`, in the order of the navigation. */

import type { ConsolePage } from '../route.js';

export const pages: readonly ConsolePage[] = [];
