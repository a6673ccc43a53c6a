/** Tests the output that an operator sees when a cluster loses its quorum: in `taactl status --watch` with one address, and in the systemd journal. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { reflect, versions } from '../../../support/rpc/reflection-client.js';
import { connection } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';

test('one address suffices, also when its node is lost; the journal tells leaders and quorums', async (t) => {
  const directory = join(directoryFor(t, 'operations-'), 'cluster');
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const [first = '', second = '', third = ''] = cluster.names;
  const hasTold = (what: RegExp): boolean => what.test(readFileSync(cluster.logFile(third), 'utf8'));

  const interruption = new AbortController();
  t.teardown(() => interruption.abort());
  const [, , ...identity] = connection(cluster.files.administrator, cluster.ports);
  const address = `127.0.0.1:${cluster.ports.get(first)?.administration}`;
  let seen: readonly { readonly node: string; readonly reachable: boolean }[] = [];
  const watching = runTaactl(
    {
      arguments: ['status', '--watch', '-o', 'json', '--endpoints', address, ...identity],
      version: '0.0.0-test',
    },
    {
      stdout: { write: (line) => line !== '' && (seen = (JSON.parse(line) as { nodes: typeof seen }).nodes) },
      stderr: { write: () => undefined },
      environment: { HOME: '/nonexistent' },
      interrupted: () => interruption.signal,
    },
  );
  const answering = (count: number): boolean =>
    seen.length === 3 && seen.filter(({ reachable }) => reachable).length === count;
  await until('all nodes, from the address of one', () => answering(3));
  t.true(
    hasTold(
      new RegExp(`"LEADER_CHANGED","message":"[^"]+ leads in term \\d+","level":"info","node":"${third}"`),
    ),
  );

  // The joined program loads what reflection needs by a way of its own.
  const { administrator, plan } = cluster.files;
  const node = { clusterId: plan.clusterId, role: 'node', name: first } as const;
  for (const version of versions) {
    const port = cluster.ports.get(first)?.administration ?? 0;
    const question = { fileContainingSymbol: 'taa.v1.AdminService' };
    const answer = await reflect(port, [administrator.tls, node], version, question);
    if (answer instanceof RpcError) throw answer;
    t.true(answer.fileDescriptorResponse?.fileDescriptorProto.some((file) => file.includes('GetStatus')));
  }

  await Promise.all([first, second].map((name) => cluster.process(name).kill()));
  await until('the watch to go on with the last node', () => answering(1));
  await until('the alarm', () => hasTold(/"NO_QUORUM","message":"the quorum is lost[^\n]*"level":"error"/));
  cluster.launch(second);
  await until('its end', () =>
    hasTold(/the quorum is lost[^]*"info","code":"NO_QUORUM","message":"there is a quorum again/),
  );

  interruption.abort();
  t.not(await watching, 0, 'a node is still missing');
});
