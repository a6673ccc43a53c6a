/** Tests that `npm run simulate` prints commands that replay a failing seed. It runs in a copy of the build with a known bug. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { mutants, simulatorParts } from '../../support/simulation/mutants.js';

/** `npm run simulate` with this bug. */
function simulatorWith(t: ExecutionContext, mutant: string) {
  const unsafe = mutants.find(({ id }) => id === mutant);
  const build = alteredBuild(unsafe?.alterations ?? [], simulatorParts);
  t.teardown(() => build.remove());
  const program = join(build.directory, 'dist', 'test', 'support', 'simulation', 'main.js');
  return (...args: string[]) => {
    const { status, stdout } = spawnSync(process.execPath, [program, ...args], { encoding: 'utf8' });
    return { status, stdout };
  };
}

test('a failing seed is told with a command that replays it, and one for a smaller world that fails alike', (t) => {
  const simulate = simulatorWith(t, 'O1');
  const campaign = simulate('--seeds', '1', '--from', '7', '--jobs', '1');
  t.is(campaign.status, 1, campaign.stdout);
  t.regex(
    campaign.stdout,
    /^seed 7: WitnessBeforeLine: .*\n {2}replay: npm run simulate -- --seed 7 --trace$/m,
  );
  const [, world = ''] =
    /smallest after \d+ runs: npm run simulate -- --trace --world '(.*)'$/m.exec(campaign.stdout) ?? [];
  for (const replay of [simulate('--seed', '7', '--trace'), simulate('--trace', '--world', world)]) {
    t.is(replay.status, 1);
    t.regex(replay.stdout, /^WitnessBeforeLine: /m);
  }
  t.deepEqual((JSON.parse(world) as { faults: unknown }).faults, [], 'it needs no fault');
});

test('a failing seed of consensus alone is told with a command that replays it', (t) => {
  const simulate = simulatorWith(t, 'L10');
  const campaign = simulate('--consensus', '--seeds', '1', '--from', '7', '--jobs', '1');
  t.is(campaign.status, 1, campaign.stdout);
  t.regex(campaign.stdout, /^seed 7: (\w+): .*\n {2}replay: npm run simulate -- --consensus --seed 7$/m);
  const replay = simulate('--consensus', '--seed', '7');
  t.is(replay.status, 1);
  t.regex(replay.stdout, /^NoVoteWithoutDurable: /m);
});
