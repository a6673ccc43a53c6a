/** Tests when a node erases names and contacts from its own disks after an erasure is ordered. */

import test from 'ava';
import { Erasures, type ErasureContext } from '#node/core/catch-up/erasures.js';
import { initialPersonalData } from '#state-machine/subscribers/personal-data.js';

/** A node whose state has an erasure at leaf 100. @returns a function that says whether the node erases in the given situation */
function erasingNode(): (situation: Partial<ErasureContext>) => boolean {
  const erasures = new Erasures();
  const names = { ...initialPersonalData(), erasure: { leaf: 100, index: 40 } };
  return (situation) => {
    let hasErased = false;
    erasures.carryOut({
      names,
      publishedSize: 101,
      hasBodies: true,
      eraseBodies: () => (hasErased = true),
      giveUpLog: () => undefined,
      ...situation,
    });
    return hasErased;
  };
}

test('a node erases bodies once, and only after the record of the erasure is published', (t) => {
  const erases = erasingNode();
  const erased = [99, 100, 101, 102].map((publishedSize) => erases({ publishedSize }));
  t.deepEqual(erased, [false, false, true, false]);
});

test('a node erases again when it has fetched old bodies, because its peer may not have erased yet', (t) => {
  const erases = erasingNode();
  const erased = [false, false, true, true].map((hasBodies) => erases({ hasBodies }));
  t.deepEqual(erased, [true, false, true, false]);
});
