// The lint rule for the import boundaries between the modules. A module may import itself and the modules listed here.
import { posix, relative, sep } from 'node:path';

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
  client: [...foundation, 'files', 'wire', 'authority', 'pki'],
  operator: [...foundation, 'files', 'wire', 'client', 'authority', 'register', 'pki', 'public-pages'],
  auditor: [
    ...foundation,
    'files',
    'report',
    'client',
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
    'client',
    'operator',
    'auditor',
  ],
  'public-pages': [...foundation, 'files'],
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
    'client',
    'operator',
    'auditor',
    'procedures',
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
    'public-pages',
    'client',
    'operator',
    'auditor',
    // The restore drill opens and restores a backup as taad does.
    'store',
    'host',
  ],
};

/** A program, cmd/NAME.ts with cmd/NAME/, may import cmd/shared and all modules but these. It never imports another program. */
const hiddenFromPrograms = ['raft', 'audit', 'node', 'rpc'];
const forPrograms = [
  'cmd/shared',
  ...Object.keys(modules).filter((name) => !hiddenFromPrograms.includes(name)),
];

/** `raft` for src/raft/log.ts; `cmd/taad` for cmd/taad.ts and for cmd/taad/run.ts. */
function moduleOf(file) {
  const [top, name = ''] = file.replace(/\.[jt]s$/, '').split('/');
  return top === 'src' ? name : `${top}/${name}`;
}

export const boundaries = {
  create(context) {
    const file = relative(context.cwd, context.filename).replaceAll(sep, '/');
    const own = moduleOf(file);
    const allowed = own.startsWith('cmd/') ? forPrograms : (modules[own] ?? []);
    const check = (node) => {
      const specifier = node.source?.value;
      if (typeof specifier !== 'string' || !specifier.startsWith('.')) return;
      const other = moduleOf(posix.join(posix.dirname(file), specifier));
      if (other !== own && !allowed.includes(other))
        context.report({ node, message: `${own} may not import ${other}, only: ${allowed.join(', ')}` });
    };
    return { 'ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration': check };
  },
};
