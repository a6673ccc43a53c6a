// Receives the files and folders that a visitor chooses with the verification page's buttons, or by drag and drop.

import { blobSource, type ByteSource, type DocumentFile } from '../../documents/source.js';

export const documentOf = (file: File): DocumentFile => ({
  name: file.webkitRelativePath || file.name,
  open: () => Promise.resolve(blobSource(file)),
});

/** An entry would give the newest contents at each opening. A file keeps to those of the drop, so that a change shows as a failed read. */
function documentOfEntry(entry: FileSystemFileEntry): DocumentFile {
  let file: Promise<File> | undefined;
  const open = async (): Promise<ByteSource> =>
    blobSource(await (file ??= new Promise<File>((resolve, reject) => entry.file(resolve, reject))));
  return { name: entry.fullPath.slice(1), open };
}

/** All files in a dropped folder. */
async function documentsBelow(entry: FileSystemEntry): Promise<readonly DocumentFile[]> {
  if (entry.isFile) return [documentOfEntry(entry as FileSystemFileEntry)];
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const found: (readonly DocumentFile[])[] = [];
  // A browser lists at most 100 entries at a time.
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (entries.length === 0) return found.flat();
    for (const inner of entries) found.push(await documentsBelow(inner));
  }
}

/** Must be called while the event is handled, because the browser then empties the item. */
function documentsIn(item: DataTransferItem): Promise<readonly DocumentFile[]> {
  const entry = item.webkitGetAsEntry();
  if (entry?.isDirectory === true) return documentsBelow(entry);
  const file = item.getAsFile();
  return Promise.resolve(file === null ? [] : [documentOf(file)]);
}

/** @param onRefusal Chromium lists no dropped folder for a page that was opened from a disk */
export function whenChosen(
  inputs: readonly HTMLInputElement[],
  onFiles: (files: readonly DocumentFile[]) => void,
  onRefusal: () => void,
): void {
  for (const input of inputs)
    input.addEventListener('change', () => {
      onFiles(Array.from(input.files ?? []).map(documentOf));
      // Reset the input, so that a file can be chosen again after it was changed or removed.
      input.value = '';
    });
  // Listen on the whole window: a file dropped beside the field would otherwise replace the page.
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    const items = Array.from(event.dataTransfer?.items ?? []).filter(({ kind }) => kind === 'file');
    if (items.length === 0) return;
    event.preventDefault();
    void Promise.all(items.map(documentsIn)).then((documents) => onFiles(documents.flat()), onRefusal);
  });
}
