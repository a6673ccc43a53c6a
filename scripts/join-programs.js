// Bundles the compiled modules of taactl and taad, with the packages that they nearly always need, into a few files. Resolving and linking
// hundreds of modules takes longer than a status call, and would be half of a node's start-up time. The separate modules remain for rare
// commands and workers, libraries and tests.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import protobuf from 'protobufjs';

const root = join(import.meta.dirname, '..');
const packages = [
  'yargs',
  'yaml',
  '@grpc/grpc-js',
  'prom-client',
  'protobufjs',
  '@noble/post-quantum',
  'get-east-asian-width',
];

/** Plugin that keeps `import.meta` pointing at a module's original location, except in the URLs of bundled workers. */
const ownPlaces = (folder, workers, workerFolder = folder) => ({
  name: 'own places',
  setup(bundle) {
    bundle.onLoad({ filter: /\.m?js$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta')) return undefined;
      const url = `new URL(${JSON.stringify(relative(folder, path))}, import.meta.url)`;
      const filename = `require('node:url').fileURLToPath(${url})`;
      const places = { url: `${url}.href`, filename, dirname: `require('node:path').dirname(${filename})` };
      const place = (_all, worker, name) => {
        if (worker === undefined) return `(${places[name]})`;
        const isJoined = workers.includes(relative(root, join(dirname(path), worker)));
        return isJoined
          ? `new URL('${relative(folder, join(workerFolder, basename(worker)))}', import.meta.url)`
          : `new URL('${worker}', ${places.url})`;
      };
      const mention = /new URL\('([\w./-]+)', import\.meta\.url\)|import\.meta\.(url|filename|dirname)/g;
      return { contents: text.replaceAll(mention, place) };
    });
  },
});

/** Plugin that loads the --help layout packages on first use, because loading them compiles Unicode tables. */
const layoutOnDemand = {
  name: 'layout on demand',
  setup(bundle) {
    bundle.onResolve({ filter: /^(cliui|string-width)$/ }, ({ path, importer, resolveDir }) =>
      importer.endsWith(join('platform-shims', 'esm.mjs'))
        ? { path, namespace: 'on-demand', pluginData: resolveDir }
        : undefined,
    );
    bundle.onLoad({ filter: /./, namespace: 'on-demand' }, ({ path, pluginData }) => ({
      contents: `export default (...given) => require('${path}').default(...given);`,
      resolveDir: pluginData,
    }));
  },
};

/**
 * Plugin that loads Node's own modules with `require`. An `import` reads every export, and some are getters that load more: those of
 * node:http load a whole HTTP client, which takes a tenth of a node's start.
 */
const builtinsOnDemand = {
  name: 'builtins on demand',
  setup(bundle) {
    bundle.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    );
    bundle.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}');`,
    }));
  },
};

const { Root, Service, Type } = protobuf;

/** @returns the message's full name, and a schema with only the types that it depends on */
function messageOf(message) {
  const needed = new Set([message]);
  for (const type of needed) {
    if (type.parent instanceof Type) needed.add(type.parent);
    for (const inner of type.nestedArray ?? []) needed.add(inner);
    for (const { resolvedType } of type.fieldsArray ?? [])
      if (resolvedType !== null) needed.add(resolvedType);
  }
  const schema = new Root();
  for (const type of needed)
    if (!(type.parent instanceof Type))
      schema.define(type.parent.fullName.slice(1), { [type.name]: type.toJSON() });
  return [message.fullName, JSON.stringify(schema)];
}

/** Describes the services in the form that joined-services.js expects. */
function servicesIn(namespace) {
  if (!(namespace instanceof Service))
    return Object.assign({}, ...(namespace.nestedArray ?? []).map(servicesIn));
  const service = namespace.fullName.slice(1);
  const methodOf = (method) => ({
    path: `/${service}/${method.name}`,
    requestStream: method.requestStream === true,
    responseStream: method.responseStream === true,
    request: messageOf(method.resolvedRequestType),
    response: messageOf(method.resolvedResponseType),
  });
  return {
    [service]: Object.fromEntries(namespace.methodsArray.map((method) => [method.name, methodOf(method)])),
  };
}

