/** What the banner of the page tells the visitor to do: which file is wrong or missing, and whom to ask for what. */

import type { TaiNs } from '#base/time/types.js';
import { max } from '#base/time/arithmetic.js';
import { mostUrgentFirst, type NextStep } from '#evidence/answer/next-step.js';
import { bilingual, joinSentences, type Bilingual } from '#evidence/answer/text.js';
import { abridged, missingListsOf, type CheckRecord } from '../../documents/record.js';
import type { DocumentResult } from '../../documents/rows.js';
import { timeText } from '../../documents/table.js';
import { someNames } from '../check-report.js';
import type { CheckedOnPage } from '../checking.js';

export function aboutFiles(files: readonly string[], text: Bilingual): Bilingual {
  if (files.length === 0) return text;
  const { en, ja } = someNames(files);
  return bilingual(`${en}: ${text.en}`, `${ja}：${text.ja}`);
}

const fileFaults = {
  unreadable: bilingual(
    'This file is empty, cut off or not readable as evidence. Get it again from its sender.',
    '空であるか、途中で切れているなどの理由で、証拠として読み込めません。提供者から入手し直してください。',
  ),
  foreign: bilingual(
    'This file was altered, or is of another TAA. Ask its sender which TAA it is from, or get it again.',
    '改変されているか、別の TAA のものです。どの TAA のものかを提供者に確認するか、入手し直してください。',
  ),
  partlyForeign: bilingual(
    'A part of this file was altered, or is of another TAA, and was not used.',
    '一部が改変されているか別の TAA のものであるため、その部分は使っていません。',
  ),
  stray: bilingual(
    'This proof file is for another document. Add that document, or remove this file.',
    '別の文書の証明ファイルです。その文書を追加するか、このファイルを外してください。',
  ),
} as const;

/** A line for each kind of wrong file. */
export function fileLines({ record, strayProofs }: CheckedOnPage): readonly Bilingual[] {
  const names: Record<keyof typeof fileFaults, string[]> = {
    unreadable: [],
    foreign: [],
    partlyForeign: [],
    stray: [...strayProofs],
  };
  for (const [name, { isPartlyUsed, isUnreadable }] of record.refusedEvidence) {
    if (isPartlyUsed) names.partlyForeign.push(name);
    else if (isUnreadable === true) names.unreadable.push(name);
    else names.foreign.push(name);
  }
  return (Object.keys(fileFaults) as (keyof typeof fileFaults)[])
    .filter((fault) => names[fault].length > 0)
    .map((fault) => aboutFiles(names[fault], fileFaults[fault]));
}

type Step = Exclude<NextStep, 'none'>;

const steps: Readonly<Record<Step, Bilingual>> = {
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
  wait: bilingual(
    'Then ask the sender or the TSA for a new proof file, or get the TSA’s current evidence file, and add it here.',
    'その後、新しい証明ファイルを提供者か TSA に請求するか、TSA の最新の証拠ファイルを入手して、ここに追加してください。',
  ),
};

export function stepText(step: Step, askAgainAt: TaiNs | null): Bilingual {
  if (step !== 'wait') return steps[step];
  const until = askAgainAt === null ? bilingual('tomorrow', '明日') : timeText(askAgainAt);
  return joinSentences(bilingual(`Wait until ${until.en}.`, `${until.ja}までお待ちください。`), steps.wait);
}

/** A line for each next step, with the documents that need it. */
export function stepLines({ documents }: Pick<CheckRecord, 'documents'>): readonly Bilingual[] {
  const needed = [...new Set(documents.map(({ next }) => next))].filter((next) => next !== 'none');
  return needed.sort(mostUrgentFirst).map((step) =>
    stepLine(
      step,
      documents.filter(({ next }) => next === step),
    ),
  );
}

function stepLine(step: Step, documents: readonly DocumentResult[]): Bilingual {
  const dates = documents.flatMap(({ askAgainAt }) => askAgainAt ?? []);
  const lists = abridged(missingListsOf(documents.flatMap(({ rows }) => rows)));
  const text = joinSentences(
    stepText(step, dates.length === 0 ? null : dates.reduce(max)),
    step === 'fetchLists' ? bilingual(`Missing: ${lists}`, `不足している一覧：${lists}`) : null,
  );
  return aboutFiles(
    documents.map(({ file }) => file),
    text,
  );
}
