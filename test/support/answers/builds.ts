/**
 * Runs the simulations of `npm run answers` in a copy of the build that caches the reading and verifying of receipts. The tokens of a
 * simulation share a few dozen receipts, and verifying these anew for each token would take most of the time. Only pure functions are
 * cached. The rules that decide an answer always run.
 */

import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { alteredBuild, type Alteration } from '../cluster/builds/altered-build.js';
import type { checkWorld } from './check.js';

const FOLDER = 'test/support/answers';

/** File, declaration, and the number of arguments that come before trust and verifier. */
const memoised = [
  ['base/crypto', 'function isTokenSigned', 5],
  ['evidence/genesis', 'function verifyGenesis', 1],
  ['evidence/time-stamp-token', 'function readToken', 1],
  ['evidence/time-stamp-token', 'function readUnitCertificate', 1],
  ['evidence/log/audit-records', 'function recordOf', 2],
  ['evidence/log/checkpoint', 'function readCheckpoint', 1],
  ['evidence/certificate/cms', 'function readSignedData', 1],
  ['evidence/certificate/statement', 'function decodeStatement', 2],
  ['evidence/certificate/bundle', 'function trustOfGenesis', 2],
  ['evidence/certificate/bundle', 'function verifyCertificateBundle', 2],
  ['evidence/doubts/file', 'function verifyDoubts', 1],
  ['evidence/moment/files', 'function openMomentFile', 1],
  ['evidence/moment/evidence', 'function readEvidence', 1],
  ['operations/auditor/evidence/leaf-proof', 'async function fetchProvenLeaf', 3],
  ['operations/auditor/evidence/doubts-from-log', 'async function doubtsFileFromLog', 2],
] as const;

export const memoisations = memoised.map(([module, declaration, arity], i): Alteration => {
  const file = `src/${module}.js`;
  const find = `export ${declaration}(`;
  const name = declaration.replace(/.* /, '');
  const from = relative(dirname(file), `${FOLDER}/memoise.js`);
  return {
    file,
    find,
    replace: `import { memoise as memoise${i} } from '${from}'; ${name} = memoise${i}(${name}, ${arity}); ${find}`,
  };
});

/** @param alterations bugs to plant in the copy */
export async function loadBuild(alterations: readonly Alteration[] = []): Promise<typeof checkWorld> {
  const build = alteredBuild([...alterations, ...memoisations], ['src', 'test/support']);
  try {
    const url = pathToFileURL(join(build.directory, 'dist', FOLDER, 'check.js'));
    return ((await import(url.href)) as { checkWorld: typeof checkWorld }).checkWorld;
  } finally {
    build.remove();
  }
}
