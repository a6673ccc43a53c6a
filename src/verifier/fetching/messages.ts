/** The messages about a fault of the web server that publishes a TAA's evidence: what has happened, and whom to tell. */

import { bilingual, untranslated, type Bilingual } from '#evidence/messages/text.js';
import { timeText } from '../documents/output/table.js';
import type { FailureCause, ServerFault, ServerWarning } from './faults.js';

/** Two clauses, without a capital letter or a full stop. */
export interface FaultWords {
  readonly what: Bilingual;
  readonly remedy: Bilingual;
}

const tellTaa = bilingual('tell the TAA', 'TAA に連絡してください');
const tellTaaIfItLasts = bilingual('if that lasts, tell the TAA', '解消しない場合は、TAA に連絡してください');
const checkNetwork = bilingual(
  'if that lasts although your network works, tell the TAA',
  '通信環境に問題がないのに解消しない場合は、TAA に連絡してください',
);
const askAdministrator = bilingual(
  "if that lasts, tell your network's administrator or the TAA",
  '解消しない場合は、ネットワークの管理者か TAA に連絡してください',
);

const faultWords: Readonly<Record<FailureCause, FaultWords>> = {
  unreachable: {
    what: bilingual('the server does not answer', 'サーバが応答しません'),
    remedy: checkNetwork,
  },
  interrupted: {
    what: bilingual('the download broke off', 'ダウンロードが中断しました'),
    remedy: checkNetwork,
  },
  refused: {
    what: bilingual(
      'the server or a firewall refuses the request',
      'サーバかファイアウォールに拒否されました',
    ),
    remedy: askAdministrator,
  },
  missing: {
    what: bilingual('the server has no such file', 'サーバにファイルがありません'),
    remedy: bilingual(
      'if the address is right, tell the TAA',
      'アドレスが正しければ、TAA に連絡してください',
    ),
  },
  busy: { what: bilingual('the server is busy', 'サーバが混雑しています'), remedy: tellTaaIfItLasts },
  redirected: {
    what: bilingual(
      'the server names another address in place of the file, such as that of a login page',
      'ファイルの代わりに、ログイン画面など別のアドレスが案内されました',
    ),
    remedy: askAdministrator,
  },
  serverError: {
    what: bilingual('the server answers with an error', 'サーバがエラーを返しました'),
    remedy: tellTaaIfItLasts,
  },
  webPage: {
    what: bilingual(
      'a web page came in place of the file, such as a login page',
      'ファイルの代わりに、ログイン画面などの Web ページが返されました',
    ),
    remedy: askAdministrator,
  },
  compressed: {
    what: bilingual('the server sends the file compressed', 'サーバがファイルを圧縮して送信しています'),
    remedy: tellTaa,
  },
  damaged: {
    what: bilingual(
      "the server's file is damaged or wrong",
      'サーバ上のファイルが破損しているか、誤っています',
    ),
    remedy: tellTaa,
  },
  earlierVersion: {
    what: bilingual(
      'the server gives an earlier version than it has given before',
      'サーバが、以前に取得したものより古いファイルを返しました',
    ),
    remedy: tellTaa,
  },
  notAsked: {
    what: bilingual(
      'it was not asked for, because the server has failed',
      'サーバの障害のため、取得を見送りました',
    ),
    remedy: tellTaaIfItLasts,
  },
};

/** To follow a clause. Empty without a status. */
export function statusNote(statuses: readonly number[]): Bilingual {
  if (statuses.length === 0) return untranslated('');
  return bilingual(` (HTTP ${statuses.join(', ')})`, `（HTTP ${statuses.join('、')}）`);
}

/** Without the detail, which is for engineers. */
export function wordsOfFault({ cause, status }: ServerFault): FaultWords {
  const { what, remedy } = faultWords[cause];
  const note = statusNote(status === undefined ? [] : [status]);
  return { what: bilingual(what.en + note.en, what.ja + note.ja), remedy };
}

/** For a terminal or a program's log. */
export function reasonOfFault(fault: ServerFault): string {
  const { what, remedy } = wordsOfFault(fault);
  const detail = fault.detail === undefined ? '' : `: ${fault.detail}`;
  return `${what.en}${detail}; ${remedy.en}`;
}

export function wordsOfWarning(warning: ServerWarning): FaultWords {
  if (warning.cause === 'notRenewed') {
    const { en, ja } = timeText(warning.knownAt);
    return {
      what: bilingual(
        `the server's evidence has not been renewed since ${en}`,
        `サーバの証拠は、${ja}から更新されていません`,
      ),
      remedy: tellTaa,
    };
  }
  const { ageSeconds } = warning;
  const hours = (ageSeconds / 3_600).toFixed(1);
  return {
    what: bilingual(
      `a cache has given a copy that is ${hours} hours old (Age: ${ageSeconds}), so a newer doubt may be missing`,
      `経路上のキャッシュが ${hours} 時間前の写し（Age: ${ageSeconds}）を返したため、その後の疑義が反映されていない可能性があります`,
    ),
    remedy: bilingual(
      "tell the TAA, or your network's administrator",
      'TAA かネットワークの管理者に連絡してください',
    ),
  };
}

export function reasonOfWarning(warning: ServerWarning): string {
  const { what, remedy } = wordsOfWarning(warning);
  return `${what.en}; ${remedy.en}`;
}
