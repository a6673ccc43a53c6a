/** Lists the contents of a bracket, a supplement, or a doubts, anchors, list or proof file, for `taactl cert show`. Nothing is verified here. */

import { CborError } from '#base/cbor.js';
import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Language } from '#base/language.js';
import { closingLines } from '#evidence/messages/details/closing.js';
import { bilingual, wholeSecond } from '#evidence/messages/text.js';
import { describeDoubt } from '#evidence/messages/details/findings.js';
import { leapTableOf } from '#evidence/moment/question/leap-seconds.js';
import { readMeasurementRecord, recordOf } from '#evidence/log/audit-records.js';
import { posixLabel } from '#base/calendar.js';
import { readAnchorsFile, type ProvingAnchor } from '#evidence/moment/anchors.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { readLapse, readDeviceState, readStopAcknowledgement } from '#evidence/moment/device-state.js';
import type { Supplement } from '#evidence/moment/supplement.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { decodeDoubtsFile, type VerifiedDoubts } from '#evidence/doubts/file.js';
import { decodeDoubtList, readDoubtRootRecord } from '#evidence/doubts/lists.js';
import { isDoubtsFile, openMomentFile } from '#evidence/moment/files.js';
import { decodeReceipt, type ProvenLeaf } from '#evidence/log/receipt.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import type { TokenListsFile } from '#evidence/moment/list-file.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { tokenListIn } from '#evidence/token-lists.js';
import { jsonOf } from '../../cli/answers.js';
import { isBracket, withFormatErrors, readEvidenceFile, decodeAuditCertificate } from './files.js';
import { auditText, detail, doubtJson, lineFields } from './moment-text.js';
import type { Json } from '../../../shared/output/output.js';
import { commonOf } from '#state-machine/records/index.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { closingJson } from '#operations/operator/closing-text.js';
import type { Fields } from '#operations/operator/orders/text.js';

interface Contents {
  readonly document: Readonly<Record<string, Json>>;
  readonly fields: Fields;
}

/** Null if the file is none of these. @throws CliError usage when a part of it cannot be read */
export function contentsOf(file: string): Contents | null {
  const bytes = readEvidenceFile(file);
  return withFormatErrors(`${file} is damaged`, () =>
    kindOfEvidence(bytes) === 'proof' ? describeProofFile(bytes) : describePart(bytes),
  );
}

function describePart(bytes: Uint8Array): Contents | null {
  const { excerpt, doubts, lists } = openMomentFile(bytes);
  if (excerpt !== null) return describeExcerpt(isBracket(bytes) ? 'bracket' : 'supplement', excerpt, doubts);
  if (lists !== undefined) return describeListFile(lists);
  const anchors = readAnchorsFile(bytes);
  if (anchors !== null) return describeAnchorsFile(anchors);
  return isDoubtsFile(bytes) ? describeDoubtsFile(decodeDoubts(bytes)) : null;
}

const tokenCount = (count: number): string => `${count} ${count === 1 ? 'token' : 'tokens'}`;

function describeProofFile(bytes: Uint8Array): Contents {
  const { stamps, files } = decodeProofFile(bytes);
  const parts = files.map((file): Contents => {
    const kind = kindOfEvidence(file) ?? 'unknown';
    return describePart(file) ?? { document: { kind }, fields: [[`${kind} file`, `${file.length} bytes`]] };
  });
  return {
    document: { kind: 'proof', tokens: [...stamps.keys()], files: parts.map(({ document }) => document) },
    fields: [['proof file', `for ${tokenCount(stamps.size)}`], ...parts.flatMap(({ fields }) => fields)],
  };
}

function describeListFile({ device, records }: TokenListsFile): Contents {
  const lists = records.map(({ leaf, index }) => {
    const list = tokenListIn(recordOf(leaf));
    if (list === null) throw new CborError('outOfRange', 'tokenLists', 'a record is not a token list');
    return {
      leaf: index,
      time: formatUtc(taiNs(BigInt.asIntN(64, list.time)), builtinLeapTable),
      count: list.count,
    };
  });
  return {
    document: { kind: 'tokenLists', device, lists },
    fields: [
      ['list file', `of ${device}`],
      ...lists.map(({ leaf, time, count }) => ['list', `${leaf} of ${time}: ${tokenCount(count)}`] as const),
    ],
  };
}

function describeAnchorsFile(anchors: readonly ProvingAnchor[]): Contents {
  const listed = anchors.map(({ checkpoint, token, proofs }) => {
    const seconds = readTimeStampToken(token)?.seconds;
    return {
      time: seconds === undefined ? null : posixLabel(seconds),
      size: String(readCheckpoint(checkpoint)?.checkpoint.size ?? 0),
      leaves: proofs.map(({ index }) => String(index)),
    };
  });
  return {
    document: { kind: 'anchors', anchors: listed },
    fields: listed.map(({ time, size, leaves }) => [
      'anchor',
      `of ${time ?? '-'} on the first ${size} records, with proofs for ${leaves.join(', ')}`,
    ]),
  };
}

