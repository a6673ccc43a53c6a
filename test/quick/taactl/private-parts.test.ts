/**
 * Tests the internals of yargs that taactl overrides in order to start faster. If an update of yargs changes those internals, taactl still
 * works but starts more slowly, which no other test would notice.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import yargs from 'yargs';
import { findPackageRoot } from '#platform/files/package-root.js';

test('yargs lays out its help only through the two methods that taactl replaces', async (t) => {
  const cli = yargs(['run']).exitProcess(false).command('run', 'a command');
  const inside = cli as unknown as { getInternalMethods(): { getUsageInstance(): object } };
  const called = new Set<string>();
  Object.assign(inside.getInternalMethods().getUsageInstance(), {
    cacheHelpMessage: () => called.add('cacheHelpMessage'),
    help: () => 'our own',
  });
  await cli.parseAsync();
  t.deepEqual([[...called], await cli.getHelp()], [['cacheHelpMessage'], 'our own']);
});

test('yargs imports its layout packages where the joined program defers them', (t) => {
  const shim = readFileSync(join(findPackageRoot(), 'node_modules/yargs/lib/platform-shims/esm.mjs'), 'utf8');
  for (const name of ['cliui', 'string-width']) t.regex(shim, new RegExp(`^import \\w+ from '${name}'`, 'm'));
});
