/** The sentences that tell the reader what to do. */

import type { TaiNs } from '#base/time/types.js';
import { bilingual, type Bilingual } from '../text.js';
import { dateText, type Sentences } from './sentence.js';

const checkAgain = bilingual('check again with newer evidence', '新しい証拠で検証し直してください');

/** The evidence was made before the time that it tells the reader to wait for, but the reader may come after that time. */
function checkAgainAfter(at: TaiNs, now: TaiNs | undefined): Bilingual {
  if (now !== undefined && now >= at) return checkAgain;
  const { en, ja } = dateText(at);
  return bilingual(`${checkAgain.en} after ${en}`, `${ja}以降に、${checkAgain.ja}`);
}

const askForProof = (taa: string): Bilingual =>
  bilingual(
    `ask the TSA or its TAA (${taa}) for a proof file`,
    `TSA または TAA（${taa}）に証明ファイルを請求してください`,
  );

export const adviceSentences = {
  CHECK_AGAIN: () => checkAgain,
  CHECK_AGAIN_AFTER: ({ at }, { now }) => checkAgainAfter(at, now),
  CHECK_AGAIN_OR_ASK: ({ at, taa }, { now }) => {
    const again = checkAgainAfter(at, now);
    const ask = askForProof(taa);
    return bilingual(`${again.en}, or ${ask.en}`, `${again.ja}。または、${ask.ja}`);
  },
  CHECK_WITH_LATER_EVIDENCE: ({ at, leapTable }) => {
    const { en, ja } = dateText(at, leapTable);
    return bilingual(
      `check again with evidence from ${en} or later`,
      `${ja}以降の証拠で検証し直してください`,
    );
  },
  GET_NEWER_EVIDENCE: () =>
    bilingual(
      'if the TAA still runs, check again with newer evidence, such as a new proof file',
      'TAA が運用中であれば、新しい証明ファイルなど、最新の証拠で検証し直してください',
    ),
  ADD_CURRENT_DOUBTS: () =>
    bilingual(
      'if the TAA still runs, add a current evidence file or proof file of the TSA',
      'TAA が運用中であれば、この TSA の最新の証拠ファイルまたは証明ファイルを追加してください',
    ),
  ADD_FINAL_EVIDENCE: () =>
    bilingual(
      "add the TSA's final evidence file (NAME.evidence), because the TAA has closed, or get a new proof file from the TSA or from the keeper of the TAA's archive",
      'TAA は閉鎖しているため、TSA の最終版の証拠ファイル（NAME.evidence）を追加するか、TSA または TAA のアーカイブの保管者から新しい証明ファイルを入手してください',
    ),
  CHECK_AGAIN_LATER: () => bilingual('check again later', '後でもう一度検証してください'),
  AWAIT_QUORUM: () =>
    bilingual(
      'check again when the cluster has a quorum',
      '過半数のノードが復旧してから検証し直してください',
    ),
  ASK_FOR_PROOF: ({ taa }) => askForProof(taa),
  ASK_OTHER_TAA: ({ taa }) =>
    bilingual(
      `ask the TAA ${taa} for a proof file, or check again without ${taa} if it did not serve this TSA`,
      `TAA ${taa} に証明ファイルを依頼してください。${taa} がこの TSA を担当していなかった場合は、${taa} を指定せずに検証し直してください`,
    ),
  GET_GAP_PROOF: () =>
    bilingual(
      "get the exact answer as a proof file from the TSA (NAME.gaps.proof) or from the keeper of the TAA's archive, because the TAA has closed",
      'TAA は閉鎖しているため、正確な判定には、TSA（NAME.gaps.proof）または TAA のアーカイブの保管者から証明ファイルを入手してください',
    ),
  GET_PROOF_WITH_OUTSIDE_DATE: () =>
    bilingual(
      'get a new proof file, which holds the outside time-stamp if the TAA has one',
      '新しい証明ファイルを入手してください。TAA が外部タイムスタンプを取得済みであれば、そこに含まれます',
    ),
  GET_EVIDENCE_AGAIN: () =>
    bilingual(
      'get the evidence again from the TSA or its TAA',
      'TSA または TAA から証拠を入手し直してください',
    ),
  GET_EVIDENCE_OF_SIGNER: () =>
    bilingual(
      'get the evidence of the TSA that made this token',
      'このトークンを作成した TSA の証拠を入手してください',
    ),
  GET_OWN_BRACKET: ({ subject }, { bracket }) =>
    bilingual(
      `check again with a new ${bracket.en} for this ${subject}`,
      `この${subject === 'moment' ? '時点' : 'トークン'}の${bracket.ja}を新しく取得して、検証し直してください`,
    ),
  INCLUDE_SUPPLEMENT: (_, { bracket }) =>
    bilingual(
      `include the supplement of that ${bracket.en}`,
      `その際は、${bracket.ja}の補足ファイルも指定してください`,
    ),
  ADD_LIST: () =>
    bilingual(
      "add the TSA's list of tokens for that hour",
      'その時間帯の TSA のトークン一覧を追加してください',
    ),
  CHECK_AGAINST_LOG: () =>
    bilingual(
      "the TAA's log decides this, so check against its cluster or its archive, or ask the TAA to check",
      'TAA のログで判定できます。TAA のクラスタかアーカイブで検証するか、TAA に検証を依頼してください',
    ),
  CHECK_AGAINST_ARCHIVE: () =>
    bilingual(
      'check the token against an archive with --data-dir',
      '--data-dir でアーカイブを指定して確認してください',
    ),
  NAME_THE_DEVICE: () =>
    bilingual(
      'ask about one device with taactl cert get DEVICE --token FILE',
      'taactl cert get DEVICE --token FILE で機器を指定してください',
    ),
  ASK_TAA_TO_CHECK: () =>
    bilingual(
      'only the TAA sees all TSAs, so for the answer ask its staff to run taactl check on the document',
      'すべての TSA を確認できるのは TAA だけです。判定が必要な場合は、この文書を taactl check で検証するよう TAA に依頼してください',
    ),
  PROVE_UNIT_NOT_HELD: (_, { unit }) =>
    bilingual(
      `if the token is a file of its own, taactl cert get DEVICE --token FILE proves that one TSA did not have the ${unit.en}`,
      `トークンが単独のファイルであれば、特定の TSA にその${unit.ja}がなかったことを taactl cert get DEVICE --token FILE で証明できます`,
    ),
  ASK_TSA: () =>
    bilingual(
      'ask the TSA whether it issued this token',
      'このトークンを発行したかどうかを TSA に問い合わせてください',
    ),
  STAMP_AGAIN_WITH_RECORD: () =>
    bilingual(
      'have the document stamped again by a TSA that records its tokens',
      'トークンを記録する TSA で、文書にタイムスタンプを付与し直してください',
    ),
  STAMP_AGAIN_CONFIRMED: () =>
    bilingual(
      'have the document stamped again, and check that the new stamp is confirmed',
      '文書にタイムスタンプを付与し直し、新しいタイムスタンプが確認済みになることを確かめてください',
    ),
  SEEK_OTHER_PROOF: () =>
    bilingual(
      'look for other proof of the date, such as another time-stamp',
      'ほかのタイムスタンプなど、日時を証明する別の手段を探してください',
    ),
} satisfies Partial<Sentences>;
