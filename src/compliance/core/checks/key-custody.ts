/** Shows for each key in use where it lives, by the nodes' daily reports, and who made it, by the signed minutes of ceremonies. */

import type { KeyInUse } from '../../../authority/members/node-report.js';
import { equalBytes, hexOf } from '../../../base/bytes.js';
import { decodeSignedMinutes, type CeremonyKey, type Minutes } from '../../../register/ceremony.js';
import { dateOf, finding, signedBy, type Check, type Finding } from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { newestReports } from './node-reports.js';

/** Far more ceremonies than a cluster holds in its life. */
const CEREMONIES = 4_096;

interface Ceremony {
  readonly record: PastRecord;
  readonly minutes: Minutes;
}

const acts = {
  generated: ['generated', '生成'],
  imported: ['imported into a token', 'トークンへ取り込み'],
  destroyed: ['a copy destroyed', '複製を廃棄'],
} as const;

const places = {
  file: ['in a file', 'ファイルに保管'],
  token: ['on a token', 'トークンに保管'],
  unknown: ['outside the nodes, at a place that is not on record', 'ノード外に保管（場所の記録なし）'],
} as const;

function placeOf({ storage }: CeremonyKey): keyof typeof places {
  return storage === 'token' || storage === 'extractableToken' ? 'token' : 'file';
}

/** @param all oldest first */
function describe(owner: string, key: KeyInUse, report: PastRecord, all: readonly Ceremony[]): Finding {
  const events = all.flatMap(({ record, minutes }) =>
    minutes.keys
      .filter(({ digest }) => equalBytes(digest, key.digest))
      .map((entry) => ({ record, minutes, entry })),
  );
  const last = events.findLast(({ minutes }) => minutes.act !== 'destroyed')?.entry;
  const place = key.place ?? (last === undefined ? 'unknown' : placeOf(last));
  // The minutes describe the present storage only if the key has not moved since.
  const isExposed =
    last !== undefined &&
    placeOf(last) === place &&
    (last.storage === 'extractableToken' || (last.storage === 'clearFile' && key.place === undefined));
  const maker = events.find(({ minutes }) => minutes.act === 'generated')?.minutes;
  const history = events.map(({ minutes: { act, at, people } }) => ({
    en: `${acts[act][0]} on ${dateOf(at)} before ${people.join(', ')}`,
    ja: `${dateOf(at)} に ${people.join('、')} の立会いで${acts[act][1]}`,
  }));
  const parts = [
    { en: places[place][0], ja: places[place][1] },
    ...(isExposed
      ? [
          {
            en: 'it can be read out unencrypted or extracted',
            ja: '平文で読み出すか、取り出すことができます',
          },
        ]
      : []),
    ...(maker === undefined
      ? [{ en: 'no signed minutes say who made it', ja: '生成者を示す署名付き議事録はありません' }]
      : []),
    ...history,
  ];
  const name = `${owner}${key.name} ${hexOf(key.digest).slice(0, 16)}`;
  return finding(
    isExposed ? 'amber' : 'green',
    `key ${name}: ${parts.map(({ en }) => en).join('; ')}`,
    `鍵 ${name}：${parts.map(({ ja }) => ja).join('。')}`,
    { records: [report, ...events.map(({ record }) => record)], ...(maker && signedBy(maker.people)) },
  );
}

/** Missing minutes lower no colour here: the register's entries, which may hold paper minutes, are judged by other checks. */
export const keysAccountedFor: Check = (context) => {
  const ceremonies = context.past
    .records({ type: 'keyCeremony' }, CEREMONIES)
    .toReversed()
    .map((record) => ({
      record,
      minutes: decodeSignedMinutes(record.fields('keyCeremony').minutes).minutes,
    }));
  const findings = new Map<string, Finding>();
  for (const { member, record, report } of newestReports(context))
    for (const key of report.safeguards?.keys ?? []) {
      // Every node reports the same roots.
      const owner = key.name === 'root' ? '' : `${member.id} `;
      findings.set(`${owner}${hexOf(key.digest)}`, describe(owner, key, record, ceremonies));
    }
  return [...findings.values()];
};
