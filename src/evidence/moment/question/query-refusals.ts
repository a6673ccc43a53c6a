/** The errors for a question that no evidence could answer, such as one about an unreadable token. Each has a text in English and Japanese. */

import { tokenFaults, type TokenFault } from '../../token/faults.js';

/** The question cannot be answered, whatever the evidence. */
export interface MomentQueryRefusal {
  readonly ok: false;
  readonly codes: readonly ('TOKEN_UNREADABLE' | 'TOKEN_ALTERED' | 'NO_SUCH_SECOND')[];
  readonly message: string;
  /** `message` in Japanese. */
  readonly messageJa: string;
}

/** The text of the fault is sealed, because the state machine can record it. A person who asks about a PDF needs this advice instead. */
const pdfAsToken = {
  en: 'the file is a PDF document, not a time-stamp token; to check the document and see the audits behind its time-stamps, run taactl check --details on the PDF',
  ja: 'このファイルは PDF 文書であり、タイムスタンプトークンではありません。文書を検証し、タイムスタンプの根拠となる時刻監査を表示するには、この PDF に taactl check --details を実行してください',
};

export function refuseToken(fault: TokenFault): MomentQueryRefusal {
  const code = fault.fault === 'altered' ? 'TOKEN_ALTERED' : 'TOKEN_UNREADABLE';
  const { en, ja } = fault === tokenFaults.pdf ? pdfAsToken : fault;
  return { ok: false, codes: [code], message: en, messageJa: ja };
}

export const noSuchSecond: MomentQueryRefusal = {
  ok: false,
  codes: ['NO_SUCH_SECOND'],
  message:
    'the time names a second that does not exist: the audits show that no leap second was inserted then',
  messageJa: '存在しない秒が指定されています。時刻監査によれば、そのときうるう秒は挿入されていません',
};
