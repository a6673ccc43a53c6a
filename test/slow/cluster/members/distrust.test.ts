/** Tests that a cluster of real processes moves to its second root CA as the guide says, and distrusts the first root, whose key was stolen. */

import { createPublicKey } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { certificatesIn } from '#operations/cluster-client/credentials.js';
import { connect, enrol, enrolledOptions, requestEnrolment } from '#sdk/index.js';
import type { ConnectOptions, Notice, SdkError, TsaClient } from '#sdk/index.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { encodeGenesis, encodeSignedGenesis, genesisToBeSigned, verifyGenesis } from '#evidence/genesis.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';

const base = mkdtempSync(join(tmpdir(), 'taa-distrust-'));
const file = (...path: string[]): string => join(base, ...path);
const clients: TsaClient[] = [];
let cluster: LabCluster;

function succeeded(ran: Ran): Ran {
  if (ran.code !== 0) throw new Error(ran.err);
  return ran;
}

/** The administrator, with a certificate for the same key under either root. */
function admin(certificate: string) {
  const { administrator } = cluster.files;
  const files = { ...administrator.files, certificate, authority: file('roots.crt') };
  return commandLine(cluster, { holder: { ...administrator, files } });
}

/** Certifies the key in a file under the second root. @returns the certificate's file */
async function reissue(key: string, name: string, role: string | null): Promise<string> {
  writeFileSync(file('key.pub'), createPublicKey(readFileSync(key)).export({ type: 'spki', format: 'pem' }));
  const what = role === null ? ['renew-issuing'] : ['issue', '--role', role, '--public-key'];
  const authority = ['--authority', file('ca2'), '--cluster', cluster.files.plan.clusterId, '--lab'];
  succeeded(
    await taactl(['ca', ...what, file('key.pub'), ...authority, '--name', name, '--out', file('renewed')]),
  );
  return file('renewed', role === null ? `${name}-issuing.crt` : `${name}.crt`);
}

function start(name: string, change: Partial<ConnectOptions> = {}) {
  const client = connect({ ...enrolledOptions(file(name)), store: file(name, 'store'), ...change });
  const errors: SdkError[] = [];
  const notices: Notice[] = [];
  clients.push(client);
  client.on('error', (error) => errors.push(error)).on('notice', (notice) => notices.push(notice));
  const saw = (text: RegExp): Promise<void> =>
    until(String(text), () => errors.some(({ message }) => text.test(message)));
  return { client, notices, saw };
}

test.before(async (t) => {
  t.timeout(5 * 60_000);
  succeeded(await taactl(['ca', 'init', '--name', 'Second root', '--out', file('ca2'), '--lab']));
  cluster = await LabCluster.prepare({ directory: file('cluster'), policy: LAB_POLICY });
  const { authorityFile, administrator, genesisFile } = cluster.files;
  writeFileSync(
    file('roots.crt'),
    [authorityFile, file('ca2', 'ca.crt')].map((each) => readFileSync(each, 'utf8')).join(''),
  );
  const { genesis } = verifyGenesis(cluster.files.genesis, nodeVerifier);
  const document = encodeGenesis({ ...genesis, trustAnchors: certificatesIn(file('roots.crt')) });
  const signature = administrator.signer.signNow(genesisToBeSigned(document));
  writeFileSync(
    genesisFile,
    encodeSignedGenesis({ document, signatures: [{ name: administrator.name, signature }] }),
  );
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
});

test.after.always(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await cluster.close();
  rmSync(base, { recursive: true, force: true });
});

