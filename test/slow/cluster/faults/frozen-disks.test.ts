/** Tests real nodes whose disk volumes are frozen, so that the nodes still respond on the network but cannot write. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster, LAB_SITES } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { handLeadershipTo, statusOf } from '../../../support/cluster/one-node.js';
import { PowerCutDisks } from '../../../support/cluster/power-cut.js';
import { until } from '../../../support/cluster/until.js';

const [TOKYO, OSAKA, FUKUOKA] = LAB_SITES;
const title = 'frozen volumes are named and not counted on';
const opened = PowerCutDisks.open();

if ('unavailable' in opened) test.skip(`${title} (${opened.unavailable})`, () => undefined);
else
  test(title, async (t) => {
    t.timeout(15 * 60_000);
    const { disks } = opened;
    const directory = mkdtempSync(join(tmpdir(), 'taa-frozen-'));
    t.teardown(() => {
      disks.close();
      rmSync(directory, { recursive: true, force: true });
    });
    for (const name of [OSAKA, FUKUOKA]) disks.mount(name, join(directory, 'nodes', name, 'data'), 512);
    const cluster = await LabCluster.prepare({ directory, policy: LAB_POLICY });
    t.teardown(() => cluster.close());
    await Promise.all(LAB_SITES.map((name) => cluster.startNode(name)));
    const taactl = commandLine(cluster);
    const readiness = async (node: string): Promise<string> =>
      (await fetch(`http://127.0.0.1:${cluster.ports.get(node)?.metrics ?? 0}/readyz`)).text();
    const criticalAre = (...sites: string[]): Promise<void> =>
      until(`the critical sites [${sites.join()}]`, async () => {
        await handLeadershipTo(cluster, TOKYO);
        return (await statusOf(cluster, TOKYO)).criticalSites.toSorted().join() === sites.sort().join();
      });
    await criticalAre();

    await disks.whileFrozen([OSAKA], async () => {
      await until('osaka names its disk', async () =>
        /DISK_STALLED: .*osaka\/data/.test(await readiness(OSAKA)),
      );
      await criticalAre(TOKYO, FUKUOKA);
      await until('doctor names it', async () =>
        /^\[disks\] osaka: DISK_STALLED/m.test((await taactl('doctor')).out),
      );
    });
    await criticalAre();

    await disks.whileFrozen([FUKUOKA], async () => {
      await append(cluster, TOKYO, 1, 100);
      let waiting: Promise<unknown> | undefined;
      await criticalAre(TOKYO, OSAKA);
      await disks.whileFrozen([OSAKA], async () => {
        waiting = append(cluster, TOKYO, 1, 100);
        await until('tokyo is not ready', async () => (await readiness(TOKYO)) !== 'ok\n');
        t.log((await taactl('status')).out);
      });
      await waiting;
    });
    await criticalAre();
    await until(
      'the alarms are called off',
      async () => !/_STALLED|NOT_PUBLISHED/.test((await taactl('doctor')).out),
    );
    t.regex(readFileSync(cluster.logFile(OSAKA), 'utf8'), /"DISK_STALLED".*called off/);
  });
