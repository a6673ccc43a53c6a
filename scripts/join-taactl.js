// Joins the compiled modules of taactl, and the packages that nearly every command needs, into a few files. Finding and linking four
// hundred modules takes longer than asking a cluster for its status. The modules themselves stay: workers and tests load those.
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';

const root = join(import.meta.dirname, '..');
const folder = join(root, 'dist', 'cmd', 'taactl-joined');
const joined = ['yargs', 'yaml', '@grpc/grpc-js'];
const loader = createRequire(import.meta.url).resolve('@grpc/proto-loader');

/** A module finds its workers and files from where it was compiled. */
const ownPlaces = {
  name: 'own places',
  setup(bundle) {
    bundle.onLoad({ filter: /\.m?js$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta')) return undefined;
      const url = `new URL(${JSON.stringify(relative(folder, path))}, import.meta.url)`;
      const filename = `require('node:url').fileURLToPath(${url})`;
      const places = { url: `${url}.href`, filename, dirname: `require('node:path').dirname(${filename})` };
      return {
        contents: text.replaceAll(/import\.meta\.(url|filename|dirname)/g, (_, name) => `(${places[name]})`),
      };
    });
  },
};

/** These lay out the text of --help. Merely loading them compiles tables of Unicode, so that waits for the first call. */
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

const { Root, Service, Type } = createRequire(loader)('protobufjs');

/** @returns its name, and a schema with nothing but the types that it is made of */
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

/** What client-services.js takes. */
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

/** proto/ is parsed now, and not at every start. */
const parsedDefinitions = {
  name: 'parsed definitions',
  setup(bundle) {
    bundle.onLoad({ filter: /[\\/]src[\\/]wire[\\/]definitions\.js$/ }, () => {
      const all = new Root();
      all.resolvePath = (_origin, name) => join(root, 'proto', name);
      const files = readdirSync(join(root, 'proto'), { recursive: true }).filter((name) =>
        name.endsWith('.proto'),
      );
      const services = servicesIn(all.loadSync(files.sort()).resolveAll());
      return {
        contents: `import { Root } from 'protobufjs/light';
          import { servicesOf } from ${JSON.stringify(join(root, 'scripts', 'client-services.js'))};
          export const loadDefinitions = (conversion) => servicesOf(${JSON.stringify(services)}, Root, conversion);`,
        resolveDir: dirname(loader),
      };
    });
  },
};

const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
rmSync(folder, { recursive: true, force: true });
await build({
  absWorkingDir: root,
  entryPoints: ['dist/cmd/taactl/program.js'],
  outdir: folder,
  bundle: true,
  splitting: true,
  minifyWhitespace: true,
  format: 'esm',
  platform: 'node',
  target: 'node20.19',
  external: Object.keys(dependencies).filter((name) => !joined.includes(name)),
  banner: {
    js: `import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);`,
  },
  plugins: [parsedDefinitions, layoutOnDemand, ownPlaces],
  logLevel: 'warning',
});
