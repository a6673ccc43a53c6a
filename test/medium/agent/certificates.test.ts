/** Tests the whole agent while the TLS certificate of its gate, or its client certificate for SignServer, expires and is replaced. */

import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { startAgent } from '#agent/agent.js';
import { checkOwnFiles, checkTokens } from '#agent/check.js';
import { readAgentConfig } from '#agent/config.js';
import type { AgentFinding } from '#agent/core/status.js';
import { freePorts } from '#lab/ports.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { ANY_SIGNER, startScriptedTsa } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { privateCa, type ServerIdentity } from '../../support/node/runtime/delivery/private-ca.js';
import { intermediateCa } from '../../support/platform/pki/intermediate-ca.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

const FILES = { certificate: 'own.crt', key: 'own.key' };
/** Each certificate of the private CA began nine days ago. */
const VALID = { daysLeft: 5 };
const ENDING = { daysLeft: 1 };
const EXPIRED = { daysLeft: -1 };

const serialOf = ({ cert }: ServerIdentity): string => new X509Certificate(cert).serialNumber;

const aboutCertificates = (findings: readonly AgentFinding[]): readonly string[] =>
  findings.filter(({ code }) => code.includes('_CERTIFICATE_')).map(({ level, code }) => `${level} ${code}`);

