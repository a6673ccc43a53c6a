/** Tests what identical files borrow from each other if only one of their TSAs is audited. */

import { sha256 } from '#base/crypto.js';
import { Holder } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { auditUnit } from '../../../../support/verifier/audited-unit.js';
import { checkFiles } from '../../../../support/verifier/validity.js';

test('a Valid document borrows the Yes of its copy, and the copy does not borrow the Valid', async (t) => {
  const ca = new Holder('CA');
  const audited = ca.issueUnit('Audited');
  const other = ca.issueUnit('Other');
  const { current, evidence, genesis, now, stampedAt } = await auditUnit(audited);
  const invoice = Buffer.from('the invoice');
  const files = {
    'inbox/a.txt': invoice,
    'inbox/a.txt.tsr': other.stamp(stampedAt, sha256(invoice)),
    'archive/a.txt': invoice,
    'archive/a.txt.tsr': audited.stamp(stampedAt, sha256(invoice)),
    'ca.crl': ca.crl(current),
    'tsa.evidence': evidence,
  };
  const ran = await checkFiles(t, files, { now, roots: ca.certificate, genesis }, ['-o', 'json']);
  const results = ran.documents().map(({ answer, rows }) => `${answer} by ${rows.length}`);
  t.deepEqual(results, ['yes by 1', 'yes by 2']);
});
