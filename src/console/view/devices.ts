/** The views of a TSA's state that several pages and `taactl client list` share. */

import type { EvidenceGap } from '../../state-machine/audits/conditions.js';
import { gapText } from '../../state-machine/concerns/gap-texts.js';
import type { Device, LiveCondition } from '../../operations/cluster-client/device-summary.js';
import {
  alertStates,
  commandFor,
  gapToTell,
  type DeviceKinds,
  type ToldState,
} from '../../operations/cluster-client/device-troubles.js';
import { closureAdvice } from './closures.js';
import { length, signed } from './format.js';
import { h, type Child, type Tag } from './html.js';
import { bilingual, type Language } from './language.js';
import { badge, code, type Tone } from './components.js';

/** The worst first. `unknown`: the node cannot tell of its lease. */
export const deviceStates = [
  ...alertStates,
  'new',
  'unknown',
  'certified',
  'audited',
  'withoutInterlock',
  'retired',
] as const;
export type DeviceState = LiveCondition | 'retired';

export const shownState = ({ retired, state }: Device): DeviceState => (retired ? 'retired' : state);

export const deviceTones: Readonly<Record<DeviceState, Tone>> = {
  compromised: 'bad',
  failed: 'bad',
  wrongSigner: 'bad',
  noToken: 'warn',
  uncertified: 'warn',
  held: 'warn',
  closed: 'warn',
  silent: 'warn',
  expired: 'warn',
  stopped: 'warn',
  suspended: 'warn',
  outdated: 'quiet',
  new: 'quiet',
  retired: 'quiet',
  unknown: 'quiet',
  certified: 'good',
  audited: 'good',
  withoutInterlock: 'good',
};

export const deviceMessages = bilingual<Readonly<Record<DeviceState, string>>>({
  en: {
    compromised: 'Key stolen',
    failed: 'Failed',
    held: 'Held',
    closed: 'Closed',
    silent: 'Silent',
    expired: 'Lease ended',
    stopped: 'Stopped',
    suspended: 'Key suspended',
    outdated: 'Not known',
    retired: 'Retired',
    new: 'Not audited yet',
    unknown: 'Passed last audit',
    certified: 'May issue',
    audited: 'Audited only',
    wrongSigner: 'Wrong signer',
    noToken: 'No token',
    uncertified: 'Not certified',
    withoutInterlock: 'Passed, no interlock',
  },
  ja: {
    compromised: '鍵の危殆化',
    failed: '不合格',
    held: '保留中',
    closed: '受付停止',
    silent: '時刻監査途絶',
    expired: 'リース切れ',
    stopped: '停止中',
    suspended: '鍵の一時停止',
    outdated: '不明',
    retired: '廃止済み',
    new: '時刻監査前',
    unknown: '前回の時刻監査に合格',
    certified: '発行可',
    audited: '時刻監査のみ',
    wrongSigner: '署名者の不一致',
    noToken: 'トークン取得不可',
    uncertified: '証明書なし',
    withoutInterlock: '合格（インターロックなし）',
  },
});

