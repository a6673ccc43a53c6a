// npm runs this script when it installs from git or a folder. A folder without sources is already built.
import { existsSync } from 'node:fs';
import { join } from 'node:path';

// npm would link the program to the temporary folder in which it is built, and delete that.
if (process.env._PACOTE_NO_PREPARE_ && process.env.npm_config_global === 'true') {
  console.error('npm cannot install from git for the whole machine. Make a file of it, and install that:');
  console.error('  npm pack git+URL && npm install --global taa-VERSION.tgz');
  process.exit(1);
}
if (existsSync(join(import.meta.dirname, '..', 'tsconfig.json'))) {
  const { build } = await import('./build.js');
  build();
}
