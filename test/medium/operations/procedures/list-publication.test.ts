/** Tests how the hourly list files catch up after a long time without a publication. */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { DAY } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeTokenListsFile, hourOf, listFileName } from '#evidence/moment/list-file.js';
import { tokenListIn } from '#evidence/token-lists.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { HourlyLists, publishLists } from '#operations/procedures/list-publication.js';
import { directoryFor } from '../../../support/directory-for.js';
import { pagedLog } from '../../../support/evidence/anchoring.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';

/** A TSA that has recorded a token, and has then been idle for a week. */
function idleForAWeek(): RecordingScene {
  const scene = new RecordingScene(11).recorded();
  for (let day = 0; day < 7; day++) {
    scene.tsa.wait(DAY);
    scene.tsa.audit();
  }
  return scene;
}

/** Like a node's index, it finds only the lists of the period that is asked for. */
function indexedLog(scene: RecordingScene, onSearch = (): void => undefined): Log {
  const log = pagedLog(scene);
  const findPage: Log['findPage'] = async (search) => {
    const { tokens } = search;
    const page = await log.findPage(search);
    if (tokens === undefined) return page;
    onSearch();
    const entries = page.entries.filter(({ leaf }) => {
      const list = tokenListIn(recordOf(leaf));
      return list !== null && list.earliest <= tokens.to && tokens.from <= list.latest;
    });
    return { ...page, entries };
  };
  return { ...log, findPage };
}

const contentsOf = (directory: string): ReadonlyMap<string, Buffer> =>
  new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]));

test('a day without tokens costs the cluster one search, not one for each hour', async (t) => {
  const scene = idleForAWeek();
  const { device, genesis } = scene.tsa;
  let searches = 0;
  const log = indexedLog(scene, () => void (searches += 1));
  const { newLists } = await publishLists(log, directoryFor(t), device, genesis);
  t.true(newLists > 96, `${newLists} files`);
  const days = Math.ceil(newLists / 24);
  const hoursOfTheDayWithTokens = 24;
  t.is(searches, days + hoursOfTheDayWithTokens);
});

test('hours that are published together get the same files as hours that are published one by one', async (t) => {
  const scene = idleForAWeek();
  const { device, genesis } = scene.tsa;
  const log = indexedLog(scene);
  const together = directoryFor(t);
  await publishLists(log, together, device, genesis);

  const oneByOne = directoryFor(t);
  const lists = new HourlyLists(log, genesis, await log.checkpoint());
  for (const file of contentsOf(together).values())
    await lists.write(oneByOne, device, decodeTokenListsFile(file).hour ?? 0);
  const expected = contentsOf(oneByOne);
  t.deepEqual(contentsOf(together), expected);

  // The hour with the token is now the first of the missing ones, and then the last.
  for (const other of [hourOf(scene.read) + 50, hourOf(scene.read) - 1]) {
    for (const hour of [hourOf(scene.read), other]) rmSync(join(together, listFileName(device, hour)));
    t.like(await publishLists(log, together, device, genesis), { newLists: 2 });
    t.deepEqual(contentsOf(together), expected);
  }
});
