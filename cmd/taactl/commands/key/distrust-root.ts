/** `taactl key distrust-root`: stops trusting a root certificate of the genesis, because the root's private key may be compromised. */

import { usageError } from '#operations/cluster-client/errors.js';
import { flag, requiredString } from '../../../shared/options.js';
import { command, reason, withDryRun } from '../../cli/options.js';
import { submitOrder } from '../../order/submit.js';

const NEXT = 'remove this root from the file that --ca names, on every machine with taactl';

export const distrustRootCommand = command(
  'distrust-root <root>',
  {
    summary: 'Stop trusting a root certificate of the genesis, for ever',
    details: 'No new connection, registration or certificate can rely on that root afterwards.',
    examples: ['taactl key distrust-root ca/ca.crt --reason "the root key was stolen"'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('root', requiredString('file with the certificate of that root alone, e.g. ca/ca.crt'))
      .option('reason', reason)
      .option('force', flag('order it even if TLS certificates still need this root')),
  async (flags, session) => {
    const { certificatesIn } = await import('#operations/cluster-client/credentials.js');
    const { checkRootDistrust } = await import('#operations/operator/orders/root-checks.js');
    const { rootKeyHash } = await import('#evidence/roots.js');
    const [root, another] = certificatesIn(flags.root);
    if (root === undefined || another !== undefined)
      throw usageError(`${flags.root} holds several certificates; name a file with the stolen root alone`);
    const key = rootKeyHash(root);
    await submitOrder(
      flags,
      session,
      { command: 'distrustRoot', key, reason: flags.reason },
      {
        extraFields: async (connected) => [
          ...(await checkRootDistrust(connected, key, flags.force)),
          ['next', NEXT],
        ],
      },
    );
  },
);
