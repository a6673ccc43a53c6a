/** Sets up a node that the genesis does not name: its keys, certificates and configuration, and its process. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { NodePorts } from '#lab/cluster-files.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { TaadProcess, type TaadOptions } from '#lab/taad-process.js';
import { readMemberFile } from '#operations/operator/genesis-making.js';
import { issueNode, openAuthorityDirectory } from '#operations/operator/issuing.js';
import type { Member, MemberRole } from '#evidence/members/membership.js';

export interface NewNode {
  readonly member: Member;
  /** member.yaml and the address of the peers listener: the arguments of `taactl node add`. */
  readonly memberFile: string;
  readonly address: string;
  readonly ports: NodePorts;
  readonly process: (override?: Pick<TaadOptions, 'program'>) => TaadProcess;
  readonly log: () => string;
}

/** @param present the members that its configuration names */
export async function newNode(
  cluster: LabCluster,
  name: string,
  site: string,
  present: readonly string[] = cluster.names,
  kind: MemberRole = 'full',
): Promise<NewNode> {
  const { directory, clusterId } = cluster.files.plan;
  const out = join(directory, 'nodes', name);
  mkdirSync(out, { recursive: true });
  const files = issueNode({
    authority: openAuthorityDirectory(directory, null),
    identity: { clusterId, role: 'node', name },
    site,
    kind,
    out,
    days: 30,
    passphrase: null,
    dnsNames: [],
    ipAddresses: ['127.0.0.1'],
  });
  const [peers, clients, administration, metrics] = (await freePorts(4)) as [number, number, number, number];
  const own = (port: number): string => `127.0.0.1:${port}`;
  const model = parse(readFileSync(cluster.files.configurations.get('tokyo') as string, 'utf8')) as object;
  const configuration = join(out, 'taad.yaml');
  writeFileSync(
    configuration,
    stringify({
      ...model,
      node: name,
      join: true,
      listen: {
        peers: own(peers),
        clients: own(clients),
        administration: own(administration),
        metrics: own(metrics),
      },
      peers: present.map((node) => ({ node, address: own(cluster.ports.get(node)?.peers ?? 0) })),
    }),
  );
  const logFile = join(out, 'taad.log');
  writeFileSync(logFile, '');
  return {
    member: readMemberFile(files.member, clusterId, own(peers)),
    memberFile: files.member,
    address: own(peers),
    ports: { peers, clients, administration, metrics },
    process: (override) =>
      new TaadProcess({ name, configuration, metricsPort: metrics, logFile, ...override }),
    log: () => readFileSync(logFile, 'utf8'),
  };
}
