/** Tests that the published hourly token lists give the same answers as the cluster, whichever outside time-stamping service the user trusts. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { HourlyLists } from '#operations/procedures/list-publication.js';
import { exportServiceFolders } from '#operations/procedures/service-folders.js';
import { HOUR, MINUTE } from '#base/time/types.js';
import { hourOf, listFileName } from '#evidence/moment/list-file.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { anchor, first, pagedLog, proofOf, second, urlOf } from '../../../../support/evidence/anchoring.js';
import { publishedEvidence } from '../../../../support/evidence/coverage.js';
import { poolOf } from '../../../../support/evidence/stories/one-history-stories.js';
import { RecordingScene } from '../../../../support/evidence/stories/recording-stories.js';
import { askPool } from '../../../../support/evidence/asking.js';

type Rounds = readonly (readonly [after: bigint, ...services: (typeof first)[]])[];

async function exported(t: ExecutionContext, rounds: Rounds) {
  const scene = new RecordingScene(11).recorded();
  for (const [after, ...services] of rounds) await anchor(scene.tsa, after, services);
  const { tsa, read } = scene;
  const folder = directoryFor(t);
  writeFileSync(join(folder, 'tsa.evidence'), await publishedEvidence(tsa));
  const log = pagedLog(scene);
  const lists = new HourlyLists(log, tsa.genesis, await log.checkpoint());
  await lists.write(folder, tsa.device, hourOf(read));
  const answers = (files: readonly Uint8Array[]) =>
    [first, second].map(
      ({ root }) => askPool(poolOf(scene, files, { outsideDateRoots: [root] }), read)?.answer,
    );
  const names = [listFileName(tsa.device, hourOf(read)), 'tsa.evidence'];
  return {
    folder,
    names,
    ofCluster: answers([await proofOf(scene)]),
    answersIn: (path: string) => answers(names.map((name) => readFileSync(join(path, name)))),
    addFolders: () => exportServiceFolders(lists, folder),
  };
}

const inOneFile: Readonly<Record<string, readonly [Rounds, ...answers: string[]]>> = {
  'both stamp every checkpoint': [[[2n * HOUR, first, second]], 'yes', 'yes'],
  'one misses a round': [
    [
      [2n * HOUR, second],
      [HOUR, first],
      [5n * HOUR, first, second],
    ],
    'yes',
    'yes',
  ],
  'one is away from within the hour on': [
    [
      [MINUTE, first, second],
      [6n * HOUR, first],
    ],
    'yes',
    'yes',
  ],
  'one comes back too late': [
    [
      [2n * HOUR, first],
      [48n * HOUR, first, second],
    ],
    'yes',
    'notShown',
  ],
};

for (const [title, [rounds, ...answers]] of Object.entries(inOneFile))
  test(`one hourly file gives the cluster's answers under either root if of two services ${title}`, async (t) => {
    const { folder, ofCluster, answersIn, addFolders } = await exported(t, rounds);
    t.deepEqual([ofCluster, answersIn(folder), await addFolders()], [answers, answers, []]);
  });

const apart: Readonly<Record<string, Rounds>> = {
  'an hour apart': [
    [2n * HOUR, second],
    [HOUR, first],
  ],
  'together only when it is too late': [
    [2n * HOUR, second],
    [HOUR, first],
    [48n * HOUR, first, second],
  ],
};

for (const [title, rounds] of Object.entries(apart))
  test(`the final export has a folder with the same file names for each of two services that stamp ${title}`, async (t) => {
    const { folder, names, ofCluster, answersIn, addFolders } = await exported(t, rounds);
    t.deepEqual(
      [ofCluster, answersIn(folder)],
      [
        ['yes', 'yes'],
        ['notShown', 'yes'],
      ],
    );
    const folders = await addFolders();
    t.deepEqual(
      folders.map(({ service }) => service),
      [second, first].map(urlOf),
    );
    const [ofSecond = '', ofFirst = ''] = folders.map((each) => each.folder);
    t.regex(relative(folder, ofFirst), /^anchored-by\/first\.example-[0-9a-f]{8}$/);
    t.deepEqual([answersIn(ofFirst)[0], answersIn(ofSecond)[1]], ofCluster);

    // As after a kill, and after a new doubt.
    rmSync(join(ofFirst, names[0] ?? ''));
    writeFileSync(join(folder, 'tsa.doubts'), 'newer');
    writeFileSync(join(ofSecond, 'tsa.doubts'), 'older');
    await addFolders();
    t.is(answersIn(ofFirst)[0], 'yes');
    t.is(readFileSync(join(ofSecond, 'tsa.doubts'), 'utf8'), 'newer');
    t.deepEqual(readdirSync(ofFirst).sort(), [...names, 'tsa.doubts'].sort());
  });
