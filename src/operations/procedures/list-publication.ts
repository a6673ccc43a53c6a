/** Publishes a device's hourly token lists beside its evidence file. The file of an hour is written once, when that hour can get no more lists. */

import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ListAnchors } from '../auditor/evidence/lists/anchored-lists.js';
import { checkpointFields, ProofError } from '../auditor/evidence/leaf-proof.js';
import { listFileOfHour, windowStartAfter } from '../auditor/evidence/lists/token-lists.js';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { writePublicFile } from '#platform/files/atomic-file.js';
import { HOUR } from '#base/time/types.js';
import { trustOfGenesis, type BundleTrust } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import { recordOf } from '#evidence/log/audit-records.js';
import {
  decodeTokenListsFile,
  encodeTokenListsFile,
  isHourSettled,
  listFileName,
  periodOfHour,
  verifyTokenLists,
  type TokenListsFile,
} from '#evidence/moment/list-file.js';
import { recordingKeysIn } from '#evidence/token-lists.js';
import { commonOf } from '#state-machine/records/index.js';
import { findRecords, timeAt, type Log, type FetchedCheckpoint } from '../cluster-client/log/log.js';

export interface PublishedLists {
  /** The hourly files that this run wrote. */
  readonly newLists: number;
  /** Those of them that are empty, because the lists of their hour do not fit into a file. */
  readonly oversizedLists: readonly string[];
}

export const isListFileName = (name: string): boolean => name.endsWith('.tokens');

/** The list files among the names in a directory. */
export function listFilesByDevice(files: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const byDevice = new Map<string, string[]>();
  for (const name of files.filter(isListFileName)) {
    const device = name.slice(0, name.indexOf('.'));
    const names = byDevice.get(device) ?? [];
    byDevice.set(device, names);
    names.push(name);
  }
  return byDevice;
}

export const listFilesOf = async (directory: string, device: string): Promise<readonly string[]> =>
  listFilesByDevice(await readdir(directory)).get(device) ?? [];

/** The hourly list files of the log up to one published checkpoint. */
export class HourlyLists {
  readonly #log: Log;
  readonly #trust: BundleTrust;
  readonly #published: FetchedCheckpoint;
  readonly #anchors: ListAnchors;
  readonly #verifier = cachingVerifier(nodeVerifier);

  constructor(log: Log, genesis: Genesis, published: FetchedCheckpoint) {
    this.#log = log;
    this.#trust = trustOfGenesis(genesis);
    this.#published = published;
    this.#anchors = new ListAnchors(log);
  }

  /** @param service the only one whose anchors count @throws RpcError; ProofError */
  async write(
    directory: string,
    device: string,
    hour: number,
    service?: string,
  ): Promise<{ readonly isOversized: boolean }> {
    const name = listFileName(device, hour);
    const published = this.#published;
    const whole = await listFileOfHour(this.#log, device, hour, published, this.#anchors, service);
    // A file that names no hour reads "list not given", and spares later runs the search.
    const file = whole ?? encodeTokenListsFile({ ...checkpointFields(published), device, records: [] });
    const verified = verifyTokenLists(decodeTokenListsFile(file), this.#trust, this.#verifier);
    if (!verified.ok)
      throw new ProofError(
        `${name} does not verify with this genesis, and is not published: ${verified.message}`,
      );
    await writePublicFile(join(directory, name), file);
    return { isOversized: whole === null };
  }

  /** See `ListAnchors.servicesOf`. @throws RpcError */
  servicesOf(file: TokenListsFile, hour: number): ReturnType<ListAnchors['servicesOf']> {
    return this.#anchors.servicesOf(file, periodOfHour(hour), this.#published.note);
  }
}

/**
 * Writes every settled hour that has no file, or one of 0 bytes. An hour without tokens gets a file too, which shows that none is on record.
 * @param endedAt of a closed cluster, when its service ended. Every hour until then is settled, because no list can follow
 * @throws RpcError; ProofError
 */
export async function publishLists(
  log: Log,
  directory: string,
  device: string,
  genesis: Genesis,
  endedAt?: bigint,
): Promise<PublishedLists> {
  const published = await log.checkpoint();
  const now = await timeAt(log, published.size - 1);
  const windowStart =
    endedAt === undefined
      ? await windowStartAfter(log, genesis, device, published.size)
      : endedAt + 2n * HOUR;
  const existing = new Set(await listFilesOf(directory, device));
  const lists = new HourlyLists(log, genesis, published);
  const result = { newLists: 0, oversizedLists: [] as string[] };
  // Cluster time is zero until a clock has served, and no token can be listed before that.
  if (now === 0n) return result;
  const recorded = (await recordingSince(log, device, published.size)) ?? now;
  const since = recorded > 0n ? recorded : await firstClusterTime(log, published.size);
  // The hour before covers the difference between TAI and UTC.
  for (let hour = Number(since / HOUR) - 1; isHourSettled(hour, now, windowStart); hour++) {
    const name = listFileName(device, hour);
    if (existing.has(name) && statSync(join(directory, name)).size > 0) continue;
    const { isOversized } = await lists.write(directory, device, hour);
    result.newLists += 1;
    if (isOversized) result.oversizedLists.push(name);
  }
  return result;
}

/** The genesis, at leaf 0, bears the time at which it was written. */
async function firstClusterTime(log: Log, size: number): Promise<bigint> {
  return timeAt(log, Math.max(1, await log.firstAt(1n, size)));
}

/** When the device got its first recording unit. Each change of its units is followed by a `standing` record. */
async function recordingSince(log: Log, device: string, end: number): Promise<bigint | undefined> {
  for (const { index } of await findRecords(log, { filter: { type: 'units', device }, end })) {
    const [deviceState] = await findRecords(log, {
      filter: { type: 'standing', device },
      start: index,
      end,
      limit: 1,
    });
    const record = deviceState === undefined ? null : recordOf(deviceState.leaf);
    if (record !== null && recordingKeysIn(record).length > 0) return commonOf(record).time;
  }
  return undefined;
}
