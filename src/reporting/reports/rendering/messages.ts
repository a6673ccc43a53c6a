/** The monthly report's texts in English and Japanese. A code that has no text is shown unchanged. */

import { tsaFailureTitles } from '#evidence/messages/details/token-audit.js';
import type { Results } from '../core/format.js';
import type { ShownCause } from './drills.js';
import { countText } from './figures.js';
import type { Language } from '#base/language.js';

const english = {
  title: 'Monthly Time Audit Report',
  addressee: (name: string): string => name,
  documentNumber: 'Document no.',
  asOf: 'As of',
  correction: (number: number): string =>
    `Correction: this report replaces no. ${number} on the same month, which is no longer valid.`,
  summary: 'Summary',
  summaryOfAll: 'All TSAs together',
  terms: 'How to read the figures',
  period: 'Period (UTC)',
  inJst: 'in Japan Standard Time',
  leapSecond: (inserted: boolean): string =>
    inserted
      ? 'ends with an inserted leap second, 23:59:60'
      : 'ends without its second 23:59:59 (leap second)',
  source: 'Reference',
  /** In formulas, for a source that is no national realisation of UTC. */
  reference: 'reference',
  standard: 'Audit standard',
  standardIs: (reference: string, limit: string, interval: string): string =>
    `difference from ${reference} smaller than ±${limit}, audited every ${interval}`,
  since: (time: string): string => `from ${time}: `,
  standardOf: (device: string): string => `Standard of ${device}`,
  moreStandards: (count: string): string => `Further TSAs with a standard of their own: ${count}`,
  standardOfOthers: 'Standard of the others',
  ownStandard: 'Standard of this TSA',
  anomalies: 'Time anomalies',
  anomaliesOf: (count: number): string => (count === 0 ? 'none' : count.toString()),
  failedInRuns: (count: string): string => `(${count} failed audits; failures in a row count as one anomaly)`,
  foundByAudits: (count: string): string => `found by audits: ${count}`,
  wrongTimeDoubts: (count: string): string => `periods in doubt because the TSA wrote wrong times: ${count}`,
  clockFaultDoubts: (count: string): string =>
    `periods in doubt because a clock of the TAA was faulty: ${count}`,
  proposedDoubts: (count: string): string => `doubts about a clock that await a decision: ${count}`,
  withheldTokens: (count: string): string => `tokens that the gate withheld for a wrong time: ${count}`,
  recordedTokens: 'Tokens recorded',
  recordedTokensOf: (count: string): string => `${count} (a token that was listed twice counts twice)`,
  audits: 'Audits',
  auditsOf: (total: string, certified: string): string =>
    `${total}, of which ${certified} ${certified === '1' ? 'was' : 'were'} certified`,
  uncoveredShort: 'Without certificate',
  uncoveredText:
    'Time that no valid certificate covers. A certificate in doubt is not valid. A certificate stays valid for longer than the permission to issue, so a short outage leaves no such gap.',
  uncoveredUnstoppedText: 'Time that no valid certificate covers, not counting stops.',
  availability: 'Availability',
  availabilityOfAll: 'Mean availability',
  availabilityText:
    'The share of the month in which the TSA had service. The time before its first audit does not count.',
  unservedShort: 'Without service',
  unservedText:
    'Each passed audit permits the TSA to issue tokens for a short time (a lease). Without a lease, the TSA has no service. A TSA that ' +
    'gets no leases has service while it passes an audit at least every three intervals.',
  notRecorded: 'not recorded',
  notRecordedText:
    'This report does not record availability or outages of the TAA. An outage shows only if it outlasted a certificate.',
  notStarted: 'not started',
  retired: 'retired',
  retiredTsa: (name: string): string => `${name} (retired)`,
  retiredSince: 'Retired',
  retirements: 'Retirement of TSAs',
  ended: 'service ended',
  serviceEnded: 'Service ended',
  forGood: 'for good',
  leftOut: 'Time left out',
  waitLeftOutText:
    'The table of results and the plots do not count the time before a TSA’s first audit as time without service or without certificate. The CSV file counts that time.',
  leftOutText:
    'These pages leave out the time in which a TSA was retired, or its service had ended. The CSV file includes that time.',
  laboratoryOff: (length: string): string =>
    `This report comes from a laboratory that was switched off, or skipped time, for ${length} of this month. That time appears as an outage of the TAA, and is left out of the availability.`,
  whileLaboratoryRan: (share: string): string => `${share} while the laboratory ran`,
  eachOf: (names: readonly string[]): string =>
    names.length === 1 ? names.join('') : `each of ${names.slice(0, -1).join(', ')} and ${names.at(-1)}`,
  unserved: 'Time without service',
  unservedFor: (cause: string, length: string, count: number): string =>
    `${cause}: ${length}${count === 1 ? '' : ` in ${countText(count)} periods`}`,
  unservedPeriods: 'Periods without service',
  outages: 'Outages of the TAA',
  outagesText:
    'An outage is a period of more than five minutes in which the whole TAA recorded nothing. A TSA is served until its lease ends, ' +
    'so its time without service begins later than the outage.',
  cause: 'Cause',
  causes: {
    notStarted: 'before the first audit',
    stop: 'ordered to stop',
    hold: 'held after a recovery of the TAA',
    interruption: 'service suspended or ended',
    keySuspended: 'key of the TSA suspended or stolen',
    recordsLost: 'outage of the TAA, with loss of records',
    outage: 'outage of the TAA',
    failed: 'clock outside the limit',
    notCertified: 'the TAA could not certify',
    noToken: 'no usable token from the TSA',
    inconclusive: 'audits were inconclusive',
    noAudit: 'no audit on record (TSA off, or TAA not reached)',
    drill: 'stop drill',
    noClock: 'no clock of the TAA served time',
  } satisfies Record<ShownCause, string>,
  legendUnserved: 'without service',
  inDoubt: 'In doubt',
  inDoubtOf: (count: string): string => `${count}, not counted as certified`,
  concerns: 'Restrictions, stolen keys and incidents',
  concernsNotListed:
    'This report has format 1, which does not list stolen keys, incidents or certificates in doubt. Stops are on the pages of the TSAs.',
  stolenUnitText:
    'The dates of a doubt about a time-stamping unit say when a thief may have had the key. A thief can write any date, so the doubt applies to every token of that key that is not on record.',
  stolenUnit: (doubt: number, name: string): string => `The stolen unit of doubt no. ${doubt}: ${name}`,
  drills: 'Drills',
  drillsText:
    'The TAA stopped these TSAs on purpose, to check that they obey a stop. Each stop opens an incident automatically. The CSV file lists these events like real ones.',
  ofDrill: (title: string): string => `Drill: ${title}`,
  event: 'Event',
  concerned: 'Concerns',
  numbered: (title: string, number: number): string => `${title} (no. ${number})`,
  withdrawn: (title: string): string => `Withdrawn: ${title}`,
  unknown: 'unknown',
  notBefore: (time: string): string => `not before ${time}`,
  beforeFirstTime: 'before the TAA’s clocks first served',
  openEnd: 'no end yet',
  goesOn: 'beyond the month',
  deviceCount: (count: string): string => `${count} TSAs`,
  ofNode: (node: string): string => `node ${node}`,
  ofSite: (site: string): string => `site ${site}`,
  fontNote:
    'A code such as [U+20BB7] stands for a character that the font of this PDF lacks. The HTML and CSV files show the character.',
  none: 'none',
  between: (first: string, last: string): string => `${first} to ${last}`,
  devices: 'Result for each TSA',
  device: 'TSA',
  certified: 'Certified',
  failed: 'Failed',
  undecided: 'Other',
  range: (reference: string): string => `TSA - ${reference} [ms]`,
  undecidedText: 'Audits that neither passed nor failed: they were inconclusive, given up, or not finished.',
  rangeText:
    'The range of the clock errors that the audits measured, including their uncertainty. Plus means that the TSA was ahead.',
  method: 'Method',
  byToken: 'by time-stamp tokens, without interlock',
  byTokenText:
    '* Audited by its time-stamp tokens, without interlock: nothing stops this TSA when an audit fails. Even while a certificate is ' +
    'valid, its clock is vouched for only between two passed audits that are at most three intervals apart.',
  noValue: 'not measured',
  clocks: 'Clocks of the Time Assessment Authority',
  clocksText: (source: string): string =>
    `The clock at each site is compared with references that are traceable to ${source}. A sample is one such comparison.`,
  samplesText:
    'A single sample includes delays in the network, up to its uncertainty, so samples scatter more widely than the clock does. The ' +
    'stated bound is the widest error that the clock claimed for itself, from many samples. A sample contradicts it only if it lies ' +
    'beyond the bound and its own uncertainty together.',
  beyondBound: (clock: string): string =>
    `A sample of ${clock} lay beyond the stated bound and the uncertainty together. The samples include those taken while a clock ` +
    'was starting or out of service, when it certifies nothing. A fault of a clock in service is announced to you as an incident.',
  meanBeyondBound: (clock: string): string =>
    `The mean of the samples of ${clock} lies beyond the stated bound, but within the uncertainty of the samples. A delay that is ` +
    'longer in one direction shifts samples to one side, so their mean is not the error of the clock.',
  uncertainty: 'Largest uncertainty of a sample [ms]',
  clock: 'Clock',
  comparisons: 'Samples',
  taaRange: (reference: string): string => `Single samples:\nTAA - ${reference} [ms]`,
  mean: 'Sample mean [ms]',
  bound: 'Stated bound of the clock [ms]',
  exceeded: 'Alarms',
  referenceOutages: 'Outages of the reference',
  referenceOutagesText:
    'While its reference is silent, a clock carries the time on by itself and states a growing bound, which every audit allows for. ' +
    'When the reference answers again, the carried time is compared with it. A contradiction puts the certificates of that outage in doubt.',
  carriedBy: 'Carried by',
  oscillator: 'oscillator of the host',
  frequencyStandard: (ppb: number): string => `frequency standard, ±${ppb} ppb`,
  atReturn: (reference: string): string => `TAA - ${reference} at the end [ms]`,
  outageRuns: 'not ended yet',
  outageContradicted: 'contradiction',
  outageNotContradicted: 'no contradiction',
  noClocks: 'No measurement of a clock is on record for this month.',
  corrections: 'Values known later',
  correctionsText:
    'Published after the month, or measured by satellite. The measurements above stay as they were made.',
  circularT: (number: string): string => `BIPM Circular T no. ${number}: UTC - UTC(NICT)`,
  commonView: (node: string): string => `GNSS common view at ${node}: TAA - UTC(NICT)`,
  what: 'Source',
  when: 'Time (UTC)',
  value: 'Value [ns]',
  notes: 'Special notes',
  noNotes: 'None.',
  noteErased: 'The text of this note is not kept any more.',
  details: (name: string): string => `TSA ${name}`,
  listOf: (name: string, title: string): string => `${name}: ${title}`,
  deviceId: 'Id in the audit log',
  units: 'Time-stamping units',
  registered: 'Registered',
  removed: 'Registration taken back',
  deviceAudits: 'Audits',
  ntp: 'Time distributed by NTP',
  ntpOf: (node: string, days: number, responses: string, bound: string): string =>
    `${responses} ${responses === '1' ? 'response' : 'responses'} from ${node} on ${days} ${days === 1 ? 'day' : 'days'}, largest stated error ±${bound}`,
  counted: ({ certified, inDoubt, failed, inconclusive, voided, waiting }: Results): string =>
    `certified ${countText(certified)}, failed ${countText(failed)}, inconclusive ${countText(inconclusive)}, given up ${countText(voided)}` +
    (inDoubt === 0 ? '' : `, in doubt ${countText(inDoubt)}`) +
    (waiting === 0 ? '' : `, without an end yet ${countText(waiting)}`),
  plotOfDevice: (reference: string): string => `TSA - ${reference} on each day: range and mean`,
  plotOfClock: (clock: string, reference: string): string =>
    `${clock}: TAA - ${reference} on each day: range of single samples, and mean`,
  dayOfMonth: 'day (UTC)',
  legendGap: 'no valid certificate',
  legendStop: 'ordered to stop',
  legendFailed: 'audits outside the limit',
  failures: 'Audits without a certificate',
  from: 'From (UTC)',
  to: 'To (UTC)',
  count: 'Count',
  reason: 'Result',
  gaps: 'Periods without a valid certificate',
  length: 'Length',
  stops: 'Ordered to stop',
  order: 'Record',
  why: 'Reason',
  more: (count: string): string => `and ${count} more, which are counted above and not listed.`,
  about: 'About this report',
  aboutText:
    'These pages show a report that is kept as a file of its own. Its SHA-256 is given below and in the audit log. Anybody who has the ' +
    'log can derive the same file from it.',
  command: 'To verify it',
  commandText: 'The SHA-256 that this command prints must be the one above.',
  lastRecord: 'Hash of the last record',
  notDetailed: (count: string): string =>
    `${count} more TSAs have no section of their own; the CSV file covers all of them.`,
  hash: 'SHA-256 of the report',
  replaces: 'Replaces',
  log: 'Derived from the log',
  logIs: (size: string): string => `its first ${size} records`,
  page: (page: number, of: number): string => `Page ${page} of ${of}`,
  unitSeparator: ' ',
  days: (value: string): string => `${value} d`,
  hours: (value: string): string => `${value} h`,
  minutes: (value: string): string => `${value} min`,
  seconds: (value: string): string => `${value} s`,
  reasons: {
    failed: 'clock outside the limit',
    OFFSET_NOT_DECIDED: 'too close to the limit to decide',
    DELAY_TOO_LONG: 'network delay too long',
    TOO_FEW_SAMPLES: 'no usable answer of the TSA',
    READINGS_INCONSISTENT: 'readings contradict each other',
    NEAR_LEAP_SECOND: 'too near a leap second',
    LEAP_TABLE_STALE: 'leap-second information out of date',
    CLOCK_NOT_SYNCHRONISED: 'clock of the TAA not synchronised',
    CLOCK_OUT_OF_TOLERANCE: 'clock of the TAA out of tolerance',
    CLOCK_DISRUPTED: 'clock of the TAA disrupted',
    CLOCK_QUARANTINED: 'clock of the TAA in quarantine',
    CLOCK_DISPUTED: 'clocks of the TAA disagreed',
    CLIENT_STOPPED: 'TSA ordered to stop',
    CREDENTIAL_SUSPENDED: 'key of the TSA suspended',
    NOT_CONFIRMED: 'clock of the TAA not confirmed in time',
    NOT_ISSUED_IN_TIME: 'no certificate in time',
    TOKENS_NOT_RECORDED: 'TSA does not record its tokens',
    NODE_REMOVED: 'measuring node left the TAA',
    ...tsaFailureTitles.en,
  } as Readonly<Record<string, string>>,
};

