/** The names of what can be wrong with a device. This file imports nothing, because the console's pages use it in the browser. */

/** src/console/view/devices.ts explains each. */
export type DeviceCondition =
  | 'compromised'
  | 'held'
  | 'stopped'
  | 'suspended'
  | 'new'
  | 'failed'
  | 'wrongSigner'
  | 'noToken'
  | 'uncertified'
  | 'withoutInterlock'
  | 'silent'
  | 'expired'
  | 'outdated'
  | 'unknown'
  | 'audited'
  | 'certified';

/** See ./evidence-gap.ts. The names are stored in notices, so none is renamed. */
export const evidenceGaps = [
  'noUnit',
  'noValidUnit',
  'unregisteredSigner',
  'expiredSigner',
  'noLease',
  'stoppedPartner',
  'inconclusive',
  'notRecording',
] as const;
export type EvidenceGap = (typeof evidenceGaps)[number];

export const asEvidenceGap = (name: string): EvidenceGap | null =>
  evidenceGaps.find((gap) => gap === name) ?? null;

/** Cause and remedy, for notices, the console and `taactl`. */
export const evidenceGapTexts: Readonly<Record<'en' | 'ja', Readonly<Record<EvidenceGap, string>>>> = {
  en: {
    noUnit:
      'No time-stamping unit is registered. The owner of the TSA sends the certificate with which it signs, and the TAA registers it. If the device is no TSA and only proves its clock, the TAA makes it a plain clock instead, with a lease of 0.',
    noValidUnit:
      'Every registered time-stamping unit has expired, is not valid yet, or was reported as stolen. The owner of the TSA sends a valid certificate, and the TAA registers it.',
    unregisteredSigner:
      'The TSA signs with a key that is not registered. Its owner confirms that the unit is theirs, and the TAA registers it. A key that was reported as stolen no longer counts, and must be replaced.',
    expiredSigner:
      'The registered certificate of the key with which the TSA signs is not valid now. Its owner sends the renewed certificate, and the TAA registers it.',
    noLease:
      'The audit policy of the TSA grants no lease, so it is never permitted to issue. The TAA sets a lease.',
    stoppedPartner:
      'The TSA shares a unit with a stopped device that has no interlock, and so may have made any of its tokens. The TAA releases that device, or removes the unit from it.',
    notRecording:
      'The TSA has a unit whose tokens must be recorded, but it does not state that it records them, so it gets no lease. Its owner uses the gate of a current agent or records through the SDK, or the TAA removes the unit.',
    inconclusive:
      'The last three audits were inconclusive: the clock neither passed nor failed. Unless an audit passes, the TSA must stop issuing when its lease ends. If the TSA has no interlock, for example because it is audited by token, its owner has to stop it. The history shows whether the round trip was too long, or the clock was unsteady or near the limit. The TAA can allow a longer round trip.',
  },
  ja: {
    noUnit:
      'タイムスタンプユニットが登録されていません。加入者が署名用の証明書を送り、TAA が登録します。TSA ではなく、時計の正しさだけを証明する機器であれば、TAA がリースを 0 にして「時計のみの機器」にします。',
    noValidUnit:
      '登録済みのタイムスタンプユニットは、すべて有効期間外か、危殆化が報告されています。加入者が有効な証明書を送り、TAA が登録します。',
    unregisteredSigner:
      'TSA が未登録の鍵で署名しています。加入者のユニットであることを確認したうえで、TAA が登録します。盗難が報告された鍵は登録済みとして扱われないため、交換が必要です。',
    expiredSigner:
      'TSA が署名に使っている鍵の登録済み証明書が、有効期間外です。加入者が更新後の証明書を送り、TAA が登録します。',
    noLease: 'この TSA の監査ポリシーにはリースがなく、発行が許可されません。TAA がリースを設定します。',
    stoppedPartner:
      'インターロックのない停止中の機器とユニットを共有しているため、どのトークンもその機器が発行した可能性があります。TAA がその機器の停止を解除するか、その機器からユニットを削除します。',
    notRecording:
      'トークンの記録が必要なユニットが登録されていますが、TSA が記録を行うと申告していないため、リースは付与されません。加入者が最新のエージェントのゲートか SDK で記録を行うか、TAA がそのユニットを削除します。',
    inconclusive:
      '直近 3 回の時刻監査が判定不能で、合格とも不合格とも判定できませんでした。時刻監査に合格しないままリースが切れると、TSA は発行を停止しなければなりません。トークンによる時刻監査を受ける TSA など、インターロックのない TSA は、加入者が停止する必要があります。往復遅延が長すぎたのか、時計が不安定または許容範囲の境界付近にあるのかは、履歴で確認できます。往復遅延の上限は TAA が変更できます。',
  },
};
