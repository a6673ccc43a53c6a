/** Tests the files that the SDK writes beside a receipt for people who verify with OpenSSL alone. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { CertificateStore, connect } from '#sdk/index.js';
import { needs } from '../../support/needs.js';
import { until } from '../../support/rpc/fake-node.js';
import { taactl } from '../../support/taactl/run.js';
import { startCluster } from '../../support/sdk/real-cluster.js';
import { hasOpenssl } from '../../support/openssl.js';

(hasOpenssl ? test.serial : needs('openssl', test.serial.skip))(
  'each pair is verified by the command that `taactl cert show --export` prints, and the store reads as without them',
  async (t) => {
    const { cluster, options } = await startCluster(t, ['n1']);
    const client = connect({ ...options, opensslFiles: true });
    t.teardown(() => client.close());
    await until(() => (client.lastCertificate()?.sequence ?? 0) >= 2, 'two certificates');
    await client.close();

    const stored = [...new CertificateStore(options.store).list()];
    t.deepEqual(
      stored.map(({ sequence }) => sequence),
      stored.map((_, i) => i + 1),
    );
    const [root = new Uint8Array(0)] = cluster.fixture.genesis.trustAnchors;
    const authority = join(options.store, 'ca.pem');
    writeFileSync(authority, encodePem('CERTIFICATE', root));
    for (const { file, sequence } of stored) {
      const exported = join(options.store, `exported-${sequence}`);
      const shown = await taactl(['cert', 'show', file, '--export', exported, '-o', 'json']);
      t.is(shown.code, 0, shown.err);
      const beside = file.replace(/\.receipt$/, '');
      const [program = '', ...args] = String(shown.json()['verify'])
        .replace(`${exported}.p7m`, `${beside}.p7m`)
        .replace(`${exported}.pem`, `${beside}.pem`)
        .replace('ca.pem', authority)
        .split(' ');
      t.true(args.includes(`${beside}.p7m`) && args.includes(`${beside}.pem`));
      t.notThrows(() => execFileSync(program, args, { stdio: 'pipe' }));
    }
  },
);

test.serial(
  'a receipt is stored only after its OpenSSL files, and a failed write fails all of them',
  async (t) => {
    const { options } = await startCluster(t, ['n1']);
    const client = connect(options);
    t.teardown(() => client.close());
    await until(() => client.lastCertificate() !== null, 'a certificate');
    await client.close();
    const certificate = client.lastCertificate();
    if (certificate === null) return t.fail();

    const store = new CertificateStore(join(options.store, 'another'), { opensslFiles: true });
    const plain = new CertificateStore(join(options.store, 'plain'));
    const directory = dirname(await plain.store(certificate)).replace(plain.directory, store.directory);
    t.is(readdirSync(directory.replace(store.directory, plain.directory)).length, 1, 'without the option');
    const name = certificate.sequence.toString().padStart(10, '0');
    // Cannot be replaced by a file.
    const inTheWay = join(directory, `${name}.pem`);
    mkdirSync(inTheWay, { recursive: true });
    await t.throwsAsync(store.store(certificate), { message: /certificates cannot be written: / });
    t.deepEqual([...store.list()], []);
    t.false(store.has(certificate.device, certificate.sequence));
    rmdirSync(inTheWay);
    await store.store(certificate);
    t.deepEqual(readdirSync(directory).sort(), [`${name}.p7m`, `${name}.pem`, `${name}.receipt`]);
    t.is([...store.list()].length, 1);
  },
);
