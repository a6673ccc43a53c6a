import test from 'ava';
import type { Judge } from '#evidence/answer/token-verdict.js';
import { unlessPossiblyOld } from '#operations/auditor/evidence/possibly-old-judge.js';
import type { PossiblyOld } from '#operations/cluster-client/possibly-old.js';

const saying = (answer: string) => (() => Promise.resolve({ answer, reasons: [] })) as unknown as Judge;
const old = { node: 'tokyo', logSize: 1, ageSeconds: 600 } as PossiblyOld;

for (const [ofProof, ofLog, answer] of [
  ['yes', 'inDoubt', 'inDoubt'],
  ['yes', 'yes', 'provisional'],
  ['no', 'yes', 'no'],
] as const)
  test(`a proof file with "${ofProof}" and an old state with "${ofLog}" give "${answer}"`, async (t) => {
    const judge = unlessPossiblyOld(saying(ofProof), saying(ofLog), () => old);
    t.like(await judge({} as Parameters<Judge>[0], new Uint8Array()), { answer });
  });
