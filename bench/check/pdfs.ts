/** Stamped invoices of a usual size. */

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';

/** With the invoice and its stamp, this makes 100 kB. */
export const invoiceFiller = (): string => randomBytes(68_100).toString('base64');

export async function writePdfs(
  folder: string,
  count: number,
  ask: Parameters<typeof stampedPdf>[0],
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  for (let n = 0; n < count; n++)
    writeFileSync(join(folder, `${n}.pdf`), (await stampedPdf(ask, invoiceFiller())) ?? '');
}
