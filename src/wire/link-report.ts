/** The report in which a node tells its peers what it receives from each member (docs/internals/node-formats.md, Link reports). */

/** `all` also stands for a connected peer whose large messages were not tried. */
export type Reception = 'all' | 'small' | 'none';

const linePattern = /^([a-z0-9-]{1,63}) (all|small|none)$/;
/** Far more than the members of any cluster need. */
const MAX_BYTES = 4_000;

export const encodeLinkReport = (report: ReadonlyMap<string, Reception>): Uint8Array =>
  Buffer.from([...report].map(([node, reception]) => `${node} ${reception}\n`).join(''), 'latin1');

/** Lines of another form are ignored, so that a later version can add some. */
export function decodeLinkReport(bytes: Uint8Array): ReadonlyMap<string, Reception> {
  const report = new Map<string, Reception>();
  for (const line of Buffer.from(bytes.subarray(0, MAX_BYTES)).toString('latin1').split('\n')) {
    const [, node, reception] = linePattern.exec(line) ?? [];
    if (node !== undefined) report.set(node, reception as Reception);
  }
  return report;
}
