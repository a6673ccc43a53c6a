/**
 * The log in an archive, read like that of a copied data directory. An archive has no state snapshot, so the devices and the doubts come from
 * its records. Every leaf that is read is checked against the archive's checkpoint.
 */

import { join } from 'node:path';
import { LedgerError } from '#audit/errors.js';
import { Ledger } from '#audit/ledger.js';
import { entriesPath, nodesAtLevel, TILE_WIDTH } from '#audit/tiles.js';
import { TreeEdge } from '#audit/tree.js';
import { decodeOrderStatement } from '#state-machine/orders/index.js';
import { commonOf, recordAs } from '#state-machine/records/index.js';
import { concat, equalBytes, hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { timeAt, bodyOrNull, type Log } from '../../cluster-client/log/log.js';
import { exportPath, levels, partialTilePath } from '#node/store/archive/layout.js';
import { Archive } from '#node/store/archive/reader.js';
import { isContentOf, saltedPath } from '#node/store/backup/files.js';
import { DAY } from '#base/time/types.js';
import { decodeDoubtLists, readDoubtRootRecord } from '#evidence/doubts/lists.js';
import { firstVersionWith, hasFeature, introducesFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { leafHash } from '#evidence/log/merkle.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { DoubtKeeper } from '../evidence/doubts-from-log.js';
import { ledgerLog } from '../offline/ledger-log.js';
import type { NamedDevice, StoredLog } from '../offline/log.js';
import { readHead, readOwnGenesis, type ArchiveHead, type FileFault } from './head.js';
import { fullTilesOf, partialTileOf, readBundle, readTile } from './tree-check.js';

const damagedError = ({ path }: Archive, what: string): CliError =>
  new CliError(
    exitCodes.verificationFailed,
    'ARCHIVE_DAMAGED',
    `${what}; taactl archive verify ${path} names all damaged files. Restore them from another copy, or export again with --full`,
  );

export const faultError = (archive: Archive, { file, problem }: FileFault): CliError =>
  damagedError(archive, `${join(archive.path, file)} ${problem}`);

export const unfinishedError = ({ path }: Archive): CliError =>
  new CliError(
    exitCodes.failed,
    'ARCHIVE_UNFINISHED',
    `the export into ${path} has not finished; run taactl archive export again, which continues it`,
  );

/** @throws CliError */
export async function openArchiveLog(path: string): Promise<StoredLog> {
  const archive = new Archive(path);
  if (archive.isUnfinished && archive.optional('checkpoint') === null) throw unfinishedError(archive);
  const own = readOwnGenesis(archive);
  if ('problem' in own) throw faultError(archive, own);
  const head = readHead(archive, own.genesis);
  if ('problem' in head) throw faultError(archive, head);
  const log = await archiveLog(archive, head);
  return {
    ...log,
    genesis: own.genesis,
    genesisFile: own.bytes,
    published: head.size,
    devices: await devicesIn(archive, log, head.size),
    stateMachine: await doubtsIn(log, head.size),
  };
}

/** @throws CliError if the right edge of the tree is damaged; reading other damaged files throws later */
export async function archiveLog(archive: Archive, head: ArchiveHead): Promise<Log> {
  const { size, note, members } = head;
  const bodies = await archive.bodies();
  const explain = (error: Error): Error =>
    error instanceof LedgerError && error.code !== 'outOfRange'
      ? damagedError(archive, error.message.split(';')[0] ?? '')
      : error;
  const body: Log['body'] = (hash) => {
    const name = bodies.get(hexOf(hash));
    if (name === undefined)
      return Promise.reject(new RpcError('NOT_FOUND', `the archive has no file bodies/${hexOf(hash)}.*`));
    const file = saltedPath('bodies', name);
    const bytes = archive.optional(file);
    return bytes !== null && isContentOf(name, bytes)
      ? Promise.resolve({ salt: new Uint8Array(name.salt), body: bytes })
      : Promise.reject(faultError(archive, { file, problem: 'does not have the hash in its name' }));
  };
  const checkpoint: Log['checkpoint'] = (minSize = 0) =>
    minSize <= size
      ? Promise.resolve({ note, size, members })
      : Promise.reject(new RpcError('NOT_YET_PUBLISHED', 'the archive ends before this record'));
  return ledgerLog(ledgerOf(archive, head), { checkpoint, body }, explain);
}

function ledgerOf(archive: Archive, { size, root }: ArchiveHead): Ledger {
  const edge = levels
    .filter((level) => nodesAtLevel(size, level) > 0)
    .map((level) => {
      const hashes = readTile(archive, partialTileOf(size, level));
      if (typeof hashes !== 'string') return hashes;
      throw faultError(archive, { file: partialTilePath(size, level), problem: hashes });
    });
  if (!equalBytes(TreeEdge.restore(size, edge).root(), root))
    throw damagedError(archive, 'the partial tiles do not give the root of the checkpoint');
  const last = partialTileOf(size, 0);
  const tail = readBundle(archive, last);
  if (typeof tail === 'string' || !equalBytes(concat(tail.map(leafHash)), concat(edge[0] ?? []))) {
    const problem = typeof tail === 'string' ? tail : 'does not have the records of the signed tree';
    throw faultError(archive, { file: entriesPath(last.index, last.width), problem });
  }
  return Ledger.restore(
    { size, edge, tail, appliedIndex: 0, appliedTime: 0n, state: new Uint8Array(0) },
    fullTilesOf(archive),
  );
}

/** The list of positions is not signed, but each record is proven: a changed list can only hide records, which ./inspect.ts finds. */
async function devicesIn(archive: Archive, log: Log, size: number): Promise<readonly NamedDevice[]> {
  const file = exportPath(size, 'registrations');
  const list = archive.unaltered(file);
  if (list === null) throw faultError(archive, { file, problem: 'is missing or altered' });
  const devices = new Map<string, NamedDevice>();
  for (const position of new TextDecoder().decode(list).match(/\d+/g) ?? []) {
    const [leaf] = await log.page(Number(position), 1);
    const record = leaf === undefined ? null : recordOf(leaf);
    const { type, device = '', details = null } = commonOf(record);
    const registration = recordAs('registration', record);
    const known = devices.get(device);
    if (type === 'deregistration') devices.delete(device);
    if (type === 'units' && known !== undefined)
      devices.set(device, {
        ...known,
        units: details,
        earlierUnits: [known.earlierUnits ?? [], known.units ?? []].flat(),
      });
    if (registration?.statementHash === undefined) continue;
    const identity = (await identityIn(log, registration.statementHash)) ?? device;
    devices.set(device, {
      device,
      identity,
      byToken: registration.method === 'token',
      units: null,
      earlierUnits: [],
    });
  }
  return [...devices.values()];
}

/** Null if the order was erased. The device is then known by its id only. */
async function identityIn(log: Log, statementHash: Uint8Array): Promise<string | null> {
  const statement = await bodyOrNull(log, statementHash);
  const order = statement === null ? undefined : orNull(() => decodeOrderStatement(statement))?.order;
  return order !== undefined && 'identity' in order ? order.identity : null;
}

/**
 * A cluster that keeps doubts records their root with every change and every day. So the last two days of the log hold the current lists, or
 * the record since which it keeps them, or else it keeps none.
 */
async function doubtsIn(log: Log, size: number): Promise<DoubtKeeper> {
  const recent = await log.firstAt((await timeAt(log, size - 1)) - 2n * DAY, size);
  // The first records after the genesis have no time yet, so the search by time ends behind them.
  const start = recent > 0 && (await timeAt(log, recent - 1)) === 0n ? 0 : recent;
  for (let end = size; end > start; end -= TILE_WIDTH) {
    const first = Math.max(start, end - TILE_WIDTH);
    for (const [at, bytes] of [...(await log.page(first, end - first)).entries()].reverse()) {
      const known = await doubtsAt(log, first + at, bytes);
      if (known !== null) return { stateMachineVersion: () => firstVersionWith.doubts, doubts: () => known };
    }
  }
  return { stateMachineVersion: () => firstVersionWith.doubts - 1, doubts: () => NO_LISTS };
}

const NO_LISTS = { doubts: [], unknownUntil: null, lastRoot: null };

/** What is known about doubts right after this record; null if it does not say. */
async function doubtsAt(
  log: Log,
  leaf: number,
  bytes: Uint8Array,
): Promise<ReturnType<DoubtKeeper['doubts']> | null> {
  const record = recordOf(bytes);
  if (hasFeature(recordAs('genesis', record)?.stateMachineVersion ?? 0, 'doubts')) return NO_LISTS;
  const incomplete = { ...NO_LISTS, unknownUntil: leaf };
  if (introducesFeature(recordAs('versionRaised', record)?.version, 'doubts')) return incomplete;
  const root = commonOf(record).type === 'doubtRoot' ? readDoubtRootRecord(bytes) : null;
  if (root === null) return null;
  const lists = await bodyOrNull(log, root.lists);
  if (lists === null) return incomplete;
  return {
    doubts: decodeDoubtLists(lists).doubts,
    unknownUntil: root.complete ? null : leaf,
    lastRoot: { leaf },
  };
}
