/** `taad unpack-safe`: sets up an empty machine from a lost node's offline recovery copy, up to the point at which `taad restore` takes over. */

import { SiteError } from '../errors.js';
import { prepareHost, requirePackages } from '../host-setup.js';
import { giveVolume, type Machine } from '../machine.js';
import { readSafe } from './format.js';
import { readSafePassphrase } from './passphrase.js';
import { installOwnAccess, installRestoreAccess } from './restore-access.js';

export interface UnpackOptions {
  readonly folder: string;
  readonly passphraseFile: string;
  readonly genesisHash: string;
  /** The machine's address, if it is not that of the lost node. */
  readonly host: string | null;
  /** For a machine that only fetches this node's backup. */
  readonly isOffsiteOnly: boolean;
}

/** @throws SiteError, and the errors of keys */
export async function unpackSafe(machine: Machine, options: UnpackOptions): Promise<void> {
  const { paths } = machine;
  const passphrase = readSafePassphrase(options.passphraseFile, options.folder);
  const safe = await readSafe(options.folder, passphrase, options.genesisHash);
  const { chrony, offsite } = safe.contents;
  const noAccess = `${options.folder} holds no access to an off-site backup; take the backup from elsewhere`;
  if (options.isOffsiteOnly && offsite.length === 0) throw new SiteError('SAFE_INCOMPLETE', noAccess);
  if (!options.isOffsiteOnly) await requirePackages(machine, false);
  await giveVolume(machine, paths.data);
  if (!options.isOffsiteOnly) {
    machine.step('node');
    machine.say(`install the keys and the configuration of ${safe.node} in ${paths.node}`);
    const installation = { passphrase, dataDirectory: paths.data, host: options.host };
    for (const warning of await machine.asNode('installSafe', safe, installation)) machine.warn(warning);
    // A recovery derives the numbers of later audits from the host's clock.
    machine.step('host');
    await prepareHost(machine, chrony);
  }
  machine.step('off-site');
  if (!options.isOffsiteOnly && offsite[0] !== undefined) await installOwnAccess(machine, offsite[0]);
  if (offsite.length === 0) machine.say(noAccess);
  else await installRestoreAccess(machine, safe.node, offsite);
}
