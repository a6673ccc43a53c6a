/** The lines of answers and certificates about a TSA that is audited by its time-stamp tokens, and therefore has no interlock. */

import { hexOf } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import type { TokenAudit } from '../../certificate/token-audit.js';
import { isFromTwoSites } from '../../moment/facts.js';
import type { JudgedMoment } from '../../moment/index.js';
import type { TsaFailure } from '../../token/audit.js';
import { bidiIsolate, bilingual, length, type Line } from '../text.js';

/** Why a TSA gave no usable token, in the few words that notices, reports and the console show. */
export const tsaFailureTitles: Readonly<Record<Language, Readonly<Record<TsaFailure, string>>>> = {
  en: {
    TSA_UNREACHABLE: 'TSA not reachable',
    TSA_TIMEOUT: 'TSA did not answer in time',
    TSA_ACCESS_DENIED: 'TSA denied access',
    TSA_HTTP_ERROR: 'HTTP error of the TSA',
    TSA_REJECTED: 'TSA rejected the request',
    TSA_BAD_RESPONSE: 'unusable response of the TSA',
    TSA_REPLAYED: 'token of another request',
    TSA_WRONG_SIGNER: 'token signed with an unregistered key',
  },
  ja: {
    TSA_UNREACHABLE: 'TSAに接続できない',
    TSA_TIMEOUT: 'TSAが時間内に応答しない',
    TSA_ACCESS_DENIED: 'TSAがアクセスを拒否',
    TSA_HTTP_ERROR: 'TSAのHTTPエラー',
    TSA_REJECTED: 'TSAが要求を拒否',
    TSA_BAD_RESPONSE: 'TSAの応答が不正',
    TSA_REPLAYED: '別の要求に対するトークン',
    TSA_WRONG_SIGNER: '未登録の鍵で署名されたトークン',
  },
};

export const noInterlockLine: Line = {
  field: 'interlock',
  label: bilingual('Interlock', 'インターロック'),
  text: bilingual(
    'None. This TSA is audited by the time-stamps that it signs. It gets no permission to issue, and nothing stops it when an audit fails.',
    'ありません。この TSA は、自らが署名したタイムスタンプによって時刻監査を受けています。発行の許可は与えられず、時刻監査に不合格でも自動では停止しません。',
  ),
};

export const methodLine = ({ resolution, unit }: TokenAudit, tokens: number): Line => ({
  field: 'method',
  label: bilingual('Method', '時刻監査の方法'),
  text: bilingual(
    `By ${tokens} RFC 3161 ${tokens === 1 ? 'token' : 'tokens'} with a resolution of ${length(resolution)}, without interlock. SHA-256 of the unit's key:`,
    `分解能 ${length(resolution)} の RFC 3161 トークン ${tokens} 個による時刻監査で、インターロックはありません。ユニットの鍵の SHA-256:`,
  ),
  exact: hexOf(unit),
});

export const tokenAuditLines = (judged: JudgedMoment): readonly Line[] => [
  noInterlockLine,
  ...sitesLines(judged),
];

function sitesLines(judged: JudgedMoment): readonly Line[] {
  const { before, after } = judged;
  if (before === null || after === null) return [];
  const [first, second] = [before, after].map(({ statement }) => bidiIsolate(statement.auditor.site));
  const [earlier, later] = [before, after].map(({ statement }) => statement.sequence);
  const line = { field: 'sites', label: bilingual('Sites', '時刻監査を行った拠点') };
  return [
    isFromTwoSites(judged) === true
      ? {
          ...line,
          text: bilingual(
            `Two: audit ${earlier} came from ${first}, and audit ${later} from ${second}.`,
            `2 拠点です。時刻監査 ${earlier} は ${first}、時刻監査 ${later} は ${second} が行いました。`,
          ),
        }
      : {
          ...line,
          tone: 'doubt',
          text: bilingual(
            `One: both audits ${earlier} and ${later} came from ${first}, so the measured offsets rest on that site alone.`,
            `1 拠点です。時刻監査 ${earlier} と ${later} はどちらも ${first} が行ったため、測定された時刻差の根拠はこの拠点だけです。`,
          ),
        },
  ];
}