/** For each state, what happened and who must act. */
const advice = bilingual<Readonly<Record<ToldState, string>>>({
  en: {
    compromised:
      'Every key of the TSA was reported as stolen and is refused for ever, so a release does not help. Its owner makes a new key, and the TAA registers it.',
    failed: 'The clock is outside the limit, and its owner must correct it.',
    wrongSigner:
      'The TSA answered with a key that is not registered for it. Its owner says whether the unit is new; only then does the TAA register it.',
    noToken:
      'The TSA gave no usable time-stamp at its last audit. Its history names the outcome and the node that asked.',
    uncertified:
      'The TSA has had no certificate for three intervals, so its clock is not vouched for. It needs a registered unit, and its history shows what its audits found.',
    held: 'The cluster was recovered, and stops given shortly before may be lost. The TAA checks this, and then releases the TSA.',
    closed: 'The TSA has a lease, but says that it refuses its customers.',
    silent:
      'No audit has taken place for several intervals. Its owner checks that the TSA runs and can reach a node.',
    expired:
      'It got no certificate in time. Its history shows why; if recent audits are missing there, the TAA checks its own nodes first.',
    stopped:
      'An administrator of the TAA lifts the stop once its reason is gone. A stop for an interruption of the service ends with the interruption.',
    suspended:
      'The TSA has no key with which it can connect. The TAA restores the suspended key, or registers a new one.',
    outdated:
      'Too few nodes answer to tell whether the TSA got a newer certificate. Check the network between this computer and the nodes.',
    retiring: 'The keys of the TSA are suspended, and the order that ends its service needs more signatures.',
    interrupted:
      'An interruption of the service stops the TSA. The stop ends with the interruption, and no release lifts it.',
    noTime:
      'No node that answers serves time, so nobody can tell how old an audit is, or whether a lease still runs. The cluster certifies nothing without a clock. The TAA checks its clocks.',
  },
  ja: {
    compromised:
      'この TSA の鍵はすべて危殆化が報告され、二度と使えません。停止を解除しても再開できません。加入者が新しい鍵を作成し、TAA が登録します。',
    failed: 'TSA の時計のずれが許容範囲を超えているため、加入者が時計を合わせる必要があります。',
    wrongSigner:
      'TSA が、登録されていない鍵で署名して応答しました。新しいユニットであることを加入者に確認できた場合に限り、TAA が登録します。',
    noToken:
      '直近の時刻監査で、使用できるタイムスタンプが得られませんでした。結果と、要求したノードは履歴で確認できます。',
    uncertified:
      '監査間隔の 3 倍を過ぎても証明書が発行されておらず、時計は保証されていません。ユニットが登録されているかと、履歴にある時刻監査の結果を確認してください。',
    held: 'クラスタを復旧したため、直前の停止指示が失われている可能性があります。TAA が確認したうえで保留を解除します。',
    closed: 'リースは有効ですが、利用者の要求を拒否していると TSA が報告しています。',
    silent:
      '監査間隔の数回分を過ぎても時刻監査が行われていません。TSA が稼働し、ノードに接続できるかを加入者が確認してください。',
    expired:
      'リースが切れるまでに証明書が発行されませんでした。理由は履歴で確認できます。直近の時刻監査が履歴にない場合は、まず TAA が自身のノードを点検します。',
    stopped:
      '停止の理由がなくなったら、TAA の管理者が解除します。サービスの一時停止に伴う停止は、一時停止が終わると自動的に解除されます。',
    suspended: '接続に使える鍵がありません。TAA が鍵の一時停止を解除するか、新しい鍵を登録します。',
    outdated:
      '応答するノードが少なく、新しい証明書が発行されたかを確認できません。この端末とノードの間のネットワークを確認してください。',
    retiring: 'TSA の鍵は一時停止済みで、サービスを終了する指示は承認待ちです。',
    interrupted:
      'サービスの一時停止により、TSA は停止しています。この停止は個別には解除できず、一時停止が終わると自動的に解除されます。',
    noTime:
      '時刻を提供しているノードがないため、時刻監査からの経過時間も、リースが続いているかどうかも確認できません。時計が復帰するまで、証明書は発行されません。TAA が時計を点検します。',
  },
});

/** A command with the words that introduce it. A command is made of English words, so one that only reads needs no introduction in English. */
type Step = Readonly<Record<Language | 'command', string>>;

/** The commands for TAA staff: first one that only reads, and then perhaps one that changes something, with its condition. */
type Steps = readonly [read?: Step | undefined, change?: Step | undefined];

const SHOW: Step = { en: '', ja: '状態の詳細を見る：', command: 'taactl client show DEVICE' };
const HISTORY: Step = { en: '', ja: '時刻監査の履歴を見る：', command: 'taactl client history DEVICE' };

const addUnit: Step = {
  en: 'If the owner confirms the unit:',
  ja: '加入者のユニットであると確認できた場合：',
  command: 'taactl client add-unit DEVICE CERTIFICATE',
};

/** The key with which the TSA signs now may be the stolen one. */
const addUnstolenUnit: Step = {
  ...addUnit,
  en: 'If the owner confirms a unit whose key is not stolen:',
  ja: '加入者のユニットであり、鍵が盗まれていないと確認できた場合：',
};

const approve: Step = {
  en: 'The order for this has been given, and awaits approval:',
  ja: 'この指示はすでに出されており、承認待ちです：',
  command: 'taactl approval list',
};

const stateSteps: Readonly<Record<ToldState, Steps>> = {
  compromised: [
    SHOW,
    {
      en: 'Once the owner has sent a new key:',
      ja: '加入者から新しい鍵が届いたら：',
      command: 'taactl client add-key CERTIFICATE',
    },
  ],
  failed: [{ ...HISTORY, ja: '続く場合は、履歴でずれの大きさを確認して、加入者に連絡してください：' }],
  wrongSigner: [HISTORY, addUnstolenUnit],
  noToken: [HISTORY],
  uncertified: [HISTORY],
  held: [
    { en: '', ja: '確認が必要な事項を見る：', command: 'taactl recovery review' },
    {
      en: 'Once every lost stop is entered again:',
      ja: '失われた停止指示をすべて出し直したら：',
      command: 'taactl recovery release DEVICE --confirm CODE --reason TEXT',
    },
  ],
  closed: [SHOW],
  silent: [HISTORY],
  expired: [HISTORY],
  stopped: [
    { ...SHOW, ja: '停止の理由を見る：' },
    {
      en: 'If the reason is gone:',
      ja: '理由がなくなったら解除する：',
      command: 'taactl client release DEVICE --reason TEXT',
    },
  ],
  suspended: [
    SHOW,
    {
      en: 'If the key is safe, and the TSA is to run again:',
      ja: '鍵が安全で、TSA を再開する場合：',
      command: 'taactl client restore-key DEVICE SHA256 --reason TEXT',
    },
  ],
  retiring: [{ en: '', ja: '承認待ちの指示を見る：', command: 'taactl approval list' }],
  interrupted: [
    { en: '', ja: '一時停止の番号と期間を見る：', command: 'taactl service list' },
    {
      en: 'If the reason is gone:',
      ja: '理由がなくなったら再開する：',
      command: 'taactl service resume NUMBER --reason TEXT',
    },
  ],
  outdated: [],
  noTime: [{ en: '', ja: '時計の状態を見る：', command: 'taactl clock status' }],
};

