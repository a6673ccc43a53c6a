// ava loads this into each test process of `npm test`, before the tests. Reading the source maps of a thousand modules takes longer
// than most test files run, so ./job.js applies them only to the stack traces of failures.
import './remembered-signatures.js';

process.setSourceMapsEnabled(false);
// Programs that a test forks would inherit the option.
process.execArgv = process.execArgv.filter((option) => option !== '--enable-source-maps');
