/** Tests that a production cluster whose nodes were all off for four days leads its operator to tell the subscribers. */

import ava from 'ava';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY_S, HOUR_MS } from '#base/time/types.js';
import { until } from '../support/cluster/until.js';
import { libfaketime, ProductionCluster } from '../support/years/production-cluster.js';

const test = libfaketime === undefined ? ava.serial.skip : ava.serial;

const BIRTH = Number(builtinLeapTable.expiresPosix) - 100 * DAY_S;

interface Finding {
  readonly code: string;
  readonly message: string;
}

test('after four days without power, the commands of the finding tell all subscribers, and end it', async (t) => {
  t.timeout(HOUR_MS);
  const cluster = await ProductionCluster.start(t, BIRTH);
  const outages = async (): Promise<readonly Finding[]> => {
    const { findings } = JSON.parse((await cluster.run('taactl doctor -o json')).out) as {
      findings: Finding[];
    };
    return findings.filter(({ code }) => code === 'OUTAGE_NOT_ANNOUNCED');
  };
  await cluster.stamp('before.tsr');
  t.deepEqual(await outages(), []);
  await cluster.skipDays(4);
  await until('the finding of each node', async () => (await outages()).length === 3);

  const message = (await outages())[0]?.message ?? '';
  const [, open = '', close = ''] = [...message.matchAll(/"(taactl [^"]+)"/g)].map(([, command]) => command);
  const [, number = ''] = /^entry +(\d+)/m.exec(await cluster.succeed(open)) ?? [];
  await until('the end of the finding', async () => (await outages()).length === 0);
  await cluster.succeed(close.replace('NUMBER', number));

  const { notices } = await cluster.json<{ notices: { notice: string; topic: string }[] }>(
    'taactl notice list',
  );
  const textOf = (wanted: string): Promise<string> =>
    cluster.succeed(`taactl notice show ${notices.find(({ topic }) => topic === wanted)?.notice}`);
  t.regex(await textOf('incidentOpened'), /There was an incident.*\nBegan: .*\nEnded: /);
  t.regex(await textOf('incidentClosed'), /was closed at/);
});
