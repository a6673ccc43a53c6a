/** Tests that golden evidence files of every published format version still verify, and still encode to the same bytes. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { encodeGenesis, verifyGenesis } from '#evidence/genesis.js';
import { verifyStatement } from '#evidence/certificate/signed-statement.js';
import { decodeStatement, encodeStatement } from '#evidence/certificate/statement.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { hex } from '../../support/evidence/random.js';
import { confirmedStatement, statement } from '../../support/evidence/statement-fixture.js';

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`v1/${name}`)));

test('a statement encodes to the golden bytes', (t) => {
  t.is(hex(encodeStatement(statement)), hex(golden('statement.der')));
});

test('a statement that says what bears out the clock encodes to the golden bytes, and is read back', (t) => {
  t.is(hex(encodeStatement(confirmedStatement)), hex(golden('statement-confirmed.der')));
  t.deepEqual(decodeStatement(golden('statement-confirmed.der')), confirmedStatement);
  t.is(decodeStatement(golden('statement.der')).confirmation, null);
});

test('the golden signed statement verifies under the golden root', (t) => {
  const verified = verifyStatement(
    golden('statement.cms'),
    { trustAnchors: [golden('root.crt.der')] },
    nodeVerifier,
  );
  t.deepEqual(verified.ok && verified.statement, statement);
});

test('the golden genesis verifies, and its document encodes to the golden bytes', (t) => {
  const { genesis, document, hash } = verifyGenesis(golden('genesis.cbor'), nodeVerifier);
  t.is(hex(encodeGenesis(genesis)), hex(document));
  t.deepEqual(genesis.trustAnchors, [golden('root.crt.der')]);
  t.is(hex(hash), hex(golden('genesis.sha256')));
});
