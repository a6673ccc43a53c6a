/**
 * Words the verification page's steps about the files of a certificate authority (CA): roots, other
 * certificates and CRLs.
 */

import { safeText } from '#base/safe-text.js';
import { bidiIsolate, bilingual, type Bilingual } from '#evidence/messages/text.js';
import type { CrlFault, UncountedCrl } from '../uncounted-crls.js';
import { aboutFiles, type Step } from './banner.js';

const showRoots = { is: 'showRoots' } as const;

/** A forger chooses the name in his own certificate, and could write a sentence of advice there. */
const MAX_NAME_LENGTH = 64;

function theCa(name: string | undefined): Bilingual {
  if (name === undefined) return bilingual('the TSA’s CA', 'TSA の認証局');
  const shown = bidiIsolate(safeText(name.slice(0, MAX_NAME_LENGTH)));
  return bilingual(`the CA “${shown}”`, `認証局「${shown}」`);
}

const ifNeitherExists = bilingual(
  'If you can get neither a proof file nor the root of a CA that you trust, the date is not proven. Ask the sender for another stamp then.',
  '証明ファイルも、信頼できる認証局のルート証明書も入手できない場合、日付は証明されません。その場合は、別のタイムスタンプを提供者に請求してください。',
);

/** The page cannot tell a forgotten proof file from a TSA that no TAA audits. */
export const proofOrRootStep: Step = {
  text: bilingual(
    'Ask the sender or the TSA for the proof file (.proof); if no TAA audits this TSA and you trust its CA, get the root certificate from that CA, never from the sender.',
    '証明ファイル（.proof）を提供者か TSA に請求するか、TAA の時刻監査がない TSA であれば、ルート証明書を提供者からではなく、信頼できる認証局から入手してください。',
  ),
  details: [
    bilingual(
      'Add a proof file with “Choose files”. Give a root under “More options”.',
      '証明ファイルは「ファイルを選択」から追加し、ルート証明書は「詳細設定」で指定してください。',
    ),
    ifNeitherExists,
  ],
  action: showRoots,
};

/** @param ca whose certificate is missing, or is not among the roots */
export function otherRootStep(ca: string | undefined): Step {
  const { en, ja } = theCa(ca);
  return {
    text: bilingual(
      `The stamp leads to none of your roots, so if you trust ${en}, get its certificate from that CA, never from the sender; if a TAA audits this TSA, ask for the proof file (.proof) instead.`,
      `指定されたルート証明書までたどれないため、${ja}を信頼する場合はその証明書を提供者からではなく認証局から入手し、TAA の時刻監査がある TSA であれば証明ファイル（.proof）を請求してください。`,
    ),
    details: [
      bilingual(
        'Give a root under “More options”. Add an intermediate certificate or a proof file with “Choose files”.',
        'ルート証明書は「詳細設定」で指定し、中間証明書と証明ファイルは「ファイルを選択」から追加してください。',
      ),
      ifNeitherExists,
    ],
    action: showRoots,
  };
}

export const tsaCertificateStep: Step = {
  text: bilingual(
    'The stamp lacks the certificate of its TSA. Get that certificate from the TSA, or the proof file (.proof) if a TAA audits this TSA, and add it with “Choose files”.',
    'このタイムスタンプには、TSA の証明書が含まれていません。その証明書（TAA の時刻監査がある TSA では証明ファイル）を TSA から入手して、「ファイルを選択」から追加してください。',
  ),
  isWhole: true,
};

export function caCertificateStep(ca: string | undefined): Step {
  const { en, ja } = theCa(ca);
  return {
    text: bilingual(
      `To see whether the TSA’s certificate was revoked, get the certificate of ${en}, and add it with “Choose files”.`,
      `TSA の証明書が失効していないかを確認するため、${ja}の証明書を入手して、「ファイルを選択」から追加してください。`,
    ),
  };
}

export function crlStep(ca: string | undefined): Step {
  const { en, ja } = theCa(ca);
  return {
    text: bilingual(
      `Get the current revocation list (CRL) of ${en}, and add it with “Choose files”.`,
      `${ja}の最新の失効リスト（CRL）を入手して、「ファイルを選択」から追加してください。`,
    ),
    details: [
      bilingual(
        'The table says where the CRL is published, or what to do if there is none.',
        '失効リストの公開先と、公開されていない場合の対処は、下の表に記載しています。',
      ),
    ],
  };
}

const notTrustedAsRoot = bilingual(
  'A root certificate does not count if it is added like a document.',
  '文書と同じ方法で追加したルート証明書は、信頼の対象になりません。',
);

export const looseRootLines = (files: readonly string[]): readonly Bilingual[] =>
  files.length === 0 ? [] : [aboutFiles(files, notTrustedAsRoot)];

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
