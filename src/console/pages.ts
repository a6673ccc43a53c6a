/**
 * Lists the pages of the web console, in the order of its navigation. The programs that start a console pass
 * this list to the server (./server.ts). Each page and its requests are defined in ./routes.
 */

import type { ConsolePage } from './route.js';
import { logPage } from './routes/log.js';
import { fileKinds } from '#platform/files/named-file.js';
import { registerPage } from './routes/register.js';
import { reportsPage } from './routes/reports.js';
import { readFileOf, readGenesisFile } from '#operations/operator/trust.js';
import { clocksPage } from './routes/clocks.js';
import { overviewPage } from './routes/overview.js';
import { tsasPage } from './routes/tsas.js';

/**
 * @param genesisFile the genesis against which the console verifies proofs; if undefined, the console uses
 *   the genesis that a node sends
 * @param tsaRoots the root certificates (DER) of outside time-stamping services. With them, the evidence
 *   about a moment also names the outside time-stamps that cover it
 * @throws CliError
 */
export function consolePages(
  genesisFile: string | undefined,
  tsaRoots: readonly Uint8Array[] | null = null,
): readonly ConsolePage[] {
  // Report a wrong genesis file now. Later it would only show as a proof that fails.
  if (genesisFile !== undefined) readGenesisFile(genesisFile);
  const genesis = genesisFile === undefined ? null : readFileOf('--genesis', genesisFile, fileKinds.genesis);
  return [
    overviewPage,
    clocksPage,
    tsasPage(genesis, tsaRoots),
    registerPage,
    reportsPage(genesis),
    logPage(genesis),
  ];
}
