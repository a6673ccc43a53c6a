/** Tests the example client of docs/guides/tsa/without-sdk.md, with Python's own gRPC, TLS and protobuf, against a real cluster. */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { Server, ServerCredentials, type ServerDuplexStream } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { statusOf } from '#rpc/errors.js';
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
const EXAMPLE = join(root, 'docs/examples/tsa_client.py');
const file = newFolder();

/** As the guide does. */
function generateCode(): void {
  mkdirSync(file('generated'), { recursive: true });
  const sources = [
    'taa/v1/time.proto',
    'taa/v1/common.proto',
    'google/rpc/status.proto',
    'google/rpc/error_details.proto',
  ];
  execFileSync('protoc', ['-I', join(root, 'proto'), `--python_out=${file('generated')}`, ...sources]);
}

/**
 * @param first the nodes that the client tries before the real ones
 * @param program the arguments with which Python runs the example
 */
function startClient(
  t: ExecutionContext,
  { files }: RegisteredClient,
  first: readonly string[] = [],
  program: readonly string[] = [EXAMPLE],
) {
  const nodes = [...cluster.ports].map(([node, { clients }]) => `${node}=127.0.0.1:${clients}`);
  const child = spawn(
    PYTHON,
    [
      ...['-uB', ...program, '--genesis', cluster.files.genesisFile],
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
    generateCode();
    const tsa = await cluster.register('python', { interval: durNs(5n * NS_PER_S), lease: durNs(HOUR) });
    const admin = commandLine(cluster);

    // The address is that of a node, but its certificate has another name.
    const [ports] = cluster.ports.values();
    const first = startClient(t, tsa, [`stranger=127.0.0.1:${ports?.clients}`]);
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

/** A server without TLS that refuses every session as a node would. @returns its address */
async function refusingNode(t: ExecutionContext, refusal: RpcError): Promise<string> {
  const server = new Server();
  const asIs = (bytes: Buffer): Buffer => bytes;
  const refuse = (call: ServerDuplexStream<Buffer, Buffer>): void =>
    void call.emit('error', statusOf(refusal));
  server.register('/taa.v1.TimeService/Session', refuse, asIs, asIs, 'bidi');
  t.teardown(() => server.forceShutdown());
  const port = await promisify(server.bindAsync.bind(server))(
    '127.0.0.1:0',
    ServerCredentials.createInsecure(),
  );
  return `127.0.0.1:${port}`;
}

const WITHOUT_TLS = `
import grpc, runpy
grpc.secure_channel = lambda address, *_: grpc.insecure_channel(address)
runpy.run_path(${JSON.stringify(EXAMPLE)}, run_name="__main__")`;

testWithPython('the example in Python reads a refusal, and keeps away from an overloaded node', async (t) => {
  generateCode();
  const busy = await refusingNode(t, new RpcError('OVERLOADED', undefined, { retryAfterMs: 3_600_000 }));
  const closing = await refusingNode(t, new RpcError('SHUTTING_DOWN'));
  const tsa = await cluster.register('python-refused');
  // Without TLS the real nodes send no trailer, and the client comes round to the first two again.
  const client = startClient(t, tsa, [`busy=${busy}`, `closing=${closing}`], ['-c', WITHOUT_TLS]);
  await client.says(/^left closing: SHUTTING_DOWN[^]*^left closing: /m);
  t.deepEqual(client.said().match(/^left busy: .*/gm), [
    'left busy: it is overloaded, and is left alone for 3600000 ms',
  ]);
  t.notRegex(client.said(), /Traceback/);
  await client.kill();
});
