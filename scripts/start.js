// `npm start` builds and runs the laboratory, like `taad lab`. The implementation is in cmd/taad/lab.ts and src/lab.
import { requireLaboratoryHost } from './host.js';
import { compile } from './build.js';

requireLaboratoryHost();
// npm may end while this compiles.
const parent = process.ppid;
// On standard error, because scripts read the output of --once and --pull.
compile(() => console.error('compiling the programs, which is needed only once after each change …'));
process.setSourceMapsEnabled(true);
const { laboratory } = await import('../dist/cmd/taad/lab.js');
// Connections and timers may be left over.
process.exit(await laboratory({ arguments: process.argv.slice(2), name: 'npm start --', parent }));
