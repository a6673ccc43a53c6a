/** Tests that a token is judged without touching the certificates and lists of other CAs, however many there are. */

import { DAY_S } from '#base/time/types.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { StampValidator } from '#evidence/validity/stamp.js';
import { decideValidity } from '#evidence/validity/stamp-validity.js';
import { readValidationData } from '#evidence/validity/validation-data.js';
import { date, Holder } from '../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../support/openssl.js';

const NOW = date('2024-06-01');
const CURRENT = { from: NOW - DAY_S, until: NOW + DAY_S };

test("after the first token, no further document reads another CA's certificate, CRL or OCSP response", (t) => {
  let reads = 0;
  const watched = <T extends object>(item: T): T =>
    new Proxy(item, {
      get(target, key): unknown {
        reads++;
        return Reflect.get(target, key);
      },
    });
  const root = new Holder('Root');
  const other = new Holder('Other root');
  const otherUnit = other.issueUnit('Other unit');
  const own = readValidationData([root.certificate, root.crl(CURRENT)]);
  const foreign = readValidationData([
    other.certificate,
    otherUnit.certificate,
    other.crl(CURRENT),
    other.ocsp(otherUnit),
  ]);
  const shared = {
    certificates: foreign.certificates.map(watched),
    crls: [...foreign.crls.map(watched), ...own.crls],
    responses: foreign.responses.map(watched),
  };
  const roots = [...shared.certificates, ...own.certificates];
  const judgeNewDocument = (): string => {
    const unit = root.issueUnit('Unit');
    const validator = new StampValidator(roots, readValidationData([unit.certificate]), shared);
    const facts = validator.examine(readTimeStampToken(unit.stamp(NOW)) as TimeStampToken);
    return decideValidity(facts, { signedAt: NOW, coveredAt: [], now: NOW }).is;
  };
  t.is(judgeNewDocument(), 'valid');
  const forIndexes = reads;
  t.true(forIndexes > 0);
  t.is(judgeNewDocument(), 'valid');
  t.is(reads, forIndexes);
});

test("the keys of a CA's namesakes are tried once, however many documents ask", (t) => {
  const unit =
    readValidationData([new Holder('CA').issueUnit('Unit').certificate]).certificates[0] ?? t.fail();
  let tries = 0;
  const isSignedBy = (spki: Uint8Array): boolean => {
    tries++;
    return unit.isSignedBy(spki);
  };
  const watched = { ...unit, isSignedBy };
  const stranger = new Holder('CA');
  const sameKey = new Holder('CA', null, { key: stranger.key });
  const loose = readValidationData(
    [stranger, sameKey, new Holder('CA')].map(({ certificate }) => certificate),
  );
  for (let document = 0; document < 3; document++)
    t.deepEqual(new StampValidator([], loose).issuersOf(watched), []);
  t.is(tries, 2);
});
