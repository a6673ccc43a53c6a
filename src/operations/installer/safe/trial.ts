/** Tests a safe (offline recovery copy) for the restore drill: unpacks it like `taad unpack-safe`, then opens the node's files and off-site repository. */

import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import type { AccessTrial } from '#node/runtime/backup/safe-note.js';
import { readConfig } from '#node/runtime/config/index.js';
import { openKeys } from '#node/runtime/keys/credentials.js';
import { readLogKey } from '../../operator/recovery-file.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { SiteError } from '../errors.js';
import { tryElsewhere } from './access-trial.js';
import { readSafe } from './format.js';
import { installSafe, lackingFiles } from './install.js';

export interface SafeTrial {
  readonly folder: string;
  readonly passphrase: Uint8Array;
  readonly genesis: Pick<VerifiedGenesis, 'hash'>;
  /** An empty private directory, which the caller removes. */
  readonly scratch: string;
  readonly isRetired: (spki: Uint8Array) => boolean;
}

/** @throws SiteError, and the errors of keys and of a configuration */
export async function trySafe({
  folder,
  passphrase,
  genesis,
  scratch,
  isRetired,
}: SafeTrial): Promise<{ readonly logKey: SynchronousSigner; readonly summary: string }> {
  const safe = await readSafe(folder, passphrase, hexOf(genesis.hash));
  const lacks = (what: string): SiteError =>
    new SiteError('SAFE_INCOMPLETE', `${folder} lacks ${what}; run taad fill-safe at ${safe.node}`);
  const lacking = lackingFiles(safe.contents);
  if (lacking.length > 0) throw lacks(lacking.join(', '));
  await installSafe(scratch, safe, { passphrase, dataDirectory: join(scratch, 'data'), host: null });
  const config = readConfig(join(scratch, 'taad.yaml'));
  const keys = openKeys(config);
  for (const [name, { spki }] of Object.entries({ TLS: keys.signer('tls'), issuing: keys.source('issuing') }))
    if (spki !== null && isRetired(spki)) throw lacks(`the present ${name} key`);
  const { files, offsite } = safe.contents;
  const trial = offsite[0] && (await tryElsewhere(offsite[0], join(scratch, 'off-site')));
  if (trial?.outcome === 'failed')
    throw new SiteError(
      'SAFE_INCOMPLETE',
      `${folder} cannot open its off-site backup (${trial.cause}); run taad fill-safe at ${safe.node}. If the storage admits only certain machines, hold the drill on one of them`,
    );
  return {
    logKey: readLogKey(config.keys.directory, config.keys.passphraseFile),
    summary: `the safe of ${safe.node} was unpacked: keys, genesis, configuration and ${files.size} named files; ${accessText(trial)}`,
  };
}

function accessText(trial: AccessTrial | undefined): string {
  if (trial === undefined) return 'it has NO access to an off-site backup';
  return trial.outcome === 'opened'
    ? 'it opens its off-site backup'
    : `its access to the off-site backup was not tried (${trial.cause})`;
}
