// The check that the pages run in holders' browsers, which are older than our Node.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

/** Names the edition of the language. docs/guides/audit/documents.md names the oldest browsers that have that edition. */
export const PAGES_PROJECT = join(root, 'src', 'verifier', 'pages', 'browser', 'tsconfig.json');

/** The bundler puts another module in its place. */
const NODE_CRYPTO = 'src/base/crypto.ts';

/**
 * Compiles the pages' scripts and all that they import, without newer features and without the globals of Node. The bundler would not
 * notice either, because it rewrites newer syntax but adds no functions.
 * @returns the compiler's errors
 */
export function checkForBrowsers(project = PAGES_PROJECT) {
  const compiler = join(root, 'node_modules', 'typescript-7', 'bin', 'tsc');
  const { stdout, stderr } = spawnSync(process.execPath, [compiler, '-p', project], {
    cwd: root,
    encoding: 'utf8',
  });
  const lines = `${stdout}${stderr}`.split('\n');
  return lines.filter((line) => line !== '' && !line.startsWith(`${NODE_CRYPTO}(`));
}
