/** The `taad.yaml` with which a node can start as soon as it is enrolled. */

import { stringify } from 'yaml';
import type { EnrolmentFile } from '#platform/files/enrolment-file.js';
import { addressText, parseHostPort, type HostPort } from '#platform/wire/host-port.js';
import type { NodeDetails } from './join-request.js';

interface Settings {
  readonly join: boolean;
  readonly peers: EnrolmentFile['endpoints'];
  readonly passphraseFile: string;
}

/** Items of `clock.sources`, in YAML. */
export const PUBLIC_MONITORS: readonly string[] = [
  '{ name: ptb, operator: PTB, role: monitor, nts: { server: ptbtime1.ptb.de } }',
  '{ name: netnod, operator: Netnod, role: monitor, nts: { server: nts.netnod.se } }',
  '{ name: cloudflare, operator: Cloudflare, role: monitor, nts: { server: time.cloudflare.com } }',
];

/** It continues `clock.sources`. Whether a node may contact servers abroad is for its operator to decide. */
const OFFERED_MONITORS = `\
    # Only authenticated monitors of two named operators stop the clock if the reference is false. To use these, remove the "#",
    # and let this host reach them on TCP 4460 and by UDP.
${PUBLIC_MONITORS.map((source) => `    #- ${source}\n`).join('')}`;

/** The listener for TSAs gets the port after that for the peers. */
export function firstNodeConfiguration(node: NodeDetails, { join, peers, passphraseFile }: Settings): string {
  const own = parseHostPort(node.address) as HostPort;
  const clients = addressText({ ...own, port: own.port + 1 });
  const configuration = {
    node: node.name,
    ...(join ? { join } : {}),
    dataDirectory: '/var/lib/taad',
    genesis: 'genesis',
    keys: { directory: 'keys', passphraseFile, tlsCertificate: 'tls.crt' },
    listen: { peers: node.address, clients, administration: node.administration, metrics: '127.0.0.1:7404' },
    peers,
    timing: 'wan',
    clock: {
      profile: 'public-nict',
      sources: [{ name: 'UTC(NICT)', address: 'ntp.nict.jp:123', role: 'reference' }],
    },
  };
  return `# /usr/lib/taad/deploy/taad.yaml explains every key.\n${stringify(configuration)}${OFFERED_MONITORS}`;
}
