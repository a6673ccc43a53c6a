/**
 * Adds a folder for each outside time-stamping service to a closed cluster's final evidence. An hourly list file holds one checkpoint, and so
 * only the anchors of the services that stamped that checkpoint. A holder who trusts another service could ask a running cluster for a proof
 * file, but not a closed cluster. So if any hour lacks the anchor of some service, the final evidence gets a complete copy for each service,
 * in which every hour is under an anchor of that service if there is one:
 *
 *   s-0001/tsa-1.evidence, s-0001/d-….tokens, …
 *   s-0001/anchored-by/tsa.example-5f3a9c01/tsa-1.evidence, …/d-….tokens, …
 */

import { link, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { makePublicDirectory, TEMPORARY_SUFFIX, writePublicFile } from '#platform/files/atomic-file.js';
import { decodeTokenListsFile } from '#evidence/moment/list-file.js';
import { isListFileName, type HourlyLists } from './list-publication.js';

export interface ServiceFolder {
  /** Its URL in the policy. */
  readonly service: string;
  readonly folder: string;
}

interface DeviceHour {
  readonly device: string;
  readonly hour: number;
}

/** One host may run several services. The rest of a URL may name the TAA's account, so only a digest of it is published. */
const folderName = (service: string): string =>
  `${new URL(service).hostname.replaceAll(/[^a-z0-9.-]/g, '_')}-${hexOf(sha256(bytesOf(service))).slice(0, 8)}`;

/**
 * A repeated run completes an interrupted one.
 * @param folder with the final evidence of all devices of one subscriber
 * @returns none if every file of the folder carries all services
 * @throws RpcError; ProofError
 */
export async function exportServiceFolders(
  lists: HourlyLists,
  folder: string,
): Promise<readonly ServiceFolder[]> {
  const names = (await readdir(folder, { withFileTypes: true }))
    .flatMap((entry) => (entry.isFile() && !entry.name.endsWith(TEMPORARY_SUFFIX) ? entry.name : []))
    .sort();
  const lacking = await hoursLacking(lists, folder, names.filter(isListFileName));
  if ([...lacking.values()].every(({ size }) => size === 0)) return [];
  const folders: ServiceFolder[] = [];
  for (const [service, hours] of lacking) {
    const target = join(folder, 'anchored-by', folderName(service));
    await makePublicDirectory(target, { recursive: true });
    // An hour never changes, whereas a new doubt changes the other files.
    const done = new Set((await readdir(target)).filter(isListFileName));
    for (const name of names.filter((each) => !done.has(each))) {
      const own = hours.get(name);
      if (own !== undefined) await lists.write(target, own.device, own.hour, service);
      else await (isListFileName(name) ? linkOrCopy : copy)(join(folder, name), join(target, name));
    }
    folders.push({ service, folder: target });
  }
  return folders;
}

/** For each service that has stamped any of these files' hours in time, the files that do not carry it, by name. */
async function hoursLacking(
  lists: HourlyLists,
  folder: string,
  names: readonly string[],
): Promise<ReadonlyMap<string, ReadonlyMap<string, DeviceHour>>> {
  const lacking = new Map<string, Map<string, DeviceHour>>();
  for (const name of names) {
    const file = decodeTokenListsFile(await readFile(join(folder, name)));
    const { device, hour } = file;
    if (hour === undefined) continue;
    for (const [service, { isCarried }] of await lists.servicesOf(file, hour)) {
      const hours = lacking.get(service) ?? new Map<string, DeviceHour>();
      if (!isCarried) hours.set(name, { device, hour });
      lacking.set(service, hours);
    }
  }
  return lacking;
}

const copy = async (from: string, to: string): Promise<void> => writePublicFile(to, await readFile(from));

/** Most hours are the same for all services. A medium with exFAT has no links. */
const linkOrCopy = (from: string, to: string): Promise<void> => link(from, to).catch(() => copy(from, to));
