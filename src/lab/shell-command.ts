/** Builds command lines that a user can copy into a shell, for any kind of installation. */

import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { shellQuote } from '#base/safe-text.js';

const sameFile = (path: string, file: string): boolean =>
  existsSync(path) && realpathSync(path) === realpathSync(file);

/**
 * How a person in `directory` runs a program of this package.
 *
 * @param file the program itself, to which an installation may have made a link of its name
 */
export function shellCommand(
  name: string,
  file: string,
  { directory, path }: { readonly directory: string; readonly path: string },
): string {
  const local = join('node_modules', '.bin');
  // npm adds these folders to the PATH of its children only; the user's own terminal does not have them.
  const folders = path.split(delimiter).filter((folder) => folder !== '' && !folder.endsWith(local));
  const first = folders.map((folder) => join(folder, name)).find((candidate) => existsSync(candidate));
  if (first !== undefined && sameFile(first, file)) return name;
  if (sameFile(join(directory, local, name), file)) return `npx ${name}`;
  const near = relative(directory, file);
  return `node ${shellQuote(near.startsWith('..') ? file : near)}`;
}
