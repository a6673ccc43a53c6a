/** Messages that tell a visitor of the verification page which input must be added, removed or corrected before there can be an answer. */

import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import type { FileKind, InputProblem } from './outcome.js';

export const kindWords: Readonly<Record<FileKind, Bilingual>> = {
  genesis: bilingual('Genesis', 'ジェネシス'),
  receipt: bilingual('Receipt', '受領証'),
  bracket: bilingual('Bracket', 'ブラケット'),
  supplement: bilingual('Supplement', '補足ファイル'),
  doubts: bilingual('Doubts file', '疑義ファイル'),
  proof: bilingual('Proof file', '証明ファイル'),
  evidence: bilingual('Evidence file', '証拠ファイル'),
  lists: bilingual('Lists of tokens', 'トークンの一覧'),
  document: bilingual('Document', '文書'),
  anchors: bilingual('Anchors file', 'アンカーファイル'),
  roots: bilingual('X.509 certificates', 'X.509 証明書'),
  revocation: bilingual('Revocation data', '失効情報'),
  certificate: bilingual('Certificate', '時刻差証明書'),
  token: bilingual('Time-stamp token', 'タイムスタンプトークン'),
  status: bilingual('Status of a TAA', 'TAA の稼働状況'),
  unknown: bilingual('Not recognised', '種類を判別できません'),
  tooLarge: bilingual('Larger than 10 MB', '10 MB を超えています'),
  unreadable: bilingual('Cannot be read', '読み込めません'),
};

export const inputProblemMessages: Readonly<
  Record<InputProblem, readonly [title: Bilingual, remedy: Bilingual]>
