// `npm run pack-sdk [-- DIR]`: SDK and verifier as a package of their own, taa-sdk-VERSION.tgz, in DIR. It is for a TSA, which needs no
// server: one program without dependencies and native code, and one file of types. Both come from the same sources as taa/sdk.
import { copyFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from './build.js';
import { destinationOf, readCommandLine } from './command-line.js';
import { packFolder } from './pack-folder.js';
import { bundle, bundledComponents, copyGuides, notices } from './pack/bundle.js';

const usage =
  'usage: npm run pack-sdk [-- DIR]; the package is written to DIR, by default the current directory';
const destination = destinationOf(usage, readCommandLine(usage).positionals);
const root = join(import.meta.dirname, '..');
// Two runs at once must not share their files.
const folder = join(root, 'dist', `taa-sdk-${process.pid}`);
const typesFolder = `${folder}-types`;
process.on('exit', () => {
  for (const path of [folder, typesFolder]) rmSync(path, { recursive: true, force: true });
});
/** The parts of the package, each with the module that is its entry. */
const modules = { sdk: 'sdk', verify: 'verifier' };
const parts = Object.keys(modules);
const write = (name, text) => writeFileSync(join(folder, name), text);

/**
 * Writes program.js. Each part is evaluated on first use, so a verifier does not load gRPC.
 * @returns the bundled source files
 */
function writeProgram() {
  const getters = parts.map(
    (part) => `get ${part}() { return require('./dist/src/${modules[part]}/index.js'); }`,
  );
  return bundle({
    stdin: { contents: `module.exports = { ${getters.join(', ')} };`, resolveDir: root },
    outfile: join(folder, 'program.js'),
    format: 'cjs',
    // A TSA may bundle this file into an ES module, which has no `require`. The file loads nothing but Node's own modules.
    banner: { js: '"use strict";\nvar require = process.getBuiltinModule;' },
  });
}

/** The names of the values and types that a part exports. */
async function exportsOf(part) {
  const { default: ts } = await import('typescript');
  const file = join(root, 'dist', 'src', modules[part], 'index.d.ts');
  const source = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  return source.statements.flatMap((statement) => {
    if (ts.isExportDeclaration(statement))
      return statement.exportClause.elements.map((element) => element.name.text);
    return ts.isFunctionDeclaration(statement) ? [statement.name.text] : [];
  });
}

/** Writes types.d.ts: every type that the exports of both parts reach, and nothing that must be installed. */
async function writeTypes() {
  const { generateDtsBundle } = await import('dts-bundle-generator');
  mkdirSync(typesFolder, { recursive: true });
  const { compilerOptions } = JSON.parse(readFileSync(join(root, 'tsconfig.json'), 'utf8'));
  const entry = join(typesFolder, 'entry.d.ts');
  writeFileSync(entry, parts.map((part) => `export * from '../src/${modules[part]}/index.js';\n`).join(''));
  // No exported type depends on a package. Leaving package types out is ten times faster, and such a dependency would not compile.
  const options = {
    ...compilerOptions,
    types: [],
    paths: { '@grpc/grpc-js': ['./outside.d.ts'] },
  };
  writeFileSync(join(typesFolder, 'outside.d.ts'), 'export {};\n');
  const config = join(typesFolder, 'tsconfig.json');
  writeFileSync(config, JSON.stringify({ compilerOptions: options, files: [entry] }));
  const output = { noBanner: true, exportReferencedTypes: false };
  const [text] = generateDtsBundle([{ filePath: entry, output }], { preferredConfigPath: config });
  if (/\bfrom ['"]/.test(text)) throw new Error('the types need a package that is not installed with them');
  // The compiler of a TSA may not know this symbol yet.
  const symbol = 'declare global { interface SymbolConstructor { readonly asyncDispose: unique symbol } }';
  write('types.d.ts', `${text}\n${symbol}\n`);
}

/** The same objects for `require` and for `import`, so that `instanceof` holds across both. */
async function writeEntries(part) {
  const { [part]: exported } = createRequire(import.meta.url)(join(folder, 'program.js'));
  write(`${part}.js`, `module.exports = require('./program.js').${part};\n`);
  const values = Object.keys(exported).join(', ');
  write(`${part}.mjs`, `import exported from './${part}.js';\n\nexport const { ${values} } = exported;\n`);
  const types = `export { ${(await exportsOf(part)).join(', ')} } from './types.js';\n`;
  write(`${part}.d.ts`, types);
  write(`${part}.d.mts`, types);
}

function manifest() {
  const { version, license, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entry = (part) => ({
    import: { types: `./${part}.d.mts`, default: `./${part}.mjs` },
    require: { types: `./${part}.d.ts`, default: `./${part}.js` },
  });
  return {
    name: 'taa-sdk',
    version,
    description:
      'For Time-Stamping Authorities: distributed time, audits and certificates of a Time Assessment Authority',
    license,
    private: true,
    type: 'commonjs',
    engines,
    main: './sdk.js',
    types: './sdk.d.ts',
    exports: {
      '.': entry('sdk'),
      './sdk': entry('sdk'),
      './verify': entry('verify'),
      './package.json': './package.json',
    },
  };
}

/** The pages of the package, by their paths in docs/. The package keeps them in one folder. */
const guides = {
  'guides/tsa/sdk.md': 'sdk.md',
  'ja/tsa/sdk.md': 'sdk.ja.md',
  'guides/tsa/joining.md': 'joining.md',
  'ja/tsa/joining.md': 'joining.ja.md',
  'guides/tsa/plain-clock.md': 'plain-clock.md',
  'ja/tsa/plain-clock.md': 'plain-clock.ja.md',
  'guides/audit/other-verifiers.md': 'verify.md',
  'ja/audit/other-verifiers.md': 'verify.ja.md',
  'reference/sdk-rules.md': 'sdk-rules.md',
  'reference/error-reasons.md': 'error-reasons.md',
};

function copyDocuments() {
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  copyFileSync(join(import.meta.dirname, 'pack-sdk.md'), join(folder, 'README.md'));
  copyGuides(folder, guides, ['examples']);
}

/** The examples name the libraries and the guides as the TAA's own package has them. */
const inThisPackage = (text) =>
  text
    .replaceAll("'taa/sdk'", "'taa-sdk'")
    .replaceAll("'taa/verify'", "'taa-sdk/verify'")
    .replaceAll('node_modules/taa/', 'node_modules/taa-sdk/')
    .replaceAll(/(?<=\.\.\/docs\/)[^)#]+/g, (path) => guides[path]);

function copyExamples() {
  cpSync(join(root, 'examples'), join(folder, 'examples'), { recursive: true });
  for (const name of readdirSync(join(folder, 'examples'), { recursive: true })) {
    const path = join('examples', name);
    if (/\.(mjs|md)$/.test(name)) write(path, inThisPackage(readFileSync(join(folder, path), 'utf8')));
  }
}

build();
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
write('package.json', `${JSON.stringify(manifest(), null, 2)}\n`);
const sources = await writeProgram();
await writeTypes();
for (const part of parts) await writeEntries(part);
write('THIRD-PARTY-NOTICES.txt', notices(sources));
copyDocuments();
copyExamples();
packFolder(folder, destination, { ...manifest(), components: bundledComponents(sources) });
