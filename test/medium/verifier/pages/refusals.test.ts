/** Tests that the web pages refuse files of a known format that are invalid, such as an unsigned genesis or a malformed service status. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { decodeSignedGenesis, encodeSignedGenesis } from '#evidence/genesis.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { verifyStatus, type PublicStatus } from '#verifier/pages/status.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { signingCluster } from '../../../support/verifier/pages/signed-status.js';

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`formats/${name}`)));

test('a certificate is not shown as verified under an unsigned genesis, or beside the doubts of another TAA', (t) => {
  const outcomeOf = (...files: readonly Uint8Array[]) => answerNamed({ files: files.map(unnamed), at: '' });
  const genesis = golden('bracket-genesis.cbor');
  const [receipt = new Uint8Array(0)] = decodeBracket(golden('bracket.cbor')).receipts;
  const unsigned = encodeSignedGenesis({ ...decodeSignedGenesis(genesis), signatures: [] });
  t.like(outcomeOf(genesis, receipt), { is: 'certificate' });
  t.like(outcomeOf(unsigned, receipt), { is: 'refused', codes: ['GENESIS_NOT_SIGNED'] });
  t.like(outcomeOf(genesis, receipt, golden('doubts.cbor')), { is: 'refused' });
});

test('a status with a field of another type is refused, although the staff has signed it', (t) => {
  const { trusted, signed } = signingCluster();
  const withField = (change: object): string => signed(change as Partial<PublicStatus>);
  t.like(verifyStatus(bytesOf(withField({})), trusted), { ok: true });
  const files = [
    withField({ sites: 'osaka' }),
    withField({ sites: [null] }),
    withField({ sites: [{ site: 1, state: 'silent' }] }),
    withField({ made: 1.5 }),
    withField({ made: -1 }),
    withField({ stale: 1e15 }),
    signed().replace(/"signature": "/, '$&?'),
  ];
  for (const file of files)
    t.deepEqual(verifyStatus(bytesOf(file), trusted), {
      ok: false,
      message: 'it is not a status of a version that this page reads',
    });
});
