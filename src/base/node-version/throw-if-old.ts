/**
 * Importing this file throws under a Node that is too old. The entry point of each of this project's libraries imports it first.
 *
 * Node parses all modules of a library before it runs the first one, so newer syntax anywhere would fail before this check runs. A dynamic
 * import is no way out, because `require` cannot wait for one. So the libraries avoid syntax and imports that Node 20 cannot load, such as
 * `using`. test/slow/deploy/old-node.test.ts fails otherwise.
 */

import { explainOldNode } from './check.js';

// A browser has no `process`.
const running = (globalThis as { process?: { versions?: { node?: string } } }).process?.versions?.node;
const sentence = running === undefined ? null : explainOldNode('The TAA library', running);
if (sentence !== null) throw new Error(sentence);
