// npm runs this script when it installs from git or a folder. A folder without sources is already built.
import { existsSync } from 'node:fs';
import { join, sep } from 'node:path';

const root = join(import.meta.dirname, '..');
/** npm clones a repository into its cache, packs the clone, and deletes it. */
const isTemporaryClone = root.split(sep).includes('_cacache');

// npm would link the program to the temporary folder in which it is built, and delete that.
if (process.env._PACOTE_NO_PREPARE_ && process.env.npm_config_global === 'true') {
  console.error('npm cannot install from git for the whole machine. Make a file of it, and install that:');
  console.error('  npm pack git+URL && npm install --global taa-VERSION.tgz');
  process.exit(1);
}
if (existsSync(join(root, 'tsconfig.json'))) {
  const { build } = await import('./build.js');
  const { forgetAbsentBinaries } = await import('./koffi-package.js');
  build();
  if (isTemporaryClone) forgetAbsentBinaries(root);
}
