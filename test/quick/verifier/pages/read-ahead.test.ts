import test from 'ava';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import { readGivenFiles } from '#verifier/pages/given-files.js';
import { FILES_AT_ONCE, ReadAhead, SMALL_FILE_BYTES } from '#verifier/pages/read-ahead.js';

const noPause = (): Promise<void> => Promise.resolve();

/** Files of these sizes, which are named by their position. `reads` gets the name of each file that is read. */
function filesOf(sizes: readonly number[]) {
  const reads: string[] = [];
  const changed = new Set<string>();
  const files = sizes.map((size, position): DocumentFile => {
    const name = String(position);
    const read = (offset: number, length: number): Promise<Uint8Array> => {
      reads.push(name);
      if (changed.has(name)) return Promise.reject(new DOMException('changed', 'NotReadableError'));
      return bytesSource(new Uint8Array(size)).read(offset, length);
    };
    return { name, open: () => Promise.resolve({ size, read }) };
  });
  return { files, reads, changed };
}

test('the page reads small files in batches, and each of them once', async (t) => {
  const { files, reads } = filesOf(Array<number>(FILES_AT_ONCE + 5).fill(10));
  const reader = new ReadAhead(files, noPause);
  const readsAfterOpening: number[] = [];
  for (const file of files) {
    await reader.open(file);
    readsAfterOpening.push(reads.length);
  }
  t.deepEqual([...new Set(readsAfterOpening)], [FILES_AT_ONCE, FILES_AT_ONCE + 5]);
});

test('the page reads no large file ahead', async (t) => {
  const { files, reads } = filesOf([10, SMALL_FILE_BYTES + 1, SMALL_FILE_BYTES]);
  await new ReadAhead(files, noPause).open(files[0] as DocumentFile);
  t.deepEqual(reads, ['0', '2']);
});

test('a file that fails while it is read ahead fails only when it is opened', async (t) => {
  const { files, changed } = filesOf([10, 10]);
  const [sound, failing] = files as [DocumentFile, DocumentFile];
  changed.add(failing.name);
  const reader = new ReadAhead(files, noPause);
  t.like(await reader.open(sound), { size: 10 });
  await t.throwsAsync(reader.open(failing), { name: 'NotReadableError' });
});

test('a file that was read ahead when it was added still shows a later change', async (t) => {
  const { files, reads, changed } = filesOf([10, 10]);
  const [, second] = await Array.fromAsync(readGivenFiles(files, noPause));
  t.deepEqual(reads, ['0', '1']);
  changed.add('1');
  await t.throwsAsync(async () => (await second?.open())?.read(0, 1), { name: 'NotReadableError' });
});
