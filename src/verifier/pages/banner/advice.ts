/** Words the advice (../../examination/advice.ts) for the verification page's banner: which file is wrong or missing, and whom to ask for what. */

import type { TaiNs } from '#base/time/types.js';
import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import { abridged } from '../../documents/output/summary.js';
import { timeText } from '../../documents/output/table.js';
import type { Advice, FileProblem, StepAdvice } from '../../examination/advice.js';
import { statusNote } from '../../fetching/messages.js';
import { aboutFiles, type Means, type Step } from './banner.js';
import {
  caCertificateStep,
  crlStep,
  otherRootStep,
  proofOrRootStep,
  tsaCertificateStep,
} from './ca-files.js';

/** Each has at most two sentences. */
export const problemWords: Readonly<Record<FileProblem, Bilingual>> = {
  noStamp: bilingual(
    'This document holds no time-stamp. Add its stamp file (.tsr, .tst or .p7s) with “Choose files”, or ask the sender for one.',
    'この文書には、タイムスタンプが含まれていません。タイムスタンプのファイル（.tsr、.tst、.p7s）を「ファイルを選択」から追加するか、提供者に請求してください。',
  ),
  stampFileMissing: bilingual(
    'Add the stamp file of this document (.tsr, .tst or .p7s) with “Choose files”. A proof file does not hold the stamp itself.',
    'この文書のタイムスタンプのファイル（.tsr、.tst、.p7s）を「ファイルを選択」から追加してください。証明ファイルには、タイムスタンプ自体は含まれていません。',
  ),
  stampFileOfNamesake: bilingual(
    'No stamp fits this document, so add its stamp file with “Choose files”. If you have done so, the document may have been changed: press “Start again”, and add one document at a time, together with its stamp files.',
    'この文書に対応するタイムスタンプがないため、そのファイルを「ファイルを選択」から追加してください。追加済みであれば文書が変更された可能性があるため、「選択を解除」を押し、文書を 1 件ずつ、タイムスタンプのファイルと同時に追加し直してください。',
  ),
  stampFileUnreadable: bilingual(
    'This stamp file is empty, cut off or holds no stamp. Replace it with the complete file, which the sender has.',
    'このタイムスタンプのファイルは、空であるか、途中で切れているか、タイムスタンプを含んでいません。完全なファイルを提供者から入手し、差し替えてください。',
  ),
  otherStampFile: bilingual(
    'This stamp file fits neither the document nor its proof file. Ask the sender for the original with its stamp.',
    'このタイムスタンプのファイルは、文書にも証明ファイルにも対応していません。原本とそのタイムスタンプを提供者に請求してください。',
  ),
  mismatchedStampFile: bilingual(
    'This stamp file bears the name of a document that it does not fit. Ask the sender why, since the document may have been changed and stamped again.',
    'このタイムスタンプのファイルは、名前が対応する文書と一致しません。文書の変更後にタイムスタンプが付与し直された可能性があるため、提供者に理由を確認してください。',
  ),
  spareStampFileUnreadable: bilingual(
    'This stamp file cannot be read, but another stamp matches its document. Ask the sender for the complete file, unless that is the other stamp.',
    'このタイムスタンプのファイルは読み取れませんが、文書は別のタイムスタンプと一致しています。完全なファイルがまだ届いていなければ、提供者に請求してください。',
  ),
  documentMissing: bilingual(
    'This stamp counts for none of these documents. Add its document with “Choose files”.',
    'このタイムスタンプは、どの文書の判定にも使っていません。対象の文書を「ファイルを選択」から追加してください。',
  ),
  caFileUnreadable: bilingual(
    'This CRL or certificate is cut off, damaged or too large. Get it again from its CA.',
    'この失効リストまたは証明書は、途中で切れているか、破損しているか、大きすぎます。認証局から入手し直してください。',
  ),
  documentUnreadable: bilingual(
    'This file cannot be read, or was changed after you added it. Add it again with “Choose files”, or get it again from its sender.',
    '読み取れないか、追加した後に変更されています。「ファイルを選択」からもう一度追加するか、提供者から入手し直してください。',
  ),
  strayProof: bilingual(
    'This proof file is for another document. Add that document with “Choose files”.',
    '別の文書の証明ファイルです。その文書を「ファイルを選択」から追加してください。',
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

/** In place of `problemWords`, if the page can remove the files. */
const removalWords: Readonly<Partial<Record<FileProblem, Bilingual>>> = {
  noStamp: bilingual(
    'This document holds no time-stamp. Add its stamp file (.tsr, .tst or .p7s) from its sender with “Choose files”, or press “Remove” to go on without this document.',
    'この文書には、タイムスタンプが含まれていません。提供者から受け取ったタイムスタンプのファイル（.tsr、.tst、.p7s）を「ファイルを選択」から追加するか、検証が不要であれば「外す」を押してください。',
  ),
  stampFileUnreadable: bilingual(
    'This stamp file is empty, cut off or holds no stamp. Press “Remove”, and add the complete file, which the sender has.',
    'このタイムスタンプのファイルは、空であるか、途中で切れているか、タイムスタンプを含んでいません。「外す」を押し、完全なファイルを提供者から入手して追加してください。',
  ),
  // These two removals may end the only sign of an edit, so the words must not advise them for a file that came with the document.
  otherStampFile: bilingual(
    'This stamp file fits neither the document nor its proof file. If you added it by mistake, press “Remove”, and add the stamp file that came with the document; otherwise ask the sender for the original with its stamp.',
    'このタイムスタンプのファイルは、文書にも証明ファイルにも対応していません。誤って追加した場合は「外す」を押して文書と一緒に届いたファイルを追加し、そうでなければ原本とそのタイムスタンプを提供者に請求してください。',
  ),
  mismatchedStampFile: bilingual(
    'This stamp file bears the name of a document that it does not fit. If you added it by mistake, press “Remove”; if it came with the document, ask the sender why, since the document may have been changed and stamped again.',
    'このタイムスタンプのファイルは、名前が対応する文書と一致しません。誤って追加した場合は「外す」を押し、文書と一緒に届いた場合は、文書の変更後にタイムスタンプが付与し直された可能性があるため、提供者に理由を確認してください。',
  ),
  spareStampFileUnreadable: bilingual(
    'This stamp file cannot be read, but another stamp matches its document. If you have added the complete file since, press “Remove”; otherwise ask the sender for that file.',
    'このタイムスタンプのファイルは読み取れませんが、文書は別のタイムスタンプと一致しています。完全なファイルを追加済みであれば「外す」を押し、そうでなければ提供者に請求してください。',
  ),
  caFileUnreadable: bilingual(
    'This CRL or certificate is cut off, damaged or too large. Press “Remove”, and get it again from its CA.',
    'この失効リストまたは証明書は、途中で切れているか、破損しているか、大きすぎます。「外す」を押し、認証局から入手し直して追加してください。',
  ),
  evidenceUnreadable: bilingual(
    'This file is empty, cut off or not readable as evidence. Press “Remove”, and get it again from its sender.',
    '空であるか、途中で切れているなどの理由で、証拠として読み込めません。「外す」を押し、提供者から入手し直して追加してください。',
  ),
  documentUnreadable: bilingual(
    'This file cannot be read, or was changed after you added it. Press “Remove”, and add the file again, or get it again from its sender.',
    '読み取れないか、追加した後に変更されています。「外す」を押してからもう一度追加するか、提供者から入手し直してください。',
  ),
  documentMissing: bilingual(
    'This stamp counts for none of these documents. Add its document with “Choose files”, or press “Remove” to go on without this file.',
    'このタイムスタンプは、どの文書の判定にも使っていません。対象の文書を「ファイルを選択」から追加するか、不要であれば「外す」を押してください。',
  ),
  strayProof: bilingual(
    'This proof file is for another document. Add that document with “Choose files”, or press “Remove” to go on without this file.',
    '別の文書の証明ファイルです。その文書を「ファイルを選択」から追加するか、不要であれば「外す」を押してください。',
  ),
};

/** Each is one sentence. */
const stepWords: Readonly<Record<Exclude<StepAdvice['step'], 'wait'>, Bilingual>> = {
  askSender: bilingual(
    'Ask the sender for the original with its stamp.',
    '原本とそのタイムスタンプを提供者に請求してください。',
  ),
  fetchLists: bilingual(
    'Ask the TSA for the proof file or for its hourly lists, and add them here.',
    '証明ファイルか 1 時間ごとの一覧を TSA に請求して、ここに追加してください。',
  ),
  askForProof: bilingual(
    'Ask the sender or the TSA for the proof file (.proof), and add it here.',
    '証明ファイル（.proof）を提供者か TSA に請求して、ここに追加してください。',
  ),
  fetchEvidence: bilingual(
    'Ask the sender or the TSA for a new proof file, or get the TSA’s current evidence file, and add it here.',
    '新しい証明ファイルを提供者か TSA に請求するか、TSA の最新の証拠ファイルを入手して、ここに追加してください。',
  ),
  review: bilingual(
    'Read the reason and any warning in the table, which say what a person must look into.',
    '下の表の理由と警告を読み、そこに記載された事項を確認してください。',
  ),
  unaudited: bilingual(
    'If the exact time matters, ask the TSA whether a TAA audits its clock, and for a proof file.',
    '正確な時刻が重要な場合は、TAA の時刻監査を受けているかを TSA に尋ね、証明ファイルを請求してください。',
  ),
};

const reviewEdit = bilingual(
  'Read the warning, and rely on the document only if the sender can explain how it differs from the version that you expect.',
  '警告を読み、本来の内容との違いの理由を提供者に確認できるまで、この文書を信頼しないでください。',
);

const askAboutDate = bilingual(
  'The document matches its stamp, but its date is not proven, so ask the sender for another stamp or other proof of the date.',
  '文書はタイムスタンプと一致していますが、その日付は証明されないため、別のタイムスタンプなど日付を裏付けるものを提供者に請求してください。',
);

/** A file of the same name replaces nothing, so beside the old files the new ones would get the same advice again. */
const startAgain = bilingual(
  'Press “Start again” before you check the new files.',
  '新しいファイルが届いたら、「選択を解除」を押してから検証し直してください。',
);

/** People take that field for the roots of the documents' own TSA. */
const withdrawDemand = bilingual(
  'You have chosen roots at “Demand an outside date”, and the stamp has no such date under them: for an ordinary check, press “Start again” and leave that field empty; otherwise check the roots, or ask the TSA for a new proof file.',
  '「外部による日付の証明を要求」で選択したルート証明書では日付の証明を確認できないため、通常の検証であれば「選択を解除」を押してこの欄を空のまま検証し直し、証明が必要であればルート証明書を確認するか、新しい証明ファイルを TSA に請求してください。',
);

/** An edit looks the same as the stamp file of another document. */
const comparedWith = bilingual(
  'The document was compared with this stamp file. If the document came with another one, add that with “Choose files”.',
  '文書は、このタイムスタンプのファイルと照合しました。文書と一緒に届いたものが別にあれば、「ファイルを選択」から追加してください。',
);

function waitText(askAgainAt: TaiNs | null): Bilingual {
  const { en, ja } = askAgainAt === null ? bilingual('tomorrow', '明日') : timeText(askAgainAt);
  return bilingual(
    `Wait until ${en}, and then ask the sender or the TSA for a new proof file, or get the TSA’s current evidence file.`,
    `${ja}まで待ってから、新しい証明ファイルを提供者か TSA に請求するか、TSA の最新の証拠ファイルを入手してください。`,
  );
}

function comeBackText(time: TaiNs | null): Bilingual {
  if (time === null)
    return bilingual(
      'Come back to this page tomorrow, and check again.',
      '明日、このページでもう一度検証してください。',
    );
  const { en, ja } = timeText(time);
  return bilingual(
    `Come back to this page after ${en}, and check again.`,
    `${ja}以降に、このページでもう一度検証してください。`,
  );
}

/** On a published page, the evidence of a new stamp will appear by itself, so nobody need be asked. */
function awaitsPublication({ step, publishedAt }: StepAdvice, { isPublished }: Means): boolean {
  const isPending = publishedAt !== null && (step === 'fetchEvidence' || step === 'fetchLists');
  return isPublished && (step === 'wait' || isPending);
}

/** The server has said that it does not have the lists. */
function unpublishedListStep({ cause }: StepAdvice, statuses: readonly number[], button: Bilingual): Step {
  const { en, ja } = statusNote(statuses);
  // For the hour of a forged stamp, the TSA may never have made a list.
  if (cause === 'doubtWithoutRecord')
    return {
      text: bilingual(
        `The server has no record that ends the doubt${en}, so ask the sender for the proof file (.proof), or for another stamp or other proof of the date.`,
        `疑義を解消する記録をサーバから取得できなかったため${ja}、証明ファイル（.proof）か、別のタイムスタンプなど日付を裏付けるものを提供者に請求してください。`,
      ),
    };
  return {
    text: bilingual(
      `The server has not given the TSA’s list for that hour${en}, so press “${button.en}” to try again; if that lasts, ask the sender or the TSA for the proof file (.proof), and add it here.`,
      `その時間帯の TSA の一覧をサーバから取得できなかったため${ja}、「${button.ja}」を押して再試行し、解消しない場合は、証明ファイル（.proof）を提供者か TSA に請求して、ここに追加してください。`,
    ),
  };
}

export function stepOfAnswer(advice: StepAdvice, means: Means): Step {
  switch (advice.cause) {
    case 'date':
      return { text: askAboutDate };
    case 'outsideDate':
      return { text: withdrawDemand };
    case 'unknownTsa':
      return proofOrRootStep;
    case 'otherRoot':
      return otherRootStep(advice.ca);
    case 'tsaCertificate':
      return tsaCertificateStep;
    case 'crl':
      return crlStep(advice.ca);
    case 'caCertificate':
      return caCertificateStep(advice.ca);
    case 'edit':
      return { text: reviewEdit };
    case 'stampFile':
      return {
        text: stepWords.askSender,
        details: [aboutFiles(advice.unmatchedStampFiles ?? [], comparedWith), startAgain],
      };
    case 'doubtWithoutRecord':
    case 'publication':
    case 'other':
      return plainStep(advice, means);
  }
}

function plainStep(advice: StepAdvice, means: Means): Step {
  const { step, askAgainAt, publishedAt, missingLists } = advice;
  if (step === 'askSender') return { text: stepWords.askSender, details: [startAgain] };
  const isPublishedLater = publishedAt !== null && (askAgainAt === null || askAgainAt < publishedAt);
  if (awaitsPublication(advice, means))
    return { text: comeBackText(isPublishedLater ? publishedAt : askAgainAt) };
  if (step === 'fetchLists' && means.offer?.state === 'unpublished')
    return unpublishedListStep(advice, means.offer.statuses, means.fetchButton);
  const details: Bilingual[] = [];
  if (isPublishedLater && (step === 'wait' || step === 'fetchEvidence')) {
    const { en, ja } = timeText(publishedAt);
    details.push(
      bilingual(
        `An evidence file covers this date only from ${en}.`,
        `証拠ファイルにこの日付が含まれるのは、${ja}以降です。`,
      ),
    );
  }
  const lists = step === 'fetchLists' ? abridged(missingLists) : '';
  if (lists !== '') details.push(bilingual(`Missing: ${lists}`, `不足している一覧：${lists}`));
  return { text: step === 'wait' ? waitText(askAgainAt) : stepWords[step], details };
}

/** The visitor must decide about each such file by itself, so one button must not remove several. */
const decidedOneByOne: readonly FileProblem[] = ['otherStampFile', 'mismatchedStampFile'];
/** The other files get their button once these are gone. */
const MAX_SINGLE_STEPS = 10;

function stepOfProblem(problem: FileProblem, files: readonly string[], mayRemove: boolean): Step {
  const removal = mayRemove ? removalWords[problem] : undefined;
  const text = aboutFiles(files, removal ?? problemWords[problem]);
  return { text, isWhole: true, action: removal && { is: 'remove', files } };
}

export function stepsOfAdvice(advice: Advice, means: Means): readonly Step[] {
  const { files } = advice;
  if (!('problem' in advice)) {
    const step = stepOfAnswer(advice, means);
    return [{ ...step, text: aboutFiles(files, step.text) }];
  }
  const { problem } = advice;
  if (!decidedOneByOne.includes(problem)) return [stepOfProblem(problem, files, files.every(means.isGiven))];
  const rest = files.slice(MAX_SINGLE_STEPS);
  return [
    ...files.slice(0, MAX_SINGLE_STEPS).map((file) => stepOfProblem(problem, [file], means.isGiven(file))),
    ...(rest.length === 0 ? [] : [stepOfProblem(problem, rest, false)]),
  ];
}
