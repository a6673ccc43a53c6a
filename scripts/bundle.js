// Build step that bundles the in-browser verifiers: each entry point and its imports become one file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { PAGES_PROJECT } from './pages.js';

const root = join(import.meta.dirname, '..');

/** Substitutes the crypto module: browsers lack node:crypto, and pure code cannot use the asynchronous Web Crypto. */
const browserCrypto = {
  name: 'browser-crypto',
  setup(build) {
    build.onResolve({ filter: /^(#base|(\.\.\/)+base|\.\.?)\/crypto\.js$/ }, () => ({
      path: join(root, 'src', 'verifier', 'pages', 'crypto.ts'),
    }));
  },
};

/** Maps output paths below dist/src to their sources below src. */
const entries = {
  'verifier/pages/bundles/status-page': 'verifier/pages/browser/status-page.ts',
  'verifier/pages/bundles/check-page': 'verifier/pages/browser/check-page.ts',
  'verifier/pages/bundles/page': 'verifier/pages/page.css',
  'console/view/log/verifier': 'console/record-proof.ts',
};

/** A page reaches people who have no other part of the program, and who would take the notices of its packages for its own. */
const OWN_LICENCE =
  'Part of taa. Copyright 2026 the authors of taa, licensed under the Apache License, Version 2.0. Each notice below covers only the package that it names.';
const licenceOf = (name) => readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8');

// The bundles are not minified, so that anyone who relies on a page can read its code.
await build({
  absWorkingDir: join(root, 'src'),
  entryPoints: entries,
  outdir: join(root, 'dist', 'src'),
  bundle: true,
  format: 'esm',
  target: JSON.parse(readFileSync(PAGES_PROJECT, 'utf8')).compilerOptions.target,
  charset: 'utf8',
  banner: {
    js: `/*! ${OWN_LICENCE}\n\nContains @noble/curves and @noble/hashes:\n\n${licenceOf('@noble/curves')}\nMay contain @noble/ciphers:\n\n${licenceOf('@noble/ciphers')}\nMay contain @noble/post-quantum:\n\n${licenceOf('@noble/post-quantum')}\nMay contain fflate:\n\n${licenceOf('fflate')}*/`,
  },
  plugins: [browserCrypto],
  logLevel: 'error',
});
