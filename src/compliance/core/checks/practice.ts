/** What the nodes say of the TAA policy (運用規程): each examines the registered version, and asks for its page. */

import { readNodeReport, type ExaminedPractice } from '../../../authority/node-report.js';
import {
  amber,
  green,
  red,
  REPORT_LASTS,
  REPORT_NOW,
  sinceVersion6,
  someOf,
  type Check,
  type Finding,
  type Scene,
} from '../finding.js';
import type { PastRecord } from '../past.js';
import { entryFindings } from './register.js';

interface Examination extends ExaminedPractice {
  readonly record: PastRecord;
}

/** Of the version that is registered now; the newest first. */
const byExaminations = (check: (newest: Examination, all: readonly Examination[]) => Finding): Check =>
  sinceVersion6((scene) => {
    const standing = entryFindings(scene, 'taa-policy');
    const entry = scene.facts.entries.find(({ number }) => standing[0]?.entries.includes(number));
    if (entry === undefined) return standing;
    const all = examinationsOf(scene, entry.changed);
    const [newest] = all;
    const unexamined = amber(
      'no node has examined this version of the TAA policy lately',
      'この版の運用規程を最近確認したノードがありません',
      {
        remedy: [REPORT_NOW],
      },
    );
    return [...standing, newest === undefined ? unexamined : check(newest, all)];
  });

const examinationsOf = ({ facts, past, now }: Scene, step: number): readonly Examination[] =>
  facts.members
    .flatMap(({ id }) => past.records({ type: 'nodeReport', node: id }, 1))
    .flatMap((record) => {
      const { practice } = readNodeReport(record.fields);
      return practice?.step === step && now - record.time <= REPORT_LASTS ? [{ ...practice, record }] : [];
    })
    .sort((a, b) => b.record.leaf - a.record.leaf);

export const policyWhole = byExaminations(({ version, outdated, record }) => {
  const more = {
    records: [record],
    remedy: ['taactl practice draft --published --out DIR', 'taactl practice publish DIR --summary TEXT'],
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
        `version ${version} states values that are not in force: ${someOf(outdated)}`,
        `第 ${version} 版の記載が現行の設定値と異なります：${someOf(outdated)}`,
        more,
      );
});

/** Not every node may reach the web; but one that saw another page has seen it. */
export const policyOnPage = byExaminations((newest, all) => {
  const { page, record } = all.find((one) => one.page !== 'unreachable') ?? newest;
  const more = { records: [record], remedy: ['taactl practice export --out DIR'] };
  switch (page) {
    case 'registered':
      return green(
        'its address serves the registered page',
        '公開アドレスのページは登録された版と一致します',
        more,
      );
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
