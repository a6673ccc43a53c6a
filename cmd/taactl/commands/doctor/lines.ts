/** The findings as `taactl doctor` and `taactl status` print them. */

import { safeText } from '#base/safe-text.js';
import type { Area } from '#reporting/diagnosis/declaration.js';
import type { Finding } from '#operations/operator/doctor/finding.js';

const prefixes = { problem: '', notChecked: 'not checked: ', note: 'note: ' } as const;

/** The problems first. Each line is there once, with the areas that it concerns. */
export function findingLines(findings: readonly Finding[]): ReadonlyMap<string, readonly Area[]> {
  const lines = new Map<string, readonly Area[]>();
  for (const [wanted, prefix] of Object.entries(prefixes))
    for (const { area, node, message, detail } of findings.filter(({ state }) => state === wanted)) {
      // General advice is the same for every node, and for the cluster.
      const alike = detail === '' ? findings.filter((other) => other.message === message) : [{ node }];
      const names = new Set(alike.map((each) => each.node ?? 'cluster'));
      const line = safeText(`${[...names].join(', ')}: ${prefix}${message}`);
      lines.set(line, [...new Set([...(lines.get(line) ?? []), area])]);
    }
  return lines;
}
