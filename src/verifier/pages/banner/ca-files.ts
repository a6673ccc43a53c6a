/**
 * Words the verification page's steps about the files of a certificate authority (CA): roots, other
 * certificates and CRLs.
 */

import type { TaiNs } from '#base/time/types.js';
import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import { timeText } from '../../documents/output/table.js';
import type { CrlFault, UncountedCrl } from '../uncounted-crls.js';
import { aboutFiles, type Step } from './banner.js';

const showRoots = { is: 'showRoots' } as const;

const ifNeitherExists = bilingual(
  'If you can get neither a proof file nor a root that fits, the date is not proven. Ask the sender for another stamp then.',
  '証明ファイルも、対応するルート証明書も入手できない場合、日付は証明されません。その場合は、別のタイムスタンプを提供者に請求してください。',
);

/** The page cannot tell a forgotten proof file from a TSA that no TAA audits. */
export const proofOrRootStep: Step = {
  text: bilingual(
    'Ask the sender or the TSA for the proof file (.proof); if no TAA audits this TSA, get its root certificate from its CA, never from the sender, and give it under “More options”.',
    '証明ファイル（.proof）を提供者か TSA に請求するか、TAA の時刻監査がない TSA であれば、ルート証明書を提供者からではなく認証局から入手して「詳細設定」で指定してください。',
  ),
  details: [ifNeitherExists],
  action: showRoots,
};

export const otherRootStep: Step = {
  text: bilingual(
    'The stamp leads to none of your roots. Get the root and intermediate certificates from the TSA’s CA, never from the sender, or ask for the proof file (.proof) if a TAA audits this TSA.',
    'このタイムスタンプは、指定されたどのルート証明書にもつながりません。ルート証明書と中間証明書を提供者からではなく TSA の認証局から入手するか、TAA の時刻監査がある TSA であれば証明ファイル（.proof）を請求してください。',
  ),
  isWhole: true,
  details: [
    bilingual(
      'Give a root under “More options”. Add an intermediate certificate or a proof file with “Choose files”.',
      'ルート証明書は「詳細設定」で指定し、中間証明書と証明ファイルは「ファイルを選択」から追加してください。',
    ),
    ifNeitherExists,
  ],
  action: showRoots,
};

export const tsaCertificateStep: Step = {
  text: bilingual(
    'The stamp lacks the certificate of its TSA. Get that certificate from the TSA, or the proof file (.proof) if a TAA audits this TSA, and add it with “Choose files”.',
    'このタイムスタンプには、TSA の証明書が含まれていません。その証明書（TAA の時刻監査がある TSA では証明ファイル）を TSA から入手して、「ファイルを選択」から追加してください。',
  ),
  isWhole: true,
};

const notTrustedAsRoot = bilingual(
  'A root certificate does not count if it is added like a document. Get the root from its CA, never from the sender, and give it under “More options”.',
  '文書と同じ方法で追加したルート証明書は、信頼の対象になりません。ルート証明書は提供者からではなく認証局から入手して、「詳細設定」で指定してください。',
);

export const looseRootsStep = (files: readonly string[]): Step => ({
  text: aboutFiles(files, notTrustedAsRoot),
  isWhole: true,
  action: showRoots,
});

export function crlText(askAgainAt: TaiNs | null): Bilingual {
  if (askAgainAt === null)
    return bilingual(
      'Get the current revocation list (CRL) from the CA of the TSA, and add it here.',
      'TSA の認証局から最新の失効リスト（CRL）を入手して、ここに追加してください。',
    );
  const { en, ja } = timeText(askAgainAt);
  return bilingual(
    `Get the next revocation list (CRL), which the CA of the TSA issues by ${en}, and add it here.`,
    `TSA の認証局が ${ja}までに発行する次の失効リスト（CRL）を入手して、ここに追加してください。`,
  );
}

/** Each is one sentence. */
const crlFaultWords: Readonly<Record<CrlFault, Bilingual>> = {
  ended: bilingual(
    'This CRL has ended, and does not show later revocations.',
    'この失効リストは有効期限が切れており、その後の失効を確認できません。',
  ),
  otherKey: bilingual(
    'This CRL bears the name of the right CA, but is damaged or signed with another key.',
    'この失効リストは、認証局の名前は合っていますが、破損しているか、別の鍵で署名されています。',
  ),
  otherCa: bilingual(
    'This CRL is from a CA that has issued no known certificate of these stamps.',
    'この失効リストは、これらのタイムスタンプの証明書とは別の認証局のものです。',
  ),
};

/** One line for each fault. */
export function uncountedCrlLines(crls: readonly UncountedCrl[]): readonly Bilingual[] {
  return Object.entries(crlFaultWords).flatMap(([fault, words]) => {
    const files = crls.filter((crl) => crl.fault === fault).map(({ file }) => file);
    return files.length === 0 ? [] : aboutFiles(files, words);
  });
}
