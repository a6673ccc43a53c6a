/** The English and Japanese names of the stages that a register entry goes through. The English names are the words that commands use. */

import type { Language } from '#base/language.js';

const japanese: Readonly<Record<string, string>> = {
  valid: '登録',
  published: '公開',
  planned: '計画',
  held: '実施',
  disclosed: '開示',
  reported: '報告',
  contained: '拡大防止',
  resolved: '解決',
  found: '指摘',
  treated: '暫定対処',
  corrected: '是正',
  proposed: '提案',
  tested: '試験済み',
  installed: '適用',
};

export const stageName = (stage: string, language: Language): string =>
  language === 'ja' ? (japanese[stage] ?? stage) : stage;