/** Plugin that parses proto/ at build time instead of at every start. */
const parsedDefinitions = {
  name: 'parsed definitions',
  setup(bundle) {
    // Only gRPC reflection reads the .proto files, so their parser is loaded lazily.
    bundle.onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path, importer }) =>
      basename(importer) === 'definitions.js' ? { path, namespace: 'parser' } : undefined,
    );
    bundle.onLoad({ filter: /./, namespace: 'parser' }, ({ path }) => ({
      contents: `export const loadSync = (...given) => require('${path}').loadSync(...given);`,
    }));
    bundle.onResolve({ filter: /^\.\/definitions\.js$/ }, ({ importer }) =>
      basename(importer) === 'descriptor.js' ? { path: 'definitions', namespace: 'parsed' } : undefined,
    );
    bundle.onLoad({ filter: /./, namespace: 'parsed' }, () => {
      const all = new Root();
      all.resolvePath = (_origin, name) => join(root, 'proto', name);
      const files = readdirSync(join(root, 'proto'), { recursive: true }).filter((name) =>
        name.endsWith('.proto'),
      );
      const services = servicesIn(all.loadSync(files.sort()).resolveAll());
      return {
        contents: `import { Root } from 'protobufjs/light';
          import { servicesOf } from ${JSON.stringify(join(root, 'scripts', 'joined-services.js'))};
          export const loadDefinitions = (conversion) => servicesOf(${JSON.stringify(services)}, Root, conversion);`,
        resolveDir: root,
      };
    });
  },
};

const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

const common = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  target: 'node26',
  external: Object.keys(dependencies).filter((name) => !packages.includes(name)),
  logLevel: 'warning',
};

/** The process and the threads of `audit verify`. Loading their modules would be a third of a run that continues from a state file. */
const verifiers = [
  join('dist', 'src', 'operations', 'auditor', 'offline', 'audit-process.js'),
  join('dist', 'src', 'operations', 'auditor', 'threads', 'worker.js'),
];
const verifierFolder = join(root, 'dist', 'cmd', 'verifier-joined');

/** esbuild escapes non-ASCII characters except in regular expressions and comments. A single one would double a script's size in memory. */
function writeInAscii(outputFiles) {
  const escaped = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text.replaceAll(/[\u0080-\uffff]/g, escaped));
  }
}

/** Builds a single script, because cmd/taactl/code-cache.ts caches only one. A command still runs only the modules that it imports. */
async function joinTaactl(outfile) {
  const { outputFiles } = await build({
    ...common,
    entryPoints: ['dist/cmd/taactl/program.js'],
    outfile,
    format: 'cjs',
    // taactl never prints a stack trace.
    minify: true,
    write: false,
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'joinedUrl' },
    banner: { js: `'use strict';const joinedUrl = require('node:url').pathToFileURL(__filename).href;` },
    plugins: [parsedDefinitions, layoutOnDemand, ownPlaces(dirname(outfile), verifiers, verifierFolder)],
  });
  writeInAscii(outputFiles);
}

/** These workers are bundled too, because every node start waits for them. */
const workers = [
  join('dist', 'src', 'clock', 'worker.js'),
  join('dist', 'src', 'node', 'runtime', 'backends', 'history-worker.js'),
];

/** These are not minified, because people read their stack traces in the system log. */
async function joinModules(outdir, joinedWorkers, options) {
  const { outputFiles } = await build({
    ...common,
    ...options,
    outdir,
    entryNames: '[name]',
    format: 'esm',
    write: false,
    banner: {
      js: `import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);`,
    },
    plugins: [parsedDefinitions, builtinsOnDemand, ownPlaces(outdir, joinedWorkers)],
  });
  writeInAscii(outputFiles);
}

/** For tests that alter a copy of the node. */
const isOnlyTaad = process.argv.includes('--only-taad');
const taad = join(root, 'dist', 'cmd', 'taad-joined');
rmSync(taad, { recursive: true, force: true });
await Promise.all([
  joinModules(taad, workers, { entryPoints: ['dist/cmd/taad/run.js'], splitting: true }),
  joinModules(taad, workers, { entryPoints: workers }),
  ...(isOnlyTaad
    ? []
    : [
        joinTaactl(join(root, 'dist', 'cmd', 'taactl-joined.cjs')),
        joinModules(verifierFolder, verifiers, { entryPoints: verifiers }),
      ]),
]);
