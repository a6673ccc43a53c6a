/** Tests what a list that cannot be verified does to an answer, by who has chosen the list. OpenSSL acts as the CA. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { directoryFor } from '../../../../support/directory-for.js';
import { Holder, lazily, RESPONDER } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';
import { auditUnit, stampedText } from '../../../../support/verifier/audited-unit.js';
import { zipOf } from '../../../../support/verifier/documents/zip.js';
import { checkFiles, type Files } from '../../../../support/verifier/validity.js';

const theWorld = lazily(async () => {
  const ca = new Holder('CA');
  const unit = ca.issueUnit('Unit');
  return { ca, unit, nextKey: new Holder('CA'), ...(await auditUnit(unit)) };
});

type Reader = 'yes' | 'valid';

/** The reader has the CA's certificate, its clean CRL, and for a Yes the TAA's evidence. */
async function check(t: ExecutionContext, reader: Reader, files: Files, named: readonly Uint8Array[] = []) {
  const { ca, current, evidence, genesis, now } = await theWorld();
  const folder = directoryFor(t);
  const own = [ca.crl(current), ...named, ...(reader === 'yes' ? [evidence] : [])];
  const flags = own.flatMap((bytes, i) => {
    writeFileSync(join(folder, `own-${i}`), bytes);
    return ['--evidence', join(folder, `own-${i}`)];
  });
  const question = { now, roots: ca.certificate, ...(reader === 'yes' && { genesis }) };
  const ran = await checkFiles(t, files, question, [...flags, '-o', 'json']);
  const [{ answer, next, warnings, reason } = t.fail('no document')] = ran.documents();
  return { answer, next, reason, warnings: warnings.map(({ code }) => code).join(), exitCode: ran.code };
}

for (const [answer, next] of [
  ['yes', 'none'],
  ['valid', 'unaudited'],
] as const) {
  test(`a named list under the CA's next key turns ${answer} into Not shown, if its entry would count`, async (t) => {
    const { unit, nextKey, theft, current, stampedAt } = await theWorld();
    const files = stampedText(unit, stampedAt);
    const said = await check(t, answer, files, [nextKey.crl(theft)]);
    t.like(said, { answer: 'notShown', next: 'review', exitCode: 6 });
    t.regex(said.reason, /another key/);
    const retiredLater = { ...current, revoked: [{ holder: unit, at: current.from, reason: 'superseded' }] };
    const heldEarlier = {
      from: stampedAt,
      until: stampedAt + 1,
      revoked: [{ holder: unit, at: stampedAt, reason: 'holdInstruction,holdInstructionReject' }],
    };
    const harmless = [current, retiredLater, heldEarlier].map((options) => nextKey.crl(options));
    t.like(await check(t, answer, files, harmless), { answer, next, warnings: '', exitCode: 0 });
  });

  test(`a loose list that cannot be verified demands a review of ${answer} only in its own folder or ZIP file`, async (t) => {
    const { unit, nextKey, theft, stampedAt } = await theWorld();
    const list = nextKey.crl(theft);
    const ours = stampedText(unit, stampedAt, [unit], 'ours/a.txt');
    const warned = { answer, next, warnings: 'unverifiedRevocation', exitCode: 0 };
    const reviewed = { ...warned, next: 'review', exitCode: 6 };
    t.like(await check(t, answer, { ...ours, 'ours/ca.crl': list }), reviewed);
    t.like(await check(t, answer, { ...ours, 'ca.crl': list }), reviewed, 'a folder holds its subfolders');
    t.like(
      await check(t, answer, { 'a.zip': zipOf(Object.entries({ ...ours, 'lists/ca.crl': list })) }),
      reviewed,
    );
    t.like(await check(t, answer, { ...ours, 'our/ca.crl': list }), warned);
    t.like(await check(t, answer, { ...ours, 'ours/sent.zip': zipOf([['ca.crl', list]]) }), warned);
  });
}

test('a sender’s CRL that suspends an OCSP responder does not silence its "revoked"', async (t) => {
  const { ca, unit, current, stampedAt } = await theWorld();
  const responder = ca.issue('Responder', { extensions: RESPONDER });
  const response = ca.ocsp(unit, { at: stampedAt, reason: 'keyCompromise' }, responder);
  const files = stampedText(unit, stampedAt);
  t.like(await check(t, 'yes', files, [response]), { answer: 'inDoubt' });
  const revoked = [{ holder: responder, at: ca.fields.notBefore, reason: 'certificateHold' }];
  const suspending = ca.crl({ ...current, revoked });
  t.like(await check(t, 'yes', { ...files, 'old.crl': suspending }, [response]), { answer: 'notShown' });
});

test('a named list with SHA-1 is not passed over, and the reason names that algorithm', async (t) => {
  const { ca, unit, theft, stampedAt } = await theWorld();
  const said = await check(t, 'yes', stampedText(unit, stampedAt), [ca.crl({ ...theft, digest: 'sha1' })]);
  t.like(said, { answer: 'notShown', next: 'review' });
  t.regex(said.reason, /SHA-1/);
});
