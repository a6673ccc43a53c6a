/** Messages that describe doubts and missing evidence. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { Judged, Missing } from '../../moment/rules/answer.js';
import { doubtReasons } from '../../answer/doubt-reasons.js';
import { bilingual, joinSentences, wholeSecond, type Bilingual, type Line } from '../text.js';
import { amendmentKindOf, isOpenEnded, isWithdrawn, type Doubt } from '../../doubts/doubt.js';
import { countsRestrictions } from '../../moment/facts.js';
import type { JudgedMoment } from '../../moment/index.js';
import { settlementTime } from '../../age/settlement.js';
import { asClauses } from '../render.js';
import { periodText } from '../sentences/doubts.js';
import type { Reader } from '../terms.js';
import { closingLines, fetchFromArchive, missingRecord } from './closing.js';
import { fetchBracketCommand, fetchDoubtsCommand } from './commands.js';
import { contradictionLines } from './contradiction.js';

const lastsUntilShownRight = bilingual(
  'The period has no end until the clock is shown to be right, or the TAA sets one.',
  '時計が正しいと確認されるか、TAA が終期を定めるまで、この期間は続きます。',
);

/** Describes a doubt with its record number, and the order that amended it, if any. */
export function describeDoubt(doubt: Doubt, leapTable: LeapTable, reader: Reader = 'auditor'): Bilingual {
  const { id, amendment } = doubt;
  const reason = asClauses(doubtReasons(doubt, leapTable), reader);
  const first = bilingual(`Record ${id}: ${reason.en}.`, `記録 ${id}：${reason.ja}。`);
  if (amendment === null) return joinSentences(first, isOpenEnded(doubt) ? lastsUntilShownRight : null);
  const on = wholeSecond(amendment.time, leapTable);
  if (isWithdrawn(doubt))
    return joinSentences(
      first,
      bilingual(
        `The TAA withdrew this doubt on ${on.en} (record ${amendment.leaf}).`,
        `この疑義は、TAA が ${on.ja}に撤回しました（記録 ${amendment.leaf}）。`,
      ),
    );
  if (amendmentKindOf(doubt) === 'confirmed')
    return joinSentences(
      first,
      bilingual(
        `The TAA confirmed this doubt on ${on.en} (record ${amendment.leaf}).`,
        `この疑義は、TAA が ${on.ja}に確定しました（記録 ${amendment.leaf}）。`,
      ),
    );
  const original = periodText(amendment.original, leapTable);
  return joinSentences(
    first,
    bilingual(
      `The TAA corrected the period on ${on.en} (record ${amendment.leaf}); it was first reported as ${original.en}.`,
      `期間は、TAA が ${on.ja}に訂正しました（記録 ${amendment.leaf}）。当初の報告は ${original.ja}でした。`,
    ),
  );
}

const onlyInLog = bilingual(
  'This was read from the log. The files do not show it until the TAA is at state machine version 7 and has entered its earlier doubts (taactl doubt enter), so tell whoever gets them.',
  'これはログから読み取ったものです。TAA が状態機械の版 7 になり、以前の疑義を登録する（taactl doubt enter）までは、ファイルに反映されません。ファイルを渡す相手に必ず伝えてください。',
);

const stolenSigner: Line = {
  field: 'stolen key',
  label: bilingual('Stolen key', '盗まれた鍵'),
  tone: 'bad',
  text: bilingual(
    'This key signed the token. A thief can write any date, so all its tokens are in doubt. A time-stamp of another TSA over this token, made before the theft, can still prove its age.',
    'このトークンは、その鍵で署名されています。鍵を盗んだ者は任意の日時を書けるため、この鍵のトークンはすべて疑義の対象です。盗難より前に別の TSA がこのトークンに付けたタイムスタンプがあれば、その時点で存在していたことは証明できます。',
  ),
};

