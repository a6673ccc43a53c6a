/** Explains each cause for which a TSA reports that it has stopped issuing, and who must act. The console and `taactl` show these sentences. */

import { code } from './components.js';
import type { Child } from './html.js';
import { bilingual, type Bilingual, type Language } from './language.js';

const causes: Readonly<Partial<Record<string, Bilingual>>> = {
  CHRONY_SLEW: {
    en: 'Its chrony.conf allows too fast a slew, or cannot be read. Its owner corrects that file, and restarts chronyd.',
    ja: 'chrony.conf が速すぎる時計の調整を許しているか、読み取れません。加入者がこのファイルを修正し、chronyd を再起動します。',
  },
  CLOCK_JUMPED: {
    en: 'Its host was suspended, or its clocks jumped. If no audit ends this, its owner finds the cause.',
    ja: 'ホストがサスペンドされたか、時計が跳びました。時刻監査の後も続く場合は、加入者が原因を調べます。',
  },
  CLOCK_DISAGREES: {
    en: 'Its clock disagrees with the time of the nodes. Its owner corrects the clock. If the TSA’s log says that nodes contradict each other, the TAA checks its own clocks.',
    ja: 'TSA の時計が、ノードの時刻と一致しません。加入者が時計を合わせます。ノード同士の時刻が矛盾していると TSA のログにある場合は、TAA が自身の時計を点検します。',
  },
  CLOCK_UNREADABLE: {
    en: 'Its clock gives no time. Its owner repairs that clock.',
    ja: 'TSA の時計から時刻を読み取れません。加入者がその時計を修復します。',
  },
  CERTIFICATE_NOT_STORED: {
    en: 'It cannot write its audit certificates to its disk. Its owner frees space, or repairs the disk.',
    ja: '時刻差証明書をディスクに書き込めません。加入者が空き容量を確保するか、ディスクを修復します。',
  },
  STOP_STORE_DAMAGED: {
    en: 'Its file of stop orders is damaged. Its owner asks the TAA whether a stop is in force, and then moves that file away.',
    ja: '停止指示を保存するファイルが破損しています。加入者が停止指示の有無を TAA に確認したうえで、そのファイルを退避します。',
  },
  VERIFICATION_FAILED: {
    en: 'It cannot verify the receipts of its audits. Its owner checks its genesis file. If that file is right, the TAA investigates at once.',
    ja: '時刻監査のレシートを検証できません。加入者がジェネシスファイルを確認します。ファイルが正しければ、TAA が直ちに調査します。',
  },
  TSA_DOWN: {
    en: 'The TSA behind its gate gives no tokens. Its owner starts or repairs the TSA.',
    ja: 'ゲートの背後の TSA がトークンを返しません。加入者が TSA を起動するか、修復します。',
  },
  TSA_CLOCK_WRONG: {
    en: 'It wrote a wrong time into a token that its agent asked for. Its owner corrects the clock that the TSA reads.',
    ja: 'エージェントが要求したトークンに、TSA が誤った時刻を書きました。TSA が参照する時計を、加入者が合わせます。',
  },
  NO_REGISTERED_SIGNER: {
    en: 'It does not sign with a valid registered unit. Its owner sends the certificate of the unit, and the TAA registers it.',
    ja: '有効な登録済みユニットで署名していません。加入者がユニットの証明書を送り、TAA が登録します。',
  },
  TOKEN_NOT_STORED: {
    en: 'It cannot write its journal of tokens. Its owner frees space, or repairs the disk.',
    ja: 'トークンのジャーナルに書き込めません。加入者が空き容量を確保するか、ディスクを修復します。',
  },
  TOKENS_NOT_RECORDED: {
    en: 'No node has said that it records the tokens of this TSA. The TAA checks its nodes, and the TSA’s recording unit.',
    ja: 'この TSA のトークンを記録すると応答したノードがありません。TAA が、ノードと、この TSA のユニットの登録を点検します。',
  },
  TIME_UNKNOWN: {
    en: 'It gets no usable time from the nodes. The TAA checks its clocks, and then the owner checks the network.',
    ja: 'ノードから使用できる時刻を得られません。まず TAA が時計を点検し、次に加入者がネットワークを確認します。',
  },
  LEAP_SECOND_IN_DOUBT: {
    en: 'It does not know whether a leap second is taking place. If this lasts, the TAA updates its list of leap seconds.',
    ja: 'うるう秒の最中かどうかを判断できません。続く場合は、TAA がうるう秒の一覧を更新します。',
  },
};

const messages = bilingual({
  en: {
    cause: (closure: Child): Child => [' Cause: ', closure, '. '],
    other: 'Its owner reads the TSA’s log.',
  },
  ja: {
    cause: (closure) => ['原因：', closure, '。'],
    other: '加入者が TSA のログを確認します。',
  },
});

/** A program may name a cause of its own, so an unknown code is shown too. */
export function closureAdvice(closure: string, language: Language): Child {
  const say = messages[language];
  return [say.cause(code(closure)), causes[closure]?.[language] ?? say.other];
}
