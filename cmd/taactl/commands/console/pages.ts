/** All pages of the console, in the order of its navigation. Those that do what a command does are served from beside that command. */

import type { ConsolePage } from '../../../../src/console/route.js';
import { pagesUnder } from '../../../../src/console/routes/index.js';
import { logPage } from '../../../../src/console/routes/log.js';
import { fileKinds } from '../../../../src/files/named-file.js';
import { registerPage } from './register.js';
import { reportsPage } from './reports.js';
import { readFileOf, readGenesisFile } from '../../cli/trust.js';

/** @param genesisFile from which proofs are verified; without one, from the genesis of a node @throws CliError */
export function consolePages(genesisFile: string | undefined): readonly ConsolePage[] {
  // A wrong file is told now, and not as a proof that fails.
  if (genesisFile !== undefined) readGenesisFile(genesisFile);
  const genesis = genesisFile === undefined ? null : readFileOf('--genesis', genesisFile, fileKinds.genesis);
  return [...pagesUnder(genesis), registerPage, reportsPage(genesis), logPage(genesis)];
}
