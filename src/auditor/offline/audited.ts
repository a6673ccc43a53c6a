/** A data directory and a backup, as the one thing that ./checks.ts examines. */

import type { WitnessState } from '../../audit/storage.js';
import { asked, type Backup, type DataDirectory, type LedgerToRead } from '../../store/index.js';
import { hexOf } from '../../base/bytes.js';
import type { Genesis } from '../../verify/genesis.js';
import type { AuditFinding } from '../audit-report.js';
import { documentFindings } from './backup-audit.js';
import type { ConsensusLog } from './consensus-log.js';

/** What a data directory and a backup have in common, and what only one of them has. */
export interface Audited {
  /** `cluster` null: only the genesis says it. */
  readonly about: { readonly cluster: string | null } & Record<'node' | 'incarnation' | 'engine', string>;
  readonly genesis: Uint8Array;
  readonly log: ConsensusLog;
  readonly ledger: LedgerToRead;
  /** Checks of all stored values, by where they lie. Each throws at the first damage. */
  readonly seals: Readonly<Record<string, () => Promise<unknown>>>;
  readonly witness: () => Promise<WitnessState | null>;
  readonly documents: (genesis: Genesis) => Promise<readonly AuditFinding[]>;
}

export const auditedDirectory = ({ identity, genesis, log, ledger, witness }: DataDirectory): Audited => ({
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
  witness: () => asked((done) => witness.load(done)),
  // A node fetches those that it lacks.
  documents: () => Promise.resolve([]),
});

export const auditedBackup = (backup: Backup): Audited => ({
  about: { cluster: null, node: backup.head.node, incarnation: '', engine: 'backup' },
  genesis: backup.genesis,
  log: backup.log,
  ledger: backup.ledger,
  seals: {},
  witness: () => Promise.resolve(null),
  documents: (genesis) => documentFindings(backup, genesis),
});
