/** Builds a test cluster's genesis, and public service statuses that the cluster's staff sign. */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { signStatus, type PublicStatus } from '#verifier/pages/status.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { Role } from '#evidence/identity.js';
import { born, clusterId, genesisFixture, signGenesis } from '../../evidence/genesis-fixture.js';

export function signingCluster() {
  const { genesis, admin, authority } = genesisFixture();
  const genesisFile = signGenesis(genesis, admin);
  const trusted = verifyGenesis(genesisFile, nodeVerifier);
  const status: PublicStatus = {
    genesis: hexOf(trusted.hash),
    made: born + 100,
    stale: born + 1000,
    service: 'reduced',
    sites: [
      { site: 'osaka', state: 'silent' },
      { site: '</script><b>"tokyo"', state: 'measuring' },
    ],
    interruptions: [{ site: 'osaka', from: born + 86_400, until: null, final: false }],
  };
  const signed = (changes: Partial<PublicStatus> = {}, role: Role = 'auditor'): string => {
    const signer = softwareSigner(generateKey('ecdsa-p256'));
    const identity = { clusterId, role, name: 'status-page' };
    const der = authority.issue({
      identity,
      purpose: 'tls',
      spki: signer.spki,
      notBefore: born,
      notAfter: born + 5000,
    });
    return signStatus({ ...status, ...changes }, [der], (message) => signer.signNow(message));
  };
  return { genesisFile, trusted, status, signed };
}
