/** Compliance checks on the list of `taactl expiry`: keys, certificates and leap-second lists that expire, and caps that fill up. */

import type { Expiry, ExpiryKind } from '#state-machine/expiry/expiry.js';
import { warningsOf } from '#state-machine/expiry/texts.js';
import { DAY_S } from '#base/time/types.js';
import {
  dateOf,
  finding,
  green,
  remark,
  MAX_NAMED_ITEMS,
  type Check,
  type CheckContext,
} from '../finding.js';

/** What only one node knows is left out, so that a copied directory gives the same table. TSAs appear by their opaque ids. */
const recorded = ({ facts }: CheckContext, kinds: readonly ExpiryKind[]): readonly Expiry[] =>
  facts.expiries
    .filter(({ kind, source }) => source === 'log' && kinds.includes(kind))
    .map((entry) => ({ ...entry, name: entry.device || entry.name }));

const nothingDue =
  (kinds: readonly ExpiryKind[]): Check =>
  (context) =>
    warningsOf(recorded(context, kinds), context.now).map(({ urgency, entries, problem, advice, commands }) =>
      finding(
        urgency === 'over' ? 'red' : 'amber',
        `${problem.en}; ${advice.en}`,
        `${problem.ja}。${advice.ja}`,
        {
          records: entries.slice(0, MAX_NAMED_ITEMS),
          remedy: commands,
        },
      ),
    );

export const certificatesRenewed = nothingDue([
  'person',
  'node',
  'tsa',
  'issuing',
  'unit',
  'root',
  'tlsKey',
  'ntpKey',
]);

export const reservesLeft = nothingDue(['leapList', 'cap', 'approvers']);

/** Enough for a yearly renewal of seven members over thirty years. */
const RENEWALS_SEARCHED = 256;

/** The state does not keep when an issuing key replaced another, but the log does. */
function withKeyDate({ past }: CheckContext, entry: Expiry): Expiry {
  if (entry.kind !== 'issuing' || entry.keySince > 0) return entry;
  const record = past.records({ type: 'issuerRenewed' }, RENEWALS_SEARCHED).find(({ fields }) => {
    const renewal = fields('issuerRenewed');
    return `node/${renewal.renewed}` === entry.name && renewal.has('replaces');
  });
  return record === undefined ? entry : { ...entry, keySince: record.time, leaf: record.leaf };
}

const keyTitles = [
  ['root', 'keys of roots', 'ルートの鍵'],
  ['issuing', 'issuing keys', '発行鍵'],
  ['node', 'TLS keys of nodes', 'ノードの TLS 鍵'],
  ['person', 'TLS keys of people', '担当者の TLS 鍵'],
  ['tsa', 'keys of TSAs', 'TSA の鍵'],
  ['ntpKey', 'NTP keys', 'NTP 鍵'],
] as const;

/** The oldest keys of each kind that the row names. `taactl expiry` lists all. */
const MAX_AGES = 128;

/** Renewal gives a key a new period of validity, but does not make it younger. */
export const keyAges: Check = (context) =>
  keyTitles.flatMap(([kind, en, ja]) => {
    const keys = recorded(context, [kind])
      .map((entry) => withKeyDate(context, entry))
      .filter(({ keySince }) => keySince > 0)
      .sort((a, b) => a.keySince - b.keySince);
    if (keys.length === 0) return [];
    const ages = (unit: string): string =>
      keys
        .slice(0, MAX_AGES)
        .map(
          ({ name, keySince }) =>
            `${name} ${Math.max(0, Math.floor((context.now - keySince) / DAY_S))} ${unit} (${dateOf(keySince)})`,
        )
        .join(', ') + (keys.length > MAX_AGES ? ` … (${keys.length})` : '');
    return remark(
      `age of the ${en}, from their first record: ${ages('days')}`,
      `${ja}の経過日数（最初の記録から）：${ages('日')}`,
      {
        records: keys.slice(0, 1),
      },
    );
  });

/** States the lifetime while every key keeps to it. `certificatesRenewed` names those that do not. */
export const keyLifeKept: Check = (context) => {
  const [oldest] = recorded(context, ['tlsKey', 'ntpKey']).toSorted((a, b) => a.until - b.until);
  if (oldest === undefined || oldest.until < context.now) return [];
  const days = Math.floor((oldest.until - oldest.keySince) / DAY_S);
  const date = dateOf(oldest.until);
  return [
    green(
      `the policy gives TLS and NTP keys a lifetime of ${days} days, which the oldest on record reaches on ${date}`,
      `ポリシーが定める TLS 鍵と NTP 鍵の有効期間は ${days} 日で、記録にある最も古い鍵の期限は ${date} です`,
      { records: [oldest] },
    ),
  ];
};