/** Speaks only of the list: a failed audit or a stop beside the moment is no doubt, and has its own line. */
const noDoubtOfMoment = (date: Bilingual): Bilingual =>
  bilingual(
    `None: as known on ${date.en}, the TAA lists no doubt that counts against this moment.`,
    `ありません。${date.ja}現在、この時点に影響する疑義は、TAA の一覧に登録されていません。`,
  );

/** Does not speak of clocks: the TSA's clock may have gone wrong after the audit, which leaves the certificate free of doubt. */
const noDoubtOfCertificate = (date: Bilingual): Bilingual =>
  bilingual(
    `None: as known on ${date.en}, no doubt is registered against this certificate.`,
    `${date.ja}時点で、本証明書に対する疑義の登録はありません。`,
  );

export function doubtLines(
  judged: Judged & Partial<JudgedMoment>,
  reader: Reader = 'auditor',
): readonly Line[] {
  const { doubts, knownAt, leapTable, record = null, stolenUnits = [], explanation } = judged;
  const date = wholeSecond(doubts.asOf ?? knownAt, leapTable);
  const { state, inForce, unproven, lifted } = doubts;
  const count = inForce.length + stolenUnits.length + (explanation?.setAside.length ?? 0);
  const label = bilingual('Doubts', '疑義');
  const none: Line = {
    field: 'doubts',
    label,
    tone: 'good',
    text: (judged.moment === undefined ? noDoubtOfCertificate : noDoubtOfMoment)(date),
  };
  return [
    ...contradictionLines(doubts.contradiction),
    ...(state === 'current' && count === 0 ? [none] : []),
    ...inForce.map((doubt): Line => ({
      field: 'doubt',
      label,
      tone: 'bad',
      text: joinSentences(
        describeDoubt(doubt, leapTable, reader),
        unproven.includes(doubt) ? onlyInLog : null,
      ),
    })),
    ...(doubts.isSignerStolen === true && record === null ? [stolenSigner] : []),
    ...lifted.map((doubt) => ({
      field: 'former doubt',
      label: bilingual('Former doubt', '解消された疑義'),
      text: describeDoubt(doubt, leapTable, reader),
    })),
    ...closingLines(doubts.closed),
  ];
}

export const missingNames: Readonly<Record<Missing, Bilingual>> = {
  nextAudit: bilingual('the next audit', '次の時刻監査'),
  settlement: bilingual('evidence from two days later', '2 日後の証拠'),
  supplement: bilingual('the supplement', '補足ファイル'),
  doubts: bilingual('a current list of doubts', '最新の疑義の一覧'),
  record: bilingual('a record of the token', 'トークンの記録'),
};

/** Why each missing part matters, and how to get it. */
export const missingLines = (judged: Judged | JudgedMoment): readonly Line[] =>
  judged.missing.map((missing) => ({
    field: 'missing',
    label: bilingual('Missing', '不足'),
    tone: 'doubt',
    text: joinSentences(
      describeMissing(missing, judged),
      judged.doubts.closed === undefined || missing === 'record' ? null : fetchFromArchive,
    ),
  }));

function describeMissing(missing: Missing, judged: Judged | JudgedMoment): Bilingual {
  if (missing === 'doubts' || !('moment' in judged)) return missingDoubts(judged);
  if (missing === 'settlement') return missingSettlement(judged);
  if (missing === 'nextAudit') return missingNextAudit(fetchBracketCommand(judged));
  return missing === 'supplement' ? missingSupplement : missingRecord;
}

const missingNextAudit = (command: string): Bilingual =>
  bilingual(
    `The next audit would show whether an audit failed or the TSA was stopped before the moment. Add its receipt, or fetch a bracket for this moment: ${command}.`,
    `その時点までに時刻監査の不合格や停止がなかったことは、次の時刻監査で確認できます。その受領証を追加するか、この時点のブラケットを取得してください（${command}）。`,
  );

