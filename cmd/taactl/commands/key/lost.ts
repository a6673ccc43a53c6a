/** `taactl key lost`: records that a node's former signing key was lost with its PKCS#11 token, so that the node stops trying to destroy the key. */

import { usageError } from '#operations/cluster-client/errors.js';
import { requiredString } from '../../../shared/options.js';
import { command, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';

export const lostCommand = command(
  'lost <sha256>',
  {
    summary: 'Record that a replaced issuing key was lost with its token',
    details: 'Its node then stops trying to destroy it. This needs state machine version 8.',
    examples: ['taactl key lost "$SHA256" --reason "the token burnt"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('sha256', requiredString('SHA-256 of the public key, as the journal of the node shows it'))
      .option('reason', reason),
  async (flags, session) => {
    if (!/^[0-9a-f]{64}$/i.test(flags.sha256))
      throw usageError(
        'name the key by the 64 hexadecimal digits of its SHA-256; the warning ISSUING_KEY_NOT_REPLACED of its node shows them',
      );
    const key = new Uint8Array(Buffer.from(flags.sha256, 'hex'));
    await submitOrder(flags, session, { command: 'recordKeyLoss', key, reason: flags.reason }, {});
  },
);
