/** `taactl person rotate --new-signing-key` and `set-tls-key`, for people who sign orders with a smart card but use a key file for TLS. */

import type { TlsKeyRequest } from '#operations/operator/keys/cards.js';
import { requiredString } from '../../../shared/options.js';
import { command, reason, withDryRun } from '../../cli/options.js';
import { withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { printDryRun, submitOrder } from '../../order/submit.js';

const loadCards = () => import('#operations/operator/keys/cards.js');

export const setTlsKeyCommand = command(
  'set-tls-key <certificate>',
  {
    summary: 'Replace the connection key of a person who signs with a card',
    examples: ['taactl person set-tls-key new/tls.crt --reason "new laptop"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('certificate', requiredString("PEM certificate for the person's new TLS key"))
      .option('reason', reason),
  (flags, session) =>
    submitOrder(flags, session, async (connected) => (await loadCards()).tlsKeyOrder(connected, flags)),
);

export async function rotateToCard(
  flags: GlobalFlags & TlsKeyRequest,
  session: Session,
  location: string,
): Promise<void> {
  const { cardKeyAt, planCardRotation, setTlsKeyFirst } = await loadCards();
  const card = cardKeyAt(location);
  const order = await withConnection(flags, session, async (connected) => {
    const { tls, rotation } = await planCardRotation(connected, flags, card);
    if (tls !== null && flags.dryRun === true) {
      await printDryRun(flags, session, connected, [{ order: tls }, { order: rotation }]);
      return null;
    }
    if (tls !== null) await setTlsKeyFirst(connected, tls);
    return rotation;
  });
  const next = "sign with --signing-key from now on, and connect with the certificate's key";
  if (order !== null) await submitOrder(flags, session, order, { extraFields: [['next', next]] });
}
