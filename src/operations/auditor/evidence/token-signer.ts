/** Finds the devices that a time-stamp token may have come from, by the registered unit that signed it. */

import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { queryOfToken, type Asked, type MomentQuery } from '#evidence/moment/index.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NamedDevice, StoredLog } from '../offline/log.js';
import { reasonOfGap } from './gaps.js';
import {
  clusterSource,
  directorySource,
  evidenceOfMoment,
  sharedJudging,
  type EvidenceSource,
  type MomentEvidence,
  type SharedJudging,
} from './source.js';
import { unitsInCluster, unitsInCopy } from './unit-directory.js';

const NAME_THE_DEVICE = 'if you know the device, name it: taactl cert get DEVICE --token FILE';

/** @throws CliError; RpcError */
export async function devicesInCluster(
  access: ClusterAccess,
  token: TimeStampToken,
): Promise<readonly Client__Output[]> {
  const directory = await unitsInCluster(access);
  const complete = (await directory.withEarlierUnits?.()) ?? directory;
  if (!(complete instanceof RpcError)) return requireDevice(complete.devicesOf(token));
  const present = directory.devicesOf(token);
  const sources = present.map((client) => clusterSource(access.connection, client));
  if ((await conclusiveEvidence(sources, queryOfToken(token))) !== null) return present;
  throw new RpcError('CATCHING_UP', `${complete.detail}; until then, ${NAME_THE_DEVICE}`);
}

/** @throws CliError */
export async function devicesInCopy(log: StoredLog, token: TimeStampToken): Promise<readonly NamedDevice[]> {
  const { devicesOf, withEarlierUnits } = await unitsInCopy(log);
  const present = devicesOf(token);
  if (withEarlierUnits === undefined) return requireDevice(present);
  const sources = present.map((device) => directorySource(log, device));
  if ((await conclusiveEvidence(sources, queryOfToken(token))) !== null) return present;
  const complete = await withEarlierUnits();
  if (complete instanceof RpcError) throw complete;
  return requireDevice(complete.devicesOf(token));
}

function requireDevice<Device>(found: readonly Device[]): readonly Device[] {
  if (found.length === 0)
    throw new CliError(
      exitCodes.failed,
      'NOT_FOUND',
      `no device was found whose time-stamping unit signed this token; ${NAME_THE_DEVICE}`,
    );
  return found;
}

/**
 * The evidence of the device, or the group, that had the token's unit at its moment. A unit may have moved from one device to another.
 * @throws CliError if devices shared it without a recorded group, as before state machine version 8
 */
export async function evidenceAmong(
  sources: readonly EvidenceSource[],
  asked: Asked | MomentQuery,
  when: MomentQuery['when'],
  shared: SharedJudging = sharedJudging(),
): Promise<MomentEvidence> {
  const found: MomentEvidence[] = [];
  for (const source of sources) {
    if (found.some(({ others }) => others.some((other) => other.source.device === source.device))) continue;
    try {
      found.push(await evidenceOfMoment(source, asked, when, shared));
    } catch (error) {
      // Another device may answer if this one was never audited.
      if (!(error instanceof RpcError && error.reason === 'NOT_FOUND') || sources.length === 1) throw error;
    }
  }
  const holders = found.filter(hadUnit);
  const [first = found[0]] = holders;
  if (first !== undefined && holders.length <= 1) return first;
  throw usageError(
    `the unit that signed this token is or was registered for ${sources.map(({ name }) => name).join(', ')}; name the device: taactl cert get DEVICE --token FILE`,
  );
}

const hadUnit = (own: MomentEvidence): boolean =>
  [own, ...own.others].some(({ judged }) => judged?.signer?.registered === true);

/**
 * The evidence of the present holders of a token's unit, if no earlier holder can matter. That is so if a present holder had the unit at
 * the token's moment, and its records name every other device that had the unit then. For example, a unit that moved to another host in
 * May gives null for a token of April.
 */
export async function conclusiveEvidence(
  present: readonly EvidenceSource[],
  query: MomentQuery,
  shared?: SharedJudging,
): Promise<MomentEvidence | null> {
  if (present.length === 0) return null;
  try {
    const evidence = await evidenceAmong(present, query, query.when, shared);
    const namesAllHolders = [evidence, ...evidence.others].every(({ namesGroup }) => namesGroup);
    return hadUnit(evidence) && namesAllHolders ? evidence : null;
  } catch (error) {
    // Whatever the present holders cannot show, an earlier holder may.
    if (reasonOfGap(error) === null) throw error;
    return null;
  }
}
