// The import boundaries between the modules, the ban on import cycles, and the purity of the pure parts, as eslint rules.
// A module may import itself, the modules listed here, and (unless it is pure) packages and node: modules.
// test/quick/lint/boundaries.test.ts plants a violation of each kind and expects it to be reported.
import { existsSync, readFileSync } from 'node:fs';
import { join, posix, relative, sep } from 'node:path';

const foundation = ['time', 'base', 'verify'];

/** Module → modules that it may import. Each is a folder of `src`. Arrows point one way; see docs/internals/architecture.md. */
const modules = {
  time: [],
  base: ['time'],
  verify: ['time', 'base'],
  files: foundation,
  raft: foundation,
  clock: [...foundation, 'files'],
  ntp: [...foundation, 'clock'],
  audit: foundation,
  pki: [...foundation, 'files'],
  register: foundation,
  authority: [...foundation, 'audit', 'register'],
  notices: [...foundation, 'authority', 'register'],
  history: [...foundation, 'authority', 'register'],
  report: [...foundation, 'authority', 'register', 'history'],
  practice: [...foundation, 'authority', 'register', 'report'],
  compliance: [...foundation, 'authority', 'register', 'history', 'report'],
  store: [...foundation, 'files', 'raft', 'audit', 'history'],
  wire: [...foundation, 'files'],
  node: [...foundation, 'authority', 'register', 'notices', 'raft', 'clock', 'audit', 'wire'],
  rpc: [...foundation, 'node', 'authority', 'register', 'history', 'wire', 'pki'],
  host: [
    ...foundation,
    'files',
    'node',
    'notices',
    'rpc',
    'authority',
    'register',
    'history',
    'report',
    'practice',
    'compliance',
    'raft',
    'clock',
    'ntp',
    'audit',
    'pki',
    'store',
    'wire',
  ],
  sdk: [...foundation, 'files', 'wire'],
  // Of `host` only files that load no node: the agent's package has no native code.
  agent: [...foundation, 'files', 'wire', 'sdk', 'clock', 'ntp', 'pki', 'host'],
  operator: [...foundation, 'files', 'wire', 'authority', 'register', 'pki', 'public'],
  auditor: [
    ...foundation,
    'files',
    'report',
    'operator',
    'wire',
    'authority',
    'register',
    'history',
    'compliance',
    'audit',
    'raft',
    'store',
  ],
  console: [
    ...foundation,
    'files',
    'wire',
    'authority',
    'register',
    'notices',
    'history',
    'report',
    'practice',
    'compliance',
    'operator',
    'auditor',
  ],
  public: [...foundation, 'files'],
  lab: [
    ...foundation,
    'files',
    'sdk',
    'agent',
    'clock',
    'ntp',
    'pki',
    'authority',
    'wire',
    'operator',
    'console',
  ],
  procedures: [
    ...foundation,
    'files',
    'wire',
    'pki',
    'authority',
    'register',
    'practice',
    'operator',
    'auditor',
  ],
  drills: [...foundation, 'wire', 'authority', 'register', 'store', 'operator', 'auditor', 'host', 'lab'],
};

/** A program, cmd/NAME.ts with cmd/NAME/, may import cmd/shared and all modules but these. It never imports another program. */
const hiddenFromPrograms = ['raft', 'audit', 'node', 'rpc'];
const forPrograms = [
  'cmd/shared',
  ...Object.keys(modules).filter((name) => !hiddenFromPrograms.includes(name)),
];

/** Folders in which the same input must always give the same output: the simulator and replay depend on it. */
export const pureFolders = [
  'src/time/**/*.ts',
  'src/base/**/*.ts',
  'src/verify/**/*.ts',
  'src/raft/**/*.ts',
  'src/clock/core/**/*.ts',
  'src/audit/**/*.ts',
  'src/register/**/*.ts',
  'src/authority/**/*.ts',
  'src/notices/**/*.ts',
  'src/history/**/*.ts',
  'src/node/**/*.ts',
  'src/report/core/**/*.ts',
  'src/practice/**/*.ts',
  'src/compliance/core/**/*.ts',
  'src/sdk/core/**/*.ts',
  'src/agent/core/**/*.ts',
];

/** The only file of the pure parts that may import node:crypto: hashing and signature verification, both deterministic. */
const cryptoModule = 'src/base/crypto.ts';

