import test from 'ava';
import { RebuildTurn } from '#node/runtime/integrity/rebuild-turn.js';
import { Prng } from '../../../../support/simulation/prng.js';

function clusterOf(names: readonly string[], latency: () => Promise<void> = () => Promise.resolve()) {
  const waiting = new Set<string>();
  const impaired = new Set<string>();
  const turns = new Map<string, RebuildTurn>();
  for (const node of names)
    turns.set(
      node,
      new RebuildTurn({
        node,
        otherVoters: () => names.filter((name) => name !== node),
        isWaiting: () => waiting.has(node),
        isDependable: () => !impaired.has(node),
        ask: async (peer) => {
          await latency();
          const isGranted = turns.get(peer)?.grants(node) ?? false;
          await latency();
          return isGranted;
        },
      }),
    );
  const take = (node: string): Promise<string | null> => {
    waiting.add(node);
    return (turns.get(node) as RebuildTurn).take();
  };
  return { take, impaired };
}

test('exactly one of three damaged nodes gets the turn, however their messages interleave', async (t) => {
  for (let seed = 1; seed <= 300; seed++) {
    const prng = new Prng(seed);
    const latency = async (most = 20): Promise<void> => {
      for (let left = prng.uint32() % most; left > 0; left--) await Promise.resolve();
    };
    const { take } = clusterOf(['a', 'b', 'c'], latency);
    const delays = await Promise.all(['a', 'b', 'c'].map((node) => latency(60).then(() => take(node))));
    t.is(delays.filter((delay) => delay === null).length, 1, `seed ${seed}`);
  }
});

test('no node leaves for a rebuild if the service depends on it', async (t) => {
  t.regex((await clusterOf(['a', 'b']).take('a')) ?? '', /service would stop/);
  const { take, impaired } = clusterOf(['a', 'b', 'c']);
  impaired.add('c');
  t.regex((await take('a')) ?? '', /until c is ok/);
  impaired.clear();
  t.is(await take('a'), null);
});
