/** Tests a node's store for the documents of the register, on a real disk: uploads, damage and a full volume. */

import fs, {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { promisifyCall, DocumentFiles, MAX_DOCUMENT, type DocumentPiece } from '#node/store/index.js';
import { concat, equalBytes } from '#base/bytes.js';
import type { Document } from '#node/core/environment.js';
import { documentOf } from '../../../support/node/core/memory-documents.js';
import { hex } from '../../../support/evidence/random.js';
import { replaceFs, systemError } from '../../../support/replaced-fs.js';

async function storeIn(t: ExecutionContext) {
  const directory = mkdtempSync(join(tmpdir(), 'taa-documents-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const damaged: string[] = [];
  return { directory, damaged, store: await DocumentFiles.open(directory, (hash) => damaged.push(hash)) };
}

const add = (store: DocumentFiles, hash: Uint8Array, piece: DocumentPiece): Promise<number> =>
  promisifyCall((done) => store.add(hash, piece, done));

test('a document’s upload resumes after a restart, and ends as an ordinary file', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 2_500_000);
  const piece = (at: number, to: number): DocumentPiece => ({
    salt,
    size: bytes.length,
    at,
    bytes: bytes.slice(at, to),
  });
  t.is(await add(store, hash, piece(0, 1_000_000)), 1_000_000);
  t.is(await add(store, hash, piece(1_500_000, 2_000_000)), 1_000_000, 'a piece was lost before this one');
  const next = await DocumentFiles.open(directory);
  t.false(next.has(hash));
  t.is(await add(next, hash, piece(0, 0)), 1_000_000, 'asked where to go on');
  t.is(await add(next, hash, piece(1_000_000, 2_500_000)), 2_500_000);
  t.deepEqual(readdirSync(directory), [`${hex(hash)}.${hex(salt)}`]);
  t.true(equalBytes(readFileSync(join(directory, `${hex(hash)}.${hex(salt)}`)), bytes));
  const last = await DocumentFiles.open(directory);
  t.true(last.has(hash));
  const whole = await promisifyCall<Document | null>((done) => last.get(hash, done));
  t.true(whole !== null && equalBytes(concat([whole.salt, whole.bytes]), concat([salt, bytes])));
  const read = await promisifyCall<DocumentPiece | null>((done) => last.read(hash, 2_499_990, 100, done));
  t.is(read?.bytes.length, 10);
});

test('a document that does not match its hash is refused, and can be sent again', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 1000);
  const wrong = { salt, size: 1000, at: 0, bytes: new Uint8Array(1000) };
  await t.throwsAsync(add(store, hash, wrong), {
    code: 'DOCUMENT_DAMAGED',
    message: /contents are not what its hash says/,
  });
  t.deepEqual(readdirSync(directory), []);
  t.is(await add(store, hash, { ...wrong, bytes }), 1000);
  await t.throwsAsync(add(store, new Uint8Array(32), { ...wrong, size: MAX_DOCUMENT + 1 }), {
    message: /has 1 to 20000000/,
  });
});

test('a file that was damaged on disk counts as missing, and stays until it is erased', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, ...document } = documentOf('plan', 1000);
  await promisifyCall((done) => store.put(hash, document, done));
  writeFileSync(join(directory, readdirSync(directory)[0] ?? ''), 'x');
  t.is(await promisifyCall((done) => store.get(hash, done)), null);
  t.false(store.has(hash));
  t.is(readdirSync(directory).length, 1, 'it may be the last copy');
  await promisifyCall((done) => store.erase(hash, done));
  t.deepEqual(readdirSync(directory), []);
});

test('an erased document leaves no file, and one that no order names is removed after two weeks', async (t) => {
  const { directory, store } = await storeIn(t);
  const documents = ['erased', 'named', 'old', 'new'].map((name) => documentOf(name, 10));
  for (const { hash, ...document } of documents)
    await promisifyCall((done) => store.put(hash, document, done));
  const [erased, named, old, fresh] = documents.map(({ hash }) => hash) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  await promisifyCall((done) => store.erase(erased, done));
  const longAgo = Date.now() / 1000 - 15 * 86_400;
  for (const file of readdirSync(directory))
    if (!file.startsWith(hex(fresh))) utimesSync(join(directory, file), longAgo, longAgo);
  await promisifyCall((done) => store.tidy((name) => name === hex(named), done));
  t.deepEqual(
    [erased, named, old, fresh].map((hash) => store.has(hash)),
    [false, true, false, true],
  );
  t.is(readdirSync(directory).length, 2);
});

test('whoever sends documents that no order names cannot fill the disk', async (t) => {
  const { directory, store } = await storeIn(t);
  await promisifyCall((done) => store.tidy(() => false, done));
  const waiting = join(directory, `${'ab'.repeat(32)}.${'cd'.repeat(16)}`);
  writeFileSync(waiting, '');
  truncateSync(waiting, 2_000_000_000);
  const { hash, salt, bytes } = documentOf('one more', 100);
  const piece = { salt, size: bytes.length, at: 0, bytes };
  await t.throwsAsync(add(store, hash, piece), {
    code: 'DOCUMENTS_NO_ROOM',
    message: /wait for an order that names them/,
  });
  await promisifyCall((done) => store.tidy(() => true, done));
  t.is(await add(store, hash, piece), 100);
});

