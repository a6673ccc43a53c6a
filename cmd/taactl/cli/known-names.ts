/**
 * Caches the names of TSAs and nodes that commands have seen, so that shell completion needs no connection. The shell cannot tell which
 * cluster a command line means, so the cache file holds the names of the cluster that was used last: a line `cluster ID`, and then lines `KIND
 * NAME`.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isIdentityName } from '#evidence/identity.js';
import type { KnownNames } from '../../shared/completion.js';
import { cacheFolder, writeCacheFile } from '../code-cache.js';

const FILE = 'names.txt';

export const knownNames: KnownNames = {
  file: `\${XDG_CACHE_HOME:-$HOME/.cache}/taactl/${FILE}`,
  kinds: { device: 'device', devices: 'device', node: 'node', 'faulty-node': 'node' },
};

interface SeenNames {
  readonly cluster: string;
  readonly kind: 'device' | 'node';
  readonly names: readonly string[];
  /** The cluster has no others of this kind, so earlier names are forgotten. */
  readonly isComplete: boolean;
}

export function rememberNames(
  environment: NodeJS.ProcessEnv,
  { cluster, kind, names, isComplete }: SeenNames,
): void {
  const folder = cacheFolder(environment);
  if (folder === null) return;
  const file = join(folder, FILE);
  const head = `cluster ${cluster}`;
  const before = readOrEmpty(file);
  const [first, ...lines] = before.trimEnd().split('\n');
  const kept = first === head ? lines.filter((line) => !isComplete || !line.startsWith(`${kind} `)) : [];
  // bash puts a completion on the command line unquoted.
  const seen = names.filter(isIdentityName).map((name) => `${kind} ${name}`);
  const text = [head, ...new Set([...kept, ...seen].sort()), ''].join('\n');
  if (text !== before) writeCacheFile(file, text);
}

/** The names only save typing, so a file that cannot be read must not fail the command. */
function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
