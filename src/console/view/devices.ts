/** A TSA as several pages, and `taactl client list`, show it. */

import {
  evidenceGapTexts,
  type DeviceCondition,
  type EvidenceGap,
} from '../../state-machine/audits/conditions.js';
import type { Device } from '../../operations/cluster-client/device-summary.js';
import {
  alertStates,
  commandFor,
  gapToTell,
  type AlertState,
  type DeviceKinds,
} from '../../operations/cluster-client/device-troubles.js';
import { length, signed } from './format.js';
import type { Child, Tag } from './html.js';
import { bilingual, type Language } from './language.js';
import { badge, code, type Tone } from './components.js';

/** The worst first. `unknown`: the node is too old to tell of leases. */
export const deviceStates = [
  ...alertStates,
  'new',
  'unknown',
  'certified',
  'audited',
  'withoutInterlock',
  'retired',
] as const;
export type DeviceState = DeviceCondition | 'retired';

export const shownState = ({ retired, state }: Device): DeviceState => (retired ? 'retired' : state);

export const deviceTones: Readonly<Record<DeviceState, Tone>> = {
  compromised: 'bad',
  failed: 'bad',
  wrongSigner: 'bad',
  noToken: 'warn',
  uncertified: 'warn',
  held: 'warn',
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
    silent: '監査途絶',
    expired: 'リース切れ',
    stopped: '停止中',
    suspended: '鍵の一時停止',
    outdated: '不明',
    retired: '廃止済み',
    new: '未監査',
    unknown: '前回の監査に合格',
    certified: '発行可',
    audited: '監査のみ',
    wrongSigner: '署名者の不一致',
    noToken: 'トークン取得不可',
    uncertified: '証明書なし',
    withoutInterlock: '合格（インターロックなし）',
  },
});

/** For each state, what happened and who must act. Subscribers are not shown the commands, which are for TAA staff. */
const advice = bilingual<Readonly<Record<AlertState, readonly [text: string, ...commands: string[]]>>>({
  en: {
    compromised: [
      'Every key of the TSA was reported as stolen and is refused for ever, so a release does not help. Its owner makes a new key, and the TAA registers it.',
      'taactl client add-key CERTIFICATE',
    ],
    failed: [
      'The clock is outside the limit, and its owner must correct it.',
      'taactl client history DEVICE',
    ],
    wrongSigner: [
      'The TSA answered with a key that is not registered for it. Its owner says whether the unit is new; only then does the TAA register it.',
      'taactl client add-unit DEVICE CERTIFICATE',
    ],
    noToken: [
      'The TSA gave no usable time-stamp at its last audit. Its history names the outcome and the node that asked.',
      'taactl client history DEVICE',
    ],
    uncertified: [
      'The TSA has had no certificate for three intervals, so its clock is not vouched for. It needs a registered unit, and its history shows what its audits found.',
      'taactl client history DEVICE',
    ],
    held: [
      'The cluster was recovered, and stops given shortly before may be lost. The TAA checks this, and then releases the TSA.',
      'taactl recovery review',
      'taactl recovery release DEVICE --confirm CODE --reason TEXT',
    ],
    silent: [
      'No audit has taken place for several intervals. Its owner checks that the TSA runs and can reach a node. If the TSA is gone for good, the TAA retires it.',
      'taactl client retire DEVICE --now --reason TEXT',
    ],
    expired: [
      'It got no certificate in time. Its history shows why; if recent audits are missing there, the TAA checks its own nodes first.',
      'taactl client history DEVICE',
    ],
    stopped: [
      'An administrator of the TAA lifts the stop once its reason is gone. A stop for an interruption of the service ends with the interruption.',
      'taactl client release DEVICE --reason TEXT',
    ],
    suspended: [
      'The TSA has no key with which it can connect. The TAA restores the suspended key, or registers a new one.',
      'taactl client restore-key DEVICE SHA256 --reason TEXT',
    ],
    outdated: [
      'Too few nodes answer to tell whether the TSA got a newer certificate. Check the network between this computer and the nodes.',
    ],
  },
  ja: {
    compromised: [
      'この TSA の鍵はすべて危殆化が報告され、二度と使えません。停止を解除しても再開できません。所有者が新しい鍵を作成し、TAA が登録します。',
      'taactl client add-key CERTIFICATE',
    ],
    failed: [
      '時計の時刻差が規格値を超えているため、所有者が時計を合わせる必要があります。',
      'taactl client history DEVICE',
    ],
    wrongSigner: [
      'TSA が、登録されていない鍵で署名して応答しました。新しいユニットであることを所有者に確認できた場合に限り、TAA が登録します。',
      'taactl client add-unit DEVICE CERTIFICATE',
    ],
    noToken: [
      '直近の監査で、使用できるタイムスタンプが得られませんでした。結果と、要求したノードは履歴で確認できます。',
      'taactl client history DEVICE',
    ],
    uncertified: [
      '監査間隔の 3 倍を過ぎても証明書が発行されておらず、時計は保証されていません。ユニットが登録されているかと、履歴の監査結果を確認してください。',
      'taactl client history DEVICE',
    ],
    held: [
      'クラスタを復旧したため、直前の停止指示が失われている可能性があります。TAA が確認したうえで保留を解除します。',
      'taactl recovery review',
      'taactl recovery release DEVICE --confirm CODE --reason TEXT',
    ],
    silent: [
      '監査間隔の数回分を過ぎても監査が行われていません。TSA が稼働し、ノードに接続できるかを所有者が確認してください。TSA が戻らない場合は、TAA が廃止します。',
      'taactl client retire DEVICE --now --reason TEXT',
    ],
    expired: [
      'リースが切れるまでに証明書が発行されませんでした。理由は履歴で確認できます。直近の監査が履歴にない場合は、まず TAA が自身のノードを点検します。',
      'taactl client history DEVICE',
    ],
    stopped: [
      '停止の理由がなくなったら、TAA の管理者が解除します。サービスの休止による停止は、休止の終了とともに解除されます。',
      'taactl client release DEVICE --reason TEXT',
    ],
    suspended: [
      '接続に使える鍵がありません。TAA が一時停止中の鍵を回復するか、新しい鍵を登録します。',
      'taactl client restore-key DEVICE SHA256 --reason TEXT',
    ],
    outdated: [
      '応答するノードが少なく、新しい証明書が発行されたかを確認できません。この端末とノードの間のネットワークを確認してください。',
    ],
  },
});

