/** Says on a terminal what `taactl compliance verify` has proved, and what it has not. */

import type { Language } from '#base/language.js';
import type { VerifiedExport } from '#operations/auditor/export/verify.js';
import { printable } from '../../../shared/output/table.js';

/** For programs: `files` is proved only by the export's checksum, and `colours` and `completeness` only by the whole log. */
type Claim = 'records' | 'documents' | 'files' | 'colours' | 'completeness';

interface Claims {
  readonly proved: readonly Claim[];
  readonly notProved: readonly Claim[];
}

export const claimsByResult: Readonly<Record<VerifiedExport['result'], Claims>> = {
  verified: { proved: ['records', 'documents', 'files'], notProved: ['colours', 'completeness'] },
  notFullyChecked: { proved: ['records', 'documents'], notProved: ['files', 'colours', 'completeness'] },
  failed: { proved: [], notProved: ['records', 'documents', 'files', 'colours', 'completeness'] },
};

const messages = {
  en: {
    failed: 'This folder does not verify.',
    mixedUp:
      "The value of --fingerprint is the TAA's fingerprint. Give the export's checksum, which taactl compliance export printed.",
    skipped: 'Skipped, because system folders and recycle bins are no part of an export:',
    proved: 'Proved:',
    notProved: 'Not proved:',
    records: 'each record is in the log that a majority of the nodes signed',
    documents: 'each document is the one that a record names',
    files: 'pages, table and samples are as the TAA exported them',
    colours: 'the colours of the rows follow from the log',
    completeness: 'no record was left out',
    fingerprint: 'Fingerprint of the TAA, to compare with the published one:',
    checksum: 'Checksum of the export, which the TAA must confirm (--fingerprint):',
    derive: 'To derive the colours anew, get a copy of a data directory, and run:',
  },
  ja: {
    failed: 'このフォルダは検証に合格しませんでした。',
    mixedUp:
      '--fingerprint に指定された値は TAA の識別値です。taactl compliance export が表示したチェックサムを指定してください。',
    skipped: '次のシステムフォルダやごみ箱は提出資料に含まれないため、検証の対象外としました：',
    proved: '検証できた事項：',
    notProved: '検証していない事項：',
    records: '各記録が、過半数のノードの署名した監査ログに含まれること',
    documents: '各文書が、記録の指すものと同一であること',
    files: 'ページ、表、見本が、TAA の出力したものと同一であること',
    colours: '各項目の確認結果（○△×）が、監査ログから正しく導かれていること',
    completeness: '記録に収録漏れがないこと',
    fingerprint: 'TAA の識別値（公表された値と照合してください）：',
    checksum: 'チェックサム（TAA に確認し、--fingerprint に指定してください）：',
    derive: '確認結果を改めて算出するには、データディレクトリの複製に対して実行します：',
  },
} as const;

interface Verification extends VerifiedExport {
  /** The TAA's fingerprint, by the genesis that was given. */
  readonly taaFingerprint: string;
  /** The value of --fingerprint. */
  readonly expected: string | undefined;
}

function linesOf(
  { result, faults, checksum, taaFingerprint, expected }: Verification,
  language: Language,
): readonly string[] {
  const say = messages[language];
  if (result === 'failed')
    return [
      ...faults.map(({ file, problem }) => printable(`${file}: ${problem}`)),
      ...(expected === taaFingerprint ? [say.mixedUp] : []),
      say.failed,
    ];
  const { proved, notProved } = claimsByResult[result];
  const items = (claims: readonly Claim[]): string[] => claims.map((claim) => `  - ${say[claim]}`);
  return [
    say.proved,
    ...items(proved),
    say.notProved,
    ...items(notProved),
    '',
    say.fingerprint,
    `  ${taaFingerprint}`,
    ...(result === 'verified' ? [] : [say.checksum, `  ${checksum}`]),
    say.derive,
    '  taactl audit verify --data-dir COPY --genesis GENESIS',
    '  taactl compliance status --data-dir COPY',
  ];
}

function skippedLines({ skippedFolders }: Verification, language: Language): readonly string[] {
  if (skippedFolders.length === 0) return [];
  return [messages[language].skipped, ...skippedFolders.map((folder) => `  ${printable(folder)}`)];
}

export function verificationText(verification: Verification, language: Language): string {
  const lines = [...linesOf(verification, language), ...skippedLines(verification, language)];
  return `${lines.join('\n')}\n`;
}
