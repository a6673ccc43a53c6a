import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { hashGenesisFile, parseFingerprint, verifyNamedGenesis } from '#evidence/fingerprint.js';
import { genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';

const real = genesisFixture();
const forged = genesisFixture();
const file = signGenesis(real.genesis, real.admin);
const { fingerprint, fileHash } = hashGenesisFile(file);

function judge(bytes: Uint8Array, named: readonly string[]): string {
  const result = verifyNamedGenesis(bytes, named, nodeVerifier);
  return result.ok ? 'trusted' : result.code;
}

test('a genesis is trusted by its fingerprint, or by the hash of its file', (t) => {
  t.is(judge(file, [fingerprint]), 'trusted');
  t.is(judge(file, ['0'.repeat(64), fileHash]), 'trusted');
});

test('a genesis that the reader has not named is refused, even if it bears the name of the real TAA', (t) => {
  t.is(forged.genesis.clusterId, real.genesis.clusterId);
  t.is(judge(signGenesis(forged.genesis, forged.admin), [fingerprint]), 'OTHER_GENESIS');
  t.is(judge(file, []), 'OTHER_GENESIS');
});

test('the right fingerprint does not excuse a wrong signature or a cut genesis', (t) => {
  t.is(judge(signGenesis(real.genesis, forged.admin), [fingerprint]), 'GENESIS_NOT_SIGNED');
  t.is(judge(file.subarray(0, 100), [fingerprint]), 'GENESIS_MALFORMED');
});

test('one typed fingerprint is read in either case, and no other number of them', (t) => {
  t.is(parseFingerprint(` ${fingerprint.toUpperCase()}\n`), fingerprint);
  for (const typed of ['', fingerprint.slice(1), `${fingerprint} ${fileHash}`])
    t.is(parseFingerprint(typed), null);
});
