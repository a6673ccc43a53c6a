// Draws the list of the files and folders that a visitor gave to the verification page, and lets the visitor remove each one.

import { checkWords, folderWord, moreFiles } from '../check-messages.js';
import { isInFolder, type PageFile } from '../given-files.js';
import { kindWords } from '../input-messages.js';
import { mayBeDocument } from '../outcome.js';
import { element, language, requireElement } from './drawing.js';

/** The report names all documents. This list is only for removing a file, and shows further ones after a click. */
const ROWS_AT_A_TIME = 50;

interface Row {
  readonly kind: string;
  readonly label: string;
  readonly name: string;
  readonly isRemoved: (file: PageFile) => boolean;
}

function rowsOf(files: readonly PageFile[], areDocuments: boolean): readonly Row[] {
  const folders = new Set(files.filter(isInFolder).map(({ name }) => name.slice(0, name.indexOf('/') + 1)));
  const ofFolders = [...folders].map((name) => ({
    kind: 'folder',
    label: folderWord[language()],
    name,
    isRemoved: (file: PageFile) => file.name.startsWith(name),
  }));
  const single = files.filter((file) => !isInFolder(file) || file.kind === 'genesis');
  const ofFiles = single.map((file) => {
    const kind = areDocuments && mayBeDocument(file) ? 'document' : file.kind;
    return {
      kind,
      label: kindWords[kind][language()],
      name: file.name,
      isRemoved: (other: PageFile) => other === file,
    };
  });
  return [...ofFolders, ...ofFiles];
}

export function fileItem({ kind, label, name }: Omit<Row, 'isRemoved'>, onRemove: () => void): HTMLElement {
  const word = checkWords.remove[language()];
  const remove = element('button', { type: 'button', 'aria-label': `${word}: ${name}` }, word);
  remove.addEventListener('click', onRemove);
  return element(
    'li',
    {},
    element('span', { class: `kind ${kind}` }, label),
    element('bdi', {}, name),
    remove,
  );
}

/** @param areDocuments whether a file of no known kind counts as a document */
export function drawFiles(
  files: readonly PageFile[],
  areDocuments: boolean,
  onRemove: (isRemoved: Row['isRemoved']) => void,
): void {
  const rows = rowsOf(files, areDocuments);
  const list = requireElement('#files');
  const itemOf = (row: Row): HTMLElement => fileItem(row, () => onRemove(row.isRemoved));
  const appendFrom = (start: number): void => {
    const end = start + ROWS_AT_A_TIME;
    list.append(...rows.slice(start, end).map(itemOf));
    if (end >= rows.length) return;
    const more = element(
      'button',
      { type: 'button' },
      moreFiles(Math.min(rows.length - end, ROWS_AT_A_TIME))[language()],
    );
    const item = element('li', {}, more);
    more.addEventListener('click', () => {
      item.remove();
      appendFrom(end);
      list.querySelectorAll('button')[end]?.focus();
    });
    list.append(item);
  };
  list.replaceChildren();
  appendFrom(0);
  requireElement('#given').hidden = rows.length === 0;
}
