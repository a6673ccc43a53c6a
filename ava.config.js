// Tests run from compiled code. scripts/test.js lets the files of a folder share processes, and names the longest first.
const position = (path) => process.argv.indexOf(path);

export default {
  files: ['dist/test/**/*.test.js'],
  timeout: '120s',
  workerThreads: false,
  concurrency: 2,
  sortTestFiles: (a, b) => position(a) - position(b) || a.localeCompare(b),
};
