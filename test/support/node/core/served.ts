/**
 * Wraps a node of ./small-cluster.ts in the `NodeBackend` that the gRPC services use. The clock's worker and the warnings about
 * certificates and the disk are stubbed.
 */

import type { ClockService } from '#clock/index.js';
import { HeldLeases } from '#node/core/health/held-leases.js';
import type { NodeCore } from '#node/core/node.js';
import { DiskMonitor } from '#node/runtime/monitors/disk-space.js';
import { NodeBackendAdapter } from '#node/runtime/backends/node.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { noExpiries } from '../../rpc/no-expiries.js';
import type { NodeBackend } from '#rpc/backend.js';
import { fakeHistory } from '../../reporting/history/fake-history.js';
import type { SmallNode } from './small-cluster.js';

export function doorsOf(
  { core }: SmallNode,
  findings = new FindingBoard({ notify: () => undefined }),
): NodeBackend {
  const disk = new DiskMonitor(
    () => Promise.resolve({ free: 2 ** 40, total: 2 ** 40 }),
    () => [],
    { notify: () => undefined },
  );
  const clock = { status: () => new Promise(() => undefined) } as unknown as ClockService;
  const served = new NodeBackendAdapter(core as NodeCore, clock, {
    genesisFile: new Uint8Array(),
    storageEngine: '',
    sourceName: '',
    reportIssuer: null,
    leapList: () => {
      throw new Error('nobody asks');
    },
    expiry: noExpiries,
    certificateEnds: () => [],
    roots: { warnings: [] },
    alarms: { ages: {} },
    findings,
    findingFile: { flush: () => Promise.resolve() },
    criteriaNotes: () => [],
    backups: { states: [], warnings: [], notes: [] },
    safe: { note: null, notes: [] },
    disk,
    links: { warnings: [], broken: [], statuses: () => [], obstacleOf: () => null },
    peers: { warnings: [] },
    administrationOf: () => null,
    clocks: { warnings: [] },
    notices: { warnings: [], testMail: () => Promise.reject(new Error('no mail in this test')) },
    integrity: { impairment: null, suspect: () => undefined, mayHaveLost: () => false },
    progress: { impairments: [], warnings: [], contributionOf: () => null },
    service: {
      figures: { expected: 0, leased: 0, connected: 0, reach: [] },
      shutDowns: { tsas: [], othersEndedBefore: false },
      unreachable: [],
      closures: new Map(),
      held: new HeldLeases(core as NodeCore),
    },
    rebuildSpace: { warnings: [] },
    serving: { impairment: null },
    history: fakeHistory([]),
    ntp: null,
  });
  served.close();
  disk.close();
  return served.backend;
}
