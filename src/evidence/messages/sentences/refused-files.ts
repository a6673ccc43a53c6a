/** The sentences that say why a file is not used as evidence. Each follows the name of that file. */

import { refusalText } from '../refusal.js';
import { bilingual } from '../text.js';
import type { Sentences } from './sentence.js';

export const refusedFileSentences = {
  FILE_EMPTY: () => bilingual('the file is empty; get it again', 'ファイルが空です。取得し直してください'),
  FILE_IS_WEB_PAGE: () =>
    bilingual(
      'this is not an evidence file but a web page; download the file itself',
      '証拠ファイルではなく、ウェブページです。ファイルそのものをダウンロードしてください',
    ),
  FILE_IS_NO_EVIDENCE: () =>
    bilingual(
      'this is not an evidence file, a proof file or a list of tokens, or it is incomplete or of a newer version',
      '証拠ファイル、証明ファイル、タイムスタンプの一覧のいずれでもないか、途中で切れているか、新しい版の形式です',
    ),
  FILE_HAS_TOO_MANY_ITEMS: () =>
    bilingual(
      'the file holds more items than any genuine evidence',
      '真正な証拠にはありえない数の項目が含まれています',
    ),
  FILE_NOT_PROVEN: ({ refusal }, terms) => refusalText(refusal, terms),
  FILE_OF_UNKNOWN_TAA: ({ taa }) =>
    taa === null
      ? bilingual(
          'it was altered, or is of a TAA whose genesis is not given',
          '改変されているか、ジェネシスが指定されていない TAA のものです',
        )
      : bilingual(
          `it is of the TAA ${taa}, whose genesis is not given`,
          `TAA ${taa} のものですが、そのジェネシスが指定されていません`,
        ),
  GENESIS_NOT_TRUSTED: () =>
    bilingual(
      'it is the genesis of a TAA that this check does not trust',
      'この検証で信頼していない TAA のジェネシスです',
    ),
  GENESIS_UNREADABLE: () => bilingual('it cannot be read as a genesis', 'ジェネシスとして読み取れません'),
  LOG_OF_UNKNOWN_TAA: ({ taa, fingerprint }) =>
    bilingual(
      `its log is of the TAA ${taa} with the fingerprint ${fingerprint}, whose genesis is not given`,
      `TAA ${taa}（識別値 ${fingerprint}）のログですが、そのジェネシスが指定されていません`,
    ),
  ZIP_HOLDS_TOO_MUCH_EVIDENCE: () =>
    bilingual(
      'the ZIP file holds more evidence than fits into memory; unpack the ZIP file first',
      'ZIP ファイル内の証拠が多すぎて、メモリに収まりません。先に ZIP ファイルを展開してください',
    ),
} satisfies Partial<Sentences>;
