/** Presents a data directory and a backup to ./checks.ts through one interface. */

import type { WitnessState } from '#audit/storage.js';
import { promisifyCall, type Backup, type DataDirectory, type ReadOnlyLedger } from '#node/store/index.js';
import { hexOf } from '#base/bytes.js';
import type { Genesis } from '#evidence/genesis.js';
import type { AuditFinding } from '../audit-report.js';
import { documentFindings } from './backup-audit.js';
import type { ConsensusLog } from './consensus-log.js';

export interface AuditTarget {
  /** `cluster` is null if only the genesis names the cluster. */
  readonly about: { readonly cluster: string | null } & Record<'node' | 'incarnation' | 'engine', string>;
  readonly genesis: Uint8Array;
  readonly log: ConsensusLog;
  readonly ledger: ReadOnlyLedger;
  /** Integrity checks of all stored values, keyed by location. Each throws at the first damage. */
  readonly seals: Readonly<Record<string, () => Promise<unknown>>>;
  readonly witness: () => Promise<WitnessState | null>;
  readonly documents: (genesis: Genesis) => Promise<readonly AuditFinding[]>;
}

export const directoryTarget = ({ identity, genesis, log, ledger, witness }: DataDirectory): AuditTarget => ({
  about: {
    cluster: identity.clusterId,
    node: identity.nodeId,
    incarnation: hexOf(identity.incarnation),
    engine: identity.engine,
  },
  genesis,
  log,
  ledger,
  seals: { raft: () => log.verifyAll(), ledger: () => ledger.verifyAll() },
  witness: () => promisifyCall((done) => witness.load(done)),
  // Missing documents are no finding here, because a node fetches them from its peers.
  documents: () => Promise.resolve([]),
});

export const backupTarget = (backup: Backup): AuditTarget => ({
  about: { cluster: null, node: backup.head.node, incarnation: '', engine: 'backup' },
  genesis: backup.genesis,
  log: backup.log,
  ledger: backup.ledger,
  seals: {},
  witness: () => Promise.resolve(null),
  documents: (genesis) => documentFindings(backup, genesis),
});
