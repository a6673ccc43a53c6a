// Where a file of the repository appears in the site.
import { join } from 'node:path';

export const checkout = join(import.meta.dirname, '..', '..');

const homePages = { 'README.md': 'index.md', 'README.ja.md': 'ja/index.md', 'docs/README.md': 'contents.md' };

/** The name of the page that shows a path of the repository: docs/ja/backup.md is ja/backup.md. */
export function pageOf(path) {
  if (path.endsWith('.md')) return homePages[path] ?? path.replace(/^docs\//, '');
  // Web servers often hide names that begin with a dot.
  return `files/${path.replaceAll('.', '_')}.md`;
}
