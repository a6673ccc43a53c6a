/** Issues TLS certificates for nodes of a laboratory cluster, as the cluster's CA would at a renewal. */

import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterFiles } from '#lab/cluster-files.js';
import { openAuthority } from '#platform/pki/ca.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { softwareSigner, spkiOf } from '#platform/pki/signer.js';

export interface NodeFiles {
  readonly certificate: string;
  readonly key: string;
}

export function filesOf({ plan }: ClusterFiles, node: string): NodeFiles {
  const directory = join(plan.directory, 'nodes', node);
  return { certificate: join(directory, 'tls.crt'), key: join(directory, 'keys', 'tls.key') };
}

/** @param keyFile the key to certify @returns PEM */
export function certificateFor(
  files: ClusterFiles,
  node: string,
  keyFile: string,
  validity: { readonly notBefore: number; readonly notAfter: number },
): string {
  const signer = softwareSigner(createPrivateKey(readFileSync(join(files.plan.directory, 'ca.key'), 'utf8')));
  const [root] = pemContents(readFileSync(files.authorityFile, 'utf8'), 'CERTIFICATE');
  const der = openAuthority(root as Uint8Array, signer).issue({
    identity: { clusterId: files.plan.clusterId, role: 'node', name: node },
    purpose: 'tls',
    spki: spkiOf(createPrivateKey(readFileSync(keyFile, 'utf8'))),
    ipAddresses: ['127.0.0.1'],
    ...validity,
  });
  return encodePem('CERTIFICATE', der);
}
