/**
 * Interprets a table of entries that people import: one row per entry, under a header with English or Japanese column names in any order.
 * This file is pure; the caller parses the days and reads the files.
 */

import { readers, type EntryFields } from './entry.js';
import { entryKindNames, entryKinds, type EntryKind } from './kinds.js';

/** The accepted names of each column, in lower case. */
const columns = {
  kind: ['kind', 'type', '種類', '種別', '区分'],
  title: ['title', 'name', '件名', '名称', '文書名', 'タイトル'],
  sites: ['site', 'sites', '拠点', 'サイト', '場所'],
  subscribers: ['subscriber', 'subscribers', '加入者'],
  responsible: ['responsible', 'owner', '責任者', '担当者', '担当'],
  from: ['from', 'date', 'issued', '発行日', '開始日', '日付'],
  until: ['until', 'valid until', 'expires', '有効期限', '終了日'],
  due: ['due', 'next', '期限', '期日', '次回'],
  files: ['file', 'files', 'document', 'documents', 'ファイル', '文書', '添付'],
  note: ['note', 'notes', 'remarks', '備考'],
  readers: ['readers', '閲覧'],
  ignored: ['no', 'no.', '#', '番号', '項番'],
} as const;

export type EntryColumn = keyof typeof columns;

/** Normalises what people type differently: case, full-width letters, kinds of spaces and invisible characters. */
export const plain = (text: string): string =>
  text
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/\s+/g, ' ')
    .trim()
    .toLowerCase();

/** Whether the text is one of the ways in which people write "no date". */
export const meansNone = (text: string): boolean =>
  /^(|none|n\/a|never|indefinite|unlimited|[-‐–—―ー−]+|(期限|該当)?(なし|無し)|無期限)$/.test(plain(text));

/** Null if no column has this name. */
export const columnNamed = (header: string): EntryColumn | null =>
  (Object.keys(columns) as EntryColumn[]).find((column) =>
    (columns[column] as readonly string[]).includes(plain(header)),
  ) ?? null;

export const columnNames: readonly string[] = Object.keys(columns).filter((column) => column !== 'ignored');

export const USE_PRACTICE_PUBLISH =
  'the TAA policy is checked before it is registered: taactl practice publish';

/** The kind with this name, or with this English or Japanese title; null if there is none. */
export const kindNamed = (text: string): EntryKind | null =>
  entryKindNames.find((kind) =>
    [kind, entryKinds[kind].en, entryKinds[kind].ja].map(plain).includes(plain(text)),
  ) ?? null;

export type Cells = Partial<Record<EntryColumn, string>>;

/** A row of the table, before its days are parsed and its files are read. */
export interface ListedEntry {
  readonly kind: EntryKind;
  readonly title: string;
  readonly note: string;
  readonly responsible: string;
  readonly files: readonly string[];
  readonly days: Readonly<Record<'from' | 'until' | 'due', string>>;
  readonly fields: Partial<Pick<EntryFields, 'sites' | 'subscribers' | 'readers'>>;
}

/** A sentence that says why a cell is invalid. */
export type CellFault = { readonly fault: string };

/** Splits a cell with several values. A file name may contain a comma or semicolon, so files are separated by line breaks or `|`. */
const splitCell = (text: string | undefined, between: RegExp): readonly string[] =>
  (text ?? '')
    .split(between)
    .map((part) => part.trim())
    .filter((part) => part !== '');

export function entryOf(cells: Cells): ListedEntry | CellFault {
  const {
    kind: kindText = '',
    title = '',
    note = '',
    responsible = '',
    from = '',
    until = '',
    due = '',
  } = cells;
  const kind = kindNamed(kindText);
  if (kind === null)
    return { fault: `there is no kind ${JSON.stringify(kindText)}; taactl register kinds lists them` };
  if (title.trim() === '') return { fault: 'it has no title' };
  const reader = readers.find((name) => name === plain(cells.readers ?? ''));
  if (reader === undefined && (cells.readers ?? '').trim() !== '')
    return { fault: `readers is one of ${readers.join(', ')}, not ${JSON.stringify(cells.readers)}` };
  const sites = splitCell(cells.sites, /[,;、，；\r\n]/);
  const subscribers = splitCell(cells.subscribers, /[,;、，；\r\n]/);
  if (kind === 'taa-policy') return { fault: USE_PRACTICE_PUBLISH };
  if (entryKinds[kind].each === 'site' && sites.length === 0)
    return { fault: `a ${kind} belongs to a site; name it in the column site` };
  return {
    kind,
    title: title.trim(),
    note: note.trim(),
    responsible: responsible.trim(),
    files: splitCell(cells.files, /[|\n]/),
    days: { from, until, due },
    fields: {
      ...(sites.length === 0 ? {} : { sites }),
      ...(subscribers.length === 0 ? {} : { subscribers }),
      ...(reader === undefined ? {} : { readers: reader }),
    },
  };
}
