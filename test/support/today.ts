/**
 * Fixes the date that `Date.now` gives within a test. Verifiers judge the age of evidence by the machine's date, while simulated logs have
 * fixed dates.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';
import { START } from './state-machine/cluster.js';
import { taactl } from './taactl/run.js';

const today = new AsyncLocalStorage<number>();
const realNow = Date.now;
const now = (): number => today.getStore() ?? realNow();

/** Lets `Date.now` give this instant of TAI to `work`, and to nothing else. Tests that run beside it keep their own date. */
export function onDate<T>(tai: bigint, work: () => T): T {
  Date.now = now;
  return today.run(Number(posixNsFromTai(taiNs(tai), builtinLeapTable) / NS_PER_MS), work);
}

/** The day on which every simulated log begins. On that day, none of its evidence is old. */
export const FIRST_DAY = taiNs(START);

/** For a test that is not about the age of evidence. */
export const taactlOnFirstDay: typeof taactl = (...args) => onDate(FIRST_DAY, () => taactl(...args));
