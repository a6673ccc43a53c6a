/** The output of `taactl notice test`: one row for every member, also for one that could not be asked. */

import type { NodeStatus__Output } from '../../../../src/wire/gen/taa/v1/NodeStatus.js';
import type { TestMailResponse__Output } from '../../../../src/wire/gen/taa/v1/TestMailResponse.js';
import type { RpcError } from '../../../../src/wire/rpc-error.js';
import { exitCodeOf } from '../../../shared/outcome.js';
import { renderTable } from '../../../shared/output/table.js';
import { exitCodes } from '../../../../src/operator/errors.js';
import type { NodeAnswer } from '../../../../src/operator/answers.js';

export type MailTestRow = Readonly<TestMailResponse__Output> & {
  readonly node: string;
  readonly result: 'accepted' | 'failed' | 'not tested' | 'not needed';
};

const nothing = { server: '', recipient: '', reply: '', problem: '', warnings: [] };

/** @throws RpcError if the caller's role may not test */
export function mailTestRows(
  members: readonly Pick<NodeStatus__Output, 'node' | 'kind'>[],
  answers: readonly NodeAnswer<TestMailResponse__Output>[],
): readonly MailTestRow[] {
  const names = new Set([...members, ...answers].map(({ node }) => node));
  return [...names].map((node) => {
    const answer = answers.find((each) => each.node === node);
    if (answer === undefined || 'error' in answer)
      return { node, result: 'not tested', ...nothing, problem: whyNotTested(answer?.error) };
    const { value } = answer;
    // A witness needs no mail server, because it leads only until another node can take over.
    const isWitness = members.some((member) => member.node === node && member.kind === 'witness');
    if (isWitness && value.server === '') return { node, result: 'not needed', ...nothing };
    return { node, result: value.problem === '' ? 'accepted' : 'failed', ...value };
  });
}

function whyNotTested(error: RpcError | undefined): string {
  if (error === undefined) return 'its address is not known; add it to --endpoints';
  if (exitCodeOf(error) === exitCodes.denied) throw error;
  return error.reason === 'METHOD_UNKNOWN'
    ? 'its program is too old for this test; upgrade it'
    : error.message;
}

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
