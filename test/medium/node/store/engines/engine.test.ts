/** Tests which storage engine a node selects, and which advice it gives, with each binary of RocksDB. Each simulated machine is a separate process. */

import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { directoryFor } from '../../../../support/directory-for.js';
import { needs } from '../../../../support/needs.js';
import {
  changedBinary,
  COMPILED,
  originalBinary,
  PREBUILT,
  withBinaries,
} from '../../../../support/node/store/rocksdb-binaries.js';

const engine = new URL('../../../../../src/node/store/engines/engine.js', import.meta.url).href;

const PROGRAM = `
const { chooseEngine } = await import('${engine}');
const questions = {
  newNode: {},
  inLeveldb: { recorded: 'leveldb' },
  inRocksdb: { recorded: 'rocksdb' },
  wantsRocksdb: { configured: 'rocksdb' },
  leavesRocksdb: { configured: 'leveldb', recorded: 'rocksdb' },
  leavesLeveldb: { configured: 'rocksdb', recorded: 'leveldb' },
};
const outcomes = {};
const messages = {};
for (const [name, question] of Object.entries(questions))
  try {
    const { engine, notice } = await chooseEngine(question);
    outcomes[name] = notice === null ? engine : 'moves to ' + engine;
  } catch ({ code, message }) {
    outcomes[name] = code;
    messages[name] = message;
  }
console.log(JSON.stringify({ outcomes, messages }));
`;

interface Answers {
  readonly outcomes: Record<string, string>;
  readonly messages: { inRocksdb: string; wantsRocksdb: string; leavesLeveldb: string };
}

function ask(t: ExecutionContext, binaries: Parameters<typeof withBinaries>[1], more = {}): Answers {
  const env = { ...withBinaries(directoryFor(t), binaries), ...more };
  const args = ['--input-type=module', '--eval', PROGRAM];
  return JSON.parse(execFileSync(process.execPath, args, { env, encoding: 'utf8' })) as Answers;
}

const withRocksdb = {
  newNode: 'rocksdb',
  inLeveldb: 'leveldb',
  inRocksdb: 'rocksdb',
  wantsRocksdb: 'rocksdb',
  leavesRocksdb: 'ENGINE_MISMATCH',
  leavesLeveldb: 'ENGINE_MISMATCH',
};
const withoutRocksdb = {
  ...withRocksdb,
  newNode: 'leveldb',
  inRocksdb: 'moves to leveldb',
  wantsRocksdb: 'ENGINE_UNAVAILABLE',
  leavesRocksdb: 'moves to leveldb',
};

const onX64 =
  process.platform === 'linux' && process.arch === 'x64' ? test : needs('Linux on x86-64', test.skip);

onX64('a new node gets the changed RocksDB, and a directory keeps its engine', (t) => {
  const { outcomes, messages } = ask(t, { [PREBUILT]: changedBinary() });
  t.deepEqual(outcomes, withRocksdb);
  t.regex(messages.leavesLeveldb, /move the ledger: stop the node, .* taad move-ledger --config FILE$/);
});

test('without a binary, a ledger moves to LevelDB, and the remedy is to compile', (t) => {
  const { outcomes, messages } = ask(t, {});
  t.deepEqual(outcomes, withoutRocksdb);
  for (const message of [messages.wantsRocksdb, messages.leavesLeveldb])
    t.regex(message, /`npm run build-rocksdb` in \//);
});

onX64('a compiled binary takes precedence, also if it does not load', (t) => {
  const { outcomes } = ask(t, { [PREBUILT]: changedBinary(), [COMPILED]: 'of another machine' });
  t.deepEqual(outcomes, withoutRocksdb);
});

onX64('the unchanged binary moves no ledger, and the remedy is to build', (t) => {
  // A compilation that failed has left its folder behind.
  const { outcomes, messages } = ask(t, { [PREBUILT]: originalBinary(), 'build/Makefile': '' });
  t.deepEqual(outcomes, {
    ...withoutRocksdb,
    inRocksdb: 'ENGINE_UNAVAILABLE',
    leavesRocksdb: 'ENGINE_UNAVAILABLE',
  });
  t.regex(messages.inRocksdb, /`npm run build` in \//);
  t.notRegex(messages.inRocksdb, /moves/);
});

onX64('the unchanged binary does not matter beside a compiled one', (t) => {
  const { outcomes } = ask(t, { [PREBUILT]: originalBinary(), [COMPILED]: changedBinary() });
  t.deepEqual(outcomes, withRocksdb);
});

onX64('the binary for musl is not tried, so a ledger moves to LevelDB, and the remedy is to compile', (t) => {
  const musl = { 'prebuilds/linux-x64/node.napi.musl.node': changedBinary() };
  // LevelDB's loader also believes the variable, but only the binary for this machine would load.
  const leveldb = directoryFor(t);
  const prebuilds = 'prebuilds/linux-x64/classic-level';
  cpSync(`node_modules/classic-level/${prebuilds}.node`, join(leveldb, `${prebuilds}.musl.node`));
  const { outcomes, messages } = ask(t, musl, { LIBC: 'musl', CLASSIC_LEVEL_PREBUILD: leveldb });
  t.deepEqual(outcomes, withoutRocksdb);
  t.regex(messages.wantsRocksdb, /To get RocksDB, run `npm run build-rocksdb` in \//);
});
