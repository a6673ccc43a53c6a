// A file of its own, because `npm test -- --seeds` repeats every test file that imports runs.ts, also through another module.

import { sampled } from '../../runs.js';
import { diskEngines } from './harness.js';

/** For the tests of code above the engines, which only the full run repeats with the second one. */
export const sampledEngines = sampled(diskEngines, 2);
