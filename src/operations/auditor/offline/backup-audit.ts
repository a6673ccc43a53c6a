/** Verifies the register's documents and the key copies in a backup. Unlike a node, a backup has no peer to fetch a document from, so it must hold all. */

import { StateMachineError } from '#state-machine/errors.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyKeyFiles } from '#node/store/backup-key-files.js';
import { StoreError, type Backup } from '#node/store/index.js';
import type { Genesis } from '#evidence/genesis.js';
import { damage, gap, type AuditFinding } from '../audit-report.js';

/** Checks that each document named in the state exists and matches its hash. The replay verifies the state itself. */
export async function documentFindings(backup: Backup, genesis: Genesis): Promise<readonly AuditFinding[]> {
  const deps = { verifier: nodeVerifier, statements: statementCodec };
  const held = new Map(backup.head.documents.map((name) => [hexOf(name.hash), name]));
  const { damaged } = await verifyKeyFiles(backup.path);
  const findings = [...backup.damaged, ...damaged].map(({ name, problem }) =>
    damage('BACKUP_DAMAGED', name, `${name} ${problem}`),
  );
  try {
    for (const [hash, { leaf }] of restoreStateMachine(backup.head.snapshot.state, genesis, deps).register()
      .documents) {
      const name = held.get(hash);
      const where = `document of leaf ${leaf}`;
      if (name === undefined) findings.push(gap('documentMissing', where, `the node did not have ${hash}`));
      else
        await backup.contents('documents', name).catch((error: unknown) => {
          if (!(error instanceof StoreError)) throw error;
          findings.push(damage(error.code, where, error.what));
        });
    }
  } catch (error) {
    if (!(error instanceof StateMachineError)) throw error;
    findings.push(gap('notLookedAt', 'documents', error.message));
  }
  return findings;
}
