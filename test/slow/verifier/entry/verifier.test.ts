/** Tests the default limit of the hourly lists that a `Verifier` keeps, at its real size. */

import test from 'ava';
import { withBusyHours } from '../../../support/verifier/entry/later-lists.js';

test('addEvidence forgets no list, and refuses further hourly lists beyond 256 MiB', async (t) => {
  const { tsa, invoice, ownList, laterList, evidence } = await withBusyHours(1_400);
  const verifier = tsa.verifier();
  for (const file of [evidence, ownList]) verifier.addEvidence(file);
  const room = Math.floor((256 * 2 ** 20 - ownList.length) / laterList(1).length);
  t.true(room < 30);
  for (let hours = 1; hours <= room; hours++) t.true(verifier.addEvidence(laterList(hours)).ok);
  t.like(verifier.addEvidence(laterList(room + 1)), { ok: false, code: 'TOO_MANY_LISTS' });
  t.like(await verifier.checkDocument(invoice, tsa.now), { answer: 'yes' });
});
