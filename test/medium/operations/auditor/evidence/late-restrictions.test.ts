/** Tests that the search for a device's late-recorded restrictions, such as stops, agrees with a full read of a long log, and reads little. */

import test from 'ava';
import { DeviceSearch } from '#operations/auditor/evidence/device-search.js';
import {
  restrictionsAfter,
  restrictionsBetween,
  type RestrictionCount,
} from '#operations/auditor/evidence/late-restrictions.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import { Cluster, S, factsOf } from '../../../../support/state-machine/cluster.js';
import { memoryLog } from '../../../../support/operations/memory-log.js';

/** Two devices that are measured in turn, and both stopped and released in some of the rounds. */
function story(rounds: number, stopped: ReadonlySet<number>): { cluster: Cluster; device: string } {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const other = cluster.device('tsa2');
  for (let round = 1; round <= rounds; round++) {
    cluster.now += S;
    // For a while, the first one is switched off.
    if (round < 300 || round > 500) cluster.measure('n1', factsOf(device, 'tsa1', round, 700_000_000n));
    cluster.measure('n1', factsOf(other, 'tsa2', round, 700_000_000n));
    if (!stopped.has(round)) continue;
    for (const each of [device, other])
      cluster.order('olga', { command: 'stopClient', device: each, reason: 'drill' });
    for (const each of [device, other])
      cluster.order('ada', { command: 'releaseClient', device: each, reason: 'over' });
  }
  return { cluster, device };
}

test('the search for late restrictions agrees with a full read, and reads little', async (t) => {
  const { cluster, device } = story(900, new Set([3, 4, 290, 400, 401, 700, 899]));
  const { leaves } = cluster;
  let read = 0;
  const reader = memoryLog(leaves, {
    leaves: async function* (start: number, end: number) {
      for (let index = start; index < end; index++) {
        read++;
        yield await Promise.resolve({ index, leaf: leaves[index] as Uint8Array });
      }
    },
  });
  const counted = leaves.flatMap((leaf, index): RestrictionCount[] => {
    const measured = readMeasurementRecord(leaf);
    const restrictions = measured?.device === device ? measured.standing?.restrictions : undefined;
    return restrictions === undefined ? [] : [{ index, restrictions }];
  });
  const all = leaves.flatMap((leaf, index) =>
    readRestriction(leaf, index)?.device === device ? [index] : [],
  );
  t.is(all.length, 14);
  const sorted = (found: readonly number[]): readonly number[] => [...found].sort((a, b) => a - b);
  for (const from of [0, 3, 250, 298, 299, 500].map((i) => counted[i] as RestrictionCount)) {
    const last = counted.at(-1) as RestrictionCount;
    const between = all.filter((index) => index > from.index && index < last.index);
    t.deepEqual(sorted(await restrictionsBetween(new DeviceSearch(reader, device), from, last)), between);
    const after = all.filter((index) => index > from.index);
    t.deepEqual(
      sorted(await restrictionsAfter(new DeviceSearch(reader, device), from, leaves.length)),
      after,
    );
  }
  read = 0;
  const from = counted[0] as RestrictionCount;
  const to = counted[280] as RestrictionCount;
  t.is((await restrictionsBetween(new DeviceSearch(reader, device), from, to)).length, 4);
  t.true(read < 400, `${read} leaves were read`);
});