const missingSupplement = bilingual(
  'Around the moment there are further audits that a doubt may concern, or changes of the time-stamping units. Add the file NAME.supplement, which taactl cert get writes beside the bracket.',
  'その時点の前後に、疑義の対象になりうる別の時刻監査か、タイムスタンプユニットの変更があります。taactl cert get がブラケットと同じ場所に書き出す NAME.supplement を追加してください。',
);

function missingSettlement(judged: JudgedMoment): Bilingual {
  const { inForce, withoutInterlock, leapTable } = judged;
  if (!withoutInterlock && (inForce === null || !countsRestrictions(inForce)))
    return bilingual(
      'The answer cannot become final: audits from before state machine version 6 do not show whether a stop was recorded late. Ask the TAA for its audit log.',
      '状態機械の版 6 より前の時刻監査では、後から記録された停止の有無がわからないため、確定できません。TAA に監査ログを請求してください。',
    );
  const until = wholeSecond(settlementTime(judged), leapTable);
  const command = fetchBracketCommand(judged);
  const late = withoutInterlock
    ? bilingual('stop or failed audit', '停止や不合格')
    : bilingual('stop', '停止');
  return bilingual(
    `The answer becomes final with an audit or a daily record of the device after ${until.en}, which shows that no ${late.en} was recorded late. Fetch the bracket after that: ${command}.`,
    `後から記録された${late.ja}がないことは、${until.ja}より後の時刻監査、または機器の日次の記録で確定します。その後にブラケットを取得してください（${command}）。`,
  );
}

function missingDoubts(judged: Judged): Bilingual {
  const { state, asOf, awaitsReview, isStale } = judged.doubts;
  const command = fetchDoubtsCommand(judged);
  if (awaitsReview === true)
    return bilingual(
      'Doubts are unknown: the TAA has lost records, and has not yet confirmed which reports were among them. Fetch the doubts file again after its review.',
      '疑義の有無は不明です。TAA の記録が失われ、そこに含まれていた報告の確認がまだ終わっていません。確認の完了後に、疑義ファイルを取得し直してください。',
    );
  if (state === 'unknown')
    return bilingual(
      'Doubts are unknown: the TAA has not yet entered those from before state machine version 7. Ask it to do so, and fetch the doubts file again.',
      '疑義の有無は不明です。TAA が、状態機械の版 7 より前の疑義をまだ登録していません。登録を依頼してから、疑義ファイルを取得し直してください。',
    );
  if (asOf === null)
    return bilingual(
      `A doubts file would show whether a key was reported stolen, a clock was faulty or records were lost. Fetch it: ${command}.`,
      `鍵の盗難、時計の異常、記録の喪失の有無は、疑義ファイルで確認できます。TAA から取得してください（${command}）。`,
    );
  const date = wholeSecond(asOf, judged.leapTable);
  if (isStale === true)
    return bilingual(
      `The list of doubts of ${date.en} is more than seven days old. Add a current evidence file, proof file or doubts file of the TSA.`,
      `疑義の一覧（${date.ja}）は 7 日以上前のものです。この TSA の最新の証拠ファイル、証明ファイル、疑義ファイルのいずれかを追加してください。`,
    );
  if (state === 'current')
    return bilingual(
      `The doubts file of ${date.en} is from less than two days after the moment, so it would not show a later report of a wrong clock. Fetch it again: ${command}.`,
      `疑義ファイル（${date.ja}）は、判定が確定する時期（その時点の 2 日後）より前のもので、後から判明した時計の誤りが載っていない可能性があります。取得し直してください（${command}）。`,
    );
  return bilingual(
    `The doubts file of ${date.en} is older than the moment, or than a compromise or recovery in the evidence. The TAA makes a new one at each change and daily: ${command}.`,
    `疑義ファイル（${date.ja}）は、その時点、または証拠にある鍵の盗難や復旧より前のものです。TAA は変更のたびと毎日、新しいものを作成します（${command}）。`,
  );
}
