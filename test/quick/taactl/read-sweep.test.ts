import test from 'ava';
import { consolePages } from '#console/pages.js';
import { everyCommand } from '../../../cmd/shared/help/description.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import * as reads from '../../support/growth/reads.js';

test('every command and console route that reads from a cluster has a line in test/support/growth/reads.ts', async (t) => {
  const commands = [...everyCommand(await describeProgram())]
    .filter(({ synopsis, offline }) => synopsis !== '<command>' && offline === undefined)
    .filter(({ options }) => !options.some(({ name }) => name === 'dry-run'))
    .map(({ words }) => words.join(' '));
  const routes = consolePages(undefined).flatMap((page) => page.routes.map(({ name }) => name));
  const lines = [
    ...[reads.sweptCommands, reads.refusedCommands, reads.wholeLogTasks, reads.actions].flat(),
    ...Object.keys({ ...reads.sweptRoutes(0), ...reads.refusedRoutes }),
  ];
  t.deepEqual(
    [...commands, ...routes].filter((name) => !lines.some((line) => `${line} `.startsWith(`${name} `))),
    [],
  );
});
