/** What the commands of `taactl ca` share: passphrases, and the checks of a new genesis. */

import { canApprove } from '#state-machine/approval/approvals.js';
import { usageError } from '#operations/cluster-client/errors.js';
import type { GenesisSummary } from '#operations/operator/enrolment/genesis-summary.js';
import { requireNoGaps, stopLimitWarning } from '#operations/operator/orders/policy-gaps.js';
import type { Genesis } from '#evidence/genesis.js';
import { peopleOfGenesis } from '#evidence/members/people.js';
import { warnerOf, type Session } from '../../cli/settings.js';
import { warnWithoutSpare } from '../../order/approvers.js';

/**
 * Reads the passphrase of a key; null in a laboratory, the only place where keys may be unencrypted.
 * @throws CliError usage if the passphrase is missing elsewhere
 */
async function readKeyPassphrase(
  flag: string,
  file: string | undefined,
  lab: boolean,
): Promise<Uint8Array | null> {
  if (lab && file !== undefined) throw usageError(`${flag} and --lab exclude each other`);
  if (lab) return null;
  if (file === undefined) {
    throw usageError(`${flag} is missing: keys are encrypted; only a laboratory may use --lab instead`);
  }
  const { readPassphrase } = await import('#operations/cluster-client/credentials.js');
  return readPassphrase(file);
}

/** Reads the passphrase for a new key. A weak one causes a warning and no refusal, because its weakness is only an estimate. */
export async function readNewKeyPassphrase(
  { passphraseFile, lab }: { readonly passphraseFile?: string | undefined; readonly lab: boolean },
  session: Session,
): Promise<Uint8Array | null> {
  const passphrase = await readKeyPassphrase('--passphrase-file', passphraseFile, lab);
  const { passphraseWeakness } = await import('#platform/pki/passphrase.js');
  const weakness = passphrase === null ? null : passphraseWeakness(passphrase);
  if (weakness !== null)
    session.stderr.write(
      `taactl: warning: the passphrase in ${passphraseFile} is weak: ${weakness}. Make the key again with a random one (head -c 32 /dev/urandom | base64)\n`,
    );
  return passphrase;
}

/** A root on a token has a PIN in the place of a passphrase. @throws CliError usage */
export async function readAuthorityPassphrase(flags: {
  readonly authority: string;
  readonly authorityKey?: string | undefined;
  readonly authorityPassphraseFile?: string | undefined;
  readonly lab: boolean;
}): Promise<Uint8Array | null> {
  const { isAuthorityOnToken } = await import('#operations/operator/issuing.js');
  if (isAuthorityOnToken(flags.authority, flags.authorityKey)) return null;
  return readKeyPassphrase('--authority-passphrase-file', flags.authorityPassphraseFile, flags.lab);
}

/**
 * Refuses a policy that leaves gaps between certificates, and warns of a wide `taaStop` and if no administrator may be lost.
 * @returns a sentence if fewer people could sign than the policy asks for, since orders then take effect with fewer signatures; otherwise null
 * @throws CliError usage
 */
export async function checkFirstPolicy(genesis: Genesis, session: Session): Promise<string | null> {
  const { policyOfGenesis } = await import('#state-machine/policy.js');
  const { audit, approvals, taaStop } = policyOfGenesis(genesis.policy, genesis.lab);
  requireNoGaps('TSAs', audit);
  const warning = stopLimitWarning(taaStop, audit.limit);
  if (warning !== null) session.stderr.write(`taactl: ${warning}\n`);
  const people = peopleOfGenesis(genesis);
  if (approvals?.permits !== undefined && !canApprove(people, approvals))
    return `the policy asks for ${approvals.permits.signatures} signatures (approvals: permits), but the genesis has too few people who may sign`;
  warnWithoutSpare(session, people, approvals);
  return null;
}

/** Warns if one person can act alone. @returns what to print about the genesis */
export async function reviewGenesis(genesis: Genesis, session: Session): Promise<GenesisSummary> {
  const { summariseGenesis } = await import('#operations/operator/enrolment/genesis-summary.js');
  const summary = summariseGenesis(genesis);
  if (summary.warning !== null) warnerOf(session)(summary.warning);
  return summary;
}
