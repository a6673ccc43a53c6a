// A step of the build: what verifies in a browser, each entry with all that it imports as one file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

const root = join(import.meta.dirname, '..');

/** Browsers have no node:crypto, and their own answers only later, which pure code cannot wait for. */
const browserCrypto = {
  name: 'browser-crypto',
  setup(build) {
    build.onResolve({ filter: /^((\.\.\/)+base|\.)\/crypto\.js$/ }, () => ({
      path: join(root, 'src', 'public', 'crypto.ts'),
    }));
  },
};

/** Below dist/src, and their sources below src. */
const entries = {
  'public/bundles/verify-page': 'public/verify-page.js',
  'public/bundles/status-page': 'public/status-page.js',
  'public/bundles/page': 'public/page.css',
  'console/view/log/verifier': 'console/record-proof.ts',
};

const licence = readFileSync(join(root, 'node_modules', '@noble', 'curves', 'LICENSE'), 'utf8');

// Not minified: whoever is asked to rely on a page can read what it does.
await build({
  absWorkingDir: join(root, 'src'),
  entryPoints: entries,
  outdir: join(root, 'dist', 'src'),
  bundle: true,
  format: 'esm',
  target: 'es2022',
  charset: 'utf8',
  banner: { js: `/*! Contains @noble/curves and @noble/hashes:\n\n${licence}*/` },
  plugins: [browserCrypto],
  logLevel: 'error',
});
