/** `taad unpack-safe`: makes an empty machine the site of a lost node, up to the point at which `taad restore` takes over. */

import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { bytesOf } from '../../base/bytes.js';
import { writeFileAtomically } from '../../files/atomic-file.js';
import { SiteError } from '../errors.js';
import { prepareHost, requirePackages } from '../host-setup.js';
import { contentsOf, InstalledFiles } from '../installed-files.js';
import { ACCOUNT, run, type Machine } from '../machine.js';
import { variablesOf } from '../offsite-setup.js';
import { readSafePassphrase } from './fill.js';
import { readSafe, type OffsiteAccess } from './format.js';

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
  const passphrase = readSafePassphrase(options.passphraseFile);
  const safe = await readSafe(options.folder, passphrase, options.genesisHash);
  const { chrony, offsite } = safe.contents;
  const noAccess = `${options.folder} holds no access to an off-site backup; take the backup from elsewhere`;
  if (options.isOffsiteOnly && offsite.length === 0) throw new SiteError('SAFE_INCOMPLETE', noAccess);
  if (!options.isOffsiteOnly) {
    await requirePackages(machine, false);
    machine.step('node');
    machine.say(`install the keys and the configuration of ${safe.node} in ${paths.node}`);
    const installation = { passphrase, dataDirectory: paths.data, host: options.host };
    for (const warning of await machine.asNode('installSafe', safe, installation)) machine.warn(warning);
    // A recovery derives the numbers of later audits from the host's clock.
    machine.step('host');
    await prepareHost(machine, chrony);
  }
  machine.step('off-site');
  if (offsite.length === 0) machine.say(noAccess);
  const installed = new InstalledFiles(paths.state);
  for (const [at, access] of offsite.entries()) {
    const file = at === 0 ? paths.restore : `${paths.restore}.${at}`;
    if (await installed.writeUnlessEdited(file, bytesOf(access.environment)))
      machine.say(`${file} opens ${at === 0 ? 'the last' : 'an earlier'} repository of ${safe.node}`);
    else machine.warn(`${file} differs from the safe, and is kept. To have it replaced, move it away`);
    await installNamedFiles(machine, access);
  }
  await machine.asNode('installSshFiles', new Map(offsite.toReversed().flatMap(({ ssh }) => [...ssh])));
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
