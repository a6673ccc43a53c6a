import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../support/directory-for.js';

const DAY_MS = 86_400_000;

test("a TSA's clock keeps the time of the reference, also after a step of the wall clock", async (t) => {
  const { now } = Date;
  t.teardown(() => (Date.now = now));
  Date.now = () => now() + DAY_MS;
  const cluster = await LabCluster.prepare({ directory: directoryFor(t), policy: new Map() });
  t.teardown(() => cluster.close());
  Date.now = now;

  const shownMs = Number(
    posixNsFromTai(taiNs(cluster.hostClock().now() ?? 0n), builtinLeapTable) / NS_PER_MS,
  );
  t.is(Math.round((shownMs - now()) / DAY_MS), 1);
});