type Listed = Pick<VerifiedDoubts, 'device' | 'doubts' | 'asOf' | 'complete' | 'closed'>;

function decodeDoubts(file: Uint8Array): Listed {
  const { record, common, own } = decodeDoubtsFile(file);
  const root = readDoubtRootRecord(record.leaf);
  const everybody = decodeDoubtList(common.leaf);
  const { device, doubts } = decodeDoubtList(own.leaf);
  if (root === null || device === null)
    throw new CborError('outOfRange', 'doubts', 'it lacks its record or the list of a device');
  const all = [...everybody.doubts, ...doubts].sort((a, b) => a.id - b.id);
  return { device, doubts: all, asOf: root.time, complete: root.complete, closed: root.closed };
}

export function describeDoubtsFile(
  { device, doubts, asOf, complete, closed }: Listed,
  leapTable = builtinLeapTable,
  language: Language = 'en',
): Contents {
  const date = formatUtc(asOf, leapTable);
  const subject = bilingual(
    `of ${device}, as known on ${date}`,
    `機器 ${device}、${wholeSecond(asOf, leapTable).ja}時点`,
  );
  const completeness = complete
    ? bilingual('yes', 'すべての疑義を記載しています')
    : bilingual(
        'no: doubts from before state machine version 7 are unknown',
        '状態機械の版 7 より前の疑義は不明です',
      );
  const entries = doubts.map((doubt) => detail(bilingual('doubt', '疑義'), describeDoubt(doubt, leapTable)));
  const lines = [
    detail(bilingual('doubts file', '疑義ファイル'), subject),
    detail(bilingual('complete', '記載の範囲'), completeness),
    ...closingLines(closed),
    ...(entries.length === 0 ? [detail(bilingual('doubts', '疑義'), bilingual('none', 'なし'))] : entries),
  ];
  return {
    document: {
      kind: 'doubts',
      device,
      asOf: date,
      complete,
      ...(closed && { closed: closingJson(closed) }),
      doubts: doubts.map((doubt) => doubtJson(doubt, leapTable)),
    },
    fields: lineFields(lines, language),
  };
}

function describeExcerpt(
  kind: string,
  { checkpoint, receipts, records, units }: Supplement,
  doubts: Uint8Array | null,
): Contents {
  const statements = receipts.map(
    (receipt) => decodeAuditCertificate(decodeReceipt(receipt).certificate).statement,
  );
  const leapTable = leapTableOf(statements);
  const listed = records.map((record) => describeRecord(record, leapTable));
  const subjects = units.flatMap(({ body }) => decodeUnits(body) ?? []).map(subjectOf);
  const log = readCheckpoint(checkpoint)?.checkpoint;
  const carried = doubts === null ? null : describeDoubtsFile(decodeDoubts(doubts), leapTable);
  return {
    document: {
      kind,
      checkpoint: log === undefined ? null : { origin: log.origin, size: String(log.size) },
      statements: statements.map((statement) => jsonOf(statement)),
      records: listed,
      units: subjects,
      doubtsFile: carried?.document ?? null,
    },
    fields: [
      [kind, log === undefined ? 'with a damaged checkpoint' : `of ${log.origin}, size ${log.size}`],
      ...statements.map((statement) => ['audit', auditText(statement, leapTable).en] as const),
      ...listed.map(
        ({ leaf, time, summary }) => ['record', `${leaf} of ${time ?? '-'}: ${summary}`] as const,
      ),
      ...subjects.map((subject) => ['time-stamping unit', subject] as const),
      ...(carried?.fields ?? []),
    ],
  };
}

function describeRecord({ leaf, index }: ProvenLeaf, leapTable: LeapTable) {
  const time = commonOf(recordOf(leaf)).time ?? null;
  const measured = readMeasurementRecord(leaf);
  const restriction = readRestriction(leaf, index);
  const summary = measured
    ? `audit ${measured.sequence} of ${measured.device}, verdict ${measured.judgement.verdict}`
    : restriction
      ? `${restrictionKinds[restriction.kind]} ${restriction.device}: ${restriction.reason}`
      : summariseState(leaf);
  return {
    leaf: index,
    time: time === null ? null : formatUtc(taiNs(BigInt.asIntN(64, time)), leapTable),
    summary,
  };
}

function summariseState(leaf: Uint8Array): string {
  const record = recordOf(leaf) ?? new Map<string, never>();
  const deviceState = readDeviceState(record, 0);
  const acknowledged = readStopAcknowledgement(record);
  if (acknowledged !== null) return `acknowledgement of the stop in record ${acknowledged.order}`;
  if (deviceState === null) return 'a record that does not belong into a bracket';
  return [
    `${deviceState.isChange ? 'change of the units or the group' : 'state'} of ${commonOf(record).device}`,
    ...(readLapse(record) === null ? [] : ['without a lease']),
    ...(deviceState.group.length === 0 ? [] : [`in a group with ${deviceState.group.join(', ')}`]),
  ].join(', ');
}

const restrictionKinds = {
  stopped: 'stop of',
  released: 'release of',
  keySuspended: 'suspended key of',
  keyCompromised: 'stolen key of',
} as const;
