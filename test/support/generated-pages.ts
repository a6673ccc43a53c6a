/** Compares the generated pages of docs/ with the text that `npm run generate` would write. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';

type Pages = Readonly<Record<string, () => Promise<string>>>;

/** @param script a file of scripts/reference @param table the name under which it exports its pages */
export async function stalePages(script: string, table: string): Promise<readonly string[]> {
  const root = findPackageRoot();
  const exported = (await import(join(root, 'scripts/reference', script))) as Readonly<Record<string, Pages>>;
  const pages = Object.entries(exported[table] ?? {});
  assert.notEqual(pages.length, 0);
  const stale: string[] = [];
  for (const [name, write] of pages)
    if (readFileSync(join(root, 'docs', name), 'utf8') !== (await write())) stale.push(`docs/${name}`);
  return stale;
}
