// Tells a newcomer in one sentence that this machine cannot run the project's scripts. Importing this file checks the version of Node, so
// a script imports it before every file that needs a current Node.
import { readFileSync } from 'node:fs';

function refuse(sentence) {
  console.error(sentence);
  process.exit(1);
}

const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
export const OLDEST_NODE = engines.node.replace('>=', '');

export const isNodeTooOld = (version) => version.localeCompare(OLDEST_NODE, 'en', { numeric: true }) < 0;

function requireCurrentNode() {
  const running = process.versions.node;
  if (isNodeTooOld(running))
    refuse(`This project needs Node.js ${OLDEST_NODE} or newer, and this is Node.js ${running}.`);
}

/** The nodes of the laboratory need the signals and the file permissions of Unix, and the tests start such nodes too. */
export function requireLaboratoryHost() {
  if (process.platform === 'win32')
    refuse('On Windows, the laboratory and the tests need WSL, so run this command in a WSL terminal.');
}

requireCurrentNode();
