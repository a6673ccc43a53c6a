import { verdictTexts } from '../../../reporting/diagnosis/verdicts.js';
import type { Child } from '../html.js';
import { bilingual } from '../language.js';
import { code } from '../components.js';
import { noServiceMessages } from '../outage.js';

type ConcernText = readonly [what: Child, remedy: Child];

const tsas = (count: number): string => (count === 1 ? 'One TSA' : `${count} TSAs`);

export const messages = bilingual({
  en: {
    title: 'Overview',
    noTime: 'The time is not known',
    laboratory: 'A laboratory: its reference is not UTC(NICT).',
    leapSecond: {
      title: 'A leap second is passing',
      text: 'For about 10 s, the clocks count on without their reference, and audits of clocks that keep UTC are put off. The leap second needs no action.',
    },
    verdicts: {
      ...verdictTexts.en,
      well: `${verdictTexts.en.well} All is well.`,
      readingRecords: `${verdictTexts.en.well} The register and the log are still being read.`,
      openMatters: `${verdictTexts.en.well} The matters below need a person.`,
      doubts: `${verdictTexts.en.well} Some earlier evidence is in doubt.`,
      ownNoService: noServiceMessages.en.title,
      ownWell: 'All is well: your TSAs need no attention.',
      ownAttention: 'Something concerns your TSAs: see below.',
      ownDoubts: 'Some of your evidence is in doubt.',
      ownUnknown: 'It is not known at the moment whether all is well.',
    },
    issuing: 'TSAs that may issue',
    byToken: 'TSAs that pass without interlock',
    answering: 'Nodes that answer',
    worst: 'Largest uncertainty',
    records: 'Records in the log',
    of: (some: string, all: string) => `${some} of ${all}`,
    sites: 'Who hears whom',
    leader: 'leader',
    silent: 'No answer',
    links: { up: 'hear each other', down: 'do not hear each other', unknown: 'not known' },
    clocks: 'How well each clock knows the time',
    alarm: (limit: string) => `alarm at ${limit}`,
    stop: (limit: string) => `stops measuring at ${limit}`,
    scale: 'uncertainty (logarithmic)',
    concerns: 'What needs a person',
    ownConcerns: 'What concerns you now',
    otherMatters: 'Planned, and earlier within the last 400 days',
    earlier: (count: number) => `${count} earlier`,
    details: 'Details',
    consequence: 'As a result: ',
    more: (count: number) => ` and ${count} more`,
    comma: ', ',
    colon: ': ',
    silentNode: (node: Child): ConcernText => [
      [node, ' does not answer'],
      'Your TSAs use the other nodes. If this lasts, check your network, then tell the TAA.',
    ],
    disrupted: (nodes: Child, jump: string | null, last: Child): ConcernText => [
      [
        jump === null ? 'Clocks were disrupted' : `Clocks jumped by about ${jump}`,
        ' within the last day: ',
        nodes,
      ],
      [
        'The last time was ',
        last,
        '. Find out why, even if they are synchronised again: if all clocks jump together, their reference has moved.',
      ],
    ],
    unread: 'Incidents and disruptions of the clocks cannot be listed now',
    oldRecords: (asOf: Child): ConcernText => [
      'The register and the log are slow to read',
      ['The incidents and the disruptions of clocks on this page are those of ', asOf, '.'],
    ],
    notes: 'Notes',
    devices: {
      compromised: (count: number) => `${tsas(count)} with a stolen key and no other`,
      failed: (count: number) => `${tsas(count)} failed the audit`,
      held: (count: number) => `${tsas(count)} held after a recovery`,
      closed: (count: number) => `${tsas(count)} closed to customers`,
      silent: (count: number) => `${tsas(count)} silent`,
      expired: (count: number) => `${tsas(count)} without a running lease`,
      wrongSigner: (count: number) => `${tsas(count)} signed with an unregistered key`,
      noToken: (count: number) => `${tsas(count)} gave no usable token`,
      uncertified: (count: number) => `${tsas(count)} without a recent certificate`,
      stopped: (count: number) => `${tsas(count)} stopped`,
      suspended: (count: number) => `${tsas(count)} with a suspended key and no other`,
      retiring: (count: number) => `${tsas(count)} whose retirement awaits approval`,
      outdated: (count: number) => `${tsas(count)} whose lease is not known`,
      interrupted: (count: number) => `${tsas(count)} stopped by an interruption`,
      noTime: (count: number) => `${tsas(count)} whose state is not known`,
    },
    incidents: (count: number): ConcernText => [
      count === 1 ? 'One incident is open' : `${count} incidents are open`,
      [
        'Record what was done, and close each when it is over: ',
        code('taactl register list --kind incident'),
      ],
    ],
    doubts: (count: number): ConcernText => [
      count === 1 ? 'One doubt is in force' : `${count} doubts are in force`,
      ['A doubt stays until it is withdrawn. All of them: ', code('taactl doubt list')],
    ],
    untold: {
      own: [
        'Restrictions, doubts and incidents cannot be listed now',
        'The node is still preparing its index. Your notices tell what has happened.',
      ] as ConcernText,
      incidents: ['Open incidents cannot be listed now', 'The node is catching up.'] as ConcernText,
      disruptions: [
        'Recent disruptions of the clocks cannot be listed now',
        'The node is still preparing its index of the log.',
      ] as ConcernText,
      notKept: [
        'It is not known whether certificates are in doubt',
        ['The cluster keeps doubts from state machine version 7 on: ', code('taactl node raise-version 7')],
      ] as ConcernText,
      notEntered: [
        'The log may hold causes of doubt that are not entered yet',
        ['Enter them from the log: ', code('taactl doubt enter')],
      ] as ConcernText,
      notReviewed: [
        'The recovery may have lost doubts, so no answer is final',
        ['Enter them again, and confirm: ', code('taactl recovery review')],
      ] as ConcernText,
    },
    lasting: [
      'A doubt without an end also applies to new tokens. It ends when the clock that failed passes an audit. Otherwise state when that clock stopped: ',
      code('taactl doubt correct'),
    ] as Child,
    proposedDoubts: (count: number): ConcernText => [
      count === 1 ? 'One proposed doubt awaits a decision' : `${count} proposed doubts await a decision`,
      [
        'Find out whether the clock was wrong, then run ',
        code('taactl doubt confirm'),
        ' or ',
        code('taactl doubt withdraw'),
        '.',
      ],
    ],
    thenClose: (numbers: string) => ` Afterwards, close incident no. ${numbers}.`,
    interrupted: (reason: Child): ConcernText => [
      ['Service is interrupted: ', reason],
      [code('taactl service list'), ' says for whom, and until when.'],
    ],
    orders: (count: number): ConcernText => [
      count === 1 ? 'One order waits for signatures' : `${count} orders wait for signatures`,
      ['Read, then approve or reject: ', code('taactl approval list')],
    ],
  },
  ja: {
    title: '概要',
    noTime: '現在時刻は不明',
    laboratory: '実験環境です。基準時刻源は UTC(NICT) ではありません。',
    leapSecond: {
      title: 'うるう秒を実施しています',
      text: '約 10 秒間、時計は基準時刻源を使わずに時を刻み、UTC で動く時計の時刻監査は延期されます。うるう秒への対応は不要です。',
    },
    verdicts: {
      ...verdictTexts.ja,
      well: `${verdictTexts.ja.well}すべて正常です。`,
      readingRecords: `${verdictTexts.ja.well}台帳とログは読み込み中です。`,
      openMatters: `${verdictTexts.ja.well}ただし、対応が必要な項目があります。`,
      doubts: `${verdictTexts.ja.well}ただし、過去の証拠の一部に疑義があります。`,
      ownNoService: noServiceMessages.ja.title,
      ownWell: 'すべて正常です。お客様の TSA に必要な対応はありません。',
      ownAttention: 'お客様の TSA について、ご確認いただきたい事項があります。',
      ownDoubts: 'お客様の証拠の一部に疑義があります。',
      ownUnknown: '現在、問題がないかどうかを確認できません。',
    },
    issuing: '発行できる TSA',
    byToken: '合格している TSA（インターロックなし）',
    answering: '応答しているノード',
    worst: '不確かさの最大値',
    records: 'ログの記録数',
    of: (some, all) => `${some} / ${all}`,
    sites: '拠点間の疎通',
    leader: 'リーダー',
    silent: '応答なし',
    links: { up: '疎通あり', down: '疎通なし', unknown: '不明' },
    clocks: '各時計の不確かさ',
    alarm: (limit) => `警報 ${limit}`,
    stop: (limit) => `測定停止 ${limit}`,
    scale: '不確かさ（対数目盛）',
    concerns: '対応が必要な項目',
    ownConcerns: 'ご確認いただきたい事項',
    otherMatters: '今後の予定と、過去 400 日間の事項',
    earlier: (count) => `以前の ${count} 件`,
    details: '詳細（ノードのメッセージは英語）',
    consequence: 'この影響：',
    more: (count) => ` ほか ${count} 台`,
    comma: '、',
    colon: '：',
    silentNode: (node) => [
      [node, ' が応答しません'],
      'TSA はほかのノードを使います。続く場合は、ネットワークを確認のうえ TAA にご連絡ください。',
    ],
    unread: '障害と時計の乱れを現在取得できません',
    oldRecords: (asOf) => [
      '台帳とログの読み込みに時間がかかっています',
      ['障害と時計の乱れは、', asOf, ' 時点のものです。'],
    ],
    notes: '参考情報',
    disrupted: (nodes, jump, last) => [
      [
        jump === null
          ? '過去 1 日以内に時計の乱れを検出しました：'
          : `過去 1 日以内に時刻が約 ${jump} 跳びました：`,
        nodes,
      ],
      [
        '最後の発生は ',
        last,
        ' です。再び同期していても原因を調べてください。すべての時計が同時に跳んだ場合は、基準時刻源がずれています。',
      ],
    ],
    devices: {
      compromised: (count) => `${count} 台の TSA は、すべての鍵が危殆化しています`,
      failed: (count) => `${count} 台の TSA が時刻監査で不合格です`,
      held: (count) => `${count} 台の TSA が復旧後の保留中です`,
      closed: (count) => `${count} 台の TSA が受付を停止しています`,
      silent: (count) => `${count} 台の TSA の時刻監査が途絶えています`,
      expired: (count) => `${count} 台の TSA のリースが切れています`,
      wrongSigner: (count) => `${count} 台の TSA が未登録の鍵で署名しました`,
      noToken: (count) => `${count} 台の TSA から、使用できるトークンが得られません`,
      uncertified: (count) => `${count} 台の TSA に直近の証明書がありません`,
      stopped: (count) => `${count} 台の TSA が停止中です`,
      suspended: (count) => `${count} 台の TSA は、鍵が一時停止されています`,
      retiring: (count) => `${count} 台の TSA の廃止が承認待ちです`,
      outdated: (count) => `${count} 台の TSA のリースを確認できません`,
      interrupted: (count) => `${count} 台の TSA が、サービスの一時停止により停止しています`,
      noTime: (count) => `${count} 台の TSA の状態を確認できません`,
    },
    incidents: (count) => [
      `${count} 件の障害が未完了です`,
      [
        code('taactl register list --kind incident'),
        ' で確認し、原因と対応を ',
        code('taactl register change'),
        ' で記録してください。終息したら、',
        code('taactl register close'),
        ' で完了にします。',
      ],
    ],
    doubts: (count) => [
      `${count} 件の疑義があります`,
      ['疑義は、撤回されるまで残ります。一覧：', code('taactl doubt list')],
    ],
    untold: {
      own: [
        '制限、疑義、障害の一覧を現在取得できません',
        'ノードが索引を準備中です。起きたことは通知で確認できます。',
      ],
      incidents: ['未完了の障害を現在取得できません', 'ノードがログに追いついていません。'],
      disruptions: ['最近の時計の乱れを現在取得できません', 'ノードがログの索引を準備しています。'],
      notKept: [
        '証明書に疑義があるかを確認できません',
        ['疑義は、状態機械の版 7 から管理されます：', code('taactl node raise-version 7')],
      ],
      notEntered: [
        '未登録の疑義がログに残っている可能性があります',
        ['ログから登録してください：', code('taactl doubt enter')],
      ],
      notReviewed: [
        '復旧で疑義が失われたおそれがあるため、判定は確定しません',
        ['登録し直してから、確認を完了してください：', code('taactl recovery review')],
      ],
    },
    lasting: [
      '終期のない疑義は、新しいトークンにも適用されます。不合格になった時計が時刻監査に合格すると終了します。合格の見込みがなければ、その時計が止まった時刻を指定してください：',
      code('taactl doubt correct'),
    ],
    proposedDoubts: (count) => [
      `${count} 件の疑義が提案され、判断を待っています`,
      [
        '時計が誤っていたかを調べ、',
        code('taactl doubt confirm'),
        ' で確定するか、',
        code('taactl doubt withdraw'),
        ' で撤回してください。',
      ],
    ],
    thenClose: (numbers) => `その後、障害 No. ${numbers} を完了にします。`,
    interrupted: (reason) => [
      ['サービスを一時停止しています：', reason],
      ['対象と期間は ', code('taactl service list'), ' で確認できます。'],
    ],
    orders: (count) => [
      `承認待ちの指示が ${count} 件あります`,
      ['内容を確認して、承認または却下してください：', code('taactl approval list')],
    ],
  },
});
