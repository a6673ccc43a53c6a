/** Tests `taactl person rotate --new-signing-key` in a cluster that demands a second signature, against the real state machine. */

import { createPublicKey } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey } from '#platform/pki/signer.js';
import { directoryFor } from '../../../support/directory-for.js';
import { cluster as pki } from '../../../support/rpc/fake-node.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { taactl } from '../../../support/taactl/run.js';
import { serveCluster } from '../../../support/taactl/served-cluster.js';

test('the move to a card stops before the signing key while the TLS key waits for approval', async (t) => {
  const keyed = keyedCluster();
  const { appoint } = await serveCluster(t, keyed);
  const asAnn = appoint('ann', 'admin');
  appoint('bob', 'admin');
  appoint('olga', 'operator');
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  keyed.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });

  const directory = directoryFor(t);
  const certificate = join(directory, 'tls.crt');
  const card = join(directory, 'card.pem');
  const { chain } = pki.material('operator', 'olga');
  writeFileSync(certificate, encodePem('CERTIFICATE', chain[0] as Uint8Array));
  writeFileSync(card, createPublicKey(generateKey('ecdsa-p256')).export({ type: 'spki', format: 'pem' }));

  const rotate = ['person', 'rotate', certificate, '--new-signing-key', card, '--reason', 'a card'];
  const { code, err } = await taactl([...rotate, ...asAnn]);
  t.regex(err, /ORDER_WAITS: the TLS key waits for approval \(taactl approval show \d+\)/);
  t.is(code, 7);
  t.is(keyed.cluster.stateMachine.waitingOrders().length, 1);
});
