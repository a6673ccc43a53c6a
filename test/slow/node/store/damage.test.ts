/** Tests that a flipped bit anywhere in a real data directory is either reported when the directory is opened and checked, or changes no data. */

import { fork, type ChildProcess } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { inspectDirectory } from '#node/store/inspection.js';
import {
  diskEngines,
  hasRocksdb,
  noRocksdb,
  openNode,
  seeded,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';
import { build, outcome, type Question } from '../../../support/node/store/known-directory.js';

const FLIPS = 130;
const FLIPS_OF_RECOVERY = 24;

const random = seeded(20261124);

/** Asks a process of its own. An engine may end it by an assertion when a key in a table is damaged: that, too, is a report. */
class Checker {
  #child: ChildProcess | null = null;
  #said = '';
  /** How often an engine has ended the process. */
  assertions = 0;

  async ask(question: Question): Promise<string> {
    const child = (this.#child ??= this.#start());
    return new Promise((resolve) => {
      const answered = (found: string): void => {
        child.off('exit', ended);
        resolve(found);
      };
      const ended = (_code: number | null, signal: string | null): void => {
        this.#child = null;
        const isAssertion = signal === 'SIGABRT' && /(leveldb|rocksdb).*Assertion/.test(this.#said);
        if (isAssertion) this.assertions += 1;
        resolve(isAssertion ? 'reported' : `ended by ${signal}: ${this.#said}`);
      };
      child.once('message', answered);
      child.once('exit', ended);
      child.send(question);
    });
  }

  #start(): ChildProcess {
    const child = fork(join(import.meta.dirname, '../../../support/node/store/known-directory.js'), {
      silent: true,
    });
    this.#said = '';
    child.stderr?.on('data', (bytes: Buffer) => (this.#said += bytes.toString()));
    return child;
  }

  stop(): void {
    this.#child?.kill();
  }
}

/** Every file several times, larger ones more often. */
function places(path: string, count: number): { readonly file: string; readonly bit: number }[] {
  const files = (
    readdirSync(path, { recursive: true, withFileTypes: true }) as { name: string; parentPath: string }[]
  )
    .map(({ name, parentPath }) => join(parentPath, name))
    .filter((file) => isFileWithContent(file))
    .sort();
  const chosen: { file: string; bit: number }[] = [];
  for (let i = 0; chosen.length < count; i++) {
    const file = files[i < files.length * 3 ? i % files.length : random(files.length)] ?? '';
    chosen.push({ file, bit: random(readFileSync(file).length * 8) });
  }
  return chosen;
}

function isFileWithContent(file: string): boolean {
  try {
    return readFileSync(file).length > 0;
  } catch {
    return false; // a directory
  }
}

function flip(file: string, bit: number): void {
  const bytes = readFileSync(file);
  bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7));
  writeFileSync(file, bytes);
}

for (const engine of diskEngines) {
  test(`${engine}: an inspection copes with ${FLIPS} flipped bits over all files`, async (t) => {
    const path = temporaryDirectory();
    const checker = new Checker();
    t.teardown(() => checker.stop());
    await build(path, engine);
    t.is(await checker.ask({ path, startedWith: null }), 'intact');
    const before = snapshot(path);
    const counts = { intact: 0, reported: 0 };
    for (const { file, bit } of places(path, FLIPS)) {
      flip(file, bit);
      const result = await checker.ask({ path, startedWith: null });
      flip(file, bit);
      if (result !== 'intact' && result !== 'reported') {
        return t.fail(`${file.slice(path.length)} bit ${bit}: ${result}`);
      }
      counts[result] += 1;
    }
    t.deepEqual(snapshot(path), before, 'inspection changes nothing');
    t.log(counts);
    t.true(counts.reported > FLIPS / 3);
  });

  test(`${engine}: a start copes with ${FLIPS_OF_RECOVERY} flipped bits`, async (t) => {
    const path = temporaryDirectory();
    const checker = new Checker();
    t.teardown(() => checker.stop());
    await build(path, engine);
    const counts = { intact: 0, reported: 0 };
    for (const { file, bit } of places(path, FLIPS_OF_RECOVERY)) {
      const copy = temporaryDirectory();
      cpSync(path, copy, { recursive: true });
      flip(join(copy, file.slice(path.length)), bit);
      const result = await checker.ask({ path: copy, startedWith: engine });
      rmSync(copy, { recursive: true });
      if (result !== 'intact' && result !== 'reported') {
        return t.fail(`${file.slice(path.length)} bit ${bit}: ${result}`);
      }
      counts[result] += 1;
    }
    t.log(counts);
    t.true(counts.reported > 0 && counts.intact > 0);
  });
}

/** In the index of a table's meta blocks, behind which stand 5 bytes of checksum and 53 of footer: read without the checksum. */
const UNCHECKED_BYTE_FROM_END = 65;

const withRocksdb = hasRocksdb ? test : test.skip;

withRocksdb(
  `after a table has made RocksDB end its process, the next start says what to do${noRocksdb}`,
  async (t) => {
    const path = temporaryDirectory();
    const checker = new Checker();
    t.teardown(() => checker.stop());
    await build(path, 'rocksdb');
    const tree = join(path, 'ledger', 'tree');
    const table = join(tree, readdirSync(tree).find((name) => name.endsWith('.sst')) ?? '');
    flip(table, (readFileSync(table).length - UNCHECKED_BYTE_FROM_END) * 8 + 3);
    const start = { path, startedWith: 'rocksdb' } as const;
    t.is(await checker.ask(start), 'reported');
    t.is(checker.assertions, 1);
    for (const question of [start, start, { path, startedWith: null }])
      t.is(await checker.ask(question), 'reported');
    t.is(checker.assertions, 1, 'it is told as an error, also to who only looks');
    const refusal =
      /^LEDGER_VALUE_DAMAGED: rocksdb ends every process .*Assertion.* move the directory `ledger` away/;
    await t.throwsAsync(openNode(path, 'rocksdb'), { message: refusal });
    const { findings, log } = await inspectDirectory(path, null);
    t.regex(findings.join('\n'), refusal);
    t.not(log, null, 'the rest is shown');

    rmSync(join(path, 'ledger'), { recursive: true });
    const node = await openNode(path, 'rocksdb');
    t.true(node.ledgerRebuilt);
    await node.close();
  },
);

withRocksdb(`an inspection survives a table that makes RocksDB end its process${noRocksdb}`, async (t) => {
  const path = temporaryDirectory();
  await build(path, 'rocksdb');
  const tree = join(path, 'ledger', 'tree');
  const table = join(tree, readdirSync(tree).find((name) => name.endsWith('.sst')) ?? '');
  flip(table, (readFileSync(table).length - UNCHECKED_BYTE_FROM_END) * 8 + 3);
  const { findings, ledger, log } = await inspectDirectory(path, null);
  t.regex(
    findings.join('\n'),
    /^LEDGER_VALUE_DAMAGED: rocksdb ends every process that reads the ledger .*Assertion/,
  );
  t.is(ledger, null);
  t.not(log, null, 'the rest is shown');
});

test('an inspection reports a genesis that is cut short as damage', async (t) => {
  const path = temporaryDirectory();
  await build(path, diskEngines[0] as (typeof diskEngines)[number]);
  truncateSync(join(path, 'genesis'), 1);
  const { findings } = await inspectDirectory(path, null);
  t.regex(findings.join('\n'), /^DIRECTORY_DAMAGED: .*genesis/);
});

test('a start that was killed while it opened the ledger is no damage', async (t) => {
  const path = temporaryDirectory();
  const engine = diskEngines[0] as (typeof diskEngines)[number];
  await build(path, engine);
  const note = join(path, 'ledger', 'opening');
  writeFileSync(note, '');
  t.is(await outcome(() => openNode(path, engine)), 'intact');
  t.false(existsSync(note));
});

function snapshot(path: string): ReadonlyMap<string, string> {
  const names = readdirSync(path, { recursive: true }) as string[];
  return new Map(
    names
      .filter((name) => isFileWithContent(join(path, name)))
      .map((name) => [name, readFileSync(join(path, name)).toString('base64')]),
  );
}
