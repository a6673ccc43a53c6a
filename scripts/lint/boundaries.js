// The lint rule for the import boundaries between the modules. A module may import itself and the modules listed here.
import { onImports } from './imports.js';

const foundation = ['base/time', 'base', 'evidence'];

/** Module → modules that it may import. Each is an entry of `src`, or a folder in one. Arrows point one way; see docs/internals/architecture.md. */
const modules = {
  'base/time': [],
  base: ['base/time'],
  evidence: ['base/time', 'base'],
  'verifier/documents': foundation,
  'verifier/examination': [...foundation, 'verifier/documents'],
  'verifier/fetching': [...foundation, 'verifier/documents'],
  // The entry of `taa/verify`. No module imports it, so it opens no way to `documents`.
  verifier: [...foundation, 'verifier/documents', 'verifier/examination', 'verifier/fetching'],
  'platform/files': foundation,
  raft: ['base/time', 'base'],
  'reporting/diagnosis': foundation,
  clock: [...foundation, 'platform/files', 'platform/wire'],
  'clock/ntp-server': [...foundation, 'clock', 'platform/wire'],
  audit: foundation,
  'platform/pki': [...foundation, 'platform/files', 'platform/wire'],
  'state-machine/register': foundation,
  'state-machine': [...foundation, 'audit', 'state-machine/register'],
  'reporting/notices': [...foundation, 'state-machine', 'state-machine/register', 'reporting/history'],
  'reporting/history': [...foundation, 'state-machine', 'state-machine/register'],
  'reporting/reports': [...foundation, 'state-machine', 'state-machine/register', 'reporting/history'],
  'reporting/certificates': [...foundation, 'reporting/reports'],
  'reporting/practice': [...foundation, 'state-machine', 'state-machine/register', 'reporting/reports'],
  'reporting/compliance': [
    ...foundation,
    'state-machine',
    'state-machine/register',
    'reporting/history',
    'reporting/reports',
  ],
  'node/store': [...foundation, 'platform/files', 'raft', 'audit', 'reporting/history'],
  'platform/wire': [...foundation, 'platform/files'],
  'node/core': [
    ...foundation,
    'state-machine',
    'state-machine/register',
    'reporting/notices',
    'reporting/practice',
    'raft',
    'clock',
    'audit',
    'platform/wire',
  ],
  rpc: [
    ...foundation,
    'reporting/notices',
    'state-machine',
    'state-machine/register',
    'reporting/history',
    'reporting/reports',
    'platform/wire',
    'platform/pki',
  ],
  'platform/program': [...foundation, 'platform/files', 'platform/wire'],
  'node/runtime': [
    ...foundation,
    'platform/files',
    'platform/program',
    'reporting/diagnosis',
    'node/core',
    'reporting/notices',
    'rpc',
    'state-machine',
    'state-machine/register',
    'reporting/history',
    'reporting/reports',
    'reporting/practice',
    'reporting/compliance',
    'raft',
    'clock',
    'clock/ntp-server',
    'audit',
    'platform/pki',
    'node/store',
    'platform/wire',
  ],
  sdk: [...foundation, 'platform/files', 'platform/wire'],
  // Neither `host` nor `store`: the agent's package has no native code.
  agent: [
    ...foundation,
    'platform/files',
    'platform/wire',
    'sdk',
    'clock',
    'clock/ntp-server',
    'platform/pki',
    'platform/program',
  ],
  'operations/cluster-client': [
    ...foundation,
    'platform/files',
    'platform/wire',
    'state-machine',
    'platform/pki',
  ],
  'operations/fetching': [...foundation, 'platform/files', 'platform/wire', 'verifier/fetching'],
  'operations/operator': [
    ...foundation,
    'platform/files',
    'platform/wire',
    'operations/cluster-client',
    'state-machine',
    'state-machine/register',
    'platform/pki',
    'verifier/pages',
    'reporting/diagnosis',
  ],
  'operations/auditor': [
    ...foundation,
    'platform/files',
    'reporting/reports',
    'reporting/certificates',
    'operations/cluster-client',
    'operations/operator',
    'platform/wire',
    'state-machine',
    'state-machine/register',
    'reporting/history',
    'reporting/compliance',
    'reporting/practice',
    'audit',
    'raft',
    'node/store',
  ],
  console: [
    ...foundation,
    'platform/files',
    'platform/wire',
    'state-machine',
    'state-machine/register',
    'reporting/notices',
    'reporting/history',
    'reporting/reports',
    'reporting/practice',
    'reporting/compliance',
    'reporting/diagnosis',
    'operations/cluster-client',
    'operations/operator',
    'operations/auditor',
  ],
  'verifier/pages': [
    ...foundation,
    'verifier/documents',
    'verifier/examination',
    'verifier/fetching',
    'platform/files',
    'platform/program',
  ],
  lab: [
    ...foundation,
    'verifier/documents',
    'platform/files',
    'platform/program',
    'sdk',
    'agent',
    'clock',
    'clock/ntp-server',
    'platform/pki',
    'state-machine',
    'platform/wire',
    'operations/cluster-client',
    'operations/operator',
    'operations/auditor',
    'operations/procedures',
    'console',
  ],
  'operations/procedures': [
    ...foundation,
    'platform/files',
    'platform/wire',
    'platform/pki',
    'state-machine',
    'state-machine/register',
    'reporting/practice',
    'verifier/pages',
    'operations/cluster-client',
    'operations/operator',
    'operations/auditor',
    // The review after a recovery reads the stop in a TSA's store as the TSA does.
    'sdk',
    // The restore drill opens and restores a backup as taad does.
    'node/store',
    'node/runtime',
    'operations/installer',
  ],
  'operations/installer': [
    ...foundation,
    'platform/files',
    'platform/wire',
    'platform/program',
    'platform/pki',
    'clock',
    'node/store',
    'node/runtime',
    'operations/operator',
  ],
};

/** A program, cmd/NAME.ts with cmd/NAME/, may import cmd/shared and all modules but these. It never imports another program. */
const hiddenFromPrograms = ['raft', 'audit', 'node/core', 'rpc', 'verifier'];
const forPrograms = [
  'cmd/shared',
  ...Object.keys(modules).filter((name) => !hiddenFromPrograms.includes(name)),
];

/** The agent's program, and the code that it shares with the others, stay as free of a node as its module is. */
const forParts = {
  'cmd/taa-agent': ['cmd/shared', 'agent', ...modules.agent],
  'cmd/shared': forPrograms.filter((name) => name !== 'node/runtime' && name !== 'node/store'),
};

/** `raft` for src/raft/log.ts; `node/core` for src/node/core/node.ts; `cmd/taad` for cmd/taad.ts and for cmd/taad/run.ts. */
function moduleOf(file) {
  const [top, name = '', part] = file.replace(/\.[jt]s$/, '').split('/');
  if (top !== 'src') return `${top}/${name}`;
  return `${name}/${part}` in modules ? `${name}/${part}` : name;
}

export const boundaries = {
  create: (context) =>
    onImports(context, ({ source, file, target }) => {
      const own = moduleOf(file);
      const other = moduleOf(target);
      const allowed = forParts[own] ?? (own.startsWith('cmd/') ? forPrograms : (modules[own] ?? []));
      if (other !== own && !allowed.includes(other))
        context.report({
          node: source,
          message: `${own} may not import ${other}, only: ${allowed.join(', ')}`,
        });
    }),
};
