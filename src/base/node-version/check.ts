/** Compares the running Node with the oldest one that the project supports. Older Nodes run this file, so it avoids recent syntax and APIs. */

import { OLDEST_NODE } from './oldest.js';

/** Compares the numbers in turn, so 0.9.0 is older than 0.15.0. */
export function isOlder(version: string, other: string): boolean {
  const others = other.split('.').map(Number);
  const differences = version.split('.').map((part, i) => parseInt(part) - (others[i] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/**
 * @param program the subject of the sentence
 * @param running as in `process.versions.node`
 * @returns one sentence for the user, or null if this Node will do
 */
export function explainOldNode(program: string, running: string): string | null {
  if (!isOlder(running, OLDEST_NODE)) return null;
  return `${program} needs Node.js ${OLDEST_NODE} or newer, and this is Node.js ${running}.`;
}
