/**
 * Installs the credentials for a lost node's off-site repositories. A safe (./format.ts) may name several repositories, but the guides restore
 * restic's `latest` snapshot with one credentials file, `paths.restore`. So that file must open the repository that holds the backup. This is
 * not always the newest repository: the survivor of a recovery adds a new repository to its safe, but leaves it empty until another site has
 * fetched the history from the old repository.
 */

import { join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { checksumOf } from '#platform/files/checksums.js';
import { variablesOf } from '../environment-file.js';
import { contentsOf, InstalledFiles } from '../installed-files.js';
import type { Machine } from '../machine.js';
import { attemptResticWith, causeOf } from '../restic.js';
import { giveFile, installAccess, rootOf } from './access-tree.js';
import type { OffsiteAccess } from './format.js';

/** A repository in a directory belongs to the uid that the account had on the lost machine. This lets restic read it, but not write it. */
export const READ_ANY_OWNER = 'AmbientCapabilities=CAP_DAC_READ_SEARCH';
/** restic itself tries unreachable storage for up to a quarter of an hour. */
const LISTING_SECONDS = 60;

interface Snapshot {
  readonly time: string;
  readonly short_id: string;
}

/** The snapshots, newest first, or why they are unknown. */
type Listing = readonly Snapshot[] | string;

/** @param stored as in the safe, the last repository first */
export async function installRestoreAccess(
  machine: Machine,
  node: string,
  stored: readonly OffsiteAccess[],
): Promise<void> {
  const { paths } = machine;
  const environments: string[] = [];
  for (const access of stored) {
    const root = join(paths.accesses, `${node}-${nameOf(access)}`);
    environments.push(await installAccess(machine, access, { root, isTrial: false }));
  }
  const { chosen, listing } = await firstWithBackup(machine, node, environments);
  const [first = '', ...others] = [...environments.slice(chosen), ...environments.slice(0, chosen)];
  const installed = new InstalledFiles(paths.state);
  const earlier = contentsOf(paths.restore);
  if (earlier !== null && installed.compare(paths.restore, bytesOf(first)) === 'replaceable')
    machine.say(`${await keepNumbered(machine, earlier)} keeps the access that was unpacked before`);
  if (await installed.writeUnlessEdited(paths.restore, bytesOf(first)))
    describe(machine, `${paths.restore} is the access to the backup of ${node}`, listing, rootOf(first));
  else machine.warn(differs(paths.restore));
  for (const other of others)
    machine.say(`${await keepNumbered(machine, bytesOf(other))} opens another repository of ${node}`);
}

const differs = (file: string): string =>
  `${file} differs from the safe, and is kept. To have it replaced, move it away`;

/** By the contents, because two safes of one node may differ too. */
function nameOf({ environment, files, ssh }: OffsiteAccess): string {
  const checksums = [...files, ...ssh].map(([name, bytes]) => [name, checksumOf(bytes)]);
  return checksumOf(bytesOf(JSON.stringify([environment, checksums]))).slice(0, 8);
}

/** @returns the first numbered file that had these variables already, or was free */
async function keepNumbered({ paths }: Machine, environment: Uint8Array): Promise<string> {
  for (let number = 1; ; number++) {
    const file = `${paths.restore}.${number}`;
    if (contentsOf(file)?.equals(environment) === false) continue;
    await writeFileAtomically(file, environment);
    return file;
  }
}

/** Passes over a repository only if it is known to be empty. One that cannot be read now may hold the newest backup. */
async function firstWithBackup(
  machine: Machine,
  node: string,
  environments: readonly string[],
): Promise<{ readonly chosen: number; readonly listing: Listing }> {
  for (const [chosen, environment] of environments.entries()) {
    machine.say(`look for snapshots in ${chosen === 0 ? 'the last' : 'an earlier'} repository of ${node}`);
    const listing = await listSnapshots(machine, environment);
    if (typeof listing === 'string' || listing.length > 0) return { chosen, listing };
  }
  return { chosen: 0, listing: [] };
}

async function listSnapshots(machine: Machine, environment: string): Promise<Listing> {
  if (!(await machine.attempt('restic', 'version')).isOk) return 'restic is not installed';
  const unit = [`RuntimeMaxSec=${LISTING_SECONDS}`, READ_ANY_OWNER];
  const { isOk, stdout, stderr } = await attemptResticWith(machine, environment, unit, 'snapshots', '--json');
  if (!isOk) return causeOf(stderr);
  const snapshots = (JSON.parse(stdout) as readonly Snapshot[] | null) ?? [];
  return snapshots.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
}

const snapshotText = ({ short_id: id, time }: Snapshot): string => `${id} of ${time.replace(/\.\d+/, '')}`;

function describe(machine: Machine, access: string, listing: Listing, root: string): void {
  if (typeof listing === 'string') {
    const remedy = listing.includes('wrong password')
      ? 'the password has changed since the safe was filled, so write the present one into that file, or take the safe of another site'
      : `mount or reach its storage${root && `, or correct the keys and known hosts below ${root}`}, and repeat this command`;
    machine.warn(`${access}, but its repository cannot be read (${listing}); ${remedy}`);
    return;
  }
  const [latest] = listing;
  if (latest === undefined) {
    machine.warn(`${access}, but its repository is empty; take the backup of another site`);
    return;
  }
  machine.say(`${access}; its latest snapshot is ${snapshotText(latest)}`);
  const past = listing.find(({ time }) => Date.parse(time) <= Date.now());
  if (past !== latest)
    machine.warn(
      `that date is in the future, so the clock of this machine or of the lost one was wrong, and "latest" may not be the newest backup` +
        (past === undefined
          ? ''
          : `; if this clock is right, also fetch ${snapshotText(past)} by its id in place of "latest", and give that copy to taad restore --checkpoint`),
    );
}

/** On the machine that takes the place of the lost node, puts the files of its access back, for the new repository on the same storage. */
export async function installOwnAccess(
  machine: Machine,
  { environment, files, ssh }: OffsiteAccess,
): Promise<void> {
  // The paths come from the variables, which only root could write on the lost machine.
  for (const path of variablesOf(environment).values()) {
    const bytes = files.get(path);
    if (bytes === undefined) continue;
    const present = contentsOf(path);
    if (present === null) await giveFile(machine, path, bytes);
    else if (!present.equals(bytes)) machine.warn(differs(path));
  }
  for (const file of await machine.asNode('installSshFiles', ssh)) machine.warn(differs(file));
}
