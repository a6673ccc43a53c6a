import type { Child } from '../html.js';
import { inBoth } from '../language.js';
import { code } from '../parts.js';

type Said = readonly [what: Child, remedy: Child];

const tsas = (count: number): string => (count === 1 ? 'One TSA' : `${count} TSAs`);

export const words = inBoth({
  en: {
    title: 'Overview',
    laboratory: 'A laboratory: its reference is not UTC(NICT).',
    verdicts: {
      well: 'All is well: the service runs, and survives the loss of any one site.',
      attention: 'The service runs, and something needs a person.',
      fragile: 'The service runs, but one more loss stops it.',
      interrupted: 'The service is interrupted by order.',
      noTime: 'No certificates: no node that answers can vouch for the time.',
      noMajority: 'No certificates: the nodes that answer have no leader.',
      ownWell: 'All is well: nothing about your TSAs needs you.',
      ownAttention: 'Something about your TSAs needs you.',
    },
    issuing: 'TSAs that may issue',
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
    more: (count: number) => ` and ${count} more`,
    comma: ', ',
    colon: ': ',
    noLeader: [
      'The nodes have no leader',
      'An election takes seconds. If this stays, bring back a majority of the nodes, or the links between them.',
    ] as Said,
    silentNode: (node: Child): Said => [
      [node, ' does not answer'],
      ['See whether taad runs there, and what its journal says: ', code('journalctl -u taad')],
    ],
    silentToYou: 'Your TSAs use the other nodes. If this stays, check your network, then tell the TAA.',
    notAsked: (node: Child): Said => [
      [node, ' is a member, and is not asked'],
      ['Add its administration listener to ', code('--endpoints'), ' or to your context.'],
    ],
    cut: (a: Child, b: Child): Said => [
      [a, ' and ', b, ' do not hear each other'],
      'Both run. Check the network and the firewalls between them, for TCP and UDP.',
    ],
    fragile: (sites: Child): Said => [
      ['Losing any of these sites stops the service: ', sites],
      'Put off maintenance there. Bring back what is down, or add a member at another site.',
    ],
    clock: (node: Child, state: string): Said => [
      ['The clock of ', node, ': ', state.toLowerCase()],
      'Its sources and events say why. It recovers by itself once its reference answers and agrees.',
    ],
    quarantined: ['Find out why its reference was doubted, then: ', code('taactl clock release')] as Child,
    uncertain: (node: Child): Said => [
      ['The clock of ', node, ' is beyond the alarm limit'],
      'Check the delay to its reference.',
    ],
    impaired: (node: Child): Child => [node, ' cannot do all of its work'],
    warning: (node: Child): Child => [node, ' warns'],
    failed: (count: number): Said => [
      `${tsas(count)} failed the audit`,
      'Its owner sets the clock right; the next audit that passes permits issuing again.',
    ],
    expired: (count: number): Said => [
      `${tsas(count)} without a running lease`,
      'See whether it runs and reaches a node, and why its last audits came to nothing.',
    ],
    stopped: (count: number): Said => [
      `${tsas(count)} stopped`,
      'An administrator of the TAA lifts the stop once its reason is gone.',
    ],
    interrupted: (reason: Child): Said => [
      ['Service is interrupted: ', reason],
      [code('taactl service list'), ' says for whom, and until when.'],
    ],
    orders: (count: number): Said => [
      count === 1 ? 'One order waits for signatures' : `${count} orders wait for signatures`,
      ['Read, then approve or reject: ', code('taactl approval list')],
    ],
  },
  ja: {
    title: '概要',
    laboratory: '実験環境です。基準時刻は UTC(NICT) ではありません。',
    verdicts: {
      well: 'すべて正常です。どの拠点を 1 つ失っても、サービスは続きます。',
      attention: 'サービスは稼働中ですが、対応が必要な項目があります。',
      fragile: 'サービスは稼働中ですが、あと 1 拠点を失うと停止します。',
      interrupted: '指示により、サービスを休止しています。',
      noTime: '証明書を発行できません。時刻を保証できるノードが応答していません。',
      noMajority: '証明書を発行できません。応答したノードにはリーダーがいません。',
      ownWell: 'すべて正常です。お客様の TSA に必要な対応はありません。',
      ownAttention: 'お客様の TSA について、対応が必要な項目があります。',
    },
    issuing: '発行できる TSA',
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
    more: (count) => ` ほか ${count} 台`,
    comma: '、',
    colon: '：',
    noLeader: [
      'リーダーがいません',
      '選出は数秒で終わります。続く場合は、過半数のノードとその間の回線を復旧してください。',
    ],
    silentNode: (node) => [
      [node, ' が応答しません'],
      ['taad が動いているか、ジャーナルとあわせて確認してください：', code('journalctl -u taad')],
    ],
    silentToYou: 'TSA はほかのノードを使います。続く場合は、ネットワークを確認のうえ TAA にご連絡ください。',
    notAsked: (node) => [
      ['メンバー ', node, ' が問い合わせ先にありません'],
      ['管理用リスナーを ', code('--endpoints'), ' またはコンテキストに追加してください。'],
    ],
    cut: (a, b) => [
      [a, ' と ', b, ' の間で通信できません'],
      'どちらも稼働中です。両者間のネットワークとファイアウォール（TCP と UDP）を確認してください。',
    ],
    fragile: (sites) => [
      ['次の拠点のどれかを失うとサービスが停止します：', sites],
      'その拠点の保守は延期してください。停止中のノードを復旧するか、別の拠点にメンバーを追加します。',
    ],
    clock: (node, state) => [
      [node, ' の時計：', state],
      '原因は時刻源と事象の一覧で確認できます。基準時刻源が正しく応答すれば自動で回復します。',
    ],
    quarantined: ['基準時刻源が疑われた原因を確かめてから解除します：', code('taactl clock release')],
    uncertain: (node) => [
      [node, ' の時計が警報の限度を超えています'],
      '基準時刻源までの遅延を確認してください。',
    ],
    impaired: (node) => [node, ' の機能が一部停止しています'],
    warning: (node) => [node, ' からの警告'],
    failed: (count) => [
      `${count} 台の TSA が監査で不合格です`,
      '所有者が時計を合わせてください。次の監査に合格すると、再び発行できます。',
    ],
    expired: (count) => [
      `${count} 台の TSA のリースが切れています`,
      'TSA が稼働しノードに接続できているか、直近の監査の結果とあわせて確認してください。',
    ],
    stopped: (count) => [
      `${count} 台の TSA が停止中です`,
      '停止の理由がなくなったら、TAA の管理者が解除します。',
    ],
    interrupted: (reason) => [
      ['サービスを休止しています：', reason],
      ['対象と期間は ', code('taactl service list'), ' で確認できます。'],
    ],
    orders: (count) => [
      `${count} 件の指示が署名を待っています`,
      ['内容を確認して、承認または却下してください：', code('taactl approval list')],
    ],
  },
});
