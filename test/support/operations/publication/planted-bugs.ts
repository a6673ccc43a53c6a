/** Lists bugs to plant in the code that publishes evidence files, each with the fault that ./oracle.ts must report. */

import type { Alteration } from '../../cluster/builds/altered-build.js';

const bug = (what: string, fault: RegExp, file: string, find: string, replace: string) => ({
  what,
  fault,
  alterations: [{ file: `src/operations/procedures/${file}.js`, find, replace }] satisfies Alteration[],
});

export const publicationBugs = [
  bug(
    'an old state is trusted about consents',
    /an old state (removed|is given another cause)/,
    'withdrawn-files',
    'source.connection.possiblyOld !== null',
    'false',
  ),
  bug(
    'a missing consent counts as withdrawn',
    /removed without a withdrawal/,
    'withdrawn-files',
    'const areListsWithdrawn =',
    'const areListsWithdrawn = (lacksListConsent && !consentsToLists.has(device)) ||',
  ),
  bug(
    'a withdrawal removes files that were published after it',
    /removed without a withdrawal/,
    'withdrawn-files',
    'return isOlder ||',
    'return true ||',
  ),
  bug(
    'an old state writes the page',
    /an old state rewrote tsa1.html/,
    'coverage-publication',
    'if (old === null)',
    'if (true)',
  ),
];
