/** The findings as `taactl doctor` and `taactl status` print them. */

import { safeText } from '../../../../src/base/safe-text.js';
import type { Area } from '../../../../src/diagnosis/declaration.js';
import type { Finding } from '../../../../src/operator/doctor/finding.js';

const prefixes = { problem: '', notChecked: 'not checked: ', note: 'note: ' } as const;

/** The problems first. Each line is there once, with the areas that it concerns. */
export function findingLines(findings: readonly Finding[]): ReadonlyMap<string, readonly Area[]> {
  const lines = new Map<string, readonly Area[]>();
  for (const [wanted, prefix] of Object.entries(prefixes))
    for (const { area, node, message } of findings.filter(({ state }) => state === wanted)) {
      const line = safeText(`${node ?? 'cluster'}: ${prefix}${message}`);
      lines.set(line, [...(lines.get(line) ?? []), area]);
    }
  return lines;
}
