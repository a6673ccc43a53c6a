/**
 * The compliance check of key custody. For each key in use, the nodes' daily reports show where the key is stored, and the signed minutes of
 * key ceremonies show who generated it. Where the reports and the minutes disagree, the worse result counts.
 */

import type { KeyInUse } from '#state-machine/members/node-report.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { decodeSignedMinutes, type CeremonyKey, type Minutes } from '#state-machine/register/ceremony.js';
import {
  dateOf,
  finding,
  signedBy,
  worstOf,
  type Check,
  type CheckContext,
  type Colour,
  type CriterionFinding,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { REPORT_NOW, RESTART } from '../remedies.js';
import { newestReports } from './node-reports.js';

/** Far more ceremonies, and reports of stolen keys, than a cluster has in its life. */
const RECORDS = 4_096;

/** What the minutes of one ceremony say about one key. */
interface KeyEvent {
  readonly record: PastRecord;
  readonly minutes: Minutes;
  readonly entry: CeremonyKey;
}

/** One clause of the finding about a key. */
interface Clause {
  readonly en: string;
  readonly ja: string;
  readonly colour: Colour;
  readonly remedy?: readonly string[];
  readonly record?: PastRecord;
  /** It says what is not on record. */
  readonly isGap?: true;
}

const fact = (en: string, ja: string): Clause => ({ en, ja, colour: 'green' });
const gap = (en: string, ja: string): Clause => ({ ...fact(en, ja), isGap: true });

const clauses = {
  file: fact('in a file', 'ファイルに保管'),
  fileByMinutes: fact('in a file, according to its minutes', '議事録によればファイルに保管'),
  generatedOnToken: fact('on a token that generated it', 'HSM 等のトークン内で生成・保管'),
  importedIntoToken: fact('on a token, imported', 'HSM 等のトークンに取り込んで保管'),
  unknown: gap('outside the nodes, at a place that is not on record', 'ノード外に保管（場所の記録なし）'),
  noMaker: gap('no signed minutes say who made it', '生成時の署名付き議事録なし'),
  unconfirmed: {
    en: 'configured for a token that did not answer for the daily report',
    ja: 'トークンを使う設定ですが、日次報告の際にトークンが応答しませんでした',
    colour: 'amber',
    remedy: [REPORT_NOW],
  },
  exposed: {
    en: 'it can be read out unencrypted or extracted',
    ja: '平文での読み出し、または外部への取り出しが可能な状態です',
    colour: 'amber',
  },
  stillInFile: {
    en: 'its minutes put it on a token, but the node uses a file',
    ja: '議事録ではトークン上にありますが、ノードはファイルを使っています',
    colour: 'amber',
    remedy: [RESTART],
  },
  importNotRecorded: {
    en: 'no signed minutes record the import and the destruction of its file',
    ja: '取り込みと鍵ファイルの廃棄を記録した署名付き議事録がありません',
    colour: 'red',
    remedy: [
      'taactl ceremony import --keys KEY_FILE --people NAME OTHER_NAME --place PLACE --out MINUTES_FILE',
      'taactl ceremony sign MINUTES_FILE NAME',
      'taactl ceremony sign MINUTES_FILE OTHER_NAME',
      'taactl ceremony enter MINUTES_FILE',
    ],
  },
} as const satisfies Record<string, Clause>;

const isOnToken = ({ storage }: CeremonyKey): boolean =>
  storage === 'token' || storage === 'extractableToken';

/** @param events oldest first */
function custodyClauses(key: KeyInUse, events: readonly KeyEvent[]): readonly Clause[] {
  const arrivals = events.filter(({ minutes }) => minutes.act !== 'destroyed');
  const last = arrivals.at(-1)?.entry;
  if (key.place === 'file') return [clauses.file, ...(last && isOnToken(last) ? [clauses.stillInFile] : [])];
  if (key.place === undefined) {
    // No node has the key of a root, so only the minutes can say where it is.
    const newest = events.findLast(({ entry }) => entry.location === last?.location);
    if (last === undefined || newest?.minutes.act === 'destroyed') return [clauses.unknown];
    if (!isOnToken(last))
      return [clauses.fileByMinutes, ...(last.storage === 'clearFile' ? [clauses.exposed] : [])];
  } else if (key.imported === undefined) return [clauses.unconfirmed];
  const isRecorded = arrivals.some(({ minutes, entry }) => minutes.act === 'imported' || entry.imported);
  const isImported = key.imported === true || isRecorded || arrivals.some(({ entry }) => !isOnToken(entry));
  return [
    isImported ? clauses.importedIntoToken : clauses.generatedOnToken,
    ...(key.extractable === true || last?.storage === 'extractableToken' ? [clauses.exposed] : []),
    ...(isImported && !isRecorded ? [clauses.importNotRecorded] : []),
  ];
}

const acts = {
  generated: ['generated', '生成'],
  generatedAndImported: ['generated as a file and imported', 'ファイルとして生成し、トークンへ取り込み'],
  imported: ['imported into a token', 'トークンへ取り込み'],
  earlier: ['an earlier import put on record', '以前の取り込みを記録'],
  destroyed: ['a copy destroyed', 'コピーを廃棄'],
} as const;

function historyClause({ record, minutes: { act, at, people }, entry }: KeyEvent): Clause {
  const isBoth = act === 'generated' && entry.imported === true;
  const [en, ja] = acts[entry.earlier === true ? 'earlier' : isBoth ? 'generatedAndImported' : act];
  return {
    ...fact(
      `${en} on ${dateOf(at)} before ${people.join(', ')}`,
      `${dateOf(at)} に ${people.join('、')} の立会いで${ja}`,
    ),
    record,
  };
}

/** A report that a root is stolen changes nothing by itself: nodes and TSAs trust the root until it is distrusted. */
function trustClauses({ past }: CheckContext, { name, digest }: KeyInUse): readonly Clause[] {
  if (name !== 'root') return [];
  const distrust = past
    .records({ type: 'rootDistrusted' }, RECORDS)
    .find(({ fields }) => equalBytes(fields('rootDistrusted').key, digest));
  if (distrust !== undefined)
    return [{ ...fact('distrusted by an order', '指示により信頼を取り消し済み'), record: distrust }];
  return past
    .records({ type: 'keyCompromised' }, RECORDS)
    .filter(({ fields }) => equalBytes(sha256(fields('keyCompromised').spki), digest))
    .map((record) => ({
      en: 'reported as compromised, and still trusted',
      ja: '危殆化が報告されていますが、信頼の取り消しが未了です',
      colour: 'red',
      remedy: ['taactl key distrust-root ROOT_CERTIFICATE --reason TEXT'],
      record,
    }));
}

function describe(
  context: CheckContext,
  owner: string,
  key: KeyInUse,
  report: PastRecord,
  events: readonly KeyEvent[],
): CriterionFinding {
  const maker = events.find(({ minutes }) => minutes.act === 'generated')?.minutes;
  const parts: readonly Clause[] = [
    ...custodyClauses(key, events),
    ...trustClauses(context, key),
    ...(maker === undefined ? [clauses.noMaker] : []),
    ...events.map(historyClause),
  ];
  const name = `${owner}${key.name} ${hexOf(key.digest).slice(0, 16)}`;
  const en = parts.map((part) => part.en).join('; ');
  const ja = parts.map((part) => part.ja).join('。');
  const found = finding(worstOf(parts), `key ${name}: ${en}`, `鍵 ${name}：${ja}`, {
    records: [report, ...parts.map(({ record }) => record)],
    remedy: parts.flatMap(({ remedy = [] }) => remedy),
    ...(maker && signedBy(maker.people)),
  });
  const statement = { subject: name, says: { en: `keys: ${en}`, ja: `鍵：${ja}` } };
  const isRemark = found.colour === 'green' && parts.some(({ isGap }) => isGap);
  return { ...found, statement, ...(isRemark && { isRemark }) };
}

/** Missing minutes of a generation lower no colour here: the register's entries, which may hold paper minutes, are judged by other checks. */
export const keysAccountedFor: Check = (context) => {
  const events = context.past
    .records({ type: 'keyCeremony' }, RECORDS)
    .toReversed()
    .flatMap((record) => {
      const { minutes } = decodeSignedMinutes(record.fields('keyCeremony').minutes);
      return minutes.keys.map((entry) => ({ record, minutes, entry }));
    });
  const findings = new Map<string, CriterionFinding>();
  for (const { member, record, report } of newestReports(context))
    for (const key of report.safeguards?.keys ?? []) {
      // Every node reports the same roots.
      const owner = key.name === 'root' ? '' : `${member.id} `;
      const own = events.filter(({ entry }) => equalBytes(entry.digest, key.digest));
      findings.set(`${owner}${hexOf(key.digest)}`, describe(context, owner, key, record, own));
    }
  return [...findings.values()];
};