> = {
  proofForOutsideDate: [
    bilingual(
      'These files cannot meet the demand for an outside date',
      'これらのファイルでは、外部による日付の証明を確認できません',
    ),
    bilingual(
      'Give the document with its proof file, or start again without the demand.',
      '文書とその証明ファイルを指定してください。外部による証明が不要な場合は、「選択を解除」を押してやり直してください。',
    ),
  ],
  tokenForConfirmed: [
    bilingual(
      'Only a time-stamp can be confirmed',
      '確認済みかどうかを判定できるのは、タイムスタンプだけです',
    ),
    bilingual(
      'Add the document or its time-stamp token, or clear the box “Demand confirmed stamps”.',
      '文書かそのタイムスタンプトークンを追加するか、「確認済みのタイムスタンプを要求」のチェックを外してください。',
    ),
  ],
  knownFiles: [
    bilingual('A file is not understood', '検証できないファイルがあります'),
    bilingual(
      'This file is damaged, of a newer version, or no evidence of a TAA. Press “Remove” to verify the others, or add its proof file if it is a document.',
      '破損しているか、新しい版の形式であるか、TAA の証拠ではありません。「外す」を押して残りのファイルを検証するか、文書の場合はその証明ファイルを追加してください。',
    ),
  ],
  evidence: [
    bilingual('Nothing to verify yet', '検証するファイルを追加してください'),
    bilingual(
      'Add the document with its proof file, or the evidence that you got from the TAA.',
      '文書とその証明ファイル、または TAA から受け取った証拠を追加してください。',
    ),
  ],
  genesis: [
    bilingual('The genesis is missing', 'ジェネシスがありません'),
    bilingual(
      'Add the file “genesis”, which names the keys of the TAA, and type the fingerprint of the TAA. Take the fingerprint from the TAA, not from whoever gave you the documents.',
      'TAA の鍵が記載されたファイル「genesis」を追加し、TAA の識別値を入力してください。識別値は、文書の提供者からではなく、TAA の公表資料から転記してください。',
    ),
  ],
  readableGenesis: [
    bilingual('The genesis cannot be read', 'ジェネシスを読み込めません'),
    bilingual(
      'This file is empty, cut off or no genesis. Press “Remove”, and get the file “genesis” again from the TAA.',
      '空であるか、途中で切れているか、ジェネシスではありません。「外す」を押し、ファイル「genesis」を TAA から入手し直してください。',
    ),
  ],
  ownProof: [
    bilingual('The proof file is for another time-stamp', '別のタイムスタンプの証明ファイルです'),
    bilingual(
      'Press “Remove”. Ask the sender or the TSA for the proof file of your document, and add both here.',
      '「外す」を押してください。お手元の文書の証明ファイルを提供者か TSA に請求し、文書とあわせて追加してください。',
    ),
  ],
  ownGenesis: [
    bilingual('This page trusts another TAA', 'このページの対象ではない TAA のジェネシスです'),
    bilingual(
      'The genesis file that you added is not that of the TAA of this page. Press “Remove”, or use the page of its TAA.',
      '追加されたジェネシスは、このページの TAA のものではありません。「外す」を押すか、その TAA のページをご利用ください。',
    ),
  ],
  fingerprint: [
    bilingual('Type the fingerprint of the TAA', 'TAA の識別値を入力してください'),
    bilingual(
      'Anybody can make a genesis, so this one counts only with the fingerprint that the TAA publishes. Take the fingerprint from the TAA, not from whoever gave you the files.',
      'ジェネシスは誰でも作成できるため、TAA が公表している識別値との照合が必要です。識別値は、ファイルの提供者からではなく、TAA の公表資料から転記してください。',
    ),
  ],
  fingerprints: [
    bilingual('Type the fingerprint of each TAA', 'TAA ごとに識別値を入力してください'),
    bilingual(
      'Your files hold more than one genesis, and anybody can make one. Type the fingerprint that each TAA publishes, with a space between them, or remove the genesis that you do not know.',
      'ジェネシスが複数あります。ジェネシスは誰でも作成できるため、各 TAA が公表している識別値を、空白で区切ってすべて入力してください。心当たりのないジェネシスは、一覧から外してください。',
    ),
  ],
  fingerprintForPrinted: [
    bilingual('Type the fingerprint of the TAA', 'TAA の識別値を入力してください'),
    bilingual(
      'An audit certificate is attached to this PDF. To verify the certificate, take the fingerprint from the TAA itself, and not from the PDF or its sender.',
      'この PDF には時刻差証明書が添付されています。検証に使う識別値は、この PDF やその提供者からではなく、TAA の公表資料から転記してください。',
    ),
  ],
  moment: [
    bilingual('Which moment?', '時点を指定してください'),
    bilingual(
      'This evidence answers for a moment. Add the time-stamp token, or type the moment.',
      'この証拠による判定には、対象の時点が必要です。タイムスタンプトークンを追加するか、時点を入力してください。',
    ),
  ],
  document: [
    bilingual('Which document?', '文書を指定してください'),
    bilingual(
      'Add the time-stamped document, or one time-stamp token, with “Choose files”.',
      'タイムスタンプ付きの文書か、タイムスタンプトークンを 1 つ追加してください。',
    ),
  ],
  printedAlone: [
    bilingual('Give either the PDF or the separate files', 'PDF か個別のファイルの一方を指定してください'),
    bilingual(
      'A certificate and its receipt are attached to the PDF. Remove the separate certificate and receipt, or remove the PDF.',
      'この PDF には、時刻差証明書とその受領証が添付されています。個別の時刻差証明書と受領証を外すか、PDF を外してください。',
    ),
  ],
  oneQuestion: [
    bilingual('A token or a moment, not both', 'トークンと時点は同時に指定できません'),
    bilingual(
      'A token says itself when it was made. Remove it, or clear the moment.',
      'トークンには作成時刻が含まれています。トークンを外すか、時点を空欄にしてください。',
    ),
  ],
  oneOfEach: [
    bilingual('Too many files', 'ファイルが多すぎます'),
    bilingual(
      'Give at most one certificate and one token; and a status with the genesis alone.',
      '時刻差証明書とトークンは、それぞれ 1 つまでです。稼働状況を検証する場合は、ジェネシス以外のファイルを外してください。',
    ),
  ],
  readableMoment: [
    bilingual('The moment is not understood', '時点の形式が正しくありません'),
    bilingual(
      'Write a date that exists, the year first: 2026-11-24 21:00:00 JST. Without a zone it is UTC.',
      '実在する日時を、2026-11-24 21:00:00 JST の形式で入力してください。タイムゾーンを省略すると UTC として扱います。',
    ),
  ],
  readableHash: [
    bilingual('The fingerprint is not understood', '識別値の形式が正しくありません'),
    bilingual(
      'Each fingerprint has 64 characters: digits, and letters from a to f.',
      '識別値は、数字と a〜f からなる 64 文字です。',
    ),
  ],
};
