/** Chooses the evidence of `taactl check` by its flags. The code that reads a log is loaded only when it is needed. */

import { equalBytes, hexOf } from '../../../../src/base/bytes.js';
import { nodeVerifier } from '../../../../src/base/crypto.js';
import { CliError, exitCodes } from '../../../../src/client/errors.js';
import { readFileOf, readGenesisFile } from '../../../../src/operator/trust.js';
import { taiFromDate } from '../../../../src/time/leap-table.js';
import { trustOfGenesis, type BundleTrust } from '../../../../src/verify/certificate/bundle.js';
import { MAX_EVIDENCE_BYTES } from '../../../../src/verify/coverage/file.js';
import { evidenceJudge } from '../../../../src/verify/coverage/judge.js';
import { combineJudges, type TokenJudge } from '../../../../src/verify/documents/judge.js';
import { verifyGenesis } from '../../../../src/verify/genesis.js';
import {
  requireSetting,
  resolveFlags,
  warnerOf,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';

export interface EvidenceFlags extends GlobalFlags {
  readonly evidence?: readonly string[] | undefined;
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
  const resolved = resolveFlags(flags, session);
  if (flags.evidence !== undefined)
    return work(
      evidenceOfFiles(flags.evidence, requireSetting(resolved, 'genesis', 'it says whose evidence to trust')),
    );
  const { endpoints, genesis } = resolved;
  if (flags.dataDir === undefined && endpoints === undefined) {
    warnerOf(session)(
      'without --evidence, --endpoints or --data-dir there is no evidence about clocks, so only alterations are found',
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

/** @throws CliError if a file is unreadable, or does not verify */
function evidenceOfFiles(paths: readonly string[], genesisPath: string): Evidence {
  const { genesis, hash } = readGenesisFile(genesisPath);
  const judges = paths.map((path) => {
    const file = readFileOf('--evidence', path, { name: 'an evidence file', most: MAX_EVIDENCE_BYTES });
    const result = evidenceJudge(file, trustOfGenesis(genesis), nodeVerifier, taiFromDate(Date.now()));
    if (result.ok) return result.judge;
    const exitCode = result.code === 'EVIDENCE_UNREADABLE' ? exitCodes.usage : exitCodes.verificationFailed;
    throw new CliError(exitCode, result.code, `${path}: ${result.message}`);
  });
  return {
    judge: combineJudges(judges),
    genesis: { hash: hexOf(hash), laboratory: genesis.lab, pinned: true },
  };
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
