/**
 * Tests that the compliance table remarks, in the row for accreditation criterion D1.7, if the published TAA policy states the SHA-256 of
 * the genesis file. That hash differs from the fingerprint of the TAA.
 */

import test from 'ava';
import { withPublishedPolicy } from '#operations/auditor/published-policy.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { rowsOf } from '#reporting/compliance/core/table.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { encodeVersion, nextVersion, type PracticeVersion } from '#reporting/practice/version.js';
import { Story } from '../../../support/reporting/compliance/story.js';
import { earlierVersion, said, terms, written } from '../../../support/reporting/practice/samples.js';

const documentOf = (version: PracticeVersion) => (): Uint8Array =>
  encodeVersion({ ...version, page: new Uint8Array(32), before: null });

test('row D1.7 mentions a policy with the hash of the genesis file, and stays green', async (t) => {
  const story = new Story();
  story.open('taa-policy');
  const step = story.cluster.stateMachine.register().entries.get(1)?.changed ?? 0;
  story.report(() => ({ practice: { step, version: 1, outdated: [], page: 'registered' } }));
  const { facts, find } = await story.look();
  const rowWith = async (readDocument: () => Uint8Array) => {
    const table = await gatherTable(
      schemes['japan-taa'],
      await withPublishedPolicy(facts, readDocument),
      find,
    );
    const row = rowsOf(table).find(({ id }) => id === 'D1.7');
    return [row?.colour, row?.findings.some(({ says }) => says.en.includes('SHA-256 of the genesis file'))];
  };
  t.deepEqual(await rowWith(documentOf(earlierVersion)), ['green', true]);
  t.deepEqual(await rowWith(documentOf(nextVersion(null, said, written, terms))), ['green', false]);
  t.deepEqual(await rowWith(() => new Uint8Array(3)), ['green', false], 'another document');
  const missing = (): never => {
    throw new RpcError('NOT_FOUND', 'no node has the document');
  };
  t.deepEqual(await rowWith(missing), ['green', false]);
});
