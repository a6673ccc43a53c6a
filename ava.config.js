// Tests run from compiled code, one process per file. In a complete run the files of a folder share processes (scripts/test.js).

/** Started first, the longest at the front, so that none of them is left running alone at the end. */
const longest = [
  'cluster/scene.test.js',
  'cluster/console-walk.test.js',
  'cluster/compliance.test.js',
  'cluster/packages.test.js',
  'cluster/subscribers-month.test.js',
  'cluster/taactl-evidence.test.js',
  'cluster/leader.test.js',
  'cluster/membership.test.js',
  'cluster/member-kinds.test.js',
  'cluster/recovery.test.js',
  'cluster/upgrade-from-5.test.js',
  'cluster/upgrade-from-6.test.js',
  'cluster/taactl-cluster.test.js',
  'cluster/taactl-devices.test.js',
  'cluster/clock.test.js',
  'cluster/alone.test.js',
  'cluster/scene-controls.test.js',
  'cluster/installation.test.js',
  'cluster/durability.test.js',
  'cluster/bad-input.test.js',
  'cluster/left-behind.test.js',
  'cluster/operator-mistakes.test.js',
  'cluster/newcomer.test.js',
  'cluster/histories.test.js',
  'cluster/full-disk.test.js',
  'cluster/laboratory.test.js',
];
const place = (path) => {
  const at = longest.findIndex((name) => path.replaceAll('\\', '/').endsWith(`/${name}`));
  return at < 0 ? longest.length : at;
};

export default {
  files: ['dist/test/**/*.test.js'],
  timeout: '120s',
  workerThreads: false,
  concurrency: 2,
  sortTestFiles: (a, b) => place(a) - place(b) || a.localeCompare(b),
};
