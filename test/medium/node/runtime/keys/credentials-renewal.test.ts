/** Tests that a running node reloads its TLS certificate and key, in the various ways in which people and programs replace those files. */

import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { readConfig, type NodeConfig } from '#node/runtime/config/index.js';
import { openCredentials } from '#node/runtime/keys/credentials.js';
import { credentialsFingerprint, CredentialsRenewal } from '#node/runtime/keys/credentials-renewal.js';
import { operatorMessage } from '#platform/program/failure.js';
import { readGenesis } from '#node/runtime/config/genesis-file.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { parseCertificate } from '#base/x509.js';
import { certificateFor, filesOf } from '../../../../support/node/core/node-certificate.js';
import { directoryFor } from '../../../../support/directory-for.js';

const now = () => Math.floor(Date.now() / 1000);
const DAY_S = 86_400;
/** The laboratory's root is valid from an hour ago. */
const until = (day: number) => ({ notBefore: now() - 3000, notAfter: now() + day * DAY_S });

const ports = { peers: 7401, clients: 7402, administration: 7403, metrics: 7404 };

async function world(t: ExecutionContext, change: (config: NodeConfig) => NodeConfig = (config) => config) {
  const directory = directoryFor(t, 'taa-renewal-');
  const files = clusterFiles({
    directory,
    clusterId: 'lab-renewal.taa.example',
    nodes: [{ name: 'tokyo', site: 'tokyo', ports }],
    referencePort: () => 7405,
    policy: LAB_POLICY,
  });
  const config = change(readConfig(files.configurations.get('tokyo') as string));
  const { genesis } = readGenesis(config).genesis;
  const told: string[] = [];
  const used: TlsMaterial[] = [];
  let registered: Uint8Array | null = null;
  const renewal = new CredentialsRenewal({
    config,
    genesis,
    tls: openCredentials(config, genesis).tls,
    contents: await credentialsFingerprint(config),
    registeredKey: () => registered,
    use: (tls) => used.push(tls),
    logger: { notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`) },
    // As the thread does.
    open: (question) => {
      try {
        return Promise.resolve({ tls: openCredentials(question.config, question.genesis).tls });
      } catch (error) {
        return Promise.resolve({ problem: operatorMessage(error) });
      }
    },
  });
  t.teardown(() => renewal.close());
  const { certificate, key } = filesOf(files, 'tokyo');
  return {
    directory,
    certificate,
    key,
    renewal,
    told,
    used,
    issue: (day: number, keyFile = key): string => certificateFor(files, 'tokyo', keyFile, until(day)),
    /** Two looks: what is the same at both is taken. */
    look: async (): Promise<void> => {
      await renewal.poll();
      await renewal.poll();
    },
    register: (spki: Uint8Array): void => {
      registered = spki;
    },
    ends: (): number => {
      const { notAfter } = parseCertificate(renewal.tls.chain[0] as Uint8Array);
      return Math.round((notAfter - now()) / DAY_S);
    },
  };
}

test('a new TLS certificate is loaded without a restart', async (t) => {
  const { certificate, issue, look, ends, told, used } = await world(t);
  await look();
  t.deepEqual([told, used], [[], []], 'nothing has changed');
  writeFileSync(certificate, issue(100));
  await look();
  t.is(ends(), 100);
  writeFileSync(`${certificate}.new`, issue(101));
  renameSync(`${certificate}.new`, certificate);
  await look();
  await look();
  t.is(ends(), 101, 'renamed over the old one');
  t.is(used.length, 2, 'once each');
  t.regex(
    told.join('\n'),
    /^info CERTIFICATE_RENEWED tokyo loaded a new TLS certificate, valid until 20[^\n]*\n[^\n]*$/,
  );
});

test('a file that is half written, and a key that follows its certificate, are waited for', async (t) => {
  const { certificate, key, directory, issue, renewal, look, ends, told, used } = await world(t);
  const next = issue(100);
  writeFileSync(certificate, next.slice(0, 300));
  await renewal.poll();
  writeFileSync(certificate, next);
  await look();
  t.is(ends(), 100);
  t.is(told.length, 1, 'the half was nobody’s business');

  const fresh = join(directory, 'fresh.key');
  const pem = generateKey('ecdsa-p256').export({ type: 'pkcs8', format: 'pem' }).toString();
  writeFileSync(fresh, pem, { mode: 0o600 });
  writeFileSync(certificate, issue(200, fresh));
  await look();
  t.is(ends(), 100, 'the node goes on with what it has');
  t.regex(told[1] ?? '', /^warning CERTIFICATE_NOT_RENEWED .*does not belong to the key tls\.key.*goes on/);
  await look();
  t.is(told.length, 2, 'said once');
  writeFileSync(key, pem, { mode: 0o600 });
  await look();
  t.is(ends(), 200);
  t.is(used.at(-1)?.key.trim(), pem.trim());
});

test('a Kubernetes secret is reloaded when its ..data link changes', async (t) => {
  const mount = (directory: string): string => join(directory, 'secret');
  const { directory, issue, look, ends } = await world(t, (config) => {
    const secret = mount(join(config.dataDirectory, '../../..'));
    mkdirSync(join(secret, '..1'), { recursive: true });
    writeFileSync(join(secret, '..1', 'tls.crt'), readFileSync(config.keys.tlsCertificate));
    symlinkSync('..1', join(secret, '..data'));
    symlinkSync('..data/tls.crt', join(secret, 'tls.crt'));
    return { ...config, keys: { ...config.keys, tlsCertificate: join(secret, 'tls.crt') } };
  });
  const secret = mount(directory);
  mkdirSync(join(secret, '..2'));
  writeFileSync(join(secret, '..2', 'tls.crt'), issue(100));
  symlinkSync('..2', join(secret, '..data_tmp'));
  renameSync(join(secret, '..data_tmp'), join(secret, '..data'));
  await look();
  t.is(ends(), 100);
});

test('SIGHUP always logs its outcome', async (t) => {
  const { certificate, issue, renewal, ends, told, register } = await world(t);
  await renewal.reload();
  t.regex(told[0] ?? '', /^info NOTHING_RELOADED .*tokyo has not changed.*CRLs.*restart the node/);
  writeFileSync(certificate, issue(-0.01));
  await renewal.reload();
  t.regex(told[1] ?? '', /^warning CERTIFICATE_NOT_RENEWED .*tls\.crt.* (ended|expired)/);
  rmSync(certificate);
  await renewal.reload();
  t.regex(told[2] ?? '', /^warning CERTIFICATE_NOT_RENEWED .*does not exist/);
  writeFileSync(certificate, issue(100));
  register(spkiOf(generateKey('ecdsa-p256')));
  await renewal.reload();
  t.regex(told[3] ?? '', /a different key from the one with which tokyo was added/);
  t.is(ends(), 365);
  register(parseCertificate(renewal.tls.chain[0] as Uint8Array).spki);
  await renewal.reload();
  t.regex(told[4] ?? '', /^info CERTIFICATE_NOT_RENEWED called off/);
  t.regex(told[5] ?? '', /^info CERTIFICATE_RENEWED/);
  t.is(ends(), 100);
});
