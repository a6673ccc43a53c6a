/** For each Japanese accreditation criterion on operation, a text that says what the software checks, and what the examiner must judge. */

import type { Scopes } from '../../scheme.js';
import type { Bilingual } from '#base/language.js';

const liabilityPublished: Bilingual = {
  en: 'The paper on liability and disclaimers is registered. The TAA policy has all its items, and its address serves the registered version.',
  ja: '賠償責任・免責事項に関する文書の登録、運用規程の全項目の記載と公開状況',
};

export const operationScopes: Scopes = {
  'O1 H': {
    checked: {
      en: "Devices are being measured. The TAA policy has all its items, and the terms of service and each subscriber's contract are registered.",
      ja: '対象機器の計測実績、運用規程の全項目の記載、サービス約款と各加入者との契約書の登録',
    },
    left: {
      en: 'Whether the TAA policy and the terms define the services clearly, and include items 1-1 to 1-5.',
      ja: '運用規程とサービス約款が業務を明確に定め、1-1〜1-5 の事項を含んでいること',
    },
  },
  'O1.1': {
    checked: {
      en: 'Each device in service was measured within 24 hours. Each TSA took time by NTP within three days, or answers in TAI, the timescale that its session distributes. Plain clocks, and TSAs that are stopped, never started or in their first two days, are not judged for distribution.',
      ja: '運用中の各機器の計測（直近 24 時間）と、各 TSA への時刻配信（直近 3 日間の NTP の配信記録、または TSA 自身の申告）。時計のみの機器と、停止中・利用開始前・利用開始から 2 日以内の TSA は、配信の確認の対象外',
    },
    left: {
      en: 'Whether each TSA really sets its clock by the time that it takes, and what the TAA policy and the terms say.',
      ja: '各 TSA が配信された時刻に実際に同期していること、運用規程とサービス約款の記載内容',
    },
  },
  'O1.2': {
    checked: {
      en: 'An audit certificate was issued within 24 hours, to at least one device.',
      ja: '時刻差証明書（時刻監査証）の発行実績（直近 24 時間に 1 件以上）',
    },
    left: {
      en: 'The contents of a sample certificate, and what the TAA policy and the terms say.',
      ja: '時刻監査証の見本の記載事項、運用規程とサービス約款の記載内容',
    },
  },
  'O1.3': {
    checked: {
      en: 'Where each key of the nodes is kept, and how it is protected. Key ceremonies are signed by several people, and permissions take several signatures.',
      ja: 'ノードの鍵の保管場所・保護方法、複数名が署名した鍵生成の記録、権限付与に係る操作の複数名承認',
    },
    left: {
      en: 'Whether the ceremonies were held as their minutes say, where the root keys are kept, and what the TAA policy and the terms say.',
      ja: '鍵生成が記録どおりに行われたこと、ルート鍵の保管場所、運用規程とサービス約款の記載内容',
    },
  },
  'O1.4': {
    checked: {
      en: 'Each key that was reported as compromised is refused, and its incident is closed. No notice to a subscriber is outstanding, and no doubt is undecided.',
      ja: '危殆化が報告された鍵の使用中止と障害対応の完了、加入者への通知の到達状況、未処理の疑義の有無',
    },
    left: {
      en: 'Whether every compromise was reported promptly, whether revocation was requested from the certificate authority, and the wording of the TAA policy, the terms of service and the procedure.',
      ja: '危殆化が漏れなく速やかに報告されたこと、認証局への失効請求の実施、運用規程、サービス約款、運用手順書の記載内容',
    },
  },
  'O1.5': {
    checked: {
      en: "Each subscriber's report on the last month that is due is confirmed and kept, and its notice has reached a contact.",
      ja: '提出期日が到来した直近の月について、各加入者の月次レポートの確定・保管と通知の到達',
    },
    left: {
      en: 'The reports on earlier months, the means of keeping them for ten years, the contents of a sample report, and what the TAA policy and the terms say.',
      ja: 'それ以前の月の提出状況、10 年以上保管する体制、月次レポートの見本の記載事項、運用規程とサービス約款の記載内容',
    },
  },
  'O2 H': {
    checked: liabilityPublished,
    left: {
      en: 'Whether the texts state the scope of responsibility and of the guarantee.',
      ja: '責任と保証の範囲に関する記載内容',
    },
  },
  'O2.1': {
    checked: liabilityPublished,
    left: {
      en: 'What the TAA policy and the terms say about liability for damages.',
      ja: '運用規程とサービス約款における賠償責任の記載内容',
    },
  },
  'O2.2': {
    checked: liabilityPublished,
    left: {
      en: 'What the TAA policy and the terms say about disclaimers.',
      ja: '運用規程とサービス約款における免責事項の記載内容',
    },
  },
  'O3 H': {
    checked: {
      en: 'The organisation chart, the roles and the training papers are registered. Permissions take several signatures.',
      ja: '組織図、役割・要件の規定、教育訓練の記録・計画書の登録、権限付与に係る操作の複数名承認',
    },
    left: {
      en: 'Whether the organisation is able to develop and run the service, and to keep it reliable and available.',
      ja: '開発・運用維持、信頼性と可用性の確保に必要な能力・体制の有無',
    },
  },
  'O3.1': {
    checked: { en: 'The organisation chart is registered and in date.', ja: '組織図の登録と有効期限' },
    left: {
      en: 'Whether the organisation that runs the service is independent.',
      ja: '時刻配信業務を担当する組織の独立性',
    },
  },
  'O3.2': {
    checked: {
      en: 'The roles with their requirements, and the training plan or records, are registered and in date.',
      ja: '役割・要件の規定と、教育訓練の記録・計画書の登録と有効期限',
    },
    left: {
      en: "The staff's expertise in time and security, and whether the training is adequate.",
      ja: '時刻とセキュリティに関する要員の専門性、教育訓練の内容',
    },
  },
  'O3.3': {
    checked: {
      en: 'Permissions take several signatures, and enough people can sign. The operating procedures are registered.',
      ja: '権限付与に係る操作の複数名承認と署名権限者の人数、業務手順書の登録',
    },
    left: {
      en: 'Whether the signing keys belong to different people, and the checks on work outside the software, such as on the hosts.',
      ja: '署名鍵を別々の担当者が管理していること、サーバ上の作業などシステム外の業務における牽制',
    },
  },
  'O3.4': {
    checked: {
      en: 'A business audit was held, and several people signed its record. An auditor read the log within a year. The organisation chart is registered.',
      ja: '業務監査の実施記録（複数名の署名）、監査人によるログの閲覧（過去 1 年以内）、組織図の登録',
    },
    left: {
      en: 'Whether the auditor is independent of the department.',
      ja: '監査主体と事業担当部署との独立性',
    },
  },
  'O3.5': {
    checked: {
      en: 'Starts of nodes and changes of their clocks are recorded by node. No incident, recovery, doubt or notice is left open. The incident procedures are registered.',
      ja: 'ノードごとの起動・時計の状態変化の記録、障害・復旧・疑義・通知の対応状況、障害対応手順書の登録',
    },
    left: {
      en: 'Whether the procedures and contacts are suitable, and whether the source of an incident outside the software can be traced.',
      ja: '対応手順と緊急連絡網の妥当性、システム外で起きた事故の発生源を特定する方法',
    },
  },
  'O3.6': {
    checked: {
      en: 'The service survives the loss of any one site, and backups are recent. The drills of site loss and restore have passed. The continuity plan is registered.',
      ja: '1 拠点の被災に耐える構成、バックアップの取得状況、拠点喪失訓練と復旧訓練の結果、事業継続計画の登録',
    },
    left: {
      en: 'Whether the plan keeps the effect on TSAs and their users small, and whether one disaster could strike several sites.',
      ja: 'TSA とタイムスタンプ利用者への影響を最小限に抑える計画であること、複数の拠点が同時に被災するおそれ',
    },
  },
  'O4 H': {
    checked: {
      en: 'The software limits access by role, and mail is protected. The rules for confidential information and for personal data are registered.',
      ja: '役割に応じたアクセス制御（システムの仕様）、メールの保護、機密情報管理規定と個人情報管理規定の登録',
    },
    left: { en: 'Whether the rules are suitable, and are followed.', ja: '各規定の妥当性と遵守状況' },
  },
  'O4.1': {
    checked: {
      en: "The software limits access by role. The nodes' keys are encrypted, and mail is protected. The rules for confidential information are registered.",
      ja: '役割に応じたアクセス制御（システムの仕様）、ノードの鍵の暗号化、メールの保護、機密情報管理規定の登録',
    },
    left: {
      en: 'How information on staff, rooms and equipment is handled, and how disks and backups are protected: the software does not encrypt its data directory.',
      ja: '運用体制、マシン室、設備に関する情報の取扱い。ディスクとバックアップの保護（システムはデータ領域を暗号化しません）',
    },
  },
  'O4.2': {
    checked: {
      en: 'The software limits access by role, and mail is protected. The rules for personal data are registered.',
      ja: '役割に応じたアクセス制御（システムの仕様）、メールの保護、個人情報管理規定の登録',
    },
    left: {
      en: "Whether the rules prevent other uses and leaks of subscribers' information, and are followed.",
      ja: '加入者情報の目的外利用と漏えいを防ぐ規定の内容と遵守状況',
    },
  },
  'O4.3': {
    checked: {
      en: "Each site's paper on locked storage is registered and in date.",
      ja: '各拠点の保管場所に関する文書の登録と有効期限',
    },
    left: {
      en: 'Whether the storage is really locked and set apart.',
      ja: '保管設備の施錠と物理的な隔離の実態',
    },
  },
  'O5 H': {
    checked: {
      en: 'The software enforces periods of notice. The TAA policy has all its items, and the terms of service are registered.',
      ja: '事前通知期間の設定、運用規程の全項目の記載、サービス約款の登録',
    },
    left: {
      en: 'Whether the texts state the procedure clearly.',
      ja: '一時停止・終了の手順が明確に定められていること',
    },
  },
  'O5.1': {
    checked: {
      en: 'The software refuses a planned suspension or end without its period of notice. No notice to a subscriber is outstanding.',
      ja: '事前通知期間を満たさない一時停止・終了を受け付けない設定、加入者への通知の到達状況',
    },
    left: {
      en: 'Whether the notices state schedule and procedure, and what the TAA policy and the terms say.',
      ja: '通知に日程と手続きが示されていること、運用規程とサービス約款の記載内容',
    },
  },
  'O5.2': {
    checked: {
      en: 'The software refuses the end of the service without its period of notice, which is at least 30 days.',
      ja: '業務終了の事前通知期間の設定（30 日以上）',
    },
    left: {
      en: 'Whether that period lets subscribers move to another service, and what the TAA policy and the terms say.',
      ja: 'その期間が他の時刻配信業務への移行に十分であること、運用規程とサービス約款の記載内容',
    },
  },
  'O5.3': {
    checked: {
      en: 'The software refuses a planned suspension without notice, and the incident of each emergency stop is closed. Only stops that were ordered are seen.',
      ja: '事前通知のない一時停止を受け付けない設定、緊急停止ごとの障害対応の完了。確認の対象は、指示に基づく停止のみ',
    },
    left: {
      en: 'Interruptions without an order, such as nodes that were switched off: the monthly reports show those. Whether each emergency was unforeseeable, whether the subscriber agreed to each stop drill, and what the TAA policy says.',
      ja: 'サーバの停止など、指示によらない中断の有無（月次レポートに記載）。緊急停止が予期できない事由によるものであったこと、停止訓練について加入者と事前に合意していたこと、運用規程の記載内容',
    },
  },
  'O6 H': {
    checked: {
      en: 'A business audit was held and is entered as disclosed. An auditor read the log within a year. The audit rules are registered.',
      ja: '業務監査の実施と結果の開示の記録、監査人によるログの閲覧（過去 1 年以内）、監査実施要綱の登録',
    },
    left: {
      en: 'Whether the audit was adequate and independent, and whether the accreditation body received its result.',
      ja: '業務監査の妥当性と独立性、認定機関が結果を受領していること',
    },
  },
  'O6.1': {
    checked: {
      en: 'A business audit was held, and several people signed its record. An auditor read the log within a year. The audit rules are registered.',
      ja: '業務監査の実施記録（複数名の署名）、監査人によるログの閲覧（過去 1 年以内）、監査実施要綱の登録',
    },
    left: {
      en: "Whether the audit's plan covers these criteria.",
      ja: '監査計画が本審査基準に沿っていること',
    },
  },
  'O6.2': {
    checked: {
      en: 'Records have retention periods, access is limited by role, and the log shows tampering. The audit rules are registered.',
      ja: '記録の保管期間の定め、役割に応じたアクセス制御、ログの改ざん検知、監査実施要綱の登録',
    },
    left: {
      en: 'Whether the rules say which audit information is kept and for how long, and how papers outside the register are protected.',
      ja: '監査実施要綱における保管対象と保管期間の定め、台帳の外で保管する監査情報の保護',
    },
  },
  'O6.3': {
    checked: {
      en: 'The last business audit was held within a year, and an auditor read the log within a year.',
      ja: '直近の業務監査の実施日と、監査人によるログの閲覧（いずれも過去 1 年以内）',
    },
    left: {
      en: 'Whether the rules demand a yearly audit, and the audits of earlier years. A first application needs no audit report.',
      ja: '監査実施要綱における頻度の定め、それ以前の年の実施状況（初回申請では監査結果報告書は不要）',
    },
  },
  'O6.4': {
    checked: {
      en: 'A business audit is entered as disclosed, and no registered finding is open. An auditor read the log within a year.',
      ja: '業務監査の結果の開示の記録、登録された指摘事項の対応状況、監査人によるログの閲覧（過去 1 年以内）',
    },
    left: {
      en: 'Whether the result was disclosed promptly, whether every defect was registered, and whether the interim measures and corrections are adequate.',
      ja: '開示が速やかであったこと、指摘事項が漏れなく登録されていること、暫定対処と是正の妥当性',
    },
  },
  'O7 H': {
    checked: {
      en: 'The software gives each type of record a retention period. The paper on record keeping is registered.',
      ja: '記録の種類ごとの保管期間の定め（システムの仕様）、保管方法・体制の説明資料の登録',
    },
    left: {
      en: 'The records that are kept outside the software, and their periods.',
      ja: 'システム外で保管する記録とその保管期間',
    },
  },
  'O7.1': {
    checked: {
      en: 'The software gives each type of record a retention period, and the TAA policy has all its items.',
      ja: '記録の種類ごとの保管期間の定め（システムの仕様）、運用規程の全項目の記載',
    },
    left: {
      en: 'Whether the TAA policy names all records with their periods, including those outside the software.',
      ja: 'システム外のものを含め、記録の対象と保管期間が運用規程に明記されていること',
    },
  },
  'O7.2': {
    checked: {
      en: 'The log shows tampering and lies at several sites, access is limited by role, and backups are recent.',
      ja: 'ログの改ざん検知と複数拠点での保管、役割に応じたアクセス制御、バックアップの取得状況',
    },
    left: {
      en: 'The confidentiality of disks and backup media, and what the TAA policy says.',
      ja: 'ディスクとバックアップ媒体の機密性の確保、運用規程の記載内容',
    },
  },
  'O7.3': {
    checked: {
      en: 'Starts of nodes and changes of their clocks are on record, and no incident is open.',
      ja: 'ノードの起動と時計の状態変化の記録、障害の対応状況',
    },
    left: {
      en: 'The records of malfunctions in hosts, networks and facilities, and what the TAA policy says.',
      ja: 'サーバ、ネットワーク、設備の動作異常の記録、運用規程の記載内容',
    },
  },
  'O8 H': {
    checked: {
      en: 'TSAs can be stopped, and a stop drill has passed. Backups are recent, the service survives the loss of any one site, and no incident is open. The incident procedures and the continuity plan are registered.',
      ja: 'TSA の停止機能と停止訓練の結果、バックアップの取得状況、1 拠点の被災に耐える構成、障害の対応状況、障害対応手順書と事業継続計画の登録',
    },
    left: {
      en: 'Whether the procedures for stopping and recovering are suitable.',
      ja: '緊急停止と復旧の手順の妥当性',
    },
  },
  'O8.1': {
    checked: {
      en: 'A TAA clock stops by itself beyond the stated accuracy, and each clock serves time and agreed with its reference at its last comparison. The incidents of such stops are closed, and no notice or doubt is outstanding. The incident procedures are registered.',
      ja: '精度逸脱時に TAA 時計を自動停止する設定、各 TAA 時計の状態と基準時刻源との直近の比較結果、精度逸脱に係る障害対応と加入者への通知の状況、未処理の疑義の有無、障害対応手順書の登録',
    },
    left: {
      en: 'Whether recovery and notice were prompt, and the written procedure.',
      ja: '復旧作業と通知が速やかであったこと、障害対応手順書の記載内容',
    },
  },
  'O8.2': {
    checked: {
      en: "A verified backup is recent and lies on another volume, the nodes' keys are copied, and a restore drill has passed. Any recovery was announced. The incident procedures are registered.",
      ja: '検証済みバックアップの取得状況と保管先、鍵の複製の有無、復旧訓練の結果、記録からの復旧があった場合の周知、障害対応手順書の登録',
    },
    left: {
      en: 'Spare hardware and software, whether recovery is quick enough, and the written procedure.',
      ja: '予備のハードウェアとソフトウェアの確保、復旧に要する時間、障害対応手順書の記載内容',
    },
  },
  'O8.3': {
    checked: {
      en: 'The service survives the loss of any one site, backups are recent, and a drill of site loss has passed. The paper on spare equipment is registered.',
      ja: '1 拠点の被災に耐える構成、バックアップの取得状況、拠点喪失訓練の結果、予備機に関する説明資料の登録',
    },
    left: {
      en: 'Whether the spare equipment is really at hand, and whether the sites are far enough apart.',
      ja: '予備機の実際の確保状況、拠点間の地理的な分散',
    },
  },
  O9: {
    checked: {
      en: 'Each node checks daily for leap seconds, by a list that is approved and in date. The operating procedures are registered.',
      ja: '各ノードによるうるう秒の日次確認、うるう秒表の承認状況と有効期限、業務手順書の登録',
    },
    left: {
      en: 'The written procedure, and the handling of a real leap second: a drill shows that only in a laboratory.',
      ja: 'うるう秒処理手順の記載内容、実際のうるう秒での動作（訓練で確認できるのは実験環境での動作のみ）',
    },
  },
  'O10 H': {
    checked: {
      en: 'The protection and validity of keys, and the records of their generation and destruction, as in items 10-1 to 10-4. The operating procedures are registered.',
      ja: '鍵の保護と有効期間、生成と廃棄の記録（10-1〜10-4）、業務手順書の登録',
    },
    left: {
      en: 'Whether keys are managed as the procedures say, including those that staff and subscribers hold.',
      ja: '要員と加入者が保持する鍵を含め、手順どおりに管理されていること',
    },
  },
  'O10.1': {
    checked: {
      en: "Several people signed the record of a key ceremony, and another after the nodes' newest key. Permissions take several signatures.",
      ja: '鍵生成の記録への複数名の署名（ノードの鍵の更新後を含む）、権限付与に係る操作の複数名承認',
    },
    left: {
      en: 'Whether the generating system is trustworthy, and whether several people were really present. How the keys of staff and the NTP keys are made, and the written procedure.',
      ja: '鍵生成システムの信頼性、複数名の立会いの実態、要員の鍵と NTP 鍵の生成方法、運用規程と業務手順書の記載内容',
    },
  },
  'O10.2': {
    checked: {
      en: "The nodes' keys are encrypted or on a token, and their passphrase lies apart.",
      ja: 'ノードの鍵の暗号化または HSM 等での保管、パスフレーズの分離保管',
    },
    left: {
      en: 'Where the root keys are kept: the software only repeats signed minutes, and warns if those show a key that can be read out. The security of the places where keys, copies and passphrases are kept, the keys of staff, and the written procedure.',
      ja: 'ルート鍵の保管場所（システムは署名付き議事録の内容を表示し、鍵を読み出せる状態と記録されている場合に警告するのみ）。鍵、その複製、パスフレーズの保管環境の安全性、要員の鍵の保管、運用規程と業務手順書の記載内容',
    },
  },
  'O10.3': {
    checked: {
      en: "The keys' certificates are in date, and no node's TLS certificate is valid for over five years. TLS keys and NTP keys are within their lifetime, if one is set.",
      ja: '各鍵の電子証明書の有効期限（ノードの TLS 証明書は 5 年以内）、TLS 鍵と NTP 鍵の使用期間の上限（設定がある場合）',
    },
    left: {
      en: "Whether root keys, issuing keys, log keys and the staff's signing keys are replaced within the periods of the TAA policy: the software does not judge their age, and a renewed certificate does not renew its key. Whether the periods suit the latest evaluation of the algorithms. The written procedure.",
      ja: 'ルート鍵、発行鍵、ログ鍵、要員の署名鍵を運用規程の有効期間内に交換していること（システムはこれらの経過日数を判定しません。証明書を更新しても鍵は変わりません）。有効期間が暗号技術の最新の安全性評価に照らして適切であること、運用規程と業務手順書の記載内容',
    },
  },
  'O10.4': {
    checked: {
      en: 'If a key of a node, a root or a person was replaced or compromised within a year, several people have signed a record of destruction since. Without such a key, there is nothing to check.',
      ja: '過去 1 年間にノード・ルート・要員の鍵の交換や危殆化があった場合、その後の廃棄記録への複数名の署名。該当する鍵がなければ確認の対象なし',
    },
    left: {
      en: 'The written procedure for destruction, whether every copy was destroyed, and keys that merely expired or were withdrawn, including NTP keys.',
      ja: '廃棄手順（運用規程、業務手順書）、すべての複製が廃棄されたこと、期限切れや失効のみの鍵（NTP 鍵を含む）の廃棄',
    },
  },
};