const afterFailure = bilingual({
  en: {
    interlock: ' An interlock stops the TSA until it passes an audit.',
    byToken: ' A TSA that is audited by token goes on issuing until its owner stops it.',
  },
  ja: {
    interlock: 'インターロックのある TSA は、監査に合格するまで停止します。',
    byToken: 'トークンで監査する TSA は、所有者が停止するまで発行を続けます。',
  },
});

export interface AdviceFor {
  readonly isOfSubscriber: boolean;
  /** The TSA that the commands name: the first, if the advice is about several. */
  readonly name: string;
}

/** @param kinds of the devices that are in this state */
export function deviceAdvice(
  state: AlertState,
  kinds: DeviceKinds,
  language: Language,
  { isOfSubscriber, name }: AdviceFor,
): Child {
  const [text, ...commands] = advice[language][state];
  return [
    text,
    state === 'failed' && kinds.map((kind) => afterFailure[language][kind]),
    !isOfSubscriber && commands.map((command, i) => [i === 0 ? ' ' : ' → ', code(commandFor(command, name))]),
  ];
}

export const gapMessages = bilingual({
  en: { badge: 'No evidence', title: 'Tokens issued now would not get a Yes' },
  ja: { badge: '証拠なし', title: '現在発行するトークンは「はい」と判定されません' },
});

const gapCommands: Partial<Record<EvidenceGap, string>> = {
  noLease: 'taactl client set-policy DEVICE --lease 3m',
  notRecording: 'taactl client show DEVICE',
  stoppedPartner: 'taactl client show DEVICE',
  inconclusive: 'taactl client history DEVICE',
};

export const gapAdvice = (
  gap: EvidenceGap,
  language: Language,
  { isOfSubscriber, name }: AdviceFor,
): Child => [
  evidenceGapTexts[language][gap],
  !isOfSubscriber && [
    ' ',
    code(commandFor(gapCommands[gap] ?? 'taactl client add-unit DEVICE CERTIFICATE', name)),
  ],
];

export const gapBadge = (device: Device, language: Language): Child =>
  gapToTell(device) !== null && [' ', badge('warn', gapMessages[language].badge)];

export const noInterlockMessage = bilingual({
  en: 'A TSA that is audited by token has no interlock. After a failed audit or a stop order it goes on issuing until its owner stops it.',
  ja: 'トークンで監査する TSA にはインターロックがありません。監査に不合格となっても、停止を指示しても、所有者が停止するまで発行を続けます。',
});

/** The advice after a failed audit says this already. */
export const needsNoInterlockMessage = ({ byToken, state, retired }: Device): boolean =>
  byToken && !retired && state !== 'failed';

export const deviceBadge = (state: DeviceState, language: Language): Tag =>
  badge(deviceTones[state], deviceMessages[language][state]);

export const foundText = (found: Device['found']): string =>
  found === null ? '–' : `${signed((found.low + found.high) / 2)} ±${length((found.high - found.low) / 2)}`;
