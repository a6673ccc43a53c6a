// Helpers that the generated reference pages share.
import { join } from 'node:path';

export const root = join(import.meta.dirname, '..', '..');
export const compiled = (module) => import(join(root, 'dist', 'src', module));

export const code = (text) => `\`${text}\``;
export const made = (source) => `This page is generated from ${code(source)} by \`npm run generate\`.`;
export const table = (head, rows) =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
