/** Starts the node of a prepared site, waits for it, and makes its first backups through the systemd units that make all later backups. */

import { existsSync, statSync } from 'node:fs';
import { backupUnits } from '#node/runtime/backup/last-runs.js';
import { SiteError } from './errors.js';
import { pauseAfterChrony } from './host-setup.js';
import { awaitEnd, change, giveVolume, isRunning, run, unitProperty, type Machine } from './machine.js';

const POLL_MS = 2_000;
/** A node that has run for less may not listen yet. */
const START_MS = 60_000;
/** The survivor of a recovery stays unready until people add a member, which they may do once nothing else is wrong. */
const ALONE = 'SECOND_MEMBER_NEEDED';
/** An issuing key that was lost with its token, or is older than the backup, is replaced only after that. */
const AFTER_RECOVERY = [ALONE, 'SIGNER_UNAVAILABLE', 'NO_ISSUING_KEY'];
/** Long enough for the history of a young cluster. That of an old one takes a day. */
const HISTORY_WAIT_MS = 30_000;

/** Enables the timer at once, so that the backups begin even if nobody waits for the node. */
export async function startNode(machine: Machine): Promise<void> {
  const { backups } = machine.paths;
  const wasRunning = await isRunning(machine, 'taad');
  if (!wasRunning) await pauseAfterChrony(machine);
  await change(
    machine,
    `${wasRunning ? 'leave the node running' : 'start the node'}, and enable the daily backup`,
    async () => {
      await giveVolume(machine, backups);
      await run(machine, 'systemctl', 'enable', '--now', 'taad', 'taad-backup.timer');
    },
  );
}

/** `unreachable`: the node began with other settings than those that name the address at which it is asked. */
export type Readiness = 'ready' | 'alone' | 'waiting' | 'unreachable';

/** @throws SiteError if the node ends */
export async function awaitNode(machine: Machine, waitMs: number): Promise<Readiness> {
  const endMs = machine.uptimeMs() + waitMs;
  const restarts = async (): Promise<number> => Number(await unitProperty(machine, 'taad', 'NRestarts'));
  const restartsBefore = await restarts();
  for (let last = ''; ;) {
    const { reasons, view } = await machine.asNode('readiness');
    if (reasons.length === 0) return 'ready';
    // A member that joins the survivor reports the same until a checkpoint attests it, but does not lead.
    const isSurvivor = reasons.includes(ALONE) && view?.isLeader === true;
    if (isSurvivor && reasons.every((reason) => AFTER_RECOVERY.includes(reason))) return 'alone';
    // One restart may be that which takes up corrected settings.
    if ((await restarts()) > restartsBefore + 1 || !(await isRunning(machine, 'taad')))
      throw await startFailure(machine);
    const silent = reasons.includes(ALONE) ? [] : (view?.silent ?? []);
    const line = `not ready: ${reasons.join(', ')}${silent.length === 0 ? '' : `; no connection to ${silent.join(', ')}`}`;
    if (line !== last) machine.say(line);
    last = line;
    if (view === null && (await runsWithEarlierSettings(machine))) return 'unreachable';
    if (machine.uptimeMs() >= endMs) return 'waiting';
    await machine.sleep(POLL_MS);
  }
}

async function runsWithEarlierSettings(machine: Machine): Promise<boolean> {
  const startedUs = Number(await unitProperty(machine, 'taad', 'ExecMainStartTimestampMonotonic'));
  const runningMs = machine.uptimeMs() - startedUs / 1000;
  return runningMs > START_MS && runningMs > (await machine.asNode('configurationAgeMs'));
}

async function startFailure(machine: Machine): Promise<SiteError> {
  const { stdout } = await machine.attempt(
    'journalctl',
    '_SYSTEMD_UNIT=taad.service',
    '--priority=err',
    '--lines=1',
    '--output=cat',
  );
  return new SiteError(
    'SITE_STEP_FAILED',
    `the node does not keep running; see journalctl -u taad, whose last alarm is: ${stdout.trim() || 'none'}`,
  );
}

/** The first founder is ready before the clocks of the others can date a checkpoint. @returns what the node still lacks for a backup */
export async function awaitBackupSource(
  machine: Machine,
  waitMs: number,
): Promise<'history' | 'checkpoint' | null> {
  const begunMs = machine.uptimeMs();
  for (const unit of Object.values(backupUnits)) await awaitEnd(machine, unit);
  for (let last = null; ;) {
    const obstacle = await machine.asNode('backupObstacle');
    if (obstacle === null) return null;
    if (obstacle !== last)
      machine.say(
        `not yet: the node lacks ${obstacle === 'history' ? 'its history' : 'a published checkpoint'}`,
      );
    last = obstacle;
    if (machine.uptimeMs() - begunMs >= (obstacle === 'history' ? HISTORY_WAIT_MS : waitMs)) return obstacle;
    await machine.sleep(POLL_MS);
  }
}

/** @throws SiteError */
export async function makeBackups(machine: Machine): Promise<void> {
  const { backups, data, offsite } = machine.paths;
  await change(machine, `write and verify the backup in ${backups}`, () => runBackup(machine, 'local'));
  if (statSync(backups).dev === statSync(data).dev)
    machine.warn(
      `${backups} is on the volume of the node, so one disk failure destroys both; mount another volume there`,
    );
  if (existsSync(offsite))
    await change(machine, 'send the backup off-site', () => runBackup(machine, 'offsite'));
}

async function runBackup(machine: Machine, kind: keyof typeof backupUnits): Promise<void> {
  const unit = backupUnits[kind];
  if ((await machine.attempt('systemctl', 'start', unit)).isOk) return;
  const { failure } = await machine.asNode('lastRuns', kind);
  throw new SiteError(
    'SITE_STEP_FAILED',
    `${unit} failed (${failure ?? 'it could not start'}); see journalctl -u ${unit}, and repeat this command`,
  );
}
