// Takes in the documents that the command line names. A document's token and proof file lie beside it, as NAME.tsr and NAME.proof.
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { openVerifier, takeIn } from './intake.mjs';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    taa: { type: 'string' },
    fingerprint: { type: 'string' },
    archive: { type: 'string' },
    now: { type: 'string' },
  },
});
if (values.taa === undefined || values.fingerprint === undefined || values.archive === undefined) {
  console.error('usage: main.mjs --taa FOLDER --fingerprint HEX --archive FOLDER [--now DATE] DOCUMENT...');
  process.exit(2);
}

/** @param {string} path */
const readIfPresent = (path) => (existsSync(path) ? readFileSync(path) : null);

const verifier = openVerifier(values.taa, values.fingerprint);
const now = values.now === undefined ? new Date() : new Date(values.now);
for (const path of positionals) {
  const document = {
    name: basename(path),
    bytes: readFileSync(path),
    token: readIfPresent(`${path}.tsr`),
    proof: readIfPresent(`${path}.proof`),
  };
  const { status, result } = await takeIn(verifier, document, values.archive, now);
  console.log(`${result.file}: ${status} (${result.answer}, next: ${result.next})`);
}
