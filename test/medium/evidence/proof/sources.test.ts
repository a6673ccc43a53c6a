/**
 * Tests that evidence which many proof files share is verified only once, whatever its size and the order of the files. The tests count the
 * verifications.
 */

import { mock } from 'node:test';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { SourceOpener, type KeepDoubts } from '#evidence/proof/sources.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { addOldDoubts } from '../../../support/evidence/old-doubts.js';
import { runs } from '../../../support/runs.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const openerFor = ({ genesis }: StampingTsa): SourceOpener =>
  new SourceOpener(trustOfGenesis(verifyGenesis(genesis, nodeVerifier).genesis), nodeVerifier);

const DOUBTS = runs(1_500, 100);
const OTHER_PROOFS = runs(100);

test('a file with many doubts is verified once for all proofs that hold it', async (t) => {
  const stamping = new StampingTsa();
  const { tsa } = stamping;
  addOldDoubts(tsa, DOUBTS);
  stamping.stamp(bytesOf('an invoice'));
  for (const file of [await tsa.doubtsFile(), await publishedEvidence(tsa)]) {
    const opener = openerFor(stamping);
    const keep = mock.fn<KeepDoubts>();
    for (let proof = 0; proof < 3; proof++) opener.open(new Uint8Array(file), keep);
    const verified = new Set(keep.mock.calls.map((call) => call.arguments[0]));
    t.like([...verified], [{ doubts: { length: DOUBTS } }]);
    t.is(verified.size, 1);
    t.true(file.length > runs(128, 8) * 1024);
  }
});

test('a bracket is verified once, although many other proofs lie between two proofs that hold it', async (t) => {
  const stamping = new StampingTsa({ isRecording: true });
  const proofs: Uint8Array[] = [];
  for (let n = 0; n <= OTHER_PROOFS; n++) {
    stamping.stamp(bytesOf(`invoice ${n}`));
    proofs.push(await stamping.proof());
  }
  const opener = openerFor(stamping);
  const verifiedAuditsOf = (proof: Uint8Array) => {
    const opened = opener.openProof(new Uint8Array(proof), () => undefined);
    const brackets = opened.ok ? [...opened.stamps.values()].flatMap((source) => source.brackets) : [];
    return opener.checks.evidence(brackets.map((bracket) => bracket.opened));
  };
  const [first] = proofs.map(verifiedAuditsOf);
  t.like(first, { ok: true });
  t.true(verifiedAuditsOf(proofs[0] as Uint8Array) === first);
});
