/** Prepares the host of a node: limits how fast chronyd may slew the host's clock, and tunes TCP for the links between the sites. */

import { existsSync } from 'node:fs';
import { bytesOf } from '#base/bytes.js';
import { ConfigError } from '#platform/program/config-section.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { SiteError } from './errors.js';
import { contentsOf, InstalledFiles } from './installed-files.js';
import { change, isRunning, run, unitProperty, type Machine } from './machine.js';
import { CHRONY_EXAMPLE, suppliedChrony } from './settings.js';

/** NICT's least distance between two requests from one host. chronyd and the node both ask as they start. */
const REQUEST_SPACING_MS = 16_000;
const MTU_PROBING = 'net.ipv4.tcp_mtu_probing = 1';

/** Debian and Ubuntu, or RHEL and SUSE. */
const chronyUnit = ({ paths }: Machine): string =>
  paths.chrony.endsWith('chrony/chrony.conf') ? 'chrony' : 'chronyd';

/** @throws SiteError */
export async function requirePackages(machine: Machine, needsRestic: boolean): Promise<void> {
  const missing = [
    !(await machine.attempt('chronyd', '--version')).isOk && 'chrony',
    // From Debian 13 and Ubuntu 24.04 on, chronyd would otherwise know of a leap second only from its server.
    !existsSync(machine.paths.leapZone) && 'tzdata-legacy',
    needsRestic && !(await machine.attempt('restic', 'version')).isOk && 'restic',
  ].filter((name) => name !== false);
  if (missing.length > 0)
    throw new SiteError(
      'SITE_NOT_PREPARED',
      `a package is missing; run sudo apt install ${missing.join(' ')}`,
    );
}

/**
 * Lets chronyd parse the wanted chrony.conf, while the present one still runs. The lines are arguments, because AppArmor lets chronyd read
 * no file of ours. `-p` touches no clock, and is unknown before chrony 4.0, whose complaint about that names no line.
 * @throws ConfigError
 */
export async function requireChronyAccepts(machine: Machine, chrony: string): Promise<void> {
  const lines = directivesOf(chrony);
  const { stderr } = await machine.attempt('chronyd', '-p', '--', ...lines);
  const [, problem, number] = /Fatal error : (.*) at line (\d+)$/m.exec(stderr) ?? [];
  if (problem !== undefined)
    throw new ConfigError(
      `chronyd refuses the line "${lines[Number(number) - 1] ?? ''}" (${problem}); in the file of --settings, ${CHRONY_EXAMPLE}`,
    );
}

/** @param chrony the wanted chrony.conf; null keeps any but that of chrony's package */
export async function prepareHost(machine: Machine, chrony: string | null): Promise<void> {
  await configureChrony(machine, chrony);
  const { sysctl } = machine.paths;
  if (existsSync(sysctl)) return;
  await change(machine, `write ${sysctl}, so that TCP finds a packet size that passes tunnels`, async () => {
    // The file comes last, because it marks this step as done.
    const { isOk, stderr } = await machine.attempt('sysctl', '--write', MTU_PROBING.replaceAll(' ', ''));
    if (!isOk) machine.warn(`${sysctl} takes effect only at the next boot (${stderr.trim()})`);
    await writeFileAtomically(sysctl, bytesOf(`${MTU_PROBING}\n`), 0o644);
  });
}

async function configureChrony(machine: Machine, given: string | null): Promise<void> {
  const { chrony: file, packagedChrony, state: stateDirectory } = machine.paths;
  const present = contentsOf(file);
  const packaged = contentsOf(packagedChrony);
  const chosen =
    present === null || packaged?.equals(present) === true ? suppliedChrony() : present.toString();
  const wanted = given ?? chosen;
  const installed = new InstalledFiles(stateDirectory);
  const state = installed.compare(file, bytesOf(wanted), packaged);
  const unit = chronyUnit(machine);
  const lacking = directivesOf(wanted).filter((line) => !directivesOf(String(present)).includes(line));
  if (state === 'edited' && lacking.length > 0)
    machine.warn(
      `${file} was edited, and is kept although it lacks: ${lacking.join(', ')}. To have it replaced, move it away`,
    );
  if (state !== 'replaceable' && (await isRunning(machine, unit))) {
    machine.say(`chronyd runs with ${file}`);
    return;
  }
  if (await isRunning(machine, 'taad')) {
    machine.warn(
      'chronyd is NOT set up, because its start may step the clock beneath the running node; when taactl node list calls this site safe to restart, stop taad and repeat this command',
    );
    return;
  }
  if (state === 'replaceable') {
    const sources = directivesOf(wanted).flatMap(
      (line) => /^(?:server|pool|refclock) (\S+)/.exec(line)?.[1] ?? [],
    );
    await change(machine, `write ${file}, with the time of ${sources.join(', ')}`, async () => {
      // In this order, an interruption leaves no chronyd that runs with old settings beside a new file.
      await run(machine, 'systemctl', 'stop', unit);
      await installed.write(file, bytesOf(wanted), 0o644);
    });
  }
  await change(machine, 'start chronyd', () => run(machine, 'systemctl', 'enable', '--now', unit));
}

const directivesOf = (text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.trim().replaceAll(/\s+/g, ' '))
    .filter((line) => /^\w/.test(line));

/** Asks systemd for chronyd's start, so that the pause also holds after an interruption. */
export async function pauseAfterChrony(machine: Machine): Promise<void> {
  const startedUs = Number(await unitProperty(machine, chronyUnit(machine), 'ActiveEnterTimestampMonotonic'));
  const leftMs = Math.min(REQUEST_SPACING_MS, startedUs / 1000 + REQUEST_SPACING_MS - machine.uptimeMs());
  if (leftMs > 0)
    await change(
      machine,
      `wait ${Math.ceil(leftMs / 1000)} s, to keep the node's first request for the time apart from chronyd's`,
      () => machine.sleep(leftMs),
    );
}
