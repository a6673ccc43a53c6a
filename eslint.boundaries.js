// The import boundaries between the rooms and the purity of their pure parts, as core eslint rules.
// A room may import itself, the rooms listed here, and (unless it is pure) packages and node: modules.
// test/quick/lint/boundaries.test.ts plants a violation of each kind and expects it to be reported.

/**
 * Room → rooms that it may import. Arrows point one way; see docs/internals/architecture.md. `cmd` holds the programs, the others are
 * folders of `src`.
 */
const foundation = ['time', 'base', 'verify'];
export const rooms = {
  time: [],
  base: ['time'],
  verify: ['time', 'base'],
  files: foundation,
  raft: foundation,
  clock: [...foundation, 'files'],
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
    'audit',
    'pki',
    'store',
    'wire',
  ],
  sdk: [...foundation, 'files', 'wire'],
  operator: [...foundation, 'files', 'wire', 'authority', 'register', 'pki'],
  auditor: [
    ...foundation,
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
  lab: [...foundation, 'files', 'sdk', 'clock', 'pki', 'authority', 'wire', 'operator', 'console'],
  cmd: [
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
    'console',
    'host',
    'lab',
    'public',
    'store',
    'clock',
  ],
};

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
];

/** The only file of the pure parts that may import node:crypto: hashing and signature verification, both deterministic. */
const cryptoDoor = 'src/base/crypto.ts';

const folderOf = (room) => (room === 'cmd' ? 'cmd' : `src/${room}`);

/** Relative imports that leave this room for one that is not listed. No folder inside a room of `src` has the name of a room. */
function importPatterns(room) {
  const forbidden = Object.keys(rooms).filter((other) => other !== room && !rooms[room].includes(other));
  return [
    {
      regex: `^(\\.\\./)+${room === 'cmd' ? 'src/' : ''}(${forbidden.join('|')})/`,
      message: `${folderOf(room)} may import only: ${rooms[room].join(', ')}`,
    },
  ];
}

const roomRules = Object.keys(rooms).map((room) => ({
  files: [`${folderOf(room)}/**/*.ts`],
  rules: { 'no-restricted-imports': ['error', { patterns: importPatterns(room) }] },
}));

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

function purity(room) {
  return {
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
          ...importPatterns(room),
          { regex: '^(\\.\\./)+files/', message: 'pure code touches no files' },
          { regex: '^[^.]', message: 'pure code imports neither packages nor node: modules' },
        ],
      },
    ],
  };
}

const purityRules = pureFolders.map((pattern) => {
  const room = pattern.split('/')[1];
  return { files: [pattern], ignores: [cryptoDoor], rules: purity(room) };
});

export const boundaries = [...roomRules, ...purityRules];
