/**
 * Tests that a node stops auditing, and says why, before the X.509 certificate of its key for signing audit certificates expires. On nodes
 * that were set up on the same day, these certificates all expire together.
 */

import test from 'ava';
import { equalBytes } from '#base/bytes.js';
import { makeGenesis } from '../../../support/simulation/genesis.js';
import { simulatedStatements } from '../../../support/simulation/environment/signatures.js';
import { WORLD_START_TAI } from '../../../support/simulation/units.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { tsaOf } from '../../../support/node/core/small-tsa.js';

test('a node stops measuring before its issuing certificate expires, and says so', (t) => {
  const genesis = makeGenesis(3);
  const [n1] = genesis.members;
  // An audit may take 3 s here: the last one begins 57 s after the start.
  const notAfter = Number(WORLD_START_TAI / S) - genesis.taiMinusUtc + 60;
  const statements: typeof simulatedStatements = {
    ...simulatedStatements,
    validity: (certificate) => ({
      notBefore: 0,
      notAfter: equalBytes(certificate, n1?.issuingCertificate ?? certificate) ? notAfter : Infinity,
    }),
  };
  const cluster = new SmallCluster(6, { statements }, genesis);
  const node = cluster.node('n1');
  const measured = (): number =>
    cluster.records('measurement').filter((record) => record.get('node') === 'n1').length;
  const says = (of: SmallNode, reasons: readonly string[]): boolean =>
    of.ready && of.core?.impairments().join() === reasons.join();
  cluster.until(() => cluster.nodes.every((each) => says(each, [])), 40n * S, 'all are well');
  const tsa = tsaOf(cluster, node);
  tsa.start();
  cluster.until(() => measured() > 0, 10n * S, 'it measures');

  cluster.until(() => says(node, ['ISSUING_CERTIFICATE_EXPIRED']), 90n * S, 'it says that it has stopped');
  const before = measured();
  cluster.run(20n * S);
  t.is(measured(), before);
  t.true(says(cluster.node('n2'), []));
  tsa.stop();
  t.deepEqual(cluster.fatal, []);
});
