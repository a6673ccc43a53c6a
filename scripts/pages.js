// What the pages are made of, and the check that they run in holders' browsers, which are older than our Node.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

/** docs/guides/audit/documents.md names the oldest browsers that have this edition of the language. */
export const PAGE_TARGET = 'es2023';

/** Maps output paths below dist/src to their sources below src. */
export const PAGE_SCRIPTS = {
  'verifier/pages/bundles/status-page': 'verifier/pages/status-page.js',
  'verifier/pages/bundles/check-page': 'verifier/pages/check-page.js',
  'console/view/log/verifier': 'console/record-proof.ts',
};

/** Browsers lack node:crypto, and pure code cannot use the asynchronous Web Crypto. So the bundler puts one module in place of the other. */
export const NODE_CRYPTO = 'src/base/crypto.ts';
export const BROWSER_CRYPTO = 'src/verifier/pages/crypto.ts';

const pageSources = [...Object.values(PAGE_SCRIPTS).map((path) => `src/${path}`), BROWSER_CRYPTO];

/**
 * Compiles the files and all that they import, without newer features and without the globals of Node. The bundler would not notice
 * either, because it rewrites newer syntax but adds no functions.
 * @param folder for the compiler's settings
 * @returns the compiler's errors
 */
export function checkForBrowsers(folder, files = pageSources.map((path) => join(root, path))) {
  const compilerOptions = {
    target: PAGE_TARGET,
    lib: [PAGE_TARGET, 'dom'],
    types: [],
    allowJs: true,
    noEmit: true,
    incremental: false,
    tsBuildInfoFile: null,
  };
  const project = join(folder, 'tsconfig.pages.json');
  const settings = { extends: join(root, 'tsconfig.json'), compilerOptions, include: [], files };
  writeFileSync(project, JSON.stringify(settings));
  const compiler = join(root, 'node_modules', 'typescript-7', 'bin', 'tsc');
  const { stdout, stderr } = spawnSync(process.execPath, [compiler, '-p', project], {
    cwd: root,
    encoding: 'utf8',
  });
  const lines = `${stdout}${stderr}`.split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith(`${NODE_CRYPTO}(`));
}
