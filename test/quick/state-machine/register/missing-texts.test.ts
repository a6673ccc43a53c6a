/** Tests changing a register entry through a node that has not yet received the entry's title and note. */

import test from 'ava';
import { withTexts } from '#operations/operator/register/entries.js';
import { documentOf } from '#operations/cluster-client/documents.js';
import { encodeTexts } from '#state-machine/register/texts.js';
import { RpcError } from '#platform/wire/rpc-error.js';

const texts = { title: '検査済証', people: 'Facilities', note: 'room 2', files: ['plan.pdf'] };
const { hash, salt, bytes } = documentOf(new Uint8Array(32), encodeTexts(texts));
const blank = { title: '', people: '', note: '', files: [''] };
const entry = { ...blank, texts: hash, textsMissing: true, documents: [new Uint8Array(32)] };

const where = (call: () => Promise<unknown>) => withTexts({ connection: { call } } as never, entry as never);

test('title and note are fetched from another node before an entry is changed', async (t) => {
  t.like(await where(() => Promise.resolve({ value: { salt, size: bytes.length, data: bytes } })), texts);
});

test('a change waits while no node supplies title and note, and goes on if they were erased', async (t) => {
  await t.throwsAsync(
    where(() => Promise.reject(new RpcError('CATCHING_UP'))),
    { instanceOf: RpcError },
  );
  t.like(await where(() => Promise.reject(new RpcError('NOT_FOUND'))), blank);
});