async function setUp(t: ExecutionContext) {
  const { options } = await startCluster(t, ['n1']);
  const directory = directoryFor(t, 'taa-agent-');
  const [gatePort = 0, statusPort = 0] = await freePorts(2);
  const status = `127.0.0.1:${statusPort}`;
  const logged: string[] = [];
  const write = (name: string, contents: string | Buffer): void =>
    writeFileSync(join(directory, name), contents);
  const install = ({ cert, key }: ServerIdentity): void => {
    write(FILES.certificate, cert);
    write(FILES.key, key);
  };
  const configure = (settings: object) => {
    const config = readAgentConfig(
      writeAgentFiles(directory, options, { discover: false, status, ...settings }),
    );
    const start = async () => {
      const agent = await startAgent(config, {
        log: ({ code }) => logged.push(code),
        fatal: (error) => t.fail(String(error)),
      });
      t.teardown(() => agent.stop());
      return agent;
    };
    return { config, start };
  };
  const get = (path: string): Promise<Response> => fetch(`http://${status}${path}`);
  const metrics = async (): Promise<readonly string[]> => (await (await get('/metrics')).text()).split('\n');
  const untilShown = (expected: readonly string[]): Promise<void> =>
    until(`the findings ${expected.join()}`, async () => {
      const { findings } = (await (await get('/status')).json()) as { readonly findings: AgentFinding[] };
      return aboutCertificates(findings).join() === expected.join();
    });
  const gate = { listen: `127.0.0.1:${gatePort}`, tsa: await startScriptedTsa(t), ...ANY_SIGNER, ...FILES };
  const served = async (): Promise<string> => {
    const socket = connect({ host: '127.0.0.1', port: gatePort, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { serialNumber } = socket.getPeerCertificate();
    socket.destroy();
    return serialNumber;
  };
  const isTrustedBy = async (root: string): Promise<boolean> => {
    const socket = connect({ host: '127.0.0.1', port: gatePort, ca: root, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    socket.destroy();
    return socket.authorized;
  };
  const ca = privateCa(directory);
  return { ca, gate, logged, write, install, configure, get, metrics, untilShown, served, isTrustedBy };
}

test('a gate with an expired certificate starts and stays healthy, and reports the certificate until it is renewed', async (t) => {
  const { ca, gate, logged, install, configure, get, untilShown } = await setUp(t);
  install(ca.issue(EXPIRED));
  const { config, start } = configure({ gate });
  const expired = ['problem GATE_CERTIFICATE_EXPIRED'];
  t.deepEqual(aboutCertificates(await checkTokens(config)), expired, 'the check needs no running agent');

  const agent = await start();
  await until('health', async () => (await get('/healthz')).ok);
  await untilShown(expired);
  await until('the log line', () => logged.includes('GATE_CERTIFICATE_EXPIRED'));
  const metrics = await (await get('/metrics')).text();
  t.regex(metrics, /^taa_agent_certificate_state\{certificate="gate",state="invalid"\} 1$/m);
  t.notRegex(
    metrics,
    /^taa_agent_finding.*CERTIFICATE/m,
    'the alert on that metric says that tokens get no Yes',
  );
  t.deepEqual(aboutCertificates(await checkTokens(config)), expired);

  const ending = ca.issue(ENDING);
  install(ending);
  agent.reload();
  await untilShown(['note GATE_CERTIFICATE_ENDS']);
  const end = Date.parse(new X509Certificate(ending.cert).validTo) / 1000;
  const lines = (await (await get('/metrics')).text()).split('\n');
  t.true(lines.includes(`taa_agent_certificate_expiry_timestamp_seconds{certificate="gate"} ${end}`));

  install(ca.issue(VALID));
  agent.reload();
  await untilShown([]);
  t.deepEqual(aboutCertificates(await checkTokens(config)), []);
});

test('the agent reports an expired certificate in the chain of its gate if clients refuse the chain, and not otherwise', async (t) => {
  const { gate, install, configure, untilShown, isTrustedBy } = await setUp(t);
  const { issue, key } = intermediateCa(Math.floor(Date.now() / 1000));
  const root = issue('root', 'root', 300);
  const own = issue('server', 'intermediate', 60);
  install({ cert: own + issue('intermediate', 'root', -1), key });
  const { config, start } = configure({ gate });
  const agent = await start();
  t.false(await isTrustedBy(root));
  await untilShown(['problem GATE_CERTIFICATE_EXPIRED']);
  t.deepEqual(aboutCertificates(await checkTokens(config)), ['problem GATE_CERTIFICATE_EXPIRED']);

  install({ cert: own + issue('intermediate', 'root', 300) + issue('root', 'old root', -1), key });
  agent.reload();
  await untilShown([]);
  await until('a chain that clients trust', () => isTrustedBy(root));
  t.deepEqual(aboutCertificates(await checkTokens(config)), []);
});

test('the gate keeps its pair while the new key is of another type than the certificate, and takes the next pair that fits', async (t) => {
  const { ca, gate, logged, write, install, configure, untilShown, served } = await setUp(t);
  const old = ca.issue(VALID);
  install(old);
  const { config, start } = configure({ gate });
  const agent = await start();

  const next = ca.issue(VALID);
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  install({ cert: next.cert, key: rsa.export({ type: 'pkcs8', format: 'pem' }).toString() });
  agent.reload();
  await until('the failed reload', () => logged.includes('RELOAD_FAILED'));
  await untilShown(['note GATE_CERTIFICATE_NOT_RENEWED']);
  t.is(await served(), serialOf(old));
  t.false(logged.includes('RELOADED'));
  t.like(await checkOwnFiles(config), { level: 'problem', code: 'CREDENTIAL' });

  write(FILES.key, next.key);
  agent.reload();
  await until('the reload', () => logged.includes('RELOADED'));
  await until('the new certificate', async () => (await served()) === serialOf(next));
  await untilShown([]);
});

test('the agent reports the end of its certificate for SignServer, and presents a renewed one without a restart', async (t) => {
  const { ca, install, configure, untilShown } = await setUp(t);
  const presented: string[] = [];
  const tls = { ...ca.issue(), ca: readFileSync(ca.file), requestCert: true };
  const signServer = createServer(tls, ({ socket }, response) => {
    presented.push((socket as TLSSocket).getPeerCertificate().serialNumber);
    response.end(`TIMESOURCE0_INSYNC.UPDATE=${Date.now()}\n`);
  });
  await once(signServer.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => signServer.close().closeAllConnections());
  const url = `https://127.0.0.1:${(signServer.address() as AddressInfo).port}/signserver/process`;
  install(ca.issue(EXPIRED));
  const agent = await configure({ signServer: { url, worker: 'w', ca: ca.file, ...FILES } }).start();
  await untilShown(['problem SIGN_SERVER_CERTIFICATE_EXPIRED']);

  for (const [life, findings] of [
    [ENDING, ['note SIGN_SERVER_CERTIFICATE_ENDS']],
    [VALID, []],
  ] as const) {
    const renewed = ca.issue(life);
    install(renewed);
    agent.reload();
    await untilShown(findings);
    await until('a request with the new certificate', () => presented.at(-1) === serialOf(renewed));
  }
  t.is(new Set(presented).size, 2);
});

test('the gate keeps a pair that works if the new pair is expired, begins tomorrow, or lacks its intermediate', async (t) => {
  const { gate, install, configure, untilShown, metrics, isTrustedBy } = await setUp(t);
  const { issue, key } = intermediateCa(Math.floor(Date.now() / 1000));
  const root = issue('root', 'root', 300);
  const intermediate = issue('intermediate', 'root', 300);
  const sound = { cert: issue('server', 'intermediate', 60) + intermediate, key };
  install(sound);
  const { config, start } = configure({ gate });
  const agent = await start();
  const refused = ['note GATE_CERTIFICATE_NOT_RENEWED'];
  for (const cert of [
    issue('server', 'intermediate', -1) + intermediate,
    issue('server', 'intermediate', 90, -1) + intermediate,
    issue('server', 'intermediate', 90),
  ]) {
    install({ cert, key });
    agent.reload();
    await untilShown(refused);
    t.true(await isTrustedBy(root));
    t.true((await metrics()).includes('taa_agent_certificate_not_renewed{certificate="gate"} 1'));
    t.deepEqual(aboutCertificates(await checkTokens(config)), refused, 'clients have no problem');

    install(sound);
    agent.reload();
    await untilShown([]);
    t.true((await metrics()).includes('taa_agent_certificate_not_renewed{certificate="gate"} 0'));
  }
});

test('SignServer gets a bare leaf in place of a chain, but no certificate that begins tomorrow', async (t) => {
  const { logged, install, configure, untilShown } = await setUp(t);
  const { issue, key } = intermediateCa(Math.floor(Date.now() / 1000));
  install({ cert: issue('server', 'intermediate', 60) + issue('intermediate', 'root', 300), key });
  const agent = await configure({
    signServer: { url: 'https://127.0.0.1:1/', worker: 'w', ...FILES },
  }).start();
  install({ cert: issue('server', 'intermediate', 90, -1), key });
  agent.reload();
  await untilShown(['note SIGN_SERVER_CERTIFICATE_NOT_RENEWED']);
  t.false(logged.includes('RELOADED'));
  install({ cert: issue('server', 'intermediate', 90), key });
  agent.reload();
  await untilShown([]);
  t.true(logged.includes('RELOADED'));
});

test("an alarm of one of the agent's threads shows in the metric of the last errors", async (t) => {
  const { configure, metrics } = await setUp(t);
  await configure({ signServer: { url: 'http://127.0.0.1:1/', worker: 'w' } }).start();
  const sample = 'taa_agent_last_error_timestamp_seconds{code="OUTPUT_FAILED"}';
  await t.notThrowsAsync(
    until(sample, async () => (await metrics()).some((line) => line.startsWith(sample))),
  );
});

test('the agent does not start with a key that does not fit its certificate', async (t) => {
  const { ca, gate, install, configure } = await setUp(t);
  install({ cert: ca.issue().cert, key: ca.issue().key });
  await t.throwsAsync(configure({ gate }).start(), { code: 'TLS_FILE_INVALID' });
});

test('a certificate for SignServer is not judged while the URL is plain HTTP', async (t) => {
  const { ca, install, configure } = await setUp(t);
  install(ca.issue(EXPIRED));
  const { config } = configure({ signServer: { url: 'http://127.0.0.1:1/', worker: 'w', ...FILES } });
  t.deepEqual(aboutCertificates(await checkTokens(config)), []);
});
