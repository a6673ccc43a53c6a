/** Chooses the evidence of `taactl check` by its flags. Only the chosen kind is loaded. */

import { equalBytes, hexOf } from '../../../../src/base/bytes.js';
import { nodeVerifier } from '../../../../src/base/crypto.js';
import { CliError, exitCodes } from '../../../../src/operator/errors.js';
import { readGenesisFile } from '../../../../src/operator/trust.js';
import { trustOfGenesis, type BundleTrust } from '../../../../src/verify/certificate/bundle.js';
import type { TokenJudge } from '../../../../src/verify/documents/judge.js';
import { verifyGenesis } from '../../../../src/verify/genesis.js';
import {
  resolveFlags,
  warnerOf,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';

export interface EvidenceFlags extends GlobalFlags {
  readonly dataDir?: string | undefined;
}

export interface Evidence {
  readonly judge: TokenJudge;
  /** Null without evidence. Unless it is `pinned` by --genesis, it came with the evidence. */
  readonly genesis: { readonly hash: string; readonly laboratory: boolean; readonly pinned: boolean } | null;
}

export async function withEvidence(
  flags: EvidenceFlags,
  session: Session,
  work: (evidence: Evidence) => Promise<void>,
): Promise<void> {
  const { endpoints, genesis } = resolveFlags(flags, session);
  if (flags.dataDir === undefined && endpoints === undefined) {
    warnerOf(session)(
      'without --endpoints or --data-dir there is no evidence about clocks, so only alterations are found',
    );
    return work({ judge: () => null, genesis: null });
  }
  const { clusterSource, directorySource } = await import('../../../../src/auditor/evidence/source.js');
  const { unitsInCluster, unitsInCopy } = await import('../../../../src/auditor/evidence/token-signer.js');
  const { logJudge } = await import('../../../../src/auditor/evidence/token-judge.js');
  if (flags.dataDir !== undefined) {
    const { withDirectoryLog } = await import('../../../../src/auditor/offline/log.js');
    return withDirectoryLog(flags.dataDir, async (log) => {
      const units = await unitsInCopy(log);
      return work(
        evidenceOfLog(log.genesisFile, genesis, (trust) =>
          logJudge(units, (device) => directorySource(log, device), trust),
        ),
      );
    });
  }
  return withConnection(flags, session, async (connected) => {
    const { connection } = connected;
    const units = await unitsInCluster(connected);
    const own = new Uint8Array((await connection.call('GetGenesis', {})).value.genesis);
    return work(
      evidenceOfLog(own, genesis, (trust) =>
        logJudge(units, (client) => clusterSource(connection, client), trust),
      ),
    );
  });
}

/** @throws CliError if the log has another genesis than the pinned one */
function evidenceOfLog(
  own: Uint8Array,
  pinnedPath: string | undefined,
  judgeOf: (trust: BundleTrust) => TokenJudge,
): Evidence {
  const { genesis, hash } = verifyGenesis(own, nodeVerifier);
  const pinned = pinnedPath !== undefined;
  if (pinned && !equalBytes(readGenesisFile(pinnedPath).hash, hash))
    throw new CliError(
      exitCodes.verificationFailed,
      'ANOTHER_CLUSTER',
      `the log is of another cluster than ${pinnedPath}; check --genesis`,
    );
  return {
    judge: judgeOf(trustOfGenesis(genesis)),
    genesis: { hash: hexOf(hash), laboratory: genesis.lab, pinned },
  };
}