const afterFailure = bilingual({
  en: {
    interlock: ' An interlock stops the TSA until it passes an audit.',
    byToken: ' A TSA that is audited by token goes on issuing until its owner stops it.',
  },
  ja: {
    interlock: 'インターロックのある TSA は発行を止めており、時刻監査に合格すると自動的に再開します。',
    byToken: 'トークンで時刻監査を行う TSA は、加入者が停止するまで発行を続けます。',
  },
});

export interface AdviceFor {
  readonly isOfSubscriber: boolean;
  /** The TSA that the commands name: the first, if the advice is about several. */
  readonly name: string;
  /** The order that ends the state awaits approval. */
  readonly isRemedyWaiting?: boolean;
  /** The cause that closed TSAs name. */
  readonly closure?: string | undefined;
  /** The advice stands below the output of `taactl client show`, and so need not send the reader there. */
  readonly isBelowClientShow?: boolean;
}

function stepText(step: Step, language: Language, name: string): Child {
  const command = code(commandFor(step.command, name));
  if (step[language] === '') return [' ', command];
  return [' ', h('br'), step[language], language === 'en' && ' ', command];
}

/** Subscribers are not shown the commands. */
function stepsText(steps: Steps, language: Language, reader: AdviceFor): Child {
  if (reader.isOfSubscriber) return null;
  const isDone = ({ command }: Step): boolean =>
    reader.isBelowClientShow === true && command === SHOW.command;
  return steps.map((step) => step !== undefined && !isDone(step) && stepText(step, language, reader.name));
}

/** @param kinds of the devices that are in this state */
export function deviceAdvice(
  state: ToldState,
  kinds: DeviceKinds,
  language: Language,
  reader: AdviceFor,
): Child {
  const [read, change] = stateSteps[state];
  const steps: Steps = [read, reader.isRemedyWaiting === true ? approve : change];
  return [
    advice[language][state],
    state === 'failed' && kinds.map((kind) => afterFailure[language][kind]),
    reader.closure !== undefined && closureAdvice(reader.closure, language),
    stepsText(steps, language, reader),
  ];
}

const noEvidence = bilingual({
  en: { badge: 'No evidence', title: 'Tokens issued now would not get a Yes' },
  ja: { badge: '証拠なし', title: '現在発行するトークンは「はい」と判定されません' },
});

const inconclusive = bilingual({
  en: { badge: 'Inconclusive', title: 'Audits decided nothing' },
  ja: { badge: '判定不能', title: '時刻監査で合否を判定できていません' },
});

/** Tokens may well get a Yes while audits are inconclusive, because the lease of the last pass runs on. */
export const gapMessages = (gap: EvidenceGap, language: Language): { badge: string; title: string } =>
  (gap === 'inconclusive' ? inconclusive : noEvidence)[language];

const gapSteps: Partial<Record<EvidenceGap, Steps>> = {
  noLease: [
    SHOW,
    {
      en: 'If the TSA is to issue tokens:',
      ja: 'この TSA がトークンを発行する場合：',
      command: 'taactl client set-policy DEVICE --lease 3m',
    },
  ],
  unregisteredSigner: [SHOW, addUnstolenUnit],
  notRecording: [SHOW],
  stoppedPartner: [SHOW],
  inconclusive: [HISTORY],
};

export const gapAdvice = (gap: EvidenceGap, language: Language, reader: AdviceFor): Child => [
  gapText(gap, language),
  stepsText(gapSteps[gap] ?? [SHOW, addUnit], language, reader),
];

export function gapBadge(device: Device, language: Language): Child {
  const gap = gapToTell(device);
  return gap !== null && [' ', badge('warn', gapMessages(gap, language).badge)];
}

export const noInterlockMessage = bilingual({
  en: 'A TSA that is audited by token has no interlock. After a failed audit or a stop order it goes on issuing until its owner stops it.',
  ja: 'トークンで時刻監査を行う TSA にはインターロックがありません。時刻監査に不合格となっても、停止を指示しても、加入者が停止するまで発行を続けます。',
});

/** The advice after a failed audit says this already. */
export const needsNoInterlockMessage = ({ byToken, state, retired }: Device): boolean =>
  byToken && !retired && state !== 'failed';

export const deviceBadge = (state: DeviceState, language: Language): Tag =>
  badge(deviceTones[state], deviceMessages[language][state]);

export const foundText = (found: Device['found']): string =>
  found === null ? '–' : `${signed((found.low + found.high) / 2)} ±${length((found.high - found.low) / 2)}`;
