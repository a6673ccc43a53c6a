/**
 * Renders the dossier, the page of a compliance export that an examiner reads or prints: a cover, the verdicts, and then the evidence. It
 * has no external resources and no scripts, and all text is escaped.
 */

import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import type { Table } from '../table.js';
import { configurationHtml } from './configuration.js';
import { coverHtml, dossierTitle, type Cover } from './cover.js';
import { drillsHtml } from './drills.js';
import { evidenceHtml } from './evidence.js';
import { link, partHeading } from './html.js';
import { registerHtml, type ExportedEntry } from './register.js';
import { style } from './style.js';
import { verdictsHtml } from './verdicts.js';

export const pageNames: Readonly<Record<Language, string>> = { ja: 'index.html', en: 'index.en.html' };

export interface Dossier {
  readonly table: Table;
  readonly cover: Cover;
  readonly entries: readonly ExportedEntry[];
}

const VERIFY = 'taactl compliance verify FOLDER --genesis GENESIS --fingerprint CHECKSUM';
const DERIVE =
  'taactl audit verify --data-dir COPY --genesis GENESIS\ntaactl compliance status --data-dir COPY';

const messages = {
  en: {
    other: '日本語',
    ask: "Get the genesis file and the export's checksum from the applicant by another way than this folder, and run this command. It needs no network.",
    proved:
      "The command proves that no file has changed since the export, that each record is in the log that a majority of the nodes signed, and that each document is the one that a record names. It prints the TAA's fingerprint, which must be the one on the cover.",
    notProved:
      'The command does not prove that the verdicts follow from the log, or that no record was left out. For that, get a copy of the data directory of a node. These commands verify the whole log, and derive the verdicts anew as of its last record:',
    withoutTaactl: 'Without taactl, "sha256sum -c SHA256SUMS" finds a damaged file.',
  },
  ja: {
    other: 'English',
    ask: 'ジェネシスファイルと本資料のチェックサムを、このフォルダとは別の経路で申請者から受け取り、次のコマンドを実行してください。ネットワークへの接続は不要です。',
    proved:
      'このコマンドは、出力後にファイルが変更されていないこと、各記録が過半数のノードの署名した監査ログに含まれること、各文書が記録の指すものと同一であることを検証します。表示される「TAA の識別値」が表紙の値と一致することもご確認ください。',
    notProved:
      '確認結果（○△×）が監査ログから正しく導かれていること、および記録に収録漏れがないことは、このコマンドでは検証されません。これらを確かめるには、ノードのデータディレクトリの複製を受け取り、次のコマンドを実行してください。監査ログ全体を検証し、その最終記録の時点の確認結果を改めて算出します。',
    withoutTaactl: 'taactl がない場合も、「sha256sum -c SHA256SUMS」でファイルの破損を検出できます。',
  },
} as const;

function verificationHtml(language: Language): string {
  const say = messages[language];
  const paragraph = (text: string): string => `<p>${escapeHtml(text)}</p>`;
  return [
    '<section class="verification">',
    partHeading('verify', language),
    paragraph(say.ask),
    `<pre>${VERIFY}</pre>`,
    paragraph(say.proved),
    paragraph(say.notProved),
    `<pre>${DERIVE}</pre>`,
    paragraph(say.withoutTaactl),
    '</section>',
  ].join('\n');
}

export function dossierHtml({ table, cover, entries }: Dossier, language: Language): string {
  return [
    '<!DOCTYPE html>',
    `<html lang="${language}">`,
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src 'self' file:; style-src 'unsafe-inline'">`,
    `<title>${escapeHtml(`${dossierTitle[language]} · ${table.title[language]}`)}</title>`,
    `<style>${style}</style>`,
    `<nav>${link(pageNames[language === 'en' ? 'ja' : 'en'], messages[language].other)}</nav>`,
    coverHtml(table, cover, language),
    verdictsHtml(table, language),
    evidenceHtml(table, language),
    configurationHtml(table, language),
    drillsHtml(table, language),
    registerHtml(table, entries, language),
    verificationHtml(language),
    '</html>',
    '',
  ].join('\n');
}
