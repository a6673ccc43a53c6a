/** The example of docs/guides/tsa/without-sdk.md, with Python's own gRPC, TLS and protobuf, against a real cluster. */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import type { RegisteredClient } from '#lab/lab-cluster.js';
import { durNs, HOUR, NS_PER_S } from '#base/time/types.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { cluster, newFolder } from '../../../support/cluster/shared-cluster.js';
import { until } from '../../../support/cluster/until.js';
import { needs } from '../../../support/needs.js';
import { taactl } from '../../../support/taactl/run.js';

/** Debian's packages are for Debian's Python. */
const PYTHON = '/usr/bin/python3';
const canRun =
  spawnSync(PYTHON, ['-c', 'import grpc, google.protobuf, cryptography']).status === 0 &&
  spawnSync('protoc', ['--version']).status === 0;
const testWithPython = canRun
  ? test.serial
  : needs('python3-grpcio, python3-protobuf, python3-cryptography and protoc', test.serial.skip);

const root = findPackageRoot();
const file = newFolder();

/** @param first a node that the client tries before the real ones */
function startClient(t: ExecutionContext, { files }: RegisteredClient, ...first: readonly string[]) {
  const nodes = [...cluster.ports].map(([node, { clients }]) => `${node}=127.0.0.1:${clients}`);
  const child = spawn(
    PYTHON,
    [
      ...['-uB', join(root, 'docs/examples/tsa_client.py'), '--genesis', cluster.files.genesisFile],
      ...['--cert', files.certificate, '--key', files.key, '--store', file('store'), ...first, ...nodes],
    ],
    { env: { PYTHONPATH: [file('generated'), join(root, 'test/second-verifier')].join(delimiter) } },
  );
  const exited = once(child, 'exit');
  t.teardown(() => child.kill());
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said += String(text)));
  return {
    said: () => said,
    says: (words: RegExp) =>
      until(String(words), () => words.test(said)).catch((cause: unknown) =>
        Promise.reject(new Error(said, { cause })),
      ),
    kill: () => {
      child.kill('SIGKILL');
      return exited;
    },
  };
}

testWithPython(
  'the example in Python is certified, and obeys a stop across a restart until its release',
  async (t) => {
    mkdirSync(file('generated'));
    const sources = ['taa/v1/time.proto', 'taa/v1/common.proto'];
    execFileSync('protoc', ['-I', join(root, 'proto'), `--python_out=${file('generated')}`, ...sources]);
    const tsa = await cluster.register('python', { interval: durNs(5n * NS_PER_S), lease: durNs(HOUR) });
    const admin = commandLine(cluster);

    // The address is that of a node, but its certificate has another name.
    const [ports] = cluster.ports.values();
    const first = startClient(t, tsa, `stranger=127.0.0.1:${ports?.clients}`);
    await first.says(/^left stranger: [^]*^connected to [^]*^certificate \d+ is stored$[^]*^may issue$/m);
    const [receipt = ''] = readdirSync(file('store')).filter((name) => name.endsWith('.receipt'));
    const verified = await taactl([
      'cert',
      'verify',
      join(file('store'), receipt),
      '--genesis',
      cluster.files.genesisFile,
      '-o',
      'json',
    ]);
    t.like(verified.json(), {
      verified: true,
      statement: { verdict: 'pass', audited: { device: tsa.device } },
    });

    t.is((await admin('client', 'stop', 'python', '--reason', 'inspection')).code, 0);
    await first.says(/^stopped: inspection\nmay not issue$/m);
    await until('the acknowledgement', async () => {
      const { value } = await cluster.operator.call('ListClients', { device: tsa.device });
      return value.clients[0]?.stopAcknowledged === true;
    });
    await first.kill();

    // Only a client that has stored the order, and reports it, learns of a release that it has missed.
    t.is((await admin('client', 'release', 'python', '--reason', 'inspected')).code, 0);
    const second = startClient(t, tsa);
    await second.says(/^released$[^]*^certificate \d+ is stored$[^]*^may issue$/m);
    t.notRegex(first.said() + second.said(), /Traceback|READINGS_|does not verify/);
    await second.kill();
  },
);
