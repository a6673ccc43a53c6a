// Takes files and folders from the buttons of the page, and from a drop.

import { blobSource } from '../documents/source.js';

export const documentOf = (file) => ({
  name: file.webkitRelativePath || file.name,
  open: () => Promise.resolve(blobSource(file)),
});

/** All files in a dropped folder. */
async function documentsBelow(entry) {
  const name = entry.fullPath.slice(1);
  if (entry.isFile)
    return [
      { name, open: () => new Promise((resolve, reject) => entry.file(resolve, reject)).then(blobSource) },
    ];
  const reader = entry.createReader();
  const found = [];
  // A browser lists at most 100 entries at a time.
  for (;;) {
    const entries = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return found.flat();
    for (const inner of entries) found.push(await documentsBelow(inner));
  }
}

/** @param onRefusal Chromium lists no dropped folder for a page that was opened from a disk */
export function whenChosen(inputs, onFiles, onRefusal) {
  for (const input of inputs)
    input.addEventListener('change', () => {
      onFiles([...input.files].map(documentOf));
      // Reset the input, so that a file can be chosen again after it was changed or removed.
      input.value = '';
    });
  // Listen on the whole window: a file dropped beside the field would otherwise replace the page.
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    const items = [...event.dataTransfer.items].filter(({ kind }) => kind === 'file');
    if (items.length === 0) return;
    event.preventDefault();
    const dropped = items.map((item) => {
      const entry = item.webkitGetAsEntry();
      return entry?.isDirectory ? documentsBelow(entry) : Promise.resolve([documentOf(item.getAsFile())]);
    });
    void Promise.all(dropped).then((documents) => onFiles(documents.flat()), onRefusal);
  });
}
