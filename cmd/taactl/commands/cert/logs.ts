/** Opens the audit log for `taactl cert get`: a running cluster's log, or a copy. The code that reads a log is loaded only when it is needed. */

import type { Language } from '#base/language.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { joinClauses } from '#evidence/messages/text.js';
import { unitNotHeld } from '#evidence/answer/explain-token.js';
import { asClauses } from '#evidence/messages/render.js';
import type { MomentQuery } from '#evidence/moment/index.js';
import type { EvidenceSource, MomentEvidence } from '#operations/auditor/evidence/source.js';
import type { UnitHolders } from '#operations/auditor/evidence/unit-holders.js';
import { lookUpDevice, selectDevice } from '#operations/cluster-client/device-lookup.js';
import { CliError, notFoundError } from '#operations/cluster-client/errors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { exitCodeOf } from '../../../shared/outcome.js';
import { unitScanReporter } from '../../cli/progress.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { nameTheDevice, noDeviceFound } from './get-text.js';

export interface LogFlags extends GlobalFlags {
  /** Undefined only with a token, whose signer then names the device. */
  readonly device?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly language: Language;
}

type Holders = Pick<UnitHolders<unknown>, 'evidenceFor' | 'known'>;

interface OpenLog {
  readonly sourceOf: (device: string) => Promise<EvidenceSource>;
  readonly holders: () => Promise<Holders>;
}

export async function withLog<T>(
  flags: LogFlags,
  session: Session,
  work: (log: OpenLog) => Promise<T>,
): Promise<T> {
  const { clusterSource, directorySource } = await import('#operations/auditor/evidence/source.js');
  const { unitsInCluster, unitsInCopy } = await import('#operations/auditor/evidence/unit-directory.js');
  const { UnitHolders } = await import('#operations/auditor/evidence/unit-holders.js');
  const { dataDir } = flags;
  if (dataDir !== undefined) {
    const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
    return withDirectoryLog(dataDir, (log) =>
      work({
        sourceOf: (device) => Promise.resolve(directorySource(log, selectDevice(log.devices, device))),
        holders: async () => {
          const units = await unitsInCopy(log, unitScanReporter(session, dataDir));
          return new UnitHolders(units, (device) => directorySource(log, device));
        },
      }),
    );
  }
  return withConnection(flags, session, (access) =>
    work({
      // Look the device up first: a search for an unknown one would read the whole log.
      sourceOf: async (device) => clusterSource(access.connection, await lookUpDevice(access, device)),
      holders: async () => {
        const units = await unitsInCluster(access);
        return new UnitHolders(units, (client) => clusterSource(access.connection, client));
      },
    }),
  );
}

export const withSource = <T>(
  flags: LogFlags,
  session: Session,
  work: (source: EvidenceSource) => Promise<T>,
): Promise<T> => withLog(flags, session, async (log) => work(await log.sourceOf(flags.device ?? '')));

export async function fetchMoment(
  log: OpenLog,
  { device, language }: LogFlags,
  query: MomentQuery,
): Promise<MomentEvidence> {
  if (device !== undefined || query.token === null) {
    const { evidenceOfMoment } = await import('#operations/auditor/evidence/source.js');
    return evidenceOfMoment(await log.sourceOf(device ?? ''), query, query.when);
  }
  const holders = await log.holders();
  const evidence = await holders
    .evidenceFor(query.token)
    .catch((error: unknown) => throwWithAdvice(error, language));
  if (evidence !== null) return evidence;
  if (holders.known(query.token).length > 0) throw notFoundError(asClauses(unitNotHeld, 'auditor')[language]);
  throw notFoundError(joinClauses(noDeviceFound, nameTheDevice)[language]);
}

/** The earlier units are needed only to find the device, so a user who knows the device can do without them. */
function throwWithAdvice(error: unknown, language: Language): never {
  if (!(error instanceof EvidenceNotReady)) throw error;
  const { cause, reasons } = error;
  if (cause instanceof RpcError && cause.reason === 'CATCHING_UP')
    throw new RpcError('CATCHING_UP', `${cause.detail}; until then, ${nameTheDevice.en}`);
  const message = joinClauses(asClauses(reasons, 'auditor'), nameTheDevice)[language];
  throw new CliError(exitCodeOf(cause), 'SCAN_FAILED', message, { cause });
}
