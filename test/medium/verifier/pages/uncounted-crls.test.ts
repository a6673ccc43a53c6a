/** Tests that verify.html says why a CRL clears no stamp. OpenSSL is the CA. */

import { sha256 } from '#base/crypto.js';
import { bytesOf } from '#base/bytes.js';
import { DAY_S } from '#base/time/types.js';
import { date, Holder, lazily } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';
import { wholeText } from '../../../support/verifier/pages/banners.js';
import { askEverywhere } from '../../../support/verifier/validity.js';

const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

const story = lazily(() => {
  const root = new Holder('Root');
  const ca = root.issue('CA');
  const unit = ca.issueUnit('TSA');
  const invoice = bytesOf('an invoice');
  return {
    question: { now: NOW, roots: root.certificate },
    files: {
      'a.txt': invoice,
      'a.txt.tsr': unit.stamp(date('2024-03-01'), sha256(invoice), [unit, ca]),
      'root.crl': root.crl(CURRENT),
    },
    crls: {
      current: ca.crl(CURRENT),
      ended: ca.crl({ from: NOW - 9 * DAY_S, until: NOW - DAY_S }),
      otherCa: new Holder('Other CA').crl(CURRENT),
      otherKey: new Holder('CA').crl(CURRENT),
    },
  };
});

for (const [title, fault, english, japanese] of [
  ['has ended', 'ended', /x\.crl.: This CRL has ended/, /x\.crl.：.*有効期限が切れて/],
  ['is of another CA', 'otherCa', /x\.crl.: This CRL is from a CA that/, /x\.crl.：.*別の認証局/],
  ['is of a namesake of the CA', 'otherKey', /x\.crl.: .*signed with another key/, /x\.crl.：.*別の鍵/],
] as const)
  test(`the banner says that a CRL ${title}, and only remarks on it beside the right CRL`, async (t) => {
    const { question, files, crls } = story();
    const alone = await askEverywhere(t, { ...files, 'x.crl': crls[fault] }, question);
    t.is(alone.answer, 'notShown');
    t.regex(alone.banner.lead.en, english);
    t.regex(alone.banner.lead.en, /Get the current revocation list/);
    t.regex(alone.banner.lead.ja, japanese);

    const beside = await askEverywhere(
      t,
      { ...files, 'x.crl': crls[fault], 'y.crl': crls.current },
      question,
    );
    t.is(beside.answer, 'valid');
    t.notRegex(beside.banner.lead.en, /\.crl/);
    t.regex(wholeText(beside.banner).en, english);
    t.notRegex(wholeText(beside.banner).en, /(y|root)\.crl/);
  });
