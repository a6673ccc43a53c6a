/**
 * `taactl recovery …`: makes the file with which a cluster continues after its majority was lost for good. An administrator signs the file
 * first. It is then taken to each place that has a member's checkpoint-signing key (*log key*) for a further signature, and finally to
 * `taad recover`. No running node is needed. The steps after the node runs again are in ./commands.ts.
 */

import { ABANDONED_HISTORY } from '#platform/wire/missing-history.js';
import { fileKinds, readNamedFile, readNamedText } from '#platform/files/named-file.js';
import { writeNewFile } from '#platform/files/new-file.js';
import { hexOf } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { decodeRecovery, decodeRecoveryOrder, type Recovery } from '#evidence/members/recovery.js';
import { reenterCommand, releaseCommand, reviewCommand } from './commands.js';
import { replaceSecretFile } from '../../../shared/output/output.js';
import {
  print,
  requireSetting,
  resolveFlags,
  warnerOf,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import { command, group, publicReason } from '../../cli/options.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { requiredString, optionalString } from '../../../shared/options.js';

/** The recovery file is private: together with the survivor's log key, it could publish a second history that verifies. */
const PRIVATE_MODE = 0o600;

const order = command(
  'order <outline>',
  {
    summary: 'Write and sign the order for a recovery',
    details:
      'An administrator signs the outline that "taad recover --config FILE" printed on the surviving node.',
    examples: [
      'taactl recovery order outline.json --reason "two sites were destroyed" --out recovery.cbor --cert admin/tls.crt --key admin/tls.key',
    ],
    offline: ['cert', 'key', 'passphrase-file', 'signing-key'],
  },
  (sub) =>
    sub
      .positional('outline', requiredString('file with the output of taad recover --config FILE'))
      .option('reason', publicReason)
      .option('out', requiredString('the recovery file')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const { readCredentials } = await import('#operations/cluster-client/credentials.js');
    const { orderRecovery, readOutline } = await import('#operations/operator/recovery-file.js');
    const { refuseExisting } = await import('#operations/operator/new-files.js');
    refuseExisting([flags.out]);
    const outline = readOutline(flags.outline, readNamedText(flags.outline, fileKinds.configuration));
    if (outline.lacksHistory !== undefined)
      warnerOf(session)(
        `${outline.act.node} lacks ${outline.lacksHistory}; choose a survivor with a complete ledger if there is one. taad recover accepts this survivor with --history-later if a backup has them, ` +
          `and otherwise only with --abandon-history. ${ABANDONED_HISTORY}`,
      );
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
  {
    summary: "Sign a recovery file with a copy of a member's log key",
    details: 'An earlier signature of that member is replaced.',
    examples: [
      'taactl recovery sign recovery.cbor --member osaka --keys safe/osaka --keys-passphrase-file safe.pass',
    ],
    offline: ['genesis'],
  },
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
      .option('keys-passphrase-file', optionalString('file with the passphrase of these keys')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const { signRecovery, readLogKey } = await import('#operations/operator/recovery-file.js');
    const key = readLogKey(flags.keys, flags.keysPassphraseFile ?? null);
    const genesis = resolved.genesis === undefined ? null : readGenesisFile(resolved.genesis).genesis;
    const signed = await signRecovery(readRecoveryFile(flags.file), flags.member, key, genesis);
    await replaceSecretFile(flags.file, signed);
    printRecovery(session, flags, flags.file);
  },
);

const withdraw = command(
  'withdraw <file>',
  {
    summary: "Remove a member's signature from a recovery file",
    details: 'A single invalid signature, such as that of a removed member, makes the whole file invalid.',
    examples: ['taactl recovery withdraw recovery.cbor --member fukuoka'],
    offline: [],
  },
  (sub) =>
    sub
      .positional('file', requiredString('the recovery file'))
      .option('member', requiredString('member whose signature is removed')),
  async (flags, session) => {
    const { removeRecoverySignature } = await import('#operations/operator/recovery-file.js');
    const left = removeRecoverySignature(readRecoveryFile(flags.file), flags.member);
    await replaceSecretFile(flags.file, left);
    printRecovery(session, flags, flags.file);
  },
);

const show = command(
  'show <file>',
  {
    summary: 'Show what a recovery file orders, and who has signed it',
    details: 'The signatures are verified later, by "taad recover".',
    examples: ['taactl recovery show recovery.cbor'],
    offline: [],
  },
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
  'Recover a cluster that has lost the majority of its nodes for good',
  [order, sign, withdraw, show, reviewCommand, reenterCommand, releaseCommand],
);