test('after the order nothing new rests on the stolen root, and earlier evidence stays valid', async (t) => {
  t.timeout(15 * 60_000);
  const { administrator, authorityFile, genesisFile } = cluster.files;
  const oldAdmin = admin(administrator.files.certificate);
  const newAdmin = admin(await reissue(administrator.files.key, administrator.name, 'admin'));
  const distrust = ['key', 'distrust-root', authorityFile, '--reason', 'the safe was opened'];
  const { request } = requestEnrolment({ directory: file('tsa'), name: 'tsa' });
  const enrolUnder = (authority: string, out: string): Promise<Ran> =>
    newAdmin(
      'client',
      'enrol',
      request,
      '--subscriber',
      'acme',
      '--authority',
      file(authority),
      '--out',
      file(out),
    );
  succeeded(await enrolUnder('cluster', 'first'));
  enrol({ directory: file('tsa'), file: file('first') });
  const tsa = start('tsa');
  await tsa.client.permitted();
  const earlier = tsa.client.lastCertificate()?.receipt ?? null;

  t.regex(
    (await oldAdmin(...distrust)).err,
    /node\/tokyo, node\/osaka, node\/fukuoka, admin\/administrator, client\/tsa\./,
  );
  t.regex(
    (await newAdmin(...distrust, '--force')).err,
    /issuing certificates of tokyo, osaka, fukuoka need this root/,
  );
  const renewTls = async (name: string): Promise<void> => {
    const directory = file('cluster', 'nodes', name);
    copyFileSync(await reissue(join(directory, 'keys', 'tls.key'), name, 'node'), join(directory, 'tls.crt'));
    cluster.process(name).signal('SIGHUP');
    await until('the renewal', () =>
      readFileSync(cluster.logFile(name), 'utf8').includes('CERTIFICATE_RENEWED'),
    );
  };
  for (const name of cluster.names) {
    const certificate = await reissue(file('cluster', 'nodes', name, 'keys', 'issuing.key'), name, null);
    succeeded(await newAdmin('node', 'renew-issuing', certificate));
  }
  await renewTls('tokyo');
  await renewTls('osaka');
  t.regex((await newAdmin(...distrust)).err, /connect: node\/fukuoka, client\/tsa\./);

  // Fukuoka, which keeps its certificate, now stands for the thief. It is stopped first, so that it knows nothing of the order.
  await cluster.process('fukuoka').stop();
  t.regex(
    succeeded(await newAdmin(...distrust, '--force')).out,
    /REFUSED until renewed +node\/fukuoka, client\/tsa/,
  );
  await tsa.saw(/ROOT_DISTRUSTED: the certificate of this TSA/);
  await until('the notice', () =>
    tsa.notices.some(({ text }) => text.includes('must stop trusting this root')),
  );
  await tsa.client.close();
  // A follower answers until it has applied the order.
  await t.notThrowsAsync(until('the refusal', async () => (await oldAdmin('client', 'list')).code !== 0));
  t.regex((await enrolUnder('cluster', 'second')).err, /not issued under a root that this cluster trusts/);
  const stranger = cluster.files.enrol('operator', 'stranger').files.certificate;
  t.regex(
    (await newAdmin('person', 'register', stranger)).err,
    /not issued under a root that the cluster still trusts/,
  );

  // A restarted node still refuses the root.
  await cluster.process('tokyo').stop();
  await cluster.startNode('tokyo');
  t.not((await oldAdmin('client', 'list')).code, 0);

  succeeded(await enrolUnder('ca2', 'third'));
  enrol({ directory: file('tsa'), file: file('third') });
  cluster.launch('fukuoka');
  const endpoints = cluster.clientEndpoints().filter(({ node }) => node === 'fukuoka');
  const misled = start('tsa', { endpoints, discover: false });
  await misled.saw(/ROOT_DISTRUSTED: the certificate of the server that calls itself fukuoka/);
  await misled.client.close();
  const hasOrder = async (): Promise<boolean> =>
    (await cluster.ask('fukuoka', (connection) => connection.call('GetGenesis', {}))).value.distrustedRoots
      .length > 0;
  t.false(await hasOrder(), 'its peers do not talk to it');

  await renewTls('fukuoka');
  await cluster.process('fukuoka').ready(180_000);
  await start('tsa', { endpoints, discover: false }).client.permitted();
  const trust = trustOfGenesis(
    verifyGenesis(new Uint8Array(readFileSync(genesisFile)), nodeVerifier).genesis,
  );
  t.true(verifyCertificateBundle(null, earlier, trust, nodeVerifier).ok);
  succeeded(await newAdmin('audit', 'verify'));
});
