/**
 * Installs the access to the repositories of a lost node. The guides fetch `latest` through the one file `paths.restore`, so that file must
 * open the repository with the backup. That is not always the last one: the survivor of a recovery enters its new repository into the safe,
 * and leaves it empty until another site has fetched the history from the old one.
 */

import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { bytesOf, equalBytes } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { resticCause } from '#node/runtime/backup/offsite.js';
import { contentsOf, InstalledFiles } from '../installed-files.js';
import { ACCOUNT, run, type Machine } from '../machine.js';
import { variablesOf } from '../offsite-setup.js';
import { attemptRestic } from '../restic.js';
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
  const accesses = stored.map((access, at) => withOwnFiles(access, stored.slice(0, at)));
  for (const access of accesses) await installNamedFiles(machine, access);
  await machine.asNode('installSshFiles', new Map(accesses.toReversed().flatMap(({ ssh }) => [...ssh])));

  const { chosen, listing } = await firstWithBackup(machine, node, accesses);
  const ordered = [...accesses.slice(chosen), ...accesses.slice(0, chosen)];
  const installed = new InstalledFiles(paths.state);
  for (const [at, { environment }] of ordered.entries()) {
    const file = at === 0 ? paths.restore : `${paths.restore}.${at}`;
    if (!(await installed.writeUnlessEdited(file, bytesOf(environment))))
      machine.warn(`${file} differs from the safe, and is kept. To have it replaced, move it away`);
    else if (at === 0) describe(machine, `${file} is the access to the backup of ${node}`, listing);
    else machine.say(`${file} opens another repository of ${node}`);
  }
}

/** Passes over a repository only if it is known to be empty. One that cannot be read now may hold the newest backup. */
async function firstWithBackup(
  machine: Machine,
  node: string,
  accesses: readonly OffsiteAccess[],
): Promise<{ readonly chosen: number; readonly listing: Listing }> {
  for (const [chosen, { environment }] of accesses.entries()) {
    machine.say(`look for snapshots in ${chosen === 0 ? 'the last' : 'an earlier'} repository of ${node}`);
    const listing = await listSnapshots(machine, environment);
    if (typeof listing === 'string' || listing.length > 0) return { chosen, listing };
  }
  return { chosen: 0, listing: [] };
}

async function listSnapshots(machine: Machine, environment: string): Promise<Listing> {
  if (!(await machine.attempt('restic', 'version')).isOk) return 'restic is not installed';
  const draft = join(machine.paths.state, 'restore.env');
  await writeFileAtomically(draft, bytesOf(environment));
  const unit = [`EnvironmentFile=${draft}`, `RuntimeMaxSec=${LISTING_SECONDS}`, READ_ANY_OWNER];
  const endMs = machine.uptimeMs() + LISTING_SECONDS * 1000;
  const { isOk, stdout, stderr } = await attemptRestic(machine, unit, 'snapshots', '--json');
  await rm(draft);
  if (!isOk) return machine.uptimeMs() < endMs ? resticCause(stderr) : `no answer in ${LISTING_SECONDS} s`;
  const snapshots = (JSON.parse(stdout) as readonly Snapshot[] | null) ?? [];
  return snapshots.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time));
}

const snapshotText = ({ short_id: id, time }: Snapshot): string => `${id} of ${time.replace(/\.\d+/, '')}`;

function describe(machine: Machine, access: string, listing: Listing): void {
  if (typeof listing === 'string') {
    const remedy = listing.includes('wrong password')
      ? 'the password has changed since the safe was filled, so write the present one into that file, or take the safe of another site'
      : 'mount or reach its storage, and repeat this command';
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

/** Two accesses may name the same file, such as that of the password, which had other contents at the time of each. */
function withOwnFiles(access: OffsiteAccess, later: readonly OffsiteAccess[]): OffsiteAccess {
  let { environment } = access;
  const files = new Map<string, Uint8Array>();
  for (const [path, bytes] of access.files) {
    const holder = later.map((other) => other.files.get(path)).find((other) => other !== undefined);
    const own = holder === undefined || equalBytes(holder, bytes) ? path : `${path}.${later.length}`;
    files.set(own, bytes);
    environment = environment
      .split('\n')
      .map((line) => ([...variablesOf(line).values()].includes(path) ? line.replace(path, () => own) : line))
      .join('\n');
  }
  return { ...access, environment, files };
}

/** The paths come from the variables, which only root could write on the lost machine. */
async function installNamedFiles(machine: Machine, { environment, files }: OffsiteAccess): Promise<void> {
  for (const path of variablesOf(environment).values()) {
    const bytes = files.get(path);
    if (bytes === undefined || contentsOf(path)?.equals(bytes) === true) continue;
    if (existsSync(path))
      machine.warn(`${path} differs from the safe, and is kept. To have it replaced, move it away`);
    else {
      // The file gets its name only when restic can read it.
      const draft = `${path}.unpacked`;
      await mkdir(dirname(path), { recursive: true });
      await writeFileAtomically(draft, bytes);
      await run(machine, 'chown', '--no-dereference', ACCOUNT, draft);
      await rename(draft, path);
    }
  }
}
