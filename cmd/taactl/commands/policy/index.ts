/** `taactl policy …`: shows and changes the cluster's policy. */

import { jsonOf } from '../../cli/answers.js';
import { auditFields } from '../client/list.js';
import { warnWithoutSpare } from '../../order/approvers.js';
import { submitOrder } from '../../order/submit.js';
import { requireHarmless, stopLimitWarningAfter } from '#operations/operator/orders/policy-gaps.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { fetchPeople } from '#operations/operator/orders/approvers.js';
import { requiredString, requiredNumber } from '../../../shared/options.js';
import { policyRows } from '#operations/operator/orders/policy-text.js';
import { readPolicyChange } from './file.js';

const show = command(
  'show',
  {
    summary: 'Show the policy in force, with its version',
    examples: ['taactl policy show'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      const { value } = await connection.call('GetPolicy', {});
      print(session, flags, jsonOf(value), () =>
        renderFields([['version', value.version], ...auditFields(value.audit), ...policyRows(value)]),
      );
    }),
);

const change = command(
  'change <file>',
  {
    summary: 'Change the policy for all audits that are measured from now on',
    examples: ['taactl policy change change.yaml --based-on 3 --dry-run'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('file', requiredString('YAML file with the keys that change'))
      .option(
        'based-on',
        requiredNumber('version shown by policy show; refused if somebody has changed the policy since'),
      )
      .check(
        ({ 'based-on': basedOn }) =>
          (Number.isSafeInteger(basedOn) && basedOn > 0) ||
          '--based-on: the version must be a whole number, at least 1',
      ),
  async (flags, session) => {
    const { basedOn } = flags;
    const act = { command: 'setClusterPolicy', basedOn, change: await readPolicyChange(flags.file) } as const;
    await submitOrder(flags, session, act, {
      extraFields: async (connected) => {
        await requireHarmless(connected, act.change);
        const warning = await stopLimitWarningAfter(connected, act.change);
        if (warning !== null) session.stderr.write(`taactl: ${warning}\n`);
        const { approvals } = act.change;
        if (approvals !== undefined)
          warnWithoutSpare(session, await fetchPeople(connected.connection), approvals);
        return [['policy', `version ${basedOn + 1}`]];
      },
    });
  },
);

export const policyCommands = group(
  'policy',
  'Show and change the audit limits, intervals and other rules of the cluster',
  [show, change],
);
