/** Plays the scenes in test/support/verifier/scenes, which show which stamps count for a document, and in which periods. */

import test from 'ava';
import { playScene, readScenes } from '../../../support/verifier/documents/scenes.js';

for (const scene of readScenes())
  test(scene.title, async (t) => {
    t.deepEqual(await playScene(scene, false), scene.expected.toSorted());
    t.deepEqual(await playScene(scene, true), scene.expected.toSorted(), 'with the files in reverse order');
  });
