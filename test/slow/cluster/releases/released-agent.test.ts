/** Tests that the agent and the SDK of the last release work with the nodes of this checkout. */

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { TIME_NOT_AVAILABLE } from '#agent/core/tokens.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { AgentProcess, post, writeAgentFiles } from '../../../support/agent/setup.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

test.serial('the agent of the last release passes tokens that are covered, and obeys a stop', async (t) => {
  t.timeout(600_000);
  const program = join((await releasedProgram(LAST_RELEASE)).directory, 'dist', 'cmd', 'taa-agent.js');
  const directory = directoryFor(t, 'taa-released-agent-');
  const file = (name: string): string => join(directory, name);
  const cluster = await LabCluster.start({
    directory: file('cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  t.teardown(() => cluster.close());
  const tsa = await startTimeStampServer();
  t.teardown(() => tsa.close());
  const admin = commandLine(cluster);
  const { files, pem: tls } = cluster.files.enrol('client', 'tsa-1');
  await admin(
    'client',
    'register',
    '--client-cert',
    files.certificate,
    '--subscriber',
    's-1',
    '--lease',
    '10m',
  );
  writeFileSync(file('unit.der'), tsa.unit.certificate);
  t.is((await admin('client', 'add-unit', 'tsa-1', file('unit.der'))).code, 0);
  const [port = 0] = await freePorts(1);
  const config = writeAgentFiles(
    file('agent'),
    { trust: cluster.files.genesis, tls, endpoints: cluster.clientEndpoints() },
    { gate: { listen: `127.0.0.1:${port}`, tsa: tsa.url } },
  );
  const agent = new AgentProcess(config, { command: [process.execPath, program] });
  t.teardown(() => agent.kill());
  await agent.logged('OPEN');

  const stamp = (): Promise<Buffer> =>
    post(`http://127.0.0.1:${port}/`, encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n }));
  await until('a token that is covered', async () => {
    const token = file(`${Date.now()}.tsr`);
    writeFileSync(token, await stamp());
    return (await admin('cert', 'get', '--token', token, '-o', 'json')).json()['answer'] === 'provisional';
  });
  await admin('client', 'stop', 'tsa-1', '--reason', 'drill');
  await agent.logged('STOPPED');
  await until('the rejection', async () => (await stamp()).equals(TIME_NOT_AVAILABLE));
});

const TSA_PROGRAM = `
import { readFileSync } from 'node:fs';
import { connect } from 'taa/sdk';
const { genesisFile, ...options } = JSON.parse(process.argv[1]);
const client = connect({ ...options, trust: readFileSync(genesisFile) });
const { sequence } = await client.permitted(120_000);
await client.close();
console.log(JSON.stringify({ isCertified: sequence > 0 }));`;

test.serial('a program with the SDK of the last release gets a certificate', async (t) => {
  t.timeout(600_000);
  const released = await releasedProgram(LAST_RELEASE);
  const directory = directoryFor(t, 'taa-released-sdk-');
  const cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  t.teardown(() => cluster.close());
  const { pem } = await cluster.register('tsa-1');
  const options = {
    cluster: cluster.files.plan.clusterId,
    genesisFile: cluster.files.genesisFile,
    endpoints: cluster.clientEndpoints(),
    tls: pem,
    store: join(directory, 'store'),
  };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '--eval', TSA_PROGRAM, JSON.stringify(options)],
    { cwd: released.directory },
  );
  t.deepEqual(JSON.parse(stdout), { isCertified: true });
});
