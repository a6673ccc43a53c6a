/** Declares the findings about the signing keys of nodes and people, about things that expire, and about caps that fill up. */

import { check, inArea, note, problem, setUp, status, type Texts } from '../declaration.js';

const cannotSign: Texts = {
  alerts: ['TaaSignerUnavailable'],
  en: 'A key of a node does not sign. Remove [the cause](hsm.md#when-a-token-is-slow-or-absent) that the message names. The node then comes back by itself.',
  ja: 'ノードの鍵で署名できません。HSM の電源、接続、PIN と、鍵があることを確かめて、[原因](hsm.md#トークンが遅いとき応答しないとき)を取り除いてください。ノードは自動的に復帰します。',
};

export const signers = inArea('signers', {
  SIGNER_UNAVAILABLE: problem(status, cannotSign),
  SIGNING_FAILED: problem(check, cannotSign),
  NO_ISSUING_KEY: problem(status, {
    en: 'A node has no usable issuing key. Follow the message, or give the node a [new issuing key](certificates.md#a-new-issuing-key).',
    ja: '使用できる発行鍵のないノードがあります。有効な発行鍵を鍵のディレクトリに戻してください。危殆化や紛失の場合は、[新しい発行鍵](certificates.md#新しい発行鍵)を配置してください。',
  }),
  ISSUING_KEY_NOT_REPLACED: problem(check, {
    en: 'A node cannot complete the change of its issuing key. Follow the message of the node.',
    ja: 'ノードが発行鍵の切り替えを完了できません。古い鍵を破棄し、`issuing.next.key` の名前を `issuing.key` に変えてください。設定に `keys.issuing` があれば、その行を消して再起動します。`taactl status` で原因を確認し、古い鍵の HSM を失った場合は `taactl key lost` で記録します。',
  }),
  ISSUING_CERTIFICATE_EXPIRED: problem(status, {
    en: 'The issuing certificate of a node has expired. [Renew the certificate](certificates.md); `taactl expiry` gives the next step.',
    ja: 'ノードの発行用証明書の期限が切れています。[証明書を更新](certificates.md)してください。次の手順は `taactl expiry` が表示します。',
  }),
  SUSPENSION_OUTSTANDING: problem(status, {
    mail: { seenBy: 'all' },
    en: 'A stolen key of a person still works. [Complete the suspension](people.md#suspending-a-person-to-remove-their-access), or replace the key.',
    ja: '盗まれた担当者の鍵がまだ使えます。[資格の停止](people.md#資格の停止)を完了するか、鍵を交換してください。',
  }),
  logKey: problem(status, {
    en: 'A log key would be lost with its PKCS#11 token. Keep a [spare token](hsm.md) elsewhere, and name it to the backup with `--spare-log-key`.',
    ja: 'PKCS#11 トークンを失うと、ログ鍵も失われます。[予備のトークン](hsm.md)を別の場所に保管し、バックアップの `--spare-log-key` で指定してください。',
  }),
});

const certificateEnds: Texts = {
  alerts: ['TaaCertificateEnds', 'TaaCertificateEndsSoon'],
  en: 'A certificate of a node ends soon, or has ended. [Renew the certificate](certificates.md); `taactl expiry` gives the next step.',
  ja: 'ノードの証明書の期限が近いか、切れています。[証明書を更新](certificates.md)してください。次の手順は `taactl expiry` が表示します。',
};
const distrusted: Texts = {
  en: 'The TLS certificate of a node rests on a distrusted root. Give the node a certificate of [the other root](certificates.md#a-stolen-root).',
  ja: 'ノードの TLS 証明書は、信頼を取り消したルートのものです。[もう一方のルート](certificates.md#ルートの鍵が盗まれたとき)の証明書を配置してください。',
};

export const expiry = inArea('expiry', {
  EXPIRY_DUE: problem(status, {
    alerts: ['TaaExpiryDue', 'TaaExpiryUrgent'],
    mail: 'never',
    en: 'Something ends or fills up. `taactl expiry` lists it with the next step.',
    ja: '期限や上限が近づいています。対象と次の手順は `taactl expiry` が表示します。',
  }),
  certificate: problem(status, certificateEnds),
  CERTIFICATE_ENDS: problem(status, certificateEnds),
  CERTIFICATE_NOT_RENEWED: problem(check, {
    en: 'A node cannot load, fetch or record a renewed certificate. Remove the named cause; the node goes on with the certificate that it has.',
    ja: 'ノードが、更新された証明書を読み込み、取得、または記録できません。証明書がノードの鍵と名前に合っていることと、ファイルの権限を確認してください。ノードは現在の証明書で動作を続けます。',
  }),
  TSA_ACCESS_CERTIFICATE_ENDS: note(check, {
    alerts: ['TaaTsaAccessCertificateEnds'],
    en: 'A client certificate with which a node asks a TSA for tokens ends soon. Get a new certificate from the operator of that TSA, and [replace the files](token-audits.md#passwords-client-certificates-and-private-cas) on every full node.',
    ja: 'ノードが TSA への接続に使うクライアント証明書の有効期限が近づいています。その TSA の運用者から新しい証明書を受け取り、すべてのフルノードで[ファイルを置き換えて](token-audits.md#パスワードクライアント証明書プライベート-ca)ください。',
  }),
  TSA_ACCESS_CERTIFICATE_EXPIRED: problem(check, {
    alerts: ['TaaTsaAccessCertificateExpired'],
    en: 'A client certificate with which a node asks a TSA for tokens has expired, or is not valid yet. [Replace the files](token-audits.md#passwords-client-certificates-and-private-cas) that the message names. If the node no longer asks that TSA, remove its entry from `tsaAccess`, and restart the node.',
    ja: 'ノードが TSA への接続に使うクライアント証明書が、有効期間外です。表示された[ファイルを置き換えて](token-audits.md#パスワードクライアント証明書プライベート-ca)ください。その TSA をもう利用しない場合は、`tsaAccess` から項目を削除し、ノードを再起動します。',
  }),
  TSA_ACCESS_CERTIFICATE_UNUSABLE: note(check, {
    alerts: ['TaaFilesNotInUse'],
    en: 'A node cannot use the files of a client certificate for a TSA. Before any restart, check that certificate, key and passphrase belong together, and that the certificate is valid now. The node keeps the pair that it has, but a restart takes the files as they are.',
    ja: 'ノードが、TSA への接続に使うクライアント証明書のファイルを使用できません。再起動する前に、証明書、秘密鍵、パスフレーズの組み合わせと、証明書が有効期間内であることを確認してください。ノードは読み込み済みの証明書を使い続けますが、再起動するとファイルをそのまま読み込みます。',
  }),
  FILE_UNUSABLE: note(check, {
    alerts: ['TaaFilesNotInUse'],
    en: 'A node cannot use a changed file with a password or a CA. Correct the named file. The node keeps what it has read before, but only until its next restart.',
    ja: 'パスワードまたは CA のファイルが変更されましたが、ノードはそのファイルを使用できません。表示されたファイルを直してください。ノードは以前に読み込んだ内容を使い続けますが、再起動するとその内容は失われます。',
  }),
  root: problem(status, distrusted),
  ROOT_DISTRUSTED: problem(status, distrusted),
  ONE_ROOT_LEFT: note(setUp, {
    en: 'Only one trusted root is left. No root can be added, so keep two copies of its key in safes at different places, and plan a new cluster with two roots.',
    ja: '信頼できるルートが 1 つしか残っていません。ルートは追加できないため、その鍵のコピーを別々の場所の金庫に 2 つ保管し、ルートを 2 つ持つ新しいクラスタを計画してください。',
  }),
});
