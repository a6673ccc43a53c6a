/** Publishes a device's hourly token lists beside its evidence file. The file of an hour is written once, when that hour can get no more lists. */

import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ListAnchors } from '../auditor/evidence/lists/anchored-lists.js';
import { checkpointFields, ProofError } from '../auditor/evidence/leaf-proof.js';
import { listFileOfHour, windowStartAfter } from '../auditor/evidence/lists/token-lists.js';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { writePublicFile } from '#platform/files/atomic-file.js';
import { HOUR } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import { recordOf } from '#evidence/log/audit-records.js';
import {
  decodeTokenListsFile,
  encodeTokenListsFile,
  isHourSettled,
  listFileName,
  periodOfHour,
  tokenListsVerifier,
  type TokenListsFile,
} from '#evidence/moment/list-file.js';
import { recordingKeysIn } from '#evidence/token-lists.js';
import { commonOf } from '#state-machine/records/index.js';
import { findRecords, timeAt, type Log, type FetchedCheckpoint } from '../cluster-client/log/log.js';

/** A search costs a node far more than an empty file costs the publisher. A TSA that is never idle pays one more search for so many files. */
const HOURS_PER_SEARCH = 24;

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
  readonly #published: FetchedCheckpoint;
  readonly #anchors: ListAnchors;
  readonly #verify: ReturnType<typeof tokenListsVerifier>;

  constructor(log: Log, genesis: Genesis, published: FetchedCheckpoint) {
    this.#log = log;
    this.#verify = tokenListsVerifier(trustOfGenesis(genesis), cachingVerifier(nodeVerifier));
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
    const whole = await listFileOfHour(this.#log, device, hour, this.#published, this.#anchors, service);
    // A file that names no hour reads "list not given", and spares later runs the search.
    await this.#store(join(directory, listFileName(device, hour)), whole ?? this.#emptyFile(device));
    return { isOversized: whole === null };
  }

  /**
   * Writes the files of some hours. If none has a list, as after an outage, one search shows that for all.
   * @returns the hours whose lists do not fit into a file
   * @throws RpcError; ProofError
   */
  async writeAll(directory: string, device: string, hours: readonly number[]): Promise<readonly number[]> {
    if (hours.length > 1 && !(await this.#hasLists(device, hours))) {
      await this.#writeEmpty(directory, device, hours);
      return [];
    }
    const oversized: number[] = [];
    for (const hour of hours)
      if ((await this.write(directory, device, hour)).isOversized) oversized.push(hour);
    return oversized;
  }

  async #hasLists(device: string, hours: readonly number[]): Promise<boolean> {
    const from = periodOfHour(Math.min(...hours)).earliest;
    const to = periodOfHour(Math.max(...hours)).latest;
    const search = { filter: { type: 'tokenList', device }, tokens: { from, to }, end: this.#published.size };
    return (await findRecords(this.#log, { ...search, limit: 1 })).length > 0;
  }

  /** The files are written together, so that the disk can combine their syncs. */
  async #writeEmpty(directory: string, device: string, hours: readonly number[]): Promise<void> {
    const writes = hours.map((hour) =>
      this.#store(join(directory, listFileName(device, hour)), this.#emptyFile(device, hour)),
    );
    // After a failure, no write may outlast the folder's lock.
    await Promise.allSettled(writes);
    await Promise.all(writes);
  }

  #emptyFile(device: string, hour?: number): Uint8Array {
    return encodeTokenListsFile({ ...checkpointFields(this.#published), device, hour, records: [] });
  }

  async #store(path: string, file: Uint8Array): Promise<void> {
    const verified = this.#verify(decodeTokenListsFile(file));
    if (!verified.ok)
      throw new ProofError(
        `${basename(path)} does not verify with this genesis, and is not published: ${verified.message}`,
      );
    await writePublicFile(path, file);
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
  // Cluster time is zero until a clock has served, and no token can be listed before that.
  if (now === 0n) return { newLists: 0, oversizedLists: [] };
  const recorded = (await recordingSince(log, device, published.size)) ?? now;
  const since = recorded > 0n ? recorded : await firstClusterTime(log, published.size);
  const missing: number[] = [];
  // The hour before covers the difference between TAI and UTC.
  for (let hour = Number(since / HOUR) - 1; isHourSettled(hour, now, windowStart); hour++) {
    const name = listFileName(device, hour);
    if (!existing.has(name) || statSync(join(directory, name)).size === 0) missing.push(hour);
  }
  const oversized: number[] = [];
  for (let first = 0; first < missing.length; first += HOURS_PER_SEARCH)
    oversized.push(
      ...(await lists.writeAll(directory, device, missing.slice(first, first + HOURS_PER_SEARCH))),
    );
  return { newLists: missing.length, oversizedLists: oversized.map((hour) => listFileName(device, hour)) };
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
