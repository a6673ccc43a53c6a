/** Ends a program under a version of Node.js that is too old, before the program touches any data. */

import { explainOldNode } from '#base/node-version/check.js';

export function exitUnderOldNode(program: string): void {
  const sentence = explainOldNode(program, process.versions.node);
  if (sentence === null) return;
  console.error(sentence);
  process.exit(1);
}
