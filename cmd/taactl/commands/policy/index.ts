/** `taactl policy …`: the policy of the cluster, and the file that holds a policy or a change of it. */

import type { PolicyChange } from '../../../../src/state-machine/policy.js';
import { durNs } from '../../../../src/time/types.js';
import { type CborObject, encode } from '../../../../src/base/cbor.js';
import { DRILL_DAYS, drills } from '../../../../src/register/drills.js';
import { jsonOf } from '../../cli/answers.js';
import { auditFields } from '../client/list.js';
import { warnWithoutSpare } from '../../order/approvers.js';
import { parseDuration } from '../../cli/durations.js';
import { submitOrder } from '../../order/submit.js';
import { requireHarmless, stopLimitWarningAfter } from '../../../../src/operator/orders/policy-gaps.js';
import { signaturesText } from '../../../../src/operator/orders/changes.js';
import { print, withConnection } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { command, group, withDryRun } from '../../cli/options.js';
import { CliError, exitCodes, usageError } from '../../../../src/client/errors.js';
import { formatNs } from '../../../../src/time/duration-text.js';
import { formatSpan } from '../../../../src/operator/time-text.js';
import { fetchPeople } from '../../../../src/operator/orders/approvers.js';
import { requiredString, requiredNumber } from '../../../shared/options.js';
import { maxTokensIn } from '../client/token-audits.js';
import { decodeMap, parse } from '../../../../src/base/cbor-reader.js';