test('documents that arrive after a count fill the room, and an order that names them frees it', async (t) => {
  const { directory, store } = await storeIn(t);
  let isOrdered = false;
  await promisifyCall((done) => store.tidy(() => isOrdered, done));
  const waiting = join(directory, `${'ab'.repeat(32)}.${'cd'.repeat(16)}`);
  writeFileSync(waiting, '');
  truncateSync(waiting, 2_000_000_000 - 250);
  const upload = (name: string): Promise<number> => {
    const { hash, salt, bytes } = documentOf(name, 100);
    return add(store, hash, { salt, size: bytes.length, at: 0, bytes });
  };
  for (const name of ['first', 'second']) await upload(name);
  await t.throwsAsync(upload('third'), { code: 'DOCUMENTS_NO_ROOM' });
  isOrdered = true;
  t.is(await upload('third'), 100);
});

test.serial('an upload asks for the size of no other document that waits for its order', async (t) => {
  const { store } = await storeIn(t);
  await promisifyCall((done) => store.tidy(() => false, done));
  const { stat } = fs.promises;
  let calls = 0;
  replaceFs(t, fs.promises, 'stat', (...args: Parameters<typeof stat>) => {
    calls += 1;
    return stat(...args);
  });
  const uploads = 30;
  for (let i = 0; i < uploads; i++) {
    const { hash, salt, bytes } = documentOf(`row ${i}`, 100);
    await add(store, hash, { salt, size: bytes.length, at: 0, bytes });
  }
  t.is(calls, uploads);
});

test.serial(
  'a reader gets no piece of a lost document, the node is told, and a good copy replaces the file',
  async (t) => {
    const { hash, salt, bytes } = documentOf('plan', 1000);
    const failReads = () => replaceFs(t, fs.promises, 'open', () => Promise.reject(systemError('EIO')));
    const losses: readonly (readonly [string, number, (file: string) => unknown])[] = [
      ['changed at its end', 0, (file) => writeFileSync(file, bytes.with(-1, ~(bytes.at(-1) ?? 0)))],
      ['larger than any document', 0, (file) => truncateSync(file, 2 ** 40)],
      ['unreadable', 0, failReads],
      ['deleted', 0, rmSync],
      ['deleted between two pieces', 100, rmSync],
    ];
    for (const [loss, at, lose] of losses) {
      const { directory, store, damaged } = await storeIn(t);
      const put = () => promisifyCall((done) => store.put(hash, { salt, bytes }, done));
      const read = () => promisifyCall<DocumentPiece | null>((done) => store.read(hash, at, 10, done));
      await put();
      const mend = lose(join(directory, `${hex(hash)}.${hex(salt)}`));
      t.is(await read(), null, loss);
      if (typeof mend === 'function') (mend as () => void)();
      t.false(store.has(hash), loss);
      t.is(await read(), null, loss);
      t.is(await promisifyCall((done) => store.get(hash, done)), null, loss);
      t.deepEqual(damaged, [hex(hash)], loss);
      await put();
      t.deepEqual((await read())?.bytes, bytes.slice(at, at + 10), loss);
    }
  },
);

test('an upload begins again if what is stored of it is too long, and a whole copy replaces a part', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 1000);
  const piece = { salt, size: 1000, at: 0, bytes: bytes.slice(0, 600) };
  t.is(await add(store, hash, { ...piece, size: 2000, bytes: new Uint8Array(1500) }), 1500);
  t.is(await add(store, hash, piece), 0);
  t.is(await add(store, hash, piece), 600);
  for (const unfit of [{ at: 600 }, { size: 0, bytes: new Uint8Array(0) }])
    await t.throwsAsync(add(store, hash, { ...piece, ...unfit }), { code: 'DOCUMENT_DAMAGED' });
  await promisifyCall((done) => store.put(hash, { salt, bytes }, done));
  t.is(await add(store, hash, piece), 1000, 'a second sender need not go on');
  t.deepEqual(readdirSync(directory), [`${hex(hash)}.${hex(salt)}`]);
});

test('an erasure removes the part of an upload, also after a restart, and tidying spares foreign files', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 1000);
  const begin = () => add(store, hash, { salt, size: 1000, at: 0, bytes: bytes.slice(0, 600) });
  writeFileSync(join(directory, 'notes'), '');
  for (const eraser of [() => Promise.resolve(store), () => DocumentFiles.open(directory)]) {
    await begin();
    const files = await eraser();
    await promisifyCall((done) => files.erase(hash, done));
    t.deepEqual(readdirSync(directory), ['notes']);
  }
  await begin();
  for (const file of readdirSync(directory)) utimesSync(join(directory, file), 0, 0);
  await promisifyCall((done) => store.tidy((name) => name === hex(hash), done));
  t.deepEqual(readdirSync(directory), ['notes'], 'an abandoned part goes although an order names it');
});

test.serial('a document that cannot be opened for another cause than the disk is not lost', async (t) => {
  const { store, damaged } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 1000);
  await promisifyCall((done) => store.put(hash, { salt, bytes }, done));
  const read = (at: number) => promisifyCall<DocumentPiece | null>((done) => store.read(hash, at, 10, done));
  const mend = replaceFs(t, fs.promises, 'open', () => Promise.reject(systemError('EMFILE')));
  for (const at of [0, 100]) await t.throwsAsync(read(at), { code: 'EMFILE' });
  mend();
  t.deepEqual(damaged, []);
  t.deepEqual((await read(0))?.bytes, bytes.slice(0, 10));
});

test.serial('a piece that fills the volume is not acknowledged, and its upload leaves no file', async (t) => {
  const { directory, store } = await storeIn(t);
  const { hash, salt, bytes } = documentOf('plan', 1000);
  await add(store, hash, { salt, size: 1000, at: 0, bytes: bytes.slice(0, 300) });
  replaceFs(t, fs.promises, 'open', () => Promise.reject(systemError('ENOSPC')));
  const second = { salt, size: 1000, at: 300, bytes: bytes.slice(300, 600) };
  await t.throwsAsync(add(store, hash, second), { code: 'ENOSPC' });
  t.deepEqual(readdirSync(directory), []);
});
