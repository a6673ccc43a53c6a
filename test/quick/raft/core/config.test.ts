import test from 'ava';
import { checkConfig, type CoreConfig } from '#raft/core/config.js';
import { incarnationOf } from '#raft/membership.js';
import { nodeId } from '#raft/types.js';

const sound: CoreConfig = {
  id: nodeId('n1'),
  incarnation: incarnationOf(new Uint8Array(16)),
  heartbeat: 50,
  electionMin: 150,
  electionMax: 151,
  quietLeader: { wait: 150, turn: 50 },
  maxUncommittedBytes: 1,
  maxAppendBytes: 1,
  maxInflightAppends: 1,
  maxInflightBytes: 1,
  maxCacheBytes: 1,
  compaction: { trailingEntries: 1, trimBytes: 1, trimInterval: 1 },
  seed: 1,
};

const mistakes: readonly (readonly [Partial<CoreConfig>, RegExp])[] = [
  [{ heartbeat: 0 }, /election timeout is too short/],
  [{ electionMin: 149 }, /election timeout is too short/],
  [{ electionMax: 150 }, /does not exceed electionMin/],
  [{ quietLeader: { wait: 149, turn: 50 } }, /quiet leader is too short/],
  [{ maxAppendBytes: 0 }, /not a positive whole number/],
  [{ maxInflightAppends: 1.5 }, /not a positive whole number/],
];

test('timeouts and limits with which consensus cannot work are refused', (t) => {
  t.is(checkConfig(sound), sound);
  for (const [change, message] of mistakes)
    t.throws(() => checkConfig({ ...sound, ...change }), { code: 'RAFT_CONFIG', message });
});
