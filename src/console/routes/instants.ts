/** Instants between the cluster, which counts TAI, and the pages, which show UTC. */

import { builtinLeapTable, taiFromDate } from '../../time/leap-table.js';
import { taiNs, type TaiNs } from '../../time/types.js';
import { formatUtc } from '../../time/utc-label.js';

/** 2016-12-31T23:59:60.123456789Z */
export const label = (tai: bigint): string => formatUtc(taiNs(tai), builtinLeapTable);

/** For the axis of a plot, which has no room for a leap second: that is drawn at its end. */
export const posixMs = (tai: bigint): number => Date.parse(label(tai).replace(/:60(\.\d+)?Z$/, ':59.999Z'));

export const taiOfMs = (ms: number): TaiNs => taiFromDate(ms);
