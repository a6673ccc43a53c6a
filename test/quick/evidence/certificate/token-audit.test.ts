/** Tests the extension that the signed statement of an audit certificate carries if the audit was by token. */

import test from 'ava';
import { taaOids } from '#base/oids.js';
import { decodeStatement, encodeStatement } from '#evidence/certificate/statement.js';
import { nodeVerifier, verifyCertificateBundle } from '#verifier/index.js';
import { byToken, make, trust } from '../../../support/evidence/stories/certificate-stories.js';
import { ms, statement, tokenStatement } from '../../../support/evidence/statement-fixture.js';

const { tokenAudit } = tokenStatement;

test('the extension of an audit by token is read back, with and without other extensions', (t) => {
  const extensions = [{ oid: '1.2.3', critical: false, value: Uint8Array.of(5, 0) }];
  for (const one of [tokenStatement, { ...tokenStatement, confirmation: null, extensions }])
    t.deepEqual(decodeStatement(encodeStatement(one)), one);
  t.false('tokenAudit' in decodeStatement(encodeStatement(statement)));
});

test('a certificate of an audit by token verifies with its record', (t) => {
  const verified = verifyCertificateBundle(null, make(byToken).receipt, trust, nodeVerifier);
  t.like(verified, { ok: true, statement: { lease: 0n, tokenAudit } });
});

test('a statement of an audit by token that contradicts itself is not encoded', (t) => {
  const misplaced = { oid: taaOids.tokenAudit, critical: false, value: Uint8Array.of(5, 0) };
  const faults = [
    [{ lease: ms(1) }, /gives a lease to a TSA without interlock/],
    [{ tokenAudit: { ...tokenAudit, resolution: ms(0) } }, /resolution/],
    [{ tokenAudit: { ...tokenAudit, unit: new Uint8Array(20) } }, /32 bytes/],
    [{ extensions: [misplaced] }, /audit by token/],
  ] as const;
  for (const [change, message] of faults)
    t.throws(() => encodeStatement({ ...tokenStatement, ...change }), { message });
});
