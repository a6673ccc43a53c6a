/**
 * `taactl recovery …`: makes the file with which a cluster continues after its majority was lost for good. An administrator orders it,
 * members' log keys sign it wherever they are kept, and `taad recover` carries it out. No running node is needed. The steps after the node
 * runs again are in ./commands.ts.
 */

import { fileKinds, readNamedFile, readNamedText } from '../../../../src/files/named-file.js';
import { writeNewFile } from '../../../../src/files/new-file.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { CborError } from '../../../../src/base/cbor.js';
import {
  decodeRecovery,
  decodeRecoveryOrder,
  type Recovery,
} from '../../../../src/verify/members/recovery.js';
import { reenterCommand, releaseCommand, reviewCommand } from './commands.js';
import { replaceFile } from '../../../shared/output/output.js';
import { print, requireSetting, resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { readGenesisFile } from '../../../../src/operator/trust.js';
import { command, group, publicReason } from '../../cli/options.js';
import { usageError } from '../../../../src/client/errors.js';
import { requiredString, optionalString } from '../../../shared/options.js';

/** The recovery file is private: together with the survivor's log key, it could publish a second history that verifies. */
const PRIVATE_MODE = 0o600;

const order = command(
  'order <outline>',
  'order the recovery over what taad recover --config FILE printed; signed with --cert and --key of an admin',
  (sub) =>
    sub
      .positional('outline', requiredString('that output, as a file'))
      .option('reason', publicReason)
      .option('out', requiredString('the recovery file')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const { readCredentials } = await import('../../../../src/client/credentials.js');
    const { orderRecovery, readOutline } = await import('../../../../src/operator/recovery-file.js');
    const { refuseExisting } = await import('../../../../src/operator/new-files.js');
    refuseExisting([flags.out]);
    const outline = readOutline(flags.outline, readNamedText(flags.outline, fileKinds.configuration));
    const { person } = readCredentials({
      ca: requireSetting(resolved, 'ca', 'it names the root certificate to trust'),
      cert: requireSetting(resolved, 'cert', 'an admin orders a recovery'),
      key: requireSetting(resolved, 'key', 'an admin signs the order'),
      passphraseFile: resolved.passphraseFile ?? null,
      signingKey: resolved.signingKey,
    });
    writeNewFile(flags.out, orderRecovery(outline, flags.reason, person), PRIVATE_MODE);
    printRecovery(session, flags, flags.out);
  },
);

const sign = command(
  'sign <file>',
  "allow the recovery with a copy of a member's log key: adds that member's signature to the file, or replaces it",
  (sub) =>
    sub
      .positional('file', requiredString('the recovery file'))
      .option('member', requiredString('name of the member'))
      .option(
        'keys',
        requiredString(
          "copy of the member's directory of keys, which holds log.key; or the PKCS#11 URI of its log key",
        ),
      )
      .option('keys-passphrase-file', optionalString('passphrase of these keys')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const { signRecovery, readLogKey } = await import('../../../../src/operator/recovery-file.js');
    const key = readLogKey(flags.keys, flags.keysPassphraseFile ?? null);
    const genesis = resolved.genesis === undefined ? null : readGenesisFile(resolved.genesis).genesis;
    const signed = await signRecovery(readRecoveryFile(flags.file), flags.member, key, genesis);
    await replaceFile(flags.file, signed, PRIVATE_MODE);
    printRecovery(session, flags, flags.file);
  },
);

const withdraw = command(
  'withdraw <file>',
  'take out an invalid signature, e.g. of a member that was removed: a single one invalidates the file',
  (sub) =>
    sub
      .positional('file', requiredString('the recovery file'))
      .option('member', requiredString('in whose name it was signed')),
  async (flags, session) => {
    const { removeRecoverySignature } = await import('../../../../src/operator/recovery-file.js');
    const left = removeRecoverySignature(readRecoveryFile(flags.file), flags.member);
    await replaceFile(flags.file, left, PRIVATE_MODE);
    printRecovery(session, flags, flags.file);
  },
);

const show = command(
  'show <file>',
  'what a recovery file orders, and whose signatures it carries; verified by taad recover',
  (sub) => sub.positional('file', requiredString('the recovery file')),
  (flags, session) => printRecovery(session, flags, flags.file),
);

/** @throws CliError usage if the file is not a recovery file */
function readRecoveryFile(file: string): Recovery {
  try {
    return decodeRecovery(new Uint8Array(readNamedFile(file, fileKinds.recovery)));
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw usageError(`${file} is not a recovery file (${cause.code}); make one with taactl recovery order`, {
      cause,
    });
  }
}

function printRecovery(session: Session, flags: GlobalFlags, file: string): void {
  const { order: signed, signatures } = readRecoveryFile(file);
  const { cluster, act } = decodeRecoveryOrder(signed.statement);
  const allowedBy = signatures.map(({ node }) => node);
  const document = {
    file,
    cluster,
    node: act.node,
    directory: hexOf(act.incarnation),
    lastIndex: String(act.lastIndex),
    lastTerm: String(act.lastTerm),
    reason: act.reason,
    orderedBy: signed.signer,
    signedWithKeysOf: allowedBy,
  };
  print(session, flags, document, () =>
    renderFields([
      ['file', file],
      ['cluster', cluster],
      ['goes on with', `${act.node}, directory ${hexOf(act.incarnation).slice(0, 8)}`],
      ['after entry', `${act.lastIndex} of term ${act.lastTerm}`],
      ['reason', act.reason],
      ['ordered by', signed.signer],
      ['signed with', allowedBy.length === 0 ? 'no member’s key yet' : `the keys of ${allowedBy.join(', ')}`],
    ]),
  );
}

export const recoveryCommands = group(
  'recovery',
  'continuing after the majority was lost for good',
  'order, sign, withdraw, show, review, reenter, release',
  [order, sign, withdraw, show, reviewCommand, reenterCommand, releaseCommand],
);
