/** A sample daily report of a healthy node. */

import type { NodeReport } from '#state-machine/members/node-report.js';
import { durNs } from '#base/time/types.js';

const DAY = 86_400;
const near = { offset: durNs(200_000n), uncertainty: durNs(3_000_000n) };

/** @param now POSIX seconds */
export const sampleNodeReport = (now: number): NodeReport => ({
  program: { version: '0.1.0', node: '24.1.0', openssl: '3.5.0' },
  files: { count: 4_000, digest: new Uint8Array(32).fill(7), changed: undefined },
  host: {
    system: 'Debian GNU/Linux 12 (bookworm)',
    kernel: '6.1.0',
    packages: [{ name: 'chrony', version: '4.3-2' }],
    updated: now - 3 * DAY,
    privileged: false,
    confined: true,
    otherPorts: [22],
  },
  listeners: [
    { function: 'peers', address: '192.0.2.1:7401' },
    { function: 'clients', address: '198.51.100.1:7402' },
    { function: 'administration', address: '192.0.2.1:7403' },
  ],
  sources: [
    { name: 'nict', role: 'reference', address: '203.0.113.1', authentication: 'aes-cmac' },
    { name: 'gnss', role: 'monitor', address: '192.0.2.9', authentication: 'none' },
  ],
  keys: [
    { name: 'tls', algorithm: 'ecdsa-p256-sha256', encrypted: true, from: now - DAY, until: now + 364 * DAY },
    { name: 'log', algorithm: 'ed25519', encrypted: true, from: undefined, until: undefined },
  ],
  algorithms: { list: 'CRYPTREC LS-0001-2022R2', tls: ['TLSv1.3'], exceptions: [] },
  hostClock: { name: 'host clock', difference: near },
  practice: { step: 7, version: 2, outdated: ['limit'], page: 'other' },
  hostFindings: [],
  otherClocks: [{ name: 'prometheus', difference: near }],
});