const root = import.meta.dirname;
const fileOf = (context) => relative(root, context.filename).replaceAll(sep, '/');
const resolved = (file, specifier) => posix.join(posix.dirname(file), specifier).replace(/\.js$/, '.ts');

/** `raft` for src/raft/log.ts; `cmd/taad` for cmd/taad.ts and for cmd/taad/run.ts. */
function moduleOf(file) {
  const [top, name = ''] = file.replace(/\.ts$/, '').split('/');
  return top === 'src' ? name : `${top}/${name}`;
}

/** Calls `visit` with the node and the imported file, for each relative import of any form. */
function onImports(context, visit) {
  const look = (node) => {
    const specifier = node.source?.value;
    if (typeof specifier === 'string' && specifier.startsWith('.'))
      visit(node, resolved(fileOf(context), specifier));
  };
  return { 'ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration': look };
}

const boundaryRule = {
  create(context) {
    const own = moduleOf(fileOf(context));
    const allowed = own.startsWith('cmd/') ? forPrograms : (modules[own] ?? []);
    return onImports(context, (node, file) => {
      const other = moduleOf(file);
      if (other !== own && !allowed.includes(other))
        context.report({ node, message: `${own} may not import ${other}, only: ${allowed.join(', ')}` });
    });
  },
};

const loadedByFile = new Map();

/** The files that are loaded before this one runs. Prettier gives imports one form, so they are found without a parser. */
function loadedBy(file) {
  if (!loadedByFile.has(file)) {
    const text = existsSync(join(root, file)) ? readFileSync(join(root, file), 'utf8') : '';
    const imports = text.matchAll(/^(?:import|export) (?!type )(?:[\w\s,*{}$]+ from )?'(\.[^']+)';/gm);
    loadedByFile.set(
      file,
      [...imports].map(([, specifier]) => resolved(file, specifier)),
    );
  }
  return loadedByFile.get(file);
}

/** The chain of imports that leads from one file to another; null if there is none. */
function chainOf(from, to, visited) {
  if (from === to) return [to];
  if (visited.has(from)) return null;
  visited.add(from);
  for (const next of loadedBy(from)) {
    const rest = chainOf(next, to, visited);
    if (rest !== null) return [from, ...rest];
  }
  return null;
}

/** In a cycle, a file can run before the values that it imports exist. Imports of types and `import()` load nothing at that time. */
const cycleRule = {
  create(context) {
    const visited = new Set();
    return onImports(context, (node, file) => {
      if (node.type === 'ImportExpression' || (node.importKind ?? node.exportKind) === 'type') return;
      const chain = chainOf(file, fileOf(context), visited);
      if (chain !== null)
        context.report({ node, message: `this import closes a cycle: ${chain.join(' → ')}` });
    });
  },
};

const importRules = {
  files: ['src/**/*.ts', 'cmd/**/*.ts'],
  plugins: { imports: { rules: { boundaries: boundaryRule, 'no-cycle': cycleRule } } },
  rules: { 'imports/boundaries': 'error', 'imports/no-cycle': 'error' },
};

const pureGlobals = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'performance',
  'process',
  'globalThis',
  'global',
  'Buffer',
  'fetch',
  'crypto',
  'console',
  'Intl',
];

const purity = {
  'no-restricted-globals': [
    'error',
    ...pureGlobals.map((name) => ({ name, message: 'pure code takes effects as parameters' })),
  ],
  'no-restricted-properties': [
    'error',
    { object: 'Date', property: 'now', message: 'pure code reads no clock' },
    { object: 'Math', property: 'random', message: 'randomness is a seeded generator in the state' },
  ],
  'no-restricted-syntax': [
    'error',
    { selector: 'NewExpression[callee.name="Date"]', message: 'pure code has no Date; see src/time' },
    { selector: 'CallExpression[callee.name="Date"]', message: 'pure code has no Date; see src/time' },
    { selector: 'ImportExpression', message: 'pure code loads nothing at run time' },
    { selector: 'AwaitExpression', message: 'pure code is synchronous' },
  ],
  'no-restricted-imports': [
    'error',
    {
      patterns: [
        { regex: '^(\\.\\./)+files/', message: 'pure code touches no files' },
        { regex: '^[^.]', message: 'pure code imports neither packages nor node: modules' },
      ],
    },
  ],
};

export const boundaries = [importRules, { files: pureFolders, ignores: [cryptoModule], rules: purity }];
