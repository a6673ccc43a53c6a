/** Converts instants between the cluster's TAI and the pages' UTC. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';

/** 2016-12-31T23:59:60.123456789Z */
export const label = (tai: bigint): string => formatUtc(taiNs(tai), builtinLeapTable);

/** POSIX ms for a plot's axis, which has no leap seconds: an instant within one is drawn at 23:59:59.999. */
export const posixMs = (tai: bigint): number => Date.parse(label(tai).replace(/:60(\.\d+)?Z$/, ':59.999Z'));
