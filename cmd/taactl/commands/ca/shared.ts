/** Helpers that the commands of `taactl ca` share: they read the passphrases of keys, and check a new genesis. */

import { join } from 'node:path';
import type { CborObject } from '#base/cbor.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { canApprove } from '#state-machine/approval/approvals.js';
import { usageError } from '#operations/cluster-client/errors.js';
import type { GenesisSummary } from '#operations/operator/enrolment/genesis-summary.js';
import { requireNoGaps, stopLimitWarning } from '#operations/operator/orders/policy-gaps.js';
import type { Genesis } from '#evidence/genesis.js';
import { peopleOfGenesis } from '#evidence/members/people.js';
import { flag, optionalString } from '../../../shared/options.js';
import { warnerOf, type Session } from '../../cli/settings.js';
import { warnWithoutSpare } from '../../order/approvers.js';
import { readPolicyFile } from '../policy/file.js';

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

interface PassphraseFlags {
  readonly passphraseFile?: string | undefined;
  readonly lab: boolean;
}

/** A node has one passphrase for all its keys, so its next key takes that one, however weak. @throws CliError usage */
export const readExistingPassphrase = ({
  passphraseFile,
  lab,
}: PassphraseFlags): Promise<Uint8Array | null> =>
  readKeyPassphrase('--passphrase-file', passphraseFile, lab);

/** Reads the passphrase for a holder's first key. @throws CliError usage */
export async function readNewPassphrase(flags: PassphraseFlags): Promise<Uint8Array | null> {
  const { requireFitPassphrase } = await import('#operations/operator/keys/new-passphrase.js');
  const passphrase = await readExistingPassphrase(flags);
  if (passphrase !== null) requireFitPassphrase(flags.passphraseFile ?? '', passphrase);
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

export const policyOption = optionalString(
  "YAML file with the first policy, which must state approvals.permits (default: the package's deploy/policy.yaml)",
);
export const oneRootFlag = flag('accept a genesis with only one root, although none can be added later');

export interface FirstPolicy {
  /** Null if a laboratory takes the state machine's defaults. */
  readonly file: string | null;
  readonly policy: CborObject;
}

/**
 * A policy file lists only what differs from the state machine's defaults, in which one signature does everything. So a cluster in production
 * must state that number.
 * @throws CliError usage
 */
export async function readFirstPolicy(named: string | undefined, lab: boolean): Promise<FirstPolicy> {
  if (lab && named === undefined) return { file: null, policy: {} };
  const file = named ?? join(findPackageRoot(), 'deploy', 'policy.yaml');
  const policy = await readPolicyFile(file);
  const approvals = policy['approvals'] as CborObject | undefined;
  if (lab || approvals?.['permits'] !== undefined) return { file, policy };
  throw usageError(
    `${file} does not say how many administrators must sign an order that permits something; add "approvals: { permits: 2 }", or "approvals: { permits: 1 }" to let one of them act alone`,
  );
}

/**
 * Refuses a policy that leaves gaps between certificates. Outside a laboratory, also refuses too few signers, because orders would then take
 * effect with fewer signatures than the policy asks for. Warns of a wide `taaStop`, and if no administrator may be lost.
 * @param addSigners how this command takes more people
 * @throws CliError usage
 */
export async function checkFirstPolicy(
  genesis: Genesis,
  { file }: FirstPolicy,
  addSigners: string,
  session: Session,
): Promise<void> {
  const { policyOfGenesis } = await import('#state-machine/policy.js');
  const { audit, approvals, taaStop } = policyOfGenesis(genesis.policy, genesis.lab);
  requireNoGaps('TSAs', audit);
  const warning = stopLimitWarning(taaStop, audit.limit);
  if (warning !== null) session.stderr.write(`taactl: ${warning}\n`);
  const people = peopleOfGenesis(genesis);
  if (approvals?.permits === undefined || canApprove(people, approvals)) {
    warnWithoutSpare(session, people, approvals);
    return;
  }
  const shortage = `the policy asks for ${approvals.permits.signatures} signatures (approvals: permits), but the genesis has too few people who may sign`;
  if (!genesis.lab)
    throw usageError(
      `${shortage}; ${addSigners}, or lower that number in a copy of ${file} and name the copy with --policy`,
    );
  warnerOf(session)(`warning: ${shortage}; fewer signatures suffice until more people are registered`);
}

/** @param addRoot how this command takes a second root @throws CliError usage */
export function requireSpareRoot({ lab, trustAnchors }: Genesis, oneRoot: boolean, addRoot: string): void {
  if (lab || oneRoot || trustAnchors.length > 1) return;
  throw usageError(
    `the genesis would have one root, and none can be added when that key is lost or stolen; make a second root with taactl ca init and ${addRoot}, or accept the risk with --one-root`,
  );
}

/** Warns if one person can act alone. @returns what to print about the genesis */
export async function reviewGenesis(genesis: Genesis, session: Session): Promise<GenesisSummary> {
  const { summariseGenesis } = await import('#operations/operator/enrolment/genesis-summary.js');
  const summary = summariseGenesis(genesis);
  if (summary.warning !== null) warnerOf(session)(summary.warning);
  return summary;
}
