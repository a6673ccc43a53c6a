/** Tests that the guard and witness files, which store each page twice, survive the loss of either copy. */

import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { StorageFailedError } from '#node/store/errors.js';
import { createSlotFile, openSlotFile, SlotFileError } from '#node/store/slot-file.js';
import { temporaryDirectory } from '../../../support/node/store/harness.js';

const PAGE = 4096;
const incarnation = new Uint8Array(16).fill(7);
const value = (n: number): Uint8Array => Uint8Array.of(n);

type Handle = Pick<FileHandle, 'read' | 'write' | 'datasync'>;

/** Every file handle of this process, as long as `work` runs, does this instead. */
async function withHandles<T>(
  path: string,
  change: (original: Handle) => Partial<Handle>,
  work: () => Promise<T>,
): Promise<T> {
  const probe = await open(path);
  const shared = Object.getPrototypeOf(probe) as Handle;
  await probe.close();
  const original: Handle = { read: shared.read, write: shared.write, datasync: shared.datasync };
  Object.assign(shared, change(original));
  try {
    return await work();
  } finally {
    Object.assign(shared, original);
  }
}

const ioError = (): Error => Object.assign(new Error('EIO: i/o error'), { code: 'EIO' });

const withBadPages = <T>(path: string, pages: readonly number[], work: () => Promise<T>): Promise<T> =>
  withHandles(
    path,
    ({ read }) => ({
      read: function (this: FileHandle, bytes: Buffer, offset: number, length: number, at: number) {
        const isHit = pages.some((page) => at < (page + 1) * PAGE && at + length > page * PAGE);
        return isHit
          ? Promise.reject(ioError())
          : (Reflect.apply(read, this, [bytes, offset, length, at]) as Promise<unknown>);
      } as Handle['read'],
    }),
    work,
  );

/** With the values 1, 2 and 3 written one after the other. */
async function written(): Promise<string> {
  const path = join(temporaryDirectory(), 'guard');
  await createSlotFile(path, 'guard', incarnation, value(0));
  const file = await openSlotFile(path, 'guard', incarnation, { readOnly: false });
  for (const n of [1, 2, 3]) await file.write(value(n));
  await file.close();
  return path;
}

const opened = async (
  path: string,
  readOnly = false,
  unreadable = (_what: string): void => undefined,
): Promise<Uint8Array> => {
  const file = await openSlotFile(path, 'guard', incarnation, { readOnly, unreadable });
  await file.close();
  return file.payload;
};

test.serial('an unreadable page is restored from its twin, and written again', async (t) => {
  for (const page of [0, 1, 2, 3]) {
    const path = await written();
    const told: string[] = [];
    const hear = (what: string): void => void told.push(what);
    t.deepEqual(await withBadPages(path, [page], () => opened(path, false, hear)), value(3));
    t.deepEqual(told, [`the disk cannot read a copy in ${path} (EIO)`]);
    t.deepEqual(await opened(path, true, hear), value(3));
    t.is(told.length, 1);
  }
});

test.serial(
  'a slot with two unreadable pages is refused, because it may have held the newest value',
  async (t) => {
    const path = await written();
    for (const pages of [
      [0, 1],
      [2, 3],
    ]) {
      await t.throwsAsync(
        withBadPages(path, pages, () => opened(path)),
        { instanceOf: SlotFileError },
      );
    }
  },
);

test.serial('a value that was read after a failed sync is written again before it is used', async (t) => {
  const path = await written();
  const done: string[] = [];
  const recording = ({ write, datasync }: Handle): Partial<Handle> => ({
    write: function (this: FileHandle, bytes: Buffer, offset: number, length: number, at: number) {
      done.push(`write at ${at / PAGE}`);
      return Reflect.apply(write, this, [bytes, offset, length, at]) as Promise<unknown>;
    } as Handle['write'],
    datasync: function (this: FileHandle) {
      done.push('sync');
      return datasync.call(this);
    },
  });
  t.deepEqual(await withHandles(path, recording, () => opened(path)), value(3));
  // Two generations come from the creation, so that the third write after it is in slot 1.
  t.deepEqual(done, ['write at 2', 'sync']);
  const refusing = (): Partial<Handle> => ({ datasync: () => Promise.reject(ioError()) });
  await t.throwsAsync(
    withHandles(path, refusing, () => opened(path)),
    { instanceOf: StorageFailedError },
  );
});
