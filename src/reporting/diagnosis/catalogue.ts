/**
 * The catalogue that declares every kind of finding once. The nodes, `taactl doctor`, `taactl status`, the console and the tables of
 * docs/reference/findings.md all read this catalogue, and test/quick/reporting/diagnosis checks that the Prometheus alerts and the codes
 * that nodes log agree with the catalogue.
 */

import type { Bilingual, Language } from '#base/language.js';
import { clocks } from './areas/clocks.js';
import { cluster, links, versions } from './areas/cluster.js';
import { expiry, signers } from './areas/keys.js';
import { service } from './areas/service.js';
import { backups, disks } from './areas/storage.js';
import { tsas } from './areas/tsas.js';
import type { Declaration } from './declaration.js';

export const catalogue = {
  ...tsas,
  ...cluster,
  ...links,
  ...clocks,
  ...signers,
  ...disks,
  ...backups,
  ...versions,
  ...expiry,
  ...service,
};
export type FindingName = keyof typeof catalogue;

/** Undefined for a code of a later release. */
export const declarationOf = (code: string): Declaration | undefined =>
  Object.hasOwn(catalogue, code) ? catalogue[code as FindingName] : undefined;

const LINK = /\[([^\]]+)\]\(([^)#]+)[^)]*\)/g;

const references: Readonly<Record<Language, (page: string) => string>> = {
  en: (page) => ` See docs/guides/${page}.`,
  ja: (page) => `手順は docs/ja/${page} にあります。`,
};

/** The two parts of the texts, for readers outside the manual. Instead of its link, a remedy ends with the path of that page. */
export function wordingOf(texts: Bilingual): { readonly title: Bilingual; readonly remedy: Bilingual } {
  const partsIn = (language: Language): readonly string[] => {
    const pages = new Set([...texts[language].matchAll(LINK)].map(([, , page = '']) => page));
    const text = texts[language].replace(LINK, '$1') + [...pages].map(references[language]).join('');
    return text.split(/(?:\.(?: |$)|。)(.*)/);
  };
  const [en = '', enRemedy = ''] = partsIn('en');
  const [ja = '', jaRemedy = ''] = partsIn('ja');
  return { title: { en, ja }, remedy: { en: enRemedy, ja: jaRemedy } };
}
