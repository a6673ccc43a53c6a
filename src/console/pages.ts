/** All pages of the console, in the order of its navigation. */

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
 * @param genesisFile the root of trust for proofs; if undefined, a node's genesis is used
 * @param tsaRoots DER roots of outside services; with them, the evidence of a moment names its outside time-stamps
 * @throws CliError
 */
export function consolePages(
  genesisFile: string | undefined,
  tsaRoots: readonly Uint8Array[] | null = null,
): readonly ConsolePage[] {
  // Report a wrong file now, instead of later as a failed proof.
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
