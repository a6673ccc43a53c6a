/** Compliance checks on the TAA policy (運用規程). They read the nodes' records of examining that document and fetching its web page. */

import type { ExaminedPractice } from '#state-machine/members/node-report.js';
import { isPublic } from '../addresses.js';
import {
  amber,
  green,
  red,
  remark,
  sinceVersion6,
  abbreviatedList,
  type Check,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { EXPORT_POLICY, REPORT_NOW } from '../remedies.js';
import { newestReports, MAX_REPORT_AGE, withoutSafeguards } from './node-reports.js';
import { entryFindings } from './register.js';

interface Examination extends ExaminedPractice {
  readonly record: PastRecord;
  /** Undefined before version 7 of the state machine. */
  readonly url: string | undefined;
}

const republishCommands = (options = ''): readonly string[] => [
  'taactl practice draft --published --out NEW_DIR',
  `taactl practice publish NEW_DIR --summary TEXT${options}`,
  EXPORT_POLICY,
];

/** Runs a check on the nodes' examinations of the currently registered version, newest first. */
const examinationCheck = (
  check: (newest: Examination, all: readonly Examination[], context: CheckContext) => CriterionFinding,
): Check =>
  sinceVersion6((context) => {
    const ofEntry = entryFindings(context, 'taa-policy');
    const entry = context.facts.entries.find(({ number }) => ofEntry[0]?.entries.includes(number));
    if (entry === undefined) return ofEntry;
    const all = examinationsOf(context, entry.changed);
    const [newest] = all;
    const unexamined = amber(
      'no node has examined this version of the TAA policy lately',
      '運用規程の公開状況を確認できていません',
      {
        remedy: [REPORT_NOW],
      },
    );
    return [...ofEntry, newest === undefined ? unexamined : check(newest, all, context)];
  });

const examinationsOf = (context: CheckContext, step: number): readonly Examination[] =>
  newestReports(context)
    .flatMap(({ record, report: { practice, safeguards } }) =>
      practice?.step === step && context.now - record.time <= MAX_REPORT_AGE
        ? [{ ...practice, record, url: safeguards?.policyUrl }]
        : [],
    )
    .sort((a, b) => b.record.leaf - a.record.leaf);

export const policyWhole = examinationCheck(({ version, outdated, record }) => {
  const more = {
    records: [record],
    remedy: republishCommands(),
  };
  if (version === 0)
    return red(
      'what is registered is no TAA policy with all items',
      '登録されたものは、全項目を備えた運用規程ではありません',
      more,
    );
  return outdated.length === 0
    ? green(
        `version ${version} has all items, and the values in force`,
        `第 ${version} 版は全項目を備え、現行の設定値と一致します`,
        more,
      )
    : amber(
        `version ${version} states values that are not in force: ${abbreviatedList(outdated)}`,
        `第 ${version} 版の記載が現行の設定値と異なります：${abbreviatedList(outdated)}`,
        more,
      );
});

/** The verification page accepts the hash of the file too, so this finding is only a remark. */
export const policyFingerprint: Check = ({ facts }) => {
  const entry = facts.entries.find(({ kind, closed }) => kind === 'taa-policy' && closed === null);
  if (entry === undefined || facts.policyStatesFileHash !== true) return [];
  return [
    remark(
      "the policy states the SHA-256 of the genesis file; its next version will state the TAA's fingerprint, which verifiers show",
      '運用規程にはジェネシスのファイル全体の SHA-256 が記載されています。次の版からは、検証プログラムが表示する TAA の識別値が記載されます',
      { entries: [entry.number] },
    ),
  ];
};

/** Not every node can reach the web, so the newest examination that fetched a page decides. */
export const policyOnPage = examinationCheck((newest, all, context) => {
  const { page, record, url } = all.find((one) => one.page !== 'unreachable') ?? newest;
  const more = { records: [record], remedy: [EXPORT_POLICY] };
  switch (page) {
    case 'registered':
      return url === undefined
        ? withoutSafeguards(
            context,
            'a node found the registered page; its address',
            'ノードは登録されたページを取得できました。そのアドレス',
          )
        : servedAt(url, record);
    case 'other':
      return red(
        'its address serves another page; put the export there',
        '公開アドレスのページが登録された版と異なります。書き出して配置してください',
        more,
      );
    case 'unreachable':
      return red(
        'no node reaches its page; put the export there',
        'どのノードからも公開ページを取得できません。書き出して配置してください',
        more,
      );
  }
});

function servedAt(url: string, record: PastRecord): CriterionFinding {
  const more = { records: [record], remedy: republishCommands(' --url URL') };
  const { hostname = '', protocol = '' } = URL.parse(url) ?? {};
  if (!isPublic(hostname))
    return amber(
      `its page is at ${url}, which the public cannot reach`,
      `公開ページ ${url} には外部からアクセスできません`,
      more,
    );
  return protocol === 'https:'
    ? green(`${url} serves the registered page`, `${url} のページは登録された版と一致します`, more)
    : amber(
        `its page is at ${url}, without TLS, so it can be altered on its way`,
        `公開ページ ${url} は TLS を使わず、途中で改ざんされるおそれがあります`,
        more,
      );
}
