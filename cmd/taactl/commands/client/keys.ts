/**
 * `taactl client add-key`, `suspend-key`, `restore-key`: the keys of a device. Add the new key before suspending the old one, because a
 * device without a key is not audited. A suspended key can be restored; a compromised one cannot.
 */

import { submitOrder } from '../../order/submit.js';
import { deviceId } from '../../cli/settings.js';
import { command, publicReason, type Command, withDryRun } from '../../cli/options.js';
import { usageError } from '../../../../src/client/errors.js';
import { requiredString } from '../../../shared/options.js';
import { addKeyOrder, lookUpDeviceKey } from '../../../../src/operator/devices/keys.js';

const add = command(
  'add-key <certificate>',
  'register an additional key of a device',
  (sub) =>
    withDryRun(sub).positional(
      'certificate',
      requiredString("PEM certificate over the new key, for the device's identity"),
    ),
  (flags, session) => submitOrder(flags, session, (connected) => addKeyOrder(connected, flags.certificate)),
);

const keyStateCommand = (
  verb: string,
  orderName: 'suspendCredential' | 'restoreCredential',
  describe: string,
): Command =>
  command(
    `${verb} <device> <sha256>`,
    describe,
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .positional(
          'sha256',
          requiredString('of the key, as client show tells it; the first 8 digits or more'),
        )
        .option('reason', publicReason)
        .option('compromised', {
          type: 'boolean',
          default: false,
          describe: 'with suspend-key: somebody else may have the key; it is refused for ever',
          hidden: orderName === 'restoreCredential',
        })
        .check(
          ({ sha256 }) =>
            /^[0-9a-f]{8,64}$/.test(sha256) ||
            'a key is named by 8 to 64 hexadecimal digits (taactl client show)',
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
  keyStateCommand(
    'suspend-key',
    'suspendCredential',
    'order that a key of a device is no longer accepted, effective at once',
  ),
  keyStateCommand(
    'restore-key',
    'restoreCredential',
    'order that a suspended key of a device is accepted again',
  ),
];
