/** Tests that each key of the agent's configuration file is read, and reaches the component that uses that key. */

import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { Agent, startAgent } from '#agent/agent.js';
import { configKeys, parseAgentConfig, readAgentConfig } from '#agent/config.js';
import { SIGNER_NOT_REGISTERED, readResponse } from '#agent/core/tokens.js';
import { connectOptionsOf, readIdentity } from '#agent/identity.js';
import { DAY_S, NS_PER_MS, durNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { freePorts } from '#lab/ports.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { formatEnrolment } from '#platform/files/enrolment-file.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { post, writeAgentFiles } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { clusterId } from '../../support/evidence/genesis-fixture.js';
import { privateCa } from '../../support/node/runtime/delivery/private-ca.js';
import { firstReport, laterAudit, laterTimeQueries, signedChecks } from '../../support/sdk/connected-tsa.js';
import { RealCluster, pemOf, startCluster } from '../../support/sdk/real-cluster.js';

// ---- from the file to the configuration. Nothing here connects to these addresses -----------------------------------

const PROBE = { every: '5m', maxPerDay: 900, hash: 'sha384', policy: '1.2.3.4', headersFile: 'headers' };
const PARSED_PROBE = {
  everyMs: 300_000,
  maxPerDay: 900,
  hash: 'sha384',
  policy: '1.2.3.4',
  headersFile: '/etc/headers',
};
const TSA = { tsa: 'https://127.0.0.1:8080/', ca: 'tsa-ca.crt', timeout: '7s' };
const PARSED_TSA = { tsa: TSA.tsa, ca: '/etc/tsa-ca.crt', timeoutMs: 7_000 };
const GATE_LIMITS = {
  maxRequestBytes: 1_001,
  maxResponseBytes: 2_002,
  maxConnections: 3,
  publicPaths: ['/chain.pem'],
  trustedProxies: ['192.0.2.0/24'],
  requireRegisteredUnit: false,
};
const SIGN_SERVER = { url: 'https://127.0.0.1:8443/process', worker: 'Status' };

/** Files that exclude each other. No value is a default, and no two values are alike. */
const examples = [
  {
    file: {
      directory: 'state',
      genesis: 'genesis',
      certificate: 'own.crt',
      key: 'own.key',
      passphraseFile: 'passphrase',
      endpoints: [{ node: 'n1', address: '[::1]:7402' }],
      discover: false,
      clock: 'distributed',
      ntp: '127.0.0.1:1123',
      status: '127.0.0.1:9318',
      statusFile: 'status.json',
      onClose: ['stop', 'tsa'],
      onOpen: ['start', 'tsa'],
      commandTimeout: '9s',
      plainClock: true,
      inbox: 'mail',
      keepReceipts: '40d',
      chrony: { configuration: 'chrony.conf', commandPort: 1323 },
    },
    parsed: {
      directory: '/etc/state',
      credentials: { genesis: '/etc/genesis', certificate: '/etc/own.crt', key: '/etc/own.key' },
      passphraseFile: '/etc/passphrase',
      endpoints: [{ node: 'n1', address: '[::1]:7402' }],
      discover: false,
      clock: 'distributed',
      ntp: { host: '127.0.0.1', port: 1123 },
      status: { host: '127.0.0.1', port: 9318 },
      statusFile: '/etc/status.json',
      commands: { close: ['stop', 'tsa'], open: ['start', 'tsa'], timeoutMs: 9_000 },
      plainClock: true,
      inbox: '/etc/mail',
      keepReceiptsS: 40 * DAY_S,
      chrony: { runs: true, configuration: '/etc/chrony.conf', commandPort: 1323 },
    },
  },
  {
    file: {
      gate: {
        ...TSA,
        ...GATE_LIMITS,
        listen: '0.0.0.0:8318',
        certificate: 'gate.crt',
        key: 'gate.key',
        probe: { ...PROBE, path: '/probe' },
      },
    },
    parsed: {
      gate: {
        ...PARSED_TSA,
        ...GATE_LIMITS,
        listen: { host: '0.0.0.0', port: 8318 },
        tls: { certificate: '/etc/gate.crt', key: '/etc/gate.key' },
      },
      probe: { ...PARSED_TSA, ...PARSED_PROBE, path: '/probe', maxResponseBytes: 2_002 },
    },
  },
  {
    file: {
      probe: { ...TSA, ...PROBE },
      signServer: { ...SIGN_SERVER, certificate: 'client.crt', key: 'client.key', ca: 'server-ca.crt' },
      chrony: { runs: false },
    },
    parsed: {
      chrony: { runs: false },
      probe: { ...PARSED_TSA, ...PARSED_PROBE, path: '/' },
      signServer: {
        ...SIGN_SERVER,
        tls: { certificate: '/etc/client.crt', key: '/etc/client.key' },
        ca: '/etc/server-ca.crt',
      },
    },
  },
];

const keysIn = (section: object, prefix = ''): string[] =>
  Object.entries(section).flatMap(([key, value]: [string, object]) => {
    const name = prefix + key;
    return name in configKeys ? [name, ...keysIn(value, `${name}.`)] : [name];
  });

test('every key of the agent’s file has an example, and arrives in the configuration', (t) => {
  for (const { file, parsed } of examples)
    t.like(parseAgentConfig('/etc/agent.yaml', JSON.stringify(file)), parsed);
  const declared = Object.entries(configKeys).flatMap(([section, keys]) =>
    keys.map((key) => (section === '' ? key : `${section}.${key}`)),
  );
  t.deepEqual(new Set(examples.flatMap(({ file }) => keysIn(file)).sort()), new Set(declared.sort()));
});

test('an enrolled agent prefers its configured endpoints, keeps the others, and opens its key with passphraseFile', (t) => {
  const directory = directoryFor(t, 'taa-agent-');
  const cluster = new RealCluster();
  const { cert, key } = pemOf(cluster.material('client', 'tsa-1'));
  const encryption = { cipher: 'aes-256-cbc', passphrase: 'correct horse' };
  const enrolled = [
    { node: 'n1', address: 'old.example:7402', hint: true },
    { node: 'n2', address: 'osaka.example:7402', hint: true },
  ];
  const enrolment = formatEnrolment({ certificate: cert, genesis: cluster.genesis, endpoints: enrolled });
  writeFileSync(join(directory, 'enrolment.json'), enrolment);
  writeFileSync(
    join(directory, 'tsa.key'),
    createPrivateKey(key).export({ type: 'pkcs8', format: 'pem', ...encryption }),
  );
  writeFileSync(join(directory, 'passphrase'), 'correct horse\r\n');
  const optionsWith = (settings: object) => {
    const text = JSON.stringify({ directory: '.', passphraseFile: 'passphrase', ...settings });
    return connectOptionsOf(parseAgentConfig(join(directory, 'agent.yaml'), text));
  };

  const plain = optionsWith({});
  t.like(plain, { endpoints: enrolled, discover: true, store: join(directory, 'store') });
  t.is(readIdentity(plain), `taa://${clusterId}/client/tsa-1`);
  const relayed = { node: 'n2', address: 'relay.example:7402' };
  const configured = optionsWith({ endpoints: [relayed], discover: false });
  t.deepEqual([configured.endpoints, configured.discover], [[relayed, enrolled[0]], false]);
});

// ---- from the configuration to the running agent ---------------------------------------------------------------------

async function configure(t: ExecutionContext, settings: object, cluster = new RealCluster()) {
  cluster.takesInterlock = true;
  const { options } = await startCluster(t, ['n1'], cluster);
  const directory = directoryFor(t, 'taa-agent-');
  const config = readAgentConfig(writeAgentFiles(directory, options, settings));
  const codes: string[] = [];
  const environment = {
    log: ({ code }: { readonly code: string }) => void codes.push(code),
    fatal: (error: unknown) => t.fail(String(error)),
  };
  const logged = (code: string): Promise<void> => until(code, () => codes.includes(code));
  return { cluster, directory, config, environment, codes, logged };
}

/** Only the agent's main thread, which opens no port. */
async function mainThread(t: ExecutionContext, settings: object, cluster?: RealCluster) {
  const scene = await configure(t, settings, cluster);
  const agent = new Agent(scene.config, scene.environment);
  t.teardown(() => agent.stop());
  return scene;
}

test.serial(
  'an agent with an output has the host’s clock audited, acknowledges stops, and fills its inbox',
  async (t) => {
    const { cluster, directory, logged } = await mainThread(t, { statusFile: 'status.json', inbox: 'mail' });
    await logged('OPEN');
    t.is(cluster.heardOf('probeReply')[0]?.timescale, 'utc');
    t.deepEqual(await signedChecks(cluster), { checks: 'hostClock', probed: false, records: false });
    cluster.broadcast({
      kind: 'notice',
      notice: 5,
      topic: 'other',
      subject: 'Maintenance',
      text: 'On Sunday.',
      values: {},
    });
    await until(
      'the acknowledgement of the notice',
      () => cluster.heardOf('noticeAcknowledgement').length > 0,
    );
    t.regex(readFileSync(join(directory, 'mail', 'notice-0000000005.txt'), 'utf8'), /On Sunday/);
    cluster.order('a drill');
    await until('the acknowledgement of the stop', () => cluster.acknowledged.length > 0);
  },
);

test.serial(
  'an agent that only serves distributed time has that audited, and never signs that its TSA has stopped',
  async (t) => {
    const { cluster, directory, logged } = await mainThread(t, {
      clock: 'distributed',
      ntp: '127.0.0.1:1123',
    });
    await logged('OPEN');
    t.is(cluster.heardOf('probeReply')[0]?.timescale, 'tai');
    cluster.order('a drill');
    await until('the stored stop', () => existsSync(join(directory, 'store', 'STOP')));
    await laterTimeQueries(cluster);
    t.deepEqual(cluster.acknowledged, []);
  },
);

for (const plainClock of [true, false])
  test.serial(
    `with plainClock: ${plainClock}, audits without a lease ${plainClock ? 'open' : 'never open'} the agent`,
    async (t) => {
      const cluster = new RealCluster();
      cluster.policy = { ...cluster.policy, lease: durNs(0n) };
      const { codes, logged } = await mainThread(t, { plainClock }, cluster);
      await logged(plainClock ? 'OPEN' : 'NO_LEASE');
      await laterAudit(cluster);
      t.false(codes.includes(plainClock ? 'NO_LEASE' : 'OPEN'));
    },
  );

test.serial(
  'a gate reaches its TSA through gate.ca, withholds the tokens of an unregistered unit, and records the tokens of a recording unit',
  async (t) => {
    const unit = createUnit('TSU');
    const ca = privateCa(directoryFor(t));
    const tsa = createServer(ca.issue(), (request, response) => {
      void buffer(request).then((query) =>
        response.end(answerTimeStampRequest(query, unit, BigInt(Date.now()) * NS_PER_MS)),
      );
    });
    await once(tsa.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => tsa.close().closeAllConnections());
    const listen = `127.0.0.1:${(await freePorts(1)).join()}`;
    const url = `https://127.0.0.1:${(tsa.address() as AddressInfo).port}/tsa`;
    const gate = { listen, tsa: url, ca: ca.file };
    const { cluster, directory, config, environment, logged } = await configure(t, { gate });
    const agent = await startAgent(config, environment);
    t.teardown(() => agent.stop());
    const query = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n, wantsCertificate: true });
    const stamp = (): Promise<Buffer> => post(`http://${listen}/`, query);

    await logged('OPEN');
    t.like(await signedChecks(cluster), { checks: 'token' });
    cluster.tellDeviceState({ registered: [createUnit('another TSU').certificate] });
    await until('a withheld token', async () => (await stamp()).equals(SIGNER_NOT_REGISTERED));
    t.like((await firstReport(cluster, 'unitReport')).report, { signerProblem: 'unregistered' });

    const units = [unit.certificate];
    cluster.tellDeviceState({ registered: units, tokenLog: { rate: 100, burst: 100, units } });
    await until('a token', async () => readResponse(await stamp()).kind === 'token');
    t.true((await new TokenJournal(join(directory, 'store')).read()).segments.size > 0);
    cluster.recordList((await firstReport(cluster, 'tokenList')).statement);
    await until('the record', () => agent.client.tokenLog().recorded > 0);
  },
);
