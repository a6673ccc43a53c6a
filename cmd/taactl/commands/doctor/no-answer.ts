/** Prints advice in Japanese when `taactl doctor` or `taactl status` reaches no node. The error that follows the advice is in English. */

import type { Language } from '#base/language.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { verdictTexts } from '#reporting/diagnosis/verdicts.js';
import type { Session } from '../../cli/settings.js';
import { ENGLISH_DETAIL } from './japanese-findings.js';

const JAPANESE_ADVICE = [
  verdictTexts.ja.noAnswer,
  '  まず、この端末のネットワークと、taactl の接続先（endpoints）を確認してください。',
  '  問題がなければ、各拠点で systemctl status taad と journalctl -u taad -g FATAL を実行します。',
  '  全ノードが終了している場合は、docs/ja/recovery.md の「全ノードが異常終了する」に従ってください。',
  `  ${ENGLISH_DETAIL}`,
];

export const isNoAnswer = (error: unknown): error is RpcError =>
  error instanceof RpcError && ['UNREACHABLE', 'DEADLINE_EXCEEDED'].includes(error.reason);

/** Errors are English, but this error is the diagnosis itself. So a reader of Japanese is told what to do, before the error is printed. */
export function explainNoAnswer(error: unknown, { stderr }: Session, language: Language): never {
  if (language === 'ja' && isNoAnswer(error)) stderr.write(`${JAPANESE_ADVICE.join('\n')}\n`);
  throw error;
}
