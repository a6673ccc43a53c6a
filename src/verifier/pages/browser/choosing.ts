// Receives the files and folders that a visitor chooses with the verification page's buttons, or by drag and drop.

import { blobSource, type ByteSource, type DocumentFile } from '../../documents/source.js';
import { SMALL_FILE_BYTES } from '../read-ahead.js';

/** Each slice of a file costs a browser further messages between its processes, so a small file is read whole. */
function sourceOf(file: File): ByteSource {
  if (file.size > SMALL_FILE_BYTES) return blobSource(file);
  const read: ByteSource['read'] = async (offset, length) =>
    new Uint8Array(await file.arrayBuffer()).subarray(offset, offset + length);
  return { size: file.size, read };
}

const documentOf = (file: File): DocumentFile => ({
  name: file.webkitRelativePath || file.name,
  open: () => Promise.resolve(sourceOf(file)),
});

/** An entry would give the newest contents at each opening. A file keeps to those of the drop, so that a change shows as a failed read. */
function documentOfEntry(entry: FileSystemFileEntry): DocumentFile {
  let file: Promise<File> | undefined;
  const open = async (): Promise<ByteSource> =>
    sourceOf(await (file ??= new Promise<File>((resolve, reject) => entry.file(resolve, reject))));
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

/**
 * @param area takes the files that are dropped on it, unless an area inside it takes them
 * @param onRefusal Chromium lists no dropped folder for a page that was opened from a disk
 */
export function whenChosen(
  inputs: readonly HTMLInputElement[],
  area: HTMLElement,
  onFiles: (files: readonly DocumentFile[]) => void,
  onRefusal: () => void,
): void {
  for (const input of inputs)
    input.addEventListener('change', (event) => {
      // The form checks again after each change, but these files are still to be read.
      event.stopPropagation();
      onFiles(Array.from(input.files ?? []).map(documentOf));
      // Reset the input, so that a file can be chosen again after it was changed or removed.
      input.value = '';
    });
  area.addEventListener('dragover', (event) => {
    event.preventDefault();
    area.classList.add('dragged-over');
  });
  area.addEventListener('dragleave', () => area.classList.remove('dragged-over'));
  area.addEventListener('drop', (event) => {
    area.classList.remove('dragged-over');
    const items = Array.from(event.dataTransfer?.items ?? []).filter(({ kind }) => kind === 'file');
    if (items.length === 0) return;
    event.preventDefault();
    event.stopPropagation();
    void Promise.all(items.map(documentsIn)).then((documents) => onFiles(documents.flat()), onRefusal);
  });
}
