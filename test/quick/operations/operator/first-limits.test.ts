import test from 'ava';
import type { CborObject } from '#base/cbor.js';
import { parseCertificate } from '#base/x509.js';
import { draftGenesis } from '#operations/operator/genesis-making.js';
import { policyOfGenesis } from '#state-machine/policy.js';
import { NS_PER_MS } from '#base/time/types.js';
import { decodeGenesis } from '#evidence/genesis.js';
import { clusterId, genesisFixture } from '../../../support/evidence/genesis-fixture.js';

const { genesis, rootDer } = genesisFixture();

function limitsMsOf(policy: CborObject): readonly bigint[] {
  const document = draftGenesis(
    { clusterId, lab: false, policy, quorum: null, distinctSites: null },
    { ...genesis, roots: [parseCertificate(rootDer)] },
  );
  const { taaAlarm, taaStop } = policyOfGenesis(decodeGenesis(document).policy, false);
  return [taaAlarm / NS_PER_MS, taaStop / NS_PER_MS];
}

test('a new genesis limits the clocks to 30 ms and 100 ms, unless its policy says otherwise', (t) => {
  t.deepEqual(limitsMsOf({}), [30n, 100n]);
  t.deepEqual(limitsMsOf({ reportDay: 5 }), [30n, 100n]);
  t.deepEqual(limitsMsOf({ taaAlarm: 5n * NS_PER_MS }), [5n, 100n]);
  t.deepEqual(limitsMsOf({ taaStop: 60n * NS_PER_MS }), [30n, 60n]);
  t.deepEqual(limitsMsOf({ taaStop: 20n * NS_PER_MS }), [10n, 20n]);
});

test('a genesis that names no limits keeps 10 ms and 50 ms', (t) => {
  t.like(policyOfGenesis(new Map(), false), { taaAlarm: 10n * NS_PER_MS, taaStop: 50n * NS_PER_MS });
});
