/** Runs taactl against a laboratory cluster, with the TLS certificate of one person. */

import type { CertificateHolder } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { taactl, type Ran } from '../taactl/run.js';

type Ports = ReadonlyMap<string, { readonly administration: number; readonly clients?: number }>;

/** The flags with the nodes' addresses and the person's identity. */
export function connection(holder: CertificateHolder, ports: Ports): readonly string[] {
  const listener = holder.identity.includes('/subscriber/') ? 'clients' : 'administration';
  const endpoints = [...ports].map(([node, port]) => `${node}=127.0.0.1:${port[listener] ?? 0}`);
  const { certificate, key, authority } = holder.files;
  return ['--endpoints', endpoints.join(','), '--ca', authority, '--cert', certificate, '--key', key];
}

/** Runs commands as `holder`, by default the administrator. Nodes may be added to `ports` and removed between commands. */
export const commandLine =
  (
    { files, ports: all }: LabCluster,
    {
      holder = files.administrator,
      ports = all,
    }: { readonly holder?: CertificateHolder; readonly ports?: Ports } = {},
  ) =>
  (...args: string[]): Promise<Ran> =>
    taactl([...args, ...connection(holder, ports), '--genesis', files.genesisFile]);
