// `npm run pack-sdk [-- DIR]`: SDK and verifier as a package of their own, taa-sdk-VERSION.tgz, in DIR. It is for a TSA, which needs no
// server: one program without dependencies and native code, and one file of types. Both come from the same sources as taa/sdk.
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { build } from './build.js';
import { readCommandLine } from './command-line.js';
import { packFolder } from './pack-folder.js';

const usage =
  'usage: npm run pack-sdk [-- DIR]; the package is written to DIR, by default the current directory';
const [destination = '.'] = readCommandLine(usage).positionals;
const root = join(import.meta.dirname, '..');
const folder = join(root, 'dist', 'taa-sdk');
const parts = ['sdk', 'verify'];
const write = (name, text) => writeFileSync(join(folder, name), text);

/** The SDK's protobuf definitions as JSON, because a bundle has no .proto files beside it. */
function definitions() {
  const loader = createRequire(import.meta.url).resolve('@grpc/proto-loader');
  const { Root } = createRequire(loader)('protobufjs');
  const all = new Root();
  all.resolvePath = (_origin, name) => join(root, 'proto', name);
  return JSON.stringify(
    all.loadSync(['time', 'audit', 'report'].map((name) => `taa/v1/${name}.proto`)).toJSON(),
  );
}

const embeddedDefinitions = {
  name: 'embedded definitions',
  setup(bundle) {
    bundle.onLoad({ filter: /[\\/]src[\\/]wire[\\/]definitions\.js$/ }, () => ({
      contents: `import { fromJSON } from '@grpc/proto-loader';
        export const loadDefinitions = (conversion) => fromJSON(${definitions()}, conversion);`,
      resolveDir: root,
    }));
  },
};

/**
 * Writes program.js. Each part is evaluated on first use, so a verifier does not load gRPC.
 * @returns the bundled source files
 */
async function writeProgram() {
  const { build: bundle } = await import('esbuild');
  const getters = parts.map((part) => `get ${part}() { return require('./dist/src/${part}/index.js'); }`);
  const { metafile, warnings } = await bundle({
    stdin: { contents: `module.exports = { ${getters.join(', ')} };`, resolveDir: root },
    absWorkingDir: root,
    outfile: join(folder, 'program.js'),
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20.19',
    plugins: [embeddedDefinitions],
    metafile: true,
    logLevel: 'warning',
  });
  const outside = Object.values(metafile.outputs).flatMap(({ imports }) => imports.map(({ path }) => path));
  const missing = outside.filter((name) => !isBuiltin(name));
  if (warnings.length > 0 || missing.length > 0)
    throw new Error(`the program is not complete: ${missing.join(', ') || 'see the warnings above'}`);
  return Object.keys(metafile.inputs);
}

/** The names of the values and types that a part exports. */
async function exportsOf(part) {
  const { default: ts } = await import('typescript');
  const file = join(root, 'dist', 'src', part, 'index.d.ts');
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
  const work = join(root, 'dist', 'taa-sdk-types');
  mkdirSync(work, { recursive: true });
  const { compilerOptions } = JSON.parse(readFileSync(join(root, 'tsconfig.json'), 'utf8'));
  const entry = join(work, 'entry.d.ts');
  writeFileSync(entry, parts.map((part) => `export * from '../src/${part}/index.js';\n`).join(''));
  // No exported type depends on a package. Leaving package types out is ten times faster, and such a dependency would not compile.
  const options = { ...compilerOptions, types: [], paths: { '@grpc/grpc-js': ['./outside.d.ts'] } };
  writeFileSync(join(work, 'outside.d.ts'), 'export {};\n');
  const config = join(work, 'tsconfig.json');
  writeFileSync(config, JSON.stringify({ compilerOptions: options, files: [entry] }));
  const output = { noBanner: true, exportReferencedTypes: false };
  const [text] = generateDtsBundle([{ filePath: entry, output }], { preferredConfigPath: config });
  if (/\bfrom ['"]/.test(text)) throw new Error('the types need a package that is not installed with them');
  write('types.d.ts', text);
  rmSync(work, { recursive: true });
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

/**
 * The licence notices of the bundled packages.
 * @param sources the bundled source files
 */
function notices(sources) {
  const folders = new Set(
    sources.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  const texts = [...folders].sort().map((path) => {
    const { name, version } = JSON.parse(readFileSync(join(root, path, 'package.json'), 'utf8'));
    const file = readdirSync(join(root, path)).find((entry) => /^licen[cs]e/i.test(entry));
    if (file === undefined) throw new Error(`${name} has no licence file, and must not be passed on`);
    return `${name} ${version}\n\n${readFileSync(join(root, path, file), 'utf8').trim()}\n`;
  });
  return `program.js contains these packages.\n\n${texts.join(`\n${'-'.repeat(80)}\n\n`)}`;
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
  'guides/sdk.md': 'sdk.md',
  'ja/sdk.md': 'sdk.ja.md',
  'guides/joining.md': 'joining.md',
  'ja/joining.md': 'joining.ja.md',
  'reference/error-reasons.md': 'error-reasons.md',
};

/** Adapts a guide to this package: rewrites the import name, and drops links to pages that are not included. */
const asPacked = (path) =>
  readFileSync(join(root, 'docs', path), 'utf8')
    .replaceAll("from 'taa/sdk'", "from 'taa-sdk'")
    .replaceAll(/\[([^\]]+)\]\((?!https:)([^)#]+)([^)]*)\)/g, (_, text, file, section) => {
      const name = guides[posix.join(posix.dirname(path), file)];
      return name === undefined ? text : `[${text}](${name}${section})`;
    });

function copyDocuments() {
  copyFileSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  copyFileSync(join(import.meta.dirname, 'pack-sdk.md'), join(folder, 'README.md'));
  mkdirSync(join(folder, 'docs'));
  for (const [path, name] of Object.entries(guides)) write(join('docs', name), asPacked(path));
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
packFolder(folder, destination);
