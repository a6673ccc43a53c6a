// For the packages that a TSA installs, the SDK and the agent: programs without dependencies, their licence notices and their guides.
import { readFileSync, readdirSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { checkout as root } from './release.js';
import { npmComponents } from './sbom.js';
import { write } from './tools.js';

/** The SDK's protobuf definitions as JSON, because a bundle has no .proto files beside it. */
function definitions() {
  const { Root } = createRequire(import.meta.url)('protobufjs');
  const all = new Root();
  all.resolvePath = (_origin, name) => join(root, 'proto', name);
  return JSON.stringify(
    all.loadSync(['time', 'audit', 'report'].map((name) => `taa/v1/${name}.proto`)).toJSON(),
  );
}

const embeddedDefinitions = {
  name: 'embedded definitions',
  setup(build) {
    build.onLoad({ filter: /[\\/]platform[\\/]wire[\\/]definitions\.js$/ }, () => ({
      contents: `import { fromJSON } from '@grpc/proto-loader';
        export const loadDefinitions = (conversion) => fromJSON(${definitions()}, conversion);`,
      resolveDir: root,
    }));
  },
};

/**
 * Joins compiled modules with every package that they import.
 * @param options of esbuild: what goes in, and where it is written
 * @returns the bundled source files
 */
export async function bundle(options) {
  const { build } = await import('esbuild');
  const { metafile, warnings } = await build({
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: 'node26',
    plugins: [embeddedDefinitions],
    metafile: true,
    logLevel: 'warning',
    ...options,
  });
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  const missing = imports
    .filter(({ path, external }) => external && !isBuiltin(path))
    .map(({ path }) => path);
  if (warnings.length > 0 || missing.length > 0)
    throw new Error(`the program is not complete: ${missing.join(', ') || 'see the warnings above'}`);
  // A module that was read but left out as unused is not in the package.
  return Object.values(metafile.outputs).flatMap(({ inputs }) =>
    Object.keys(inputs).filter((path) => inputs[path].bytesInOutput > 0),
  );
}

const packageFolders = (sources) =>
  [...new Set(sources.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []))].sort();

export const bundledComponents = (sources) =>
  packageFolders(sources).flatMap((path) => npmComponents(join(root, path)));

/**
 * The licence notices of the bundled packages.
 * @param sources the bundled source files
 */
export function notices(sources) {
  const texts = packageFolders(sources).map((path) => {
    const { name, version } = JSON.parse(readFileSync(join(root, path, 'package.json'), 'utf8'));
    const file = readdirSync(join(root, path)).find((entry) => /^licen[cs]e/i.test(entry));
    if (file === undefined) throw new Error(`${name} has no licence file, and must not be passed on`);
    return `${name} ${version}\n\n${readFileSync(join(root, path, file), 'utf8').trim()}\n`;
  });
  return `The program contains these packages.\n\n${texts.join(`\n${'-'.repeat(80)}\n\n`)}`;
}

/**
 * Copies pages into docs/ of a package. It rewrites the SDK's import name, and drops links to pages that are not included.
 * @param guides the path of each page in docs/ → its name in the package
 * @param others folders beside docs/ that the package has too
 */
export function copyGuides(folder, guides, others = []) {
  for (const [path, packedName] of Object.entries(guides)) {
    const packed = readFileSync(join(root, 'docs', path), 'utf8').replaceAll(
      /\[([^\]]+)\]\((?!https:)([^)#]+)([^)]*)\)/g,
      (_, text, file, section) => {
        const target = posix.join(posix.dirname(path), file);
        const name = others.some((other) => target.startsWith(`../${other}/`)) ? target : guides[target];
        return name === undefined ? text : `[${text}](${name}${section})`;
      },
    );
    write(join(folder, 'docs', packedName), packed);
  }
}
