/** The words for the advice of an examination: which file is wrong or missing, and whom to ask for what. */

import { bilingual, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import { abridged } from '../../documents/output/summary.js';
import { timeText } from '../../documents/output/table.js';
import type { Advice, FileProblem, StepAdvice } from '../../examination/advice.js';
import { someNames } from '../../documents/output/report/check-report.js';

export function aboutFiles(files: readonly string[], text: Bilingual): Bilingual {
  if (files.length === 0) return text;
  const { en, ja } = someNames(files);
  return bilingual(`${en}: ${text.en}`, `${ja}：${text.ja}`);
}

export const problemWords: Readonly<Record<FileProblem, Bilingual>> = {
  stampFileMissing: bilingual(
    'Add the stamp file of this document (.tsr, .tst or .p7s). A proof file does not hold the stamp itself.',
    'この文書のタイムスタンプのファイル（.tsr、.tst、.p7s）を追加してください。証明ファイルには、タイムスタンプ自体は含まれていません。',
  ),
  stampFileUnreadable: bilingual(
    'This stamp file is empty, cut off or holds no stamp. Replace it with the complete file, which the sender has.',
    'このタイムスタンプのファイルは、空であるか、途中で切れているか、タイムスタンプを含んでいません。完全なファイルを提供者から入手し、差し替えてください。',
  ),
  otherStampFile: bilingual(
    'This stamp file fits neither the document nor its proof file. Replace it with the stamp file that came with the document.',
    'このタイムスタンプのファイルは、文書にも証明ファイルにも対応していません。文書と一緒に受け取ったファイルに差し替えてください。',
  ),
  documentMissing: bilingual(
    'This stamp counts for none of these documents. Add its document, or remove this file.',
    'このタイムスタンプは、どの文書の判定にも使っていません。対象の文書を追加するか、このファイルを外してください。',
  ),
  documentUnreadable: bilingual(
    'Add this file again. If it still cannot be read, get it again from its sender.',
    'このファイルをもう一度追加してください。それでも読み取れない場合は、提供者から入手し直してください。',
  ),
  strayProof: bilingual(
    'This proof file is for another document. Add that document, or remove this file.',
    '別の文書の証明ファイルです。その文書を追加するか、このファイルを外してください。',
  ),
  evidenceUnreadable: bilingual(
    'This file is empty, cut off or not readable as evidence. Get it again from its sender.',
    '空であるか、途中で切れているなどの理由で、証拠として読み込めません。提供者から入手し直してください。',
  ),
  evidenceForeign: bilingual(
    'This file was altered, or is of another TAA. Ask its sender which TAA it is from, or get it again.',
    '改変されているか、別の TAA のものです。どの TAA のものかを提供者に確認するか、入手し直してください。',
  ),
  evidencePartlyForeign: bilingual(
    'A part of this file was altered, or is of another TAA, and was not used.',
    '一部が改変されているか別の TAA のものであるため、その部分は使っていません。',
  ),
  evidenceNotNeeded: bilingual(
    'This file could not be used, and was set aside. The answer rests on your other files.',
    'このファイルは利用できないため、除外しました。判定は、ほかのファイルに基づいています。',
  ),
};

const steps: Readonly<Record<StepAdvice['step'], Bilingual>> = {
  askSender: bilingual(
    'Ask the sender for the original with its stamp, or for a new stamp.',
    '原本とそのタイムスタンプ、または新しいタイムスタンプを、提供者に請求してください。',
  ),
  fetchLists: bilingual(
    'Add the proof file, or the TSA’s hourly lists. The TSA can give you either.',
    '証明ファイルか、TSA の 1 時間ごとの一覧を追加してください。どちらも TSA から入手できます。',
  ),
  askForProof: bilingual(
    'Ask the sender or the TSA for the proof file (.proof), and add it here.',
    '証明ファイル（.proof）を提供者か TSA に請求して、ここに追加してください。',
  ),
  fetchEvidence: bilingual(
    'Newer evidence is needed. Ask the sender or the TSA for a new proof file, or get the TSA’s current evidence file, and add it here.',
    '新しい証拠が必要です。新しい証明ファイルを提供者か TSA に請求するか、TSA の最新の証拠ファイルを入手して、ここに追加してください。',
  ),
  review: bilingual(
    'Read the warning, and compare the document with the version that you expect. Rely on the document only if the sender can explain the difference.',
    '警告を読み、本来の内容と見比べてください。違いの理由を提供者に確認できるまで、この文書を信頼しないでください。',
  ),
  wait: bilingual(
    'Then ask the sender or the TSA for a new proof file, or get the TSA’s current evidence file, and add it here.',
    'その後、新しい証明ファイルを提供者か TSA に請求するか、TSA の最新の証拠ファイルを入手して、ここに追加してください。',
  ),
};

export function stepText({ step, askAgainAt, publishedAt, missingLists }: StepAdvice): Bilingual {
  const until = askAgainAt === null ? bilingual('tomorrow', '明日') : timeText(askAgainAt);
  const isPublishedLater = publishedAt !== null && (askAgainAt === null || askAgainAt < publishedAt);
  const published =
    isPublishedLater && (step === 'wait' || step === 'fetchEvidence') ? timeText(publishedAt) : null;
  const lists = step === 'fetchLists' ? abridged(missingLists) : '';
  return joinSentences(
    step === 'wait' ? bilingual(`Wait until ${until.en}.`, `${until.ja}までお待ちください。`) : null,
    steps[step],
    published &&
      bilingual(
        `An evidence file covers this date only from ${published.en}.`,
        `証拠ファイルにこの日付が含まれるのは、${published.ja}以降です。`,
      ),
    lists === '' ? null : bilingual(`Missing: ${lists}`, `不足している一覧：${lists}`),
  );
}

export const adviceLine = (advice: Advice): Bilingual =>
  aboutFiles(advice.files, 'problem' in advice ? problemWords[advice.problem] : stepText(advice));
