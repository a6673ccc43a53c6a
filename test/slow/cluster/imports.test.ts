/** Tests the import of time laboratories' measurement files (CGGTTS) into the log of a running cluster, before and after state machine version 6. */

import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { cggtts, circularT, nictRow, type Track } from '../../support/base/time/transfer-files.js';
import { taactl } from '../../support/taactl/run.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';

let directory: string;
let cluster: LabCluster;

test.before(async () => {
  directory = mkdtempSync(join(tmpdir(), 'taa-imports-'));
  cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    policy: LAB_POLICY,
    stateMachineVersion: 5,
  });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

/** One day of a receiver that writes two codes and their combination of 30 satellites: a megabyte, nearly the most that there can be. */
function wholeDay(lead: number): readonly Track[] {
  const tracks = Array.from({ length: 89 }, (_, epoch) =>
    ['L1C', 'L2P', 'L3P'].flatMap((combination) =>
      Array.from({ length: 30 }, (__, i): Track => {
        const minute = 2 + 16 * epoch;
        const start =
          `${Math.floor(minute / 60)}`.padStart(2, '0') + `${minute % 60}`.padStart(2, '0') + '00';
        return { satellite: i + 1, mjd: 61_000, start, refSys: lead, combination };
      }),
    ),
  );
  return tracks.flat();
}

test('a day’s file of a dual-frequency receiver is refused with a remedy at version 5, and recorded at version 6', async (t) => {
  const admin = commandLine(cluster);
  const path = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  // As R2CGGTTS adds up its header.
  const summed = (lines: readonly string[]): string =>
    `${lines.map((line) => line.slice(0, 50).trimEnd()).join('')}KSUM = `;
  const own = path('own', cggtts('2E', 'TAA1', wholeDay(0), summed));
  const nict = path('nict', cggtts('2E', 'NICT', wholeDay(125), summed));
  const imported = (theirs = nict) =>
    admin('clock', 'import', 'common-view', '--of', 'tokyo', '--own', own, '--nict', theirs);
  const below = path('cirt.206', circularT('namedBelow', 206, 53_399, [nictRow]));
  const circular = () => admin('clock', 'import', 'circular-t', '--file', below);

  for (const refused of [await imported(), await circular()]) {
    t.is(refused.code, 1, refused.out);
    t.regex(refused.err, /STATE_MACHINE_OLDER: .*at version 5 and would refuse .*raise-version 6/);
  }
  // A node records the versions that it supports only after its start.
  await until('version 6', async () => (await admin('node', 'raise-version', '6')).code === 0);
  const away = cluster.names.find((name) => name !== 'tokyo') ?? '';
  await cluster.process(away).stop();
  const view = await imported();
  t.is(view.code, 0, view.err);
  t.regex(view.out, /TAA - UTC\(NICT\) +-12\.500 ns/);
  t.regex(view.out, /2670 of 30 satellites, signal G L3P/);
  t.is((await circular()).code, 0);
  await cluster.startNode(away);
  const records = (await admin('audit', 'tail', '--lines', '50', '-o', 'json')).json()['records'] as {
    readonly record: Readonly<Record<string, unknown>>;
  }[];
  const kept = records.map(({ record }) => record).find(({ type }) => type === 'commonView');
  t.like(kept, { signal: 'G L3P', own: { headerChecksum: 'agrees', wrongLines: [] } });

  const large = path('large', `${cggtts('2E', 'NICT', wholeDay(125))}${' \n'.repeat(1_000_000)}`);
  const beyond = await imported(large);
  t.is(beyond.code, 2);
  t.regex(beyond.err, /\d,\d{3},\d{3} bytes, and a record holds 2,097,152; leave out lines/);

  // The node that was away gets the files, too, and an auditor who applies its log again comes to the same records.
  const leaf = /leaf (\d+)/.exec(view.out)?.[1] ?? '';
  const { logSize } = await cluster.statusOf('tokyo');
  await until('the node that was away', async () => {
    const { publishedSize } = await cluster.statusOf(away);
    return Number(publishedSize) >= Number(logSize);
  });
  await cluster.process(away).stop();
  const copy = ['--data-dir', cluster.dataDirectory(away)];
  const body = join(directory, 'body');
  t.is((await taactl(['audit', 'get', leaf, '--body', body, ...copy])).code, 0);
  t.true(statSync(body).size > 1_900_000);
  const verified = await taactl([
    'audit',
    'verify',
    ...copy,
    '--genesis',
    cluster.files.genesisFile,
    '-o',
    'json',
  ]);
  t.is(verified.code, 0, verified.out + verified.err);
  t.like(verified.json(), { verdict: 'intact', findings: [] });
});
