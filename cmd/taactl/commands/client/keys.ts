/**
 * `taactl client add-key`, `suspend-key`, `restore-key`: the keys of a device. Add the new key before suspending the old one, because a
 * device without a key is not audited. A suspended key can be restored; a compromised one cannot.
 */

import type { CommandHelp } from '../../../shared/help/description.js';
import { submitOrder } from '../../order/submit.js';
import { deviceId } from '../../cli/settings.js';
import { command, publicReason, type Command, withDryRun } from '../../cli/options.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { requiredString } from '../../../shared/options.js';
import { addKeyOrder, lookUpDeviceKey } from '#operations/operator/devices/keys.js';

const add = command(
  'add-key <certificate>',
  {
    summary: 'Register an additional key of a TSA',
    examples: ['taactl client add-key tsa-1-new.crt'],
  },
  (sub) =>
    withDryRun(sub).positional(
      'certificate',
      requiredString("PEM certificate for the new key, for the TSA's identity"),
    ),
  (flags, session) => submitOrder(flags, session, (connected) => addKeyOrder(connected, flags.certificate)),
);

const keyStateCommand = (
  verb: string,
  orderName: 'suspendCredential' | 'restoreCredential',
  help: CommandHelp,
): Command =>
  command(
    `${verb} <device> <sha256>`,
    help,
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .positional(
          'sha256',
          requiredString('SHA-256 of the key, from taactl client show; the first 8 digits or more'),
        )
        .option('reason', publicReason)
        .option('compromised', {
          type: 'boolean',
          default: false,
          describe: 'somebody else may have the key: refuse it for ever',
          hidden: orderName === 'restoreCredential',
        })
        .check(
          ({ sha256 }) =>
            /^[0-9a-f]{8,64}$/.test(sha256) ||
            'give 8 to 64 hexadecimal digits of the SHA-256 of the key (taactl client show)',
        ),
    (flags, session) =>
      submitOrder(flags, session, async (connected) => {
        const { device, compromised } = flags;
        if (compromised && orderName === 'restoreCredential')
          throw usageError('a compromised key is never restored; register a new one (taactl client add-key)');
        const spki = await lookUpDeviceKey(connected, device, flags.sha256);
        return { command: compromised ? 'revokeCredential' : orderName, device, spki, reason: flags.reason };
      }),
  );

export const keyCommands: readonly Command[] = [
  add,
  keyStateCommand('suspend-key', 'suspendCredential', {
    summary: 'Suspend a key of a TSA at once',
    examples: ['taactl client suspend-key tsa-1 3fa9c1d2 --reason "the server is being repaired"'],
  }),
  keyStateCommand('restore-key', 'restoreCredential', {
    summary: 'Accept a suspended key of a TSA again',
    examples: ['taactl client restore-key tsa-1 3fa9c1d2 --reason "the server is back"'],
  }),
];
