// `npm run generate [-- DIR]`: generates the TypeScript types of proto/ into src/platform/wire/gen (or DIR). They are checked in;
// test/medium/platform/wire/generated.test.ts fails when they are not current. Without DIR it also writes the pages of reference/pages.js into
// docs/, and adds what is new to test/fixtures/proto-outline.json.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from './build.js';
import { readCommandLine, wrongUse } from './command-line.js';
import { fieldKindsOf } from './field-kinds.js';
import { OLDEST_NODE } from './host.js';
import { libraryPages } from './reference/api.js';
import { referencePages } from './reference/pages.js';

const usage = 'usage: npm run generate [-- DIR]; DIR is a new or empty directory for the types alone';
const [directory] = readCommandLine(usage).positionals;
const root = join(import.meta.dirname, '..');
const protoDir = join(root, 'proto');
const outDir = resolve(directory ?? join(root, 'src', 'platform', 'wire', 'gen'));
const generator = join(root, 'node_modules/@grpc/proto-loader/build/bin/proto-loader-gen-types.js');

const named = (folder, ending) =>
  readdirSync(folder, { recursive: true })
    .filter((name) => name.endsWith(ending))
    .sort();

const isUnused = (path) =>
  !existsSync(path) || (statSync(path).isDirectory() && readdirSync(path).length === 0);

// Only the project's own folder of types is emptied. Any other directory may hold somebody's work.
if (directory === undefined) rmSync(outDir, { recursive: true, force: true });
else if (!isUnused(outDir)) wrongUse(usage, `${directory} exists, and is not an empty directory`);
const result = spawnSync(
  process.execPath,
  [
    generator,
    ...['--longs=String', '--enums=String', '--defaults', '--oneofs', '--includeComments'],
    ...['--grpcLib=@grpc/grpc-js', '--importFileExtension=.js', `--includeDirs=${protoDir}`],
    `--outDir=${outDir}`,
    ...named(protoDir, '.proto'),
  ],
  { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] },
);
if (result.error) throw result.error;
if (result.status !== 0) process.exit(result.status ?? 1);

// The top-level files describe the package objects of grpc-js, which are not used.
for (const name of readdirSync(outDir)) if (name.endsWith('.ts')) rmSync(join(outDir, name));
// The generator writes the absolute paths of its sources, but the output must not depend on where the repository is.
for (const name of named(outDir, '.ts')) {
  const path = join(outDir, name);
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(`${protoDir}/`, 'proto/'));
}
writeFileSync(join(outDir, 'field-kinds.ts'), fieldKindsOf(protoDir, named(protoDir, '.proto')));

function writeOldestNode() {
  const origin =
    '`npm run generate` writes this file from `engines` in package.json, because the libraries read no files.';
  const file = join(root, 'src', 'base', 'node-version', 'oldest.ts');
  writeFileSync(file, `// ${origin}\nexport const OLDEST_NODE = '${OLDEST_NODE}';\n`);
}

if (directory === undefined) {
  writeOldestNode();
  // Only now, because the sources may need the types that were just written.
  build();
  for (const [name, write] of Object.entries({ ...referencePages, ...libraryPages }))
    writeFileSync(join(root, 'docs', name), await write());

  const { breakingChanges, outlineOf } = await import('../dist/test/support/platform/wire/proto-outline.js');
  const golden = join(root, 'test', 'fixtures', 'proto-outline.json');
  const published = existsSync(golden) ? JSON.parse(readFileSync(golden, 'utf8')) : {};
  const broken = breakingChanges(published, outlineOf());
  if (broken.length > 0) {
    console.error(`proto/ breaks what was published:\n  ${broken.join('\n  ')}\nAdd new fields instead.`);
    process.exitCode = 1;
  } else writeFileSync(golden, `${JSON.stringify(outlineOf(), null, 2)}\n`);
}
