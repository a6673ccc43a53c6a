/** Tests whether a node still starts after a certificate in its chain has expired. */

import { createPrivateKey } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { readConfig } from '#node/runtime/config/index.js';
import { openCredentials } from '#node/runtime/keys/credentials.js';
import { readGenesis } from '#node/runtime/config/genesis-file.js';
import { createRoot } from '#platform/pki/ca.js';
import { softwareSigner } from '#platform/pki/signer.js';
import { certificateFor, filesOf } from '../../../../support/node/core/node-certificate.js';
import { directoryFor } from '../../../../support/directory-for.js';

const DAY_S = 86_400;

test('a node that has run before still starts after the root in its genesis has expired', (t) => {
  const directory = directoryFor(t, 'taa-credentials-');
  const clusterId = 'lab-ended.taa.example';
  const files = clusterFiles({
    directory,
    clusterId,
    nodes: [{ name: 'tokyo', site: 'tokyo', ports: { peers: 1, clients: 2, administration: 3, metrics: 4 } }],
    referencePort: () => 5,
    policy: LAB_POLICY,
  });
  const config = readConfig(files.configurations.get('tokyo') as string);
  // Renewed since with the same name and key: what the authority issues outlives the root that the genesis names.
  const key = createPrivateKey(readFileSync(join(directory, 'ca.key'), 'utf8'));
  const now = Math.floor(Date.now() / 1000);
  // The certificate is from before its end: at no other time would its peers accept it.
  const validity = { notBefore: now - 900 * DAY_S, notAfter: now - 1000 };
  const ended = createRoot({ commonName: `${clusterId} laboratory CA`, ...validity }, softwareSigner(key));
  const genesis = { ...readGenesis(config).genesis.genesis, trustAnchors: [ended] };
  const useCertificate = (notBefore: number, notAfter: number): void => {
    const own = filesOf(files, 'tokyo');
    writeFileSync(own.certificate, certificateFor(files, 'tokyo', own.key, { notBefore, notAfter }));
  };
  const open = () => openCredentials(config, genesis);
  useCertificate(now - 3000, now + 30 * DAY_S);
  t.throws(open, { code: 'TLS_CERTIFICATE_UNUSABLE', message: /had expired/ }, 'nobody knows its key yet');
  mkdirSync(config.dataDirectory, { recursive: true });
  writeFileSync(join(config.dataDirectory, 'VERSION'), '');
  t.is(open().tls.chain.length, 1);
  useCertificate(now + 3000, now + 30 * DAY_S);
  t.throws(open, { message: /not yet valid.*check the clock/ });
});
