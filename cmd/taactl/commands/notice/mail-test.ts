/** The output of `taactl notice test`: one row for every member, also for one that could not be asked. */

import { renderTable } from '../../../shared/output/table.js';
import type { MailTestRow } from '../../../../src/operator/subscribers/deliveries.js';

export function mailTestText(rows: readonly MailTestRow[]): string {
  const table = renderTable(
    [
      { title: 'node', value: (row) => row.node },
      { title: 'mail server', value: (row) => row.server || '-' },
      { title: 'result', value: (row) => (row.reply === '' ? row.result : `${row.result} (${row.reply})`) },
    ],
    rows,
  );
  const remarks = rows.flatMap(({ node, problem, warnings }) =>
    [problem, ...warnings].filter((text) => text !== '').map((text) => `${node}: ${text}\n`),
  );
  const recipients = new Set(rows.filter(({ result }) => result === 'accepted').map((row) => row.recipient));
  if (recipients.size > 0)
    remarks.push(`Check that each accepted message has arrived at ${[...recipients].join(', ')}.\n`);
  return `${table}\n${remarks.join('')}`;
}
