/** How much memory a process has, as the kernel counts it. */

import { readFileSync } from 'node:fs';

/** The resident memory, its peak, and its two parts. Mapped files are page cache, which the kernel can reclaim. */
export type ResidentField = 'VmRSS' | 'VmHWM' | 'RssAnon' | 'RssFile';

export function residentMiB(pid: number, field: ResidentField): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
}
