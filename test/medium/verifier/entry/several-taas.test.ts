/** Tests a `Verifier` that trusts two TAAs, because a TSA has switched from one TAA to the other. */

import test from 'ava';
import { NS_PER_MS } from '#base/time/types.js';
import { Verifier, type SentDocument } from '#verifier/index.js';
import { bothSides, MovedTsa, wholeMove, type Side } from '../../../support/verifier/documents/moved-tsa.js';
import { MemoryFolder } from '../../../support/verifier/entry/memory-folder.js';

const taaOf = (tsa: MovedTsa, side: Side) => ({
  genesis: tsa.geneses[side],
  fingerprint: tsa.fingerprint(side),
});
const verifierOf = (tsa: MovedTsa, sides = bothSides) =>
  new Verifier({ taas: sides.map((side) => taaOf(tsa, side)) });
const presentOf = (tsa: MovedTsa) => new Date(Number(tsa.now / NS_PER_MS));

const documentOf = (tsa: MovedTsa, name: string): SentDocument => ({
  name: `${name}.txt`,
  bytes: Buffer.from(name),
  token: tsa.documents([name])[`${name}.tsr`],
});

test('a verifier of two TAAs accepts the proof of either, and names the TAA that decides', async (t) => {
  const tsa = await wholeMove();
  const verifier = verifierOf(tsa);
  for (const [name, side] of [
    ['before', 'old'],
    ['after', 'new'],
  ] as const) {
    const proof = (await tsa.proofs([side]))[`${name}.txt.proof`];
    t.like(await verifier.checkDocument({ ...documentOf(tsa, name), proof }, presentOf(tsa)), {
      answer: 'yes',
      next: 'none',
      taa: { hash: tsa.fingerprint(side) },
    });
  }
});

test("in a verifier, one TAA's report of a theft counts against the Yes of the other", async (t) => {
  const tsa = new MovedTsa().join('old', 'ordinary').audits('old').stamp('before').audits('old');
  await tsa.join('new', 'ordinary').audits('old', 'new').settle();
  const published = await tsa.reportTheft('new').published();
  const answerOf = async (sides: readonly Side[]) => {
    const verifier = verifierOf(tsa, sides);
    for (const side of sides) t.true(verifier.addEvidence(published[`${side}.evidence`] as Uint8Array).ok);
    return verifier.checkDocument(documentOf(tsa, 'before'), presentOf(tsa));
  };
  t.like(await answerOf(['old']), { answer: 'yes' });
  t.like(await answerOf(bothSides), { answer: 'inDoubt', taa: { hash: tsa.fingerprint('new') } });
});

test('a verifier asks the folder of each TAA, and a Yes is not the last word while one TAA is not heard', async (t) => {
  const tsa = new MovedTsa().join('old', 'ordinary').audits('old').stamp('before').audits('old');
  await tsa.join('new', 'ordinary').audits('old', 'new').settle();
  const published = await tsa.reportTheft('new').published();
  const siteOf = (side: Side) =>
    new MemoryFolder(tsa.geneses[side]).publish({ tsa: published[`${side}.evidence`] as Uint8Array });
  const sites = { old: siteOf('old'), new: siteOf('new') };
  const verifier = await Verifier.open({
    taas: bothSides.map((side) => ({ fingerprint: tsa.fingerprint(side), read: sites[side].read })),
  });
  const check = () => verifier.checkDocument(documentOf(tsa, 'before'), presentOf(tsa));
  sites.new.isDown = true;
  t.like(await check(), {
    answer: 'yes',
    next: 'fetchEvidence',
    failedReads: [{ taa: tsa.fingerprint('new') }],
  });
  sites.new.isDown = false;
  t.like(await check(), { answer: 'inDoubt', taa: { hash: tsa.fingerprint('new') } });
});

test('a verifier refuses a list of TAAs from which one could be lost', (t) => {
  const tsa = new MovedTsa();
  const old = taaOf(tsa, 'old');
  const next = taaOf(tsa, 'new');
  for (const options of [{ taas: [] }, { taas: old }, { taas: [old, old] }, { ...old, taas: [next] }])
    t.throws(() => new Verifier(options as never), { instanceOf: TypeError, message: /^taas must/ });
  t.throws(() => new Verifier({ taas: [old, { ...next, genesis: old.genesis }] }), { code: 'OTHER_GENESIS' });
});