const show = command(
  'show',
  {
    summary: 'Show the policy in force, with its version',
    examples: ['taactl policy show'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      await connection.askNewest();
      const { value } = await connection.call('GetPolicy', {});
      print(session, flags, jsonOf(value), () =>
        renderFields([
          ['version', value.version],
          ...auditFields(value.audit),
          ...(value.maxTokens === 0
            ? []
            : [
                [
                  'audits by token',
                  `at most ${value.maxTokens} tokens, maximum delay ${formatNs(BigInt(value.tokenMaxDelayNs))}`,
                ] as const,
              ]),
          ['alarm of a clock', `±${formatNs(BigInt(value.taaAlarmNs))}`],
          ['stop of a clock', `±${formatNs(BigInt(value.taaStopNs))}`],
          ['confirmed by', value.confirmBy],
          ['notice before a suspension', formatSpan(BigInt(value.suspensionNoticeNs))],
          ['notice before the end', formatSpan(BigInt(value.terminationNoticeNs))],
          ['policy OID', value.policyOid],
          ['source OID', value.sourceOid === '' ? '-' : value.sourceOid],
          ['source', value.sourceName],
          ...value.approvals.map(({ orders, signatures, roles }): [string, string] => [
            `signatures: ${orders}`,
            signaturesText(signatures, roles),
          ]),
          // A node of an earlier release does not send these fields.
          ...(value.keyLifeNs === '0'
            ? []
            : [['life of TLS and NTP keys', formatSpan(BigInt(value.keyLifeNs))] as const]),
          ...(value.reportDay === 0
            ? []
            : [['monthly reports', `on day ${value.reportDay} of the next month`] as const]),
          ...value.anchors.map((url) => ['anchored by', url] as const),
          ...value.drillDays.map(({ drill, days }) => [`drill ${drill}`, `every ${days} days`] as const),
        ]),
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
    await submitOrder(flags, session, act, null, async (connected) => {
      await requireHarmless(connected, act.change);
      const warning = await stopLimitWarningAfter(connected, act.change);
      if (warning !== null) session.stderr.write(`taactl: ${warning}\n`);
      const { approvals } = act.change;
      if (approvals !== undefined)
        warnWithoutSpare(session, await fetchPeople(connected.connection), approvals);
      return [['policy', `version ${basedOn + 1}`]];
    });
  },
);

/** @throws CliError usage */
async function readPolicyChange(file: string): Promise<PolicyChange> {
  const { readChange } = await import('../../../../src/state-machine/policy.js');
  const policy = await readPolicyFile(file);
  if (Object.keys(policy).length === 0) throw usageError(`${file} changes nothing`);
  const read = parse(() => decodeMap(encode(policy), file, readChange));
  if (!read.ok) throw usageError(read.error.message);
  return read.value;
}

// ---- the file ------------------------------------------------------------------------------------------------------

const auditLengths = ['limit', 'interval', 'maxDelay', 'certificateLife', 'lease', 'voidAfter'];
const lengths = ['taaAlarm', 'taaStop', 'suspensionNotice', 'terminationNotice', 'keyLife'];
const classes = ['permits', 'routine'];
const texts = ['confirmBy', 'policyOid', 'sourceOid', 'sourceName'];

/**
 * Reads a policy file. Durations are written as in flags, such as 500ms.
 * @throws CliError usage for an unknown key or an invalid value
 */
export async function readPolicyFile(file: string): Promise<CborObject> {
  const { readYamlMap } = await import('../../../../src/operator/genesis-making.js');
  const map = readYamlMap(file);
  const policy: Record<string, CborObject[string]> = {};
  for (const [key, value] of Object.entries(map)) {
    if (key === 'audit' && typeof value === 'object' && value !== null) {
      policy[key] = Object.fromEntries(
        Object.entries(value).map(([inner, length]) => {
          if (!auditLengths.includes(inner)) throw unknownKey(file, `audit.${inner}`, auditLengths);
          return [inner, durNs(parseDuration(`${file}: audit.${inner}`, String(length)))];
        }),
      );
    } else if (lengths.includes(key)) policy[key] = parseDuration(`${file}: ${key}`, String(value));
    else if (texts.includes(key)) policy[key] = textOf(file, key, value);
    else if (key === 'approvals') policy[key] = parseApprovals(file, value);
    else if (key === 'reportDay') policy[key] = parseReportDay(file, value);
    else if (key === 'drillDays') policy[key] = parseDrillDays(file, value);
    else if (key === 'tokenAudit') policy[key] = tokenPolicyIn(file, value);
    else if (key === 'anchors') policy[key] = anchorsIn(file, value);
    else
      throw unknownKey(file, key, [
        'audit',
        ...lengths,
        ...texts,
        'approvals',
        'reportDay',
        'drillDays',
        'tokenAudit',
        'anchors',
      ]);
  }
  return policy;
}

/** @throws CliError usage */
function parseReportDay(file: string, value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= 28) return value;
  throw usageError(`${file}: reportDay is the day of the next month on which reports are made, 1 to 28`);
}

/** @throws CliError usage */
function parseDrillDays(file: string, value: unknown): CborObject {
  if (typeof value !== 'object' || value === null)
    throw usageError(`${file}: drillDays: write restore: 92 below it`);
  const { least, most } = DRILL_DAYS;
  return Object.fromEntries(
    Object.entries(value).map(([name, days]: [string, unknown]) => {
      if (!drills.some((drill) => drill === name)) throw unknownKey(file, `drillDays.${name}`, drills);
      if (typeof days === 'number' && Number.isInteger(days) && days >= least && days <= most)
        return [name, days];
      throw usageError(`${file}: drillDays.${name} is a number of days without a unit, ${least} to ${most}`);
    }),
  );
}

/**
 * Parses, for each class of orders, how many must sign (`permits: 2`) and optionally which roles approve (`permits: {signatures: 2, roles:
 * [admin]}`).
 * @throws CliError usage
 */
function parseApprovals(file: string, value: unknown): CborObject {
  if (typeof value !== 'object' || value === null)
    throw usageError(`${file}: approvals: write permits: 2 below it`);
  return Object.fromEntries(
    Object.entries(value).map(([name, needed]: [string, unknown]) => {
      if (!classes.includes(name)) throw unknownKey(file, `approvals.${name}`, classes);
      return [
        name,
        typeof needed === 'number' ? { signatures: needed, roles: ['admin'] } : (needed as CborObject),
      ];
    }),
  );
}

/**
 * Requires a string, because YAML reads an unquoted 1.2 as a number.
 * @throws CliError usage
 */
function textOf(file: string, key: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw usageError(`${file}: ${key} must be a string; put it in quotes: ${key}: "${String(value)}"`);
}

/** @throws CliError usage */
function tokenPolicyIn(file: string, value: unknown): CborObject {
  if (typeof value !== 'object' || value === null)
    throw usageError(`${file}: tokenAudit: write maxTokens: 10 or maxDelay: 400ms below it`);
  return Object.fromEntries(
    Object.entries(value).map(([name, given]: [string, unknown]): [string, number | bigint] => {
      const key = `tokenAudit.${name}`;
      if (name === 'maxTokens') return [name, maxTokensIn(`${file}: ${key}`, given)];
      if (name === 'maxDelay') return [name, parseDuration(`${file}: ${key}`, String(given))];
      throw unknownKey(file, key, ['maxTokens', 'maxDelay']);
    }),
  );
}

/** @throws CliError usage */
function anchorsIn(file: string, value: unknown): readonly string[] {
  if (Array.isArray(value) && value.every((url) => typeof url === 'string')) return value;
  throw usageError(
    `${file}: anchors is a list of URLs; write anchors: [https://tsa.example/], or anchors: [] for none`,
  );
}

const unknownKey = (file: string, key: string, known: readonly string[]): CliError =>
  new CliError(
    exitCodes.usage,
    'USAGE',
    `${file}: ${key} is not a known key; the keys are ${known.join(', ')}`,
  );

export const policyCommands = group(
  'policy',
  'Show and change the audit limits, intervals and other rules of the cluster',
  'show, change',
  [show, change],
);
