/** Expands wildcards such as `*.pdf` in a command's arguments, because the shells of Windows leave that to each program. */

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { codeOf } from '#base/thrown.js';

export const hasWildcard = (path: string): boolean => /[*?]/.test(path);

/**
 * Replaces each path that has `*` or `?`, in any of its parts, by the paths that match. A path that exists is taken literally. A pattern
 * that matches nothing is kept, so that the caller reports it like any missing file.
 */
export const expandWildcards = (paths: readonly string[]): readonly string[] =>
  paths.flatMap((path) => {
    const matches = matchesOf(path);
    return matches.length > 0 ? matches : [path];
  });

function matchesOf(path: string): readonly string[] {
  if (existsSync(path)) return [path];
  const parent = dirname(path);
  const name = basename(path);
  if (!hasWildcard(path) || parent === path) return [];
  // `normalize` keeps `C:` relative to the drive's current folder, which `join` alone would make the drive's root.
  const folders = (hasWildcard(parent) ? matchesOf(parent) : [parent]).map(normalize);
  return folders.flatMap((folder) => {
    try {
      return readdirSync(folder)
        .filter(matcherFor(name))
        .sort()
        .map((match) => join(folder, match));
    } catch (error) {
      // A folder that cannot be listed may hold matches, so the caller must meet its error.
      return codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR' ? [] : [folder];
    }
  });
}

/** As on Windows, case does not count, and `*.*` also matches a name without a dot. */
function matcherFor(pattern: string): (name: string) => boolean {
  const [first, ...others] = pattern
    .normalize()
    .split('*')
    .map((text) =>
      text
        .split('?')
        .map((literal) => RegExp.escape(literal))
        .join('.'),
    );
  const last = others.length > 0 ? `.*${others.pop()}` : '';
  // A lookahead is never backtracked into, so many stars take no longer than one.
  const middle = others.map((text, i) => `(?=(?<p${i}>.*?${text}))\\k<p${i}>`).join('');
  const expression = new RegExp(`^${first}${middle}${last}$`, 'isu');
  return (name) => expression.test(name.normalize() + (pattern.endsWith('.*') ? '.' : ''));
}
