/**
 * Renders the evidence for each criterion in the accreditation dossier, at the full width of the page. A statement that holds for several
 * nodes, sites, keys or TSAs is printed once, followed by the records of each.
 */

import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import type { CriterionFinding } from '../finding.js';
import { scopeLinesOf } from '../scheme.js';
import type { JudgedRow, Table } from '../table.js';
import {
  basisHtml,
  commas,
  entryAnchor,
  inBrackets,
  partHeading,
  recordLink,
  REMARK_SIGN,
  rowAnchor,
  signs,
  textHtml,
  verdictText,
} from './html.js';

const messages = {
  en: {
    introduction: `Each entry is listed with its documents in part 5. Each record is a file in the folder "records". Dates are in UTC. A line with ${REMARK_SIGN} only informs, or names something that is not on record, and does not lower the verdict.`,
    allNodes: 'all nodes',
    allSites: 'all sites',
    record: 'record',
    entry: 'entry',
  },
  ja: {
    introduction: `「台帳」の番号は第 5 章の登録内容を、「記録」の番号は records フォルダのファイルを指します（日付は UTC）。${REMARK_SIGN} は、参考情報の行と、記録のない事項を含む行に付けています。これらの行によって確認結果が下がることはありません。`,
    allNodes: '全ノード',
    allSites: '全拠点',
    record: '記録',
    entry: '台帳',
  },
} as const;

/** Findings that differ only in their subject and in the records and entries that they cite. */
type Group = readonly [CriterionFinding, ...CriterionFinding[]];

const keyOf = ({ colour, basis, signers, statement, says }: CriterionFinding): string =>
  JSON.stringify([colour, basis, signers, statement === undefined, statement?.says ?? says]);

function groupsOf(findings: readonly CriterionFinding[]): readonly Group[] {
  const groups = new Map<string, [CriterionFinding, ...CriterionFinding[]]>();
  for (const found of findings) {
    const group = groups.get(keyOf(found));
    if (group === undefined) groups.set(keyOf(found), [found]);
    else group.push(found);
  }
  return [...groups.values()];
}

/** "all nodes" or "all sites" if the group has a finding for each; otherwise null. */
function collectiveName(group: Group, { sites, scene }: Table, language: Language): string | null {
  const subjects = new Set(group.map(({ statement }) => statement?.subject));
  const isEach = (names: readonly string[]): boolean =>
    names.length === subjects.size && names.every((name) => subjects.has(name));
  if (group.some(({ site }) => site === null)) return null;
  if (isEach(sites)) return messages[language].allSites;
  return isEach(scene.facts.members.map(({ id }) => id)) ? messages[language].allNodes : null;
}

/** An entry stands for its own records, which the register lists. */
function citationsOf({ entries, records }: CriterionFinding, table: Table, language: Language): string[] {
  const say = messages[language];
  const steps = entries.flatMap((number) => table.scene.histories.get(number)?.steps ?? []);
  const others = records.filter((leaf) => !steps.some((step) => step.leaf === leaf));
  return [
    ...entries.map((number) => `<a href="#${entryAnchor(number)}">${say.entry} ${number}</a>`),
    ...others.map((leaf) => recordLink(leaf, `${say.record} ${leaf}`)),
  ];
}

function sentenceOf(group: Group, table: Table, language: Language): string {
  const [{ says, statement }] = group;
  if (group.length === 1 || statement === undefined) return escapeHtml(says[language]);
  const subjects = group.map((found) => textHtml(found.statement?.subject ?? ''));
  const whose = collectiveName(group, table, language) ?? subjects.join(commas[language]);
  return escapeHtml(statement.says[language]) + inBrackets(whose, language);
}

/** The citations follow the order of the subjects. */
function citationsHtml(group: Group, table: Table, language: Language): string {
  const citations = new Set(group.flatMap((found) => citationsOf(found, table, language)));
  return [...citations].join(commas[language]);
}

function groupHtml(group: Group, table: Table, language: Language): string {
  const [{ colour, basis, signers, isRemark = false }] = group;
  const sign = isRemark ? `<span>${REMARK_SIGN}</span>` : `<span class="${colour}">${signs[colour]}</span>`;
  const evidence = `${basisHtml(basis, language, signers)} ${citationsHtml(group, table, language)}`;
  return `<li>${sign}${sentenceOf(group, table, language)} <small>${evidence}</small></li>`;
}

function rowHtml(row: JudgedRow, table: Table, language: Language): string {
  const scope = scopeLinesOf(row).map(
    ({ label, text }) => `<dt>${label[language]}</dt><dd>${escapeHtml(text[language])}</dd>`,
  );
  const number = `<span class="number">${escapeHtml(row.number)}</span>`;
  const id = row.id === row.number ? '' : ` <small>${escapeHtml(row.id)}</small>`;
  return [
    `<h4 id="${rowAnchor(row.id)}"><span>${number} ${escapeHtml(row.title[language])}${id}</span>`,
    `<span class="verdict ${row.colour}">${verdictText(row.colour, language)}</span></h4>`,
    ...(scope.length === 0 ? [] : [`<dl>${scope.join('')}</dl>`]),
    '<ul class="findings">',
    ...groupsOf(row.findings).map((group) => groupHtml(group, table, language)),
    '</ul>',
  ].join('\n');
}

export const evidenceHtml = (table: Table, language: Language): string =>
  [
    partHeading('evidence', language),
    `<p>${escapeHtml(messages[language].introduction)}</p>`,
    ...table.sections.flatMap(({ title, rows }) => [
      `<h3>${escapeHtml(title[language])}</h3>`,
      ...rows.map((row) => rowHtml(row, table, language)),
    ]),
  ].join('\n');
