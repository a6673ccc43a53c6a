/** Renders the register's entries for the accreditation dossier, each with its documents and the history of its changes. */

import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import { isDrill, PASSED } from '#state-machine/register/drills.js';
import { MIN_DOCUMENT_BYTES, MAX_KINDS_PER_FILE } from '#state-machine/register/implausible-files.js';
import {
  entryKinds,
  incidentCauseNames,
  incidentCauses,
  type EntryKind,
} from '#state-machine/register/kinds.js';
import { versionInPolicyTitle } from '#state-machine/register/policy-title.js';
import { attemptsIn } from '../checks/drills.js';
import type { EntryFacts } from '../cluster-facts.js';
import type { EntryHistory } from '../entry-history.js';
import { dateOf, signedBy } from '../finding.js';
import { stageName } from '../stage-names.js';
import type { Table } from '../table.js';
import {
  basisHtml,
  commas,
  entryAnchor,
  inBrackets,
  link,
  partHeading,
  recordLink,
  tableHtml,
  textHtml,
} from './html.js';

interface ExportedDocument {
  readonly name: string;
  /** Null if the document was erased or is not for examiners. */
  readonly path: string | null;
  /** In bytes; 0 if it is not known. */
  readonly size: number;
  /** Hexadecimal. */
  readonly hash: string;
}

export interface ExportedEntry {
  readonly entry: EntryFacts;
  readonly title: string;
  readonly documents: readonly ExportedDocument[];
}

const messages = {
  en: {
    introduction:
      'The documents of an entry are in the folder "documents", under its number. Erased documents, and those that only the team of the TAA may read, are not included.',
    withheld: 'not included',
    bytes: (size: string) => `${size} ${size === '1' ? 'byte' : 'bytes'}`,
    kinds: (count: number) => `the same file for ${count} kinds`,
    drillStop: (drill: number) => `A TSA was stopped for the drill of entry ${drill}`,
    version: (number: number) => `version ${number}`,
    head: ['No.', 'Entry and documents', 'Steps'],
    steps: {
      begun: 'begun',
      failed: 'FAILED',
      passed: 'passed',
      done: 'closed',
      replaced: 'closed as replaced',
      mistaken: 'closed as a mistake',
    },
  },
  ja: {
    introduction:
      '各項目の文書は、フォルダ documents 内の同じ番号のフォルダに収録しています。消去済みの文書と、閲覧を運用担当者に限定した文書は収録していません。',
    withheld: '未収録',
    bytes: (size: string) => `${size} バイト`,
    kinds: (count: number) => `${count} 種類の文書で同一のファイルを使用`,
    drillStop: (drill: number) => `停止訓練（台帳 ${drill}）による停止`,
    version: (number: number) => `第 ${number} 版`,
    head: ['番号', '項目と文書', '経過'],
    steps: {
      begun: '開始',
      failed: '不合格',
      passed: '合格',
      done: '完了',
      replaced: '差し替えにより終了',
      mistaken: '誤登録として終了',
    },
  },
} as const;

function documentHtml(
  { name, path, size, hash }: ExportedDocument,
  { scene }: Table,
  language: Language,
): string {
  const say = messages[language];
  const kinds = scene.kindsByDocument.get(hash)?.size ?? 1;
  const marked = (text: string, isWeak: boolean): string => (isWeak ? `<b class="amber">${text}</b>` : text);
  const notes = [
    ...(size === 0
      ? []
      : [marked(say.bytes(String(size).replace(/\B(?=(\d{3})+$)/g, ',')), size < MIN_DOCUMENT_BYTES)]),
    ...(kinds < 2 ? [] : [marked(say.kinds(kinds), kinds > MAX_KINDS_PER_FILE)]),
    ...(path === null ? [say.withheld] : []),
  ];
  const file = path === null ? textHtml(name) : `<bdi>${link(path, name)}</bdi>`;
  return file + inBrackets(notes.join(commas[language]), language);
}

function stepsHtml(history: EntryHistory, language: Language): string {
  const attempts = isDrill(history.kind) ? attemptsIn(history) : [];
  const hasPassed = attempts.some(({ outcome }) => outcome === 'passed');
  return history.steps
    .map((step) => {
      const { leaf, time, stage, signers, closing } = step;
      const attempt = attempts.find((one) => one.step === step);
      const outcome = closing?.outcome ?? attempt?.outcome;
      const isObserved = attempt !== undefined || signers.length === 0;
      const what =
        outcome === undefined ? escapeHtml(stageName(stage, language)) : messages[language].steps[outcome];
      // The fixed English reason of a drill only repeats the step before it.
      const reason = hasPassed && closing?.reason === PASSED ? undefined : closing?.reason;
      return [
        recordLink(leaf, dateOf(time)),
        outcome === 'failed' ? `<b class="red">${what}</b>` : what,
        basisHtml(isObserved ? 'observed' : signedBy(signers).basis, language, signers),
        ...(reason === undefined ? [] : [`<small>${textHtml(reason)}</small>`]),
      ].join(' ');
    })
    .join('<br>');
}

/** An incident that opened automatically has a cause, and no title. */
function causeOf(number: number, { scene }: Table, language: Language): readonly string[] {
  const drill = scene.drillIncidents.get(number);
  if (drill !== undefined) return [messages[language].drillStop(drill)];
  const cause = incidentCauseNames.find((name) => name === scene.histories.get(number)?.cause?.code);
  return cause === undefined ? [] : [incidentCauses[cause][language]];
}

/** What the title adds to the name of the kind. `taactl compliance papers` proposes that name as the title. */
function titleOf(kind: EntryKind, title: string, language: Language): readonly string[] {
  const version = kind === 'taa-policy' ? versionInPolicyTitle(title) : null;
  if (version !== null) return [messages[language].version(version)];
  const { en, ja } = entryKinds[kind];
  return title === en || title === ja ? [] : [textHtml(title)];
}

export function registerHtml(table: Table, entries: readonly ExportedEntry[], language: Language): string {
  const say = messages[language];
  const rows = entries.map(({ entry: { number, kind, sites }, title, documents }) => {
    const history = table.scene.histories.get(number);
    const parts = [
      `<b>${entryKinds[kind][language]}</b>`,
      ...sites.map(textHtml),
      ...causeOf(number, table, language),
      ...titleOf(kind, title, language),
      ...documents.map((document) => `<small>${documentHtml(document, table, language)}</small>`),
    ];
    return [
      `<span id="${entryAnchor(number)}">${number}</span>`,
      parts.join(' '),
      history === undefined ? '' : stepsHtml(history, language),
    ];
  });
  return [
    partHeading('register', language),
    `<p>${escapeHtml(say.introduction)}</p>`,
    tableHtml('register', say.head, rows),
  ].join('\n');
}
