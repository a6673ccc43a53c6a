/** Tests that a node which is rolled back to the last release shows only those stored findings that the release knows how to end. */

import test from 'ava';
import * as boardModule from '#node/runtime/findings/board.js';
import * as fileModule from '#node/runtime/findings/file.js';
import type * as CatalogueModule from '#reporting/diagnosis/catalogue.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import { importFrom } from '../../../support/cluster/builds/other-builds.js';
import { buildRelease, LAST_RELEASE } from '../../../support/cluster/builds/released-program.js';
import { directoryFor } from '../../../support/directory-for.js';

type Program = typeof boardModule & typeof fileModule;

async function startFindings({ FindingBoard, FindingFile }: Program, directory: string) {
  const board = new FindingBoard({ notify: () => undefined });
  const file = await FindingFile.open(directory, board);
  board.restore(file);
  return { board, file, codes: board.shown.map(({ subject }) => subject).toSorted() };
}

const keptCodesIn = (declared: typeof catalogue): readonly string[] =>
  Object.entries(declared)
    .filter(([, { lifetime }]) => lifetime.kind === 'kept')
    .map(([code]) => code)
    .toSorted();

test('after a rollback, the last release shows its own stored findings, and none that came later', async (t) => {
  const release = buildRelease(LAST_RELEASE);
  const released = {
    ...((await importFrom(release, 'src/node/runtime/findings/board.js')) as typeof boardModule),
    ...((await importFrom(release, 'src/node/runtime/findings/file.js')) as typeof fileModule),
    ...((await importFrom(release, 'src/reporting/diagnosis/catalogue.js')) as typeof CatalogueModule),
  };
  const current = { ...boardModule, ...fileModule };
  const directory = directoryFor(t, 'taa-released-findings-');
  const { board, file } = await startFindings(current, directory);
  for (const code of keptCodesIn(catalogue)) board.notify({ severity: 'alarm', code, message: 'it stands' });
  await file.close();

  t.deepEqual((await startFindings(released, directory)).codes, keptCodesIn(released.catalogue));
  t.deepEqual((await startFindings(current, directory)).codes, keptCodesIn(catalogue));
});