export type ReportMessages = typeof english;

const japanese: ReportMessages = {
  title: '時刻監査 月次レポート',
  addressee: (name) => `${name} 御中`,
  documentNumber: '文書番号',
  asOf: '作成基準日時',
  correction: (number) =>
    `訂正版：このレポートは、同月分の第${number}版を訂正するものです。第${number}版は無効です。`,
  summary: '概要',
  summaryOfAll: '全TSAの合計',
  terms: '数値の見方',
  period: '対象期間（UTC）',
  inJst: '日本標準時',
  leapSecond: (inserted) =>
    inserted
      ? '期間の最後にうるう秒 23:59:60 を含みます'
      : '期間の最後の 23:59:59 はうるう秒により削除されました',
  source: '基準時刻源',
  reference: '基準時刻源',
  standard: '時刻監査の条件',
  standardIs: (reference, limit, interval) =>
    `${reference}との時刻差の許容範囲は±${limit}未満、${interval}ごとに実施`,
  since: (time) => `${time} 以降：`,
  standardOf: (device) => `${device} の時刻監査の条件`,
  moreStandards: (count) => `ほかに${count}台のTSAに個別の時刻監査の条件があります`,
  standardOfOthers: 'その他のTSAの時刻監査の条件',
  ownStandard: 'このTSAの時刻監査の条件',
  anomalies: '時刻異常',
  anomaliesOf: (count) => `${count}件`,
  failedInRuns: (count) => `（不合格の時刻監査は${count}回。連続した不合格は1件と数えます）`,
  foundByAudits: (count) => `時刻監査で検出した異常：${count}件`,
  wrongTimeDoubts: (count) => `TSA が誤った時刻を記載したことによる疑義：${count}件`,
  clockFaultDoubts: (count) => `TAA時計の異常による疑義：${count}件`,
  proposedDoubts: (count) => `判断待ちの時計の疑義：${count}件`,
  withheldTokens: (count) => `時刻の誤りによりゲートが差し止めたトークン：${count}件`,
  recordedTokens: '記録したトークン',
  recordedTokensOf: (count) => `${count}件（再送分を含む延べ件数）`,
  audits: '時刻監査の回数',
  auditsOf: (total, certified) => `${total}回（うち証明書発行 ${certified}回）`,
  uncoveredShort: '空白期間',
  uncoveredText:
    '有効な時刻差証明書のない時間です。疑義のある証明書は有効としません。証明書の有効期間は発行許可期間より長いため、短時間の停止では空白期間は生じません。',
  uncoveredUnstoppedText: '有効な時刻差証明書のない時間です（停止指示中を除く）。',
  availability: '稼働率',
  availabilityOfAll: '平均稼働率',
  availabilityText: '対象月のうち、TSAが稼働していた時間の割合です。初回の時刻監査より前の時間は含めません。',
  unservedShort: '非稼働時間',
  unservedText:
    'TSAは、時刻監査に合格するたびに、一定の発行許可期間（リース）の間、タイムスタンプを発行できます。発行許可期間外の時間が非稼働時間です。' +
    '発行許可期間を設定しないTSAは、合格の間隔が所定の間隔の3倍以内であれば、稼働しているものとします。',
  notRecorded: '記録なし',
  notRecordedText:
    'このレポートには、稼働率とTAAの停止の記録がありません。証明書の有効期間を超えた停止だけが、空白期間として現れます。',
  notStarted: '運用開始前',
  retired: '廃止済み',
  retiredTsa: (name) => `${name}（廃止済み）`,
  retiredSince: '廃止日時',
  retirements: 'TSAの廃止',
  ended: 'サービス終了',
  serviceEnded: 'サービス終了日時',
  forGood: '再開なし',
  leftOut: '集計しない時間',
  waitLeftOutText:
    '初回の時刻監査より前の時間は、結果の表とグラフでは非稼働時間にも空白期間にも含めていません。CSVファイルでは含めています。',
  leftOutText:
    'TSAの廃止後とサービス終了後の時間は、この書面の数値に含めていません。CSVファイルには含まれます。',
  laboratoryOff: (length) =>
    `これは実験環境のレポートです。この月のうち ${length}は、実験環境を停止していたか、日時を先に進めていました。この時間はTAAの停止として記載し、稼働率の計算からは除いています。`,
  whileLaboratoryRan: (share) => `${share}（実験環境の動作中）`,
  eachOf: (names) => names.join('、'),
  unserved: '非稼働時間',
  unservedFor: (cause, length, count) =>
    `${cause}：${length}${count === 1 ? '' : `（${countText(count)}回）`}`,
  unservedPeriods: '非稼働の期間',
  outages: 'TAAの停止',
  outagesText:
    'TAA全体で5分を超えて記録が途絶えた期間を、TAAの停止としています。TSAは発行許可期間が満了するまで稼働するため、非稼働の期間はTAAの停止より遅れて始まります。',
  cause: '原因',
  causes: {
    notStarted: '初回の時刻監査前',
    stop: '停止指示',
    hold: 'TAAの復旧後の保留',
    interruption: 'サービスの一時停止または終了',
    keySuspended: 'TSAの鍵の一時停止または危殆化',
    recordsLost: 'TAAの停止（記録の消失あり）',
    outage: 'TAAの停止',
    failed: '時刻差の許容範囲超過',
    notCertified: 'TAA側の時刻差証明書の発行停止',
    noToken: 'TSAからのトークンの取得不能',
    inconclusive: '時刻監査の判定不能',
    noAudit: '時刻監査の記録なし（TSA停止・通信断）',
    drill: '停止訓練',
    noClock: 'TAAの全時計の時刻提供停止',
  },
  legendUnserved: '非稼働',
  inDoubt: '疑義あり',
  inDoubtOf: (count) => `${count}回（証明書発行の回数には含めていません）`,
  concerns: '制限・鍵の危殆化・障害',
  concernsNotListed:
    'このレポートは形式1のため、鍵の危殆化、障害、疑義のある証明書は記載していません。停止指示はTSAごとのページにあります。',
  stolenUnitText:
    'タイムスタンプユニットの鍵についての疑義の日時は、第三者が鍵を持っていたおそれのある期間です。第三者は任意の日付を記載できるため、疑義は、その鍵のトークンのうち記録のないものすべてに及びます。',
  stolenUnit: (doubt, name) => `疑義 第${doubt}号の対象のユニット：${name}`,
  drills: '訓練',
  drillsText:
    'TSAが停止指示に従うことを確認するため、訓練として停止しました。障害の記録は、停止に伴って自動で作成されたものです。CSVファイルでは、実際の停止や障害と区別せずに記載しています。',
  ofDrill: (title) => `【訓練】${title}`,
  event: '事象',
  concerned: '対象',
  numbered: (title, number) => `${title} 第${number}号`,
  withdrawn: (title) => `【撤回】${title}`,
  unknown: '不明',
  notBefore: (time) => `${time} 以降`,
  beforeFirstTime: 'TAAの時計の初回同期前',
  openEnd: '未確定',
  goesOn: '翌月へ継続',
  deviceCount: (count) => `TSA ${count}台`,
  ofNode: (node) => `ノード ${node}`,
  ofSite: (site) => `拠点 ${site}`,
  fontNote:
    '[U+20BB7] のような表記は、このPDFのフォントにない文字を文字コードで示したものです。HTMLとCSVでは元の文字で表示されます。',
  none: 'なし',
  between: (first, last) => `${first} ～ ${last}`,
  devices: 'TSAごとの時刻監査の結果',
  device: 'TSA',
  certified: '証明書発行',
  failed: '不合格',
  undecided: 'その他',
  range: (reference) => `TSA－${reference} [ms]`,
  undecidedText: '合格にも不合格にもならなかった時刻監査（判定不能、中止、結果待ち）です。',
  rangeText: '測定した時刻差の範囲です（不確かさを含む）。プラスはTSAの時計の進みを表します。',
  method: '時刻監査の方法',
  byToken: 'タイムスタンプトークンによる時刻監査（インターロックなし）',
  byTokenText:
    '* タイムスタンプトークンによる時刻監査で、インターロックはありません。時刻監査に不合格でも、TSAは自動では停止しません。' +
    '証明書の有効期間内でも、時計が保証されるのは、合格から次の合格までが所定の間隔の3倍以内である期間に限られます。',
  noValue: '測定なし',
  clocks: 'TAA時計の精度',
  clocksText: (source) => `各拠点のTAA時計は、${source}にトレーサブルな基準と繰り返し比較しています。`,
  samplesText:
    '個々の測定値には、測定の不確かさの範囲でネットワークの遅延が含まれるため、時計そのものの誤差よりも大きくばらつきます。' +
    '誤差の上限は、多数の測定から時計自身が求めた値（期間中の最大値）です。' +
    '測定値が誤差の上限と矛盾するのは、誤差の上限に測定の不確かさを加えた範囲を超えた場合だけです。',
  beyondBound: (clock) =>
    `${clock} には、誤差の上限に測定の不確かさを加えた範囲を超える測定値がありました。` +
    '測定値には、証明書を発行しない起動中や運用停止中のものも含まれます。運用中の時計に異常があった場合は、障害としてお知らせします。',
  meanBeyondBound: (clock) =>
    `${clock} の測定値の平均は誤差の上限を超えていますが、その差は測定の不確かさの範囲内です。` +
    '往路と復路で遅延が異なると測定値は片側に偏るため、測定値の平均は時計の誤差ではありません。',
  uncertainty: '測定の不確かさ\n（最大）[ms]',
  clock: '時計',
  comparisons: '測定回数',
  taaRange: (reference) => `個々の測定値\nTAA－${reference} [ms]`,
  mean: '測定値の\n平均 [ms]',
  bound: '誤差の上限 [ms]',
  exceeded: '警報回数',
  referenceOutages: '基準時刻源の途絶',
  referenceOutagesText:
    '基準時刻源が応答しない間、TAA時計は自走して時刻を保持します。その間に広がる誤差の上限は、すべての時刻監査に反映しています。' +
    '応答が回復した時点で、保持していた時刻を基準時刻源と比較します。矛盾があれば、途絶中の時刻差証明書は疑義の対象になります。',
  carriedBy: '時刻の保持',
  oscillator: 'ホストの発振器',
  frequencyStandard: (ppb) => `周波数標準器 ±${ppb} ppb`,
  atReturn: (reference) => `復帰時の TAA－${reference} [ms]`,
  outageRuns: '継続中',
  outageContradicted: '矛盾あり',
  outageNotContradicted: '矛盾なし',
  noClocks: '対象月には、TAA時計の測定記録がありません。',
  corrections: '後日判明した値',
  correctionsText: '対象期間の後に公表された値、または衛星で比較した値です。上記の測定値は変更していません。',
  circularT: (number) => `BIPM Circular T 第${number}号：UTC－UTC(NICT)`,
  commonView: (node) => `GNSSコモンビュー（${node}）：TAA－UTC(NICT)`,
  what: '内容',
  when: '時刻（UTC）',
  value: '値 [ns]',
  notes: '特記事項',
  noNotes: '特にありません。',
  noteErased: 'この特記事項の本文は、消去済みです。',
  details: (name) => `TSA ${name}`,
  listOf: (name, title) => `${name}：${title}`,
  deviceId: '監査ログ上のID',
  units: 'タイムスタンプユニット',
  registered: '登録日時',
  removed: '登録の取り消し',
  deviceAudits: '時刻監査の回数',
  ntp: 'NTP による時刻配信',
  ntpOf: (node, days, responses, bound) =>
    `${node} から ${days}日間で ${responses}回、誤差の上限は最大 ±${bound}`,
  counted: ({ certified, inDoubt, failed, inconclusive, voided, waiting }) =>
    `証明書発行 ${countText(certified)}、不合格 ${countText(failed)}、判定不能 ${countText(inconclusive)}、中止 ${countText(voided)}` +
    (inDoubt === 0 ? '' : `、疑義あり ${countText(inDoubt)}`) +
    (waiting === 0 ? '' : `、結果待ち ${countText(waiting)}`),
  plotOfDevice: (reference) => `日ごとの TSA－${reference}：範囲と平均`,
  plotOfClock: (clock, reference) => `${clock}：日ごとの TAA－${reference}、個々の測定値の範囲と平均`,
  dayOfMonth: '日（UTC）',
  legendGap: '有効な証明書なし',
  legendStop: '停止指示中',
  legendFailed: '不合格の時刻監査',
  failures: '証明書を発行しなかった時刻監査',
  from: '開始（UTC）',
  to: '終了（UTC）',
  count: '回数',
  reason: '結果',
  gaps: '空白期間（有効な証明書のない時間）',
  length: '長さ',
  stops: '停止指示',
  order: '記録番号',
  why: '理由',
  more: (count) => `ほか${count}件（件数には含めています）。`,
  about: 'このレポートについて',
  aboutText:
    '本書は、電子ファイルであるレポートの原本の内容を表示したものです。原本のSHA-256は下記のとおりで、同じ値を監査ログに記録しています。' +
    '監査ログから同一のファイルを再作成し、内容を検証できます。',
  command: '検証コマンド',
  commandText: '表示されるSHA-256が上記の値と一致することを確認してください。',
  lastRecord: '最後の記録のハッシュ値',
  notDetailed: (count) =>
    `ほか${count}台のTSAは、個別の詳細を省略しています。CSVファイルにはすべて記載しています。`,
  hash: 'レポートのSHA-256',
  replaces: '訂正前のレポート',
  log: '根拠とした監査ログ',
  logIs: (size) => `先頭から${size}件の記録`,
  page: (page, of) => `${page} / ${of} ページ`,
  unitSeparator: '',
  days: (value) => `${value}日`,
  hours: (value) => `${value}時間`,
  minutes: (value) => `${value}分`,
  seconds: (value) => `${value}秒`,
  reasons: {
    failed: '時刻差の許容範囲超過',
    OFFSET_NOT_DECIDED: '許容範囲の境界付近のため判定不能',
    DELAY_TOO_LONG: '通信遅延の超過',
    TOO_FEW_SAMPLES: 'TSAからの有効な応答なし',
    READINGS_INCONSISTENT: '時刻の読み取り値の不整合',
    NEAR_LEAP_SECOND: 'うるう秒の直近',
    LEAP_TABLE_STALE: 'うるう秒情報の期限切れ',
    CLOCK_NOT_SYNCHRONISED: 'TAA時計が未同期',
    CLOCK_OUT_OF_TOLERANCE: 'TAA時計が許容範囲を超過',
    CLOCK_DISRUPTED: 'TAA時計の異常',
    CLOCK_QUARANTINED: 'TAA時計を隔離中',
    CLOCK_DISPUTED: 'TAA時計間の不一致',
    CLIENT_STOPPED: 'TSAへの停止指示',
    CREDENTIAL_SUSPENDED: 'TSAの鍵を一時停止中',
    NOT_CONFIRMED: 'TAA時計の確認の期限超過',
    NOT_ISSUED_IN_TIME: '証明書の発行期限の超過',
    TOKENS_NOT_RECORDED: 'TSAのトークンが未記録',
    NODE_REMOVED: '測定したノードがTAAから離脱',
    ...tsaFailureTitles.ja,
  },
};

export const reportMessagesIn = (language: Language): ReportMessages =>
  language === 'ja' ? japanese : english;
