/** Runs one simulation of `npm run answers`, and turns some of its tokens into test cases for `npm run compare`. */

import { taiNs } from '#base/time/types.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { describeSeed } from '../answers/description.js';
import { Oracle } from '../answers/oracle/oracle.js';
import { Prefixes } from '../answers/prefixes.js';
import { history } from '../answers/stories/history.js';
import { formatInstant } from '../answers/timeline.js';
import { World } from '../answers/world.js';
import { Prng } from '../simulation/prng.js';
import { S } from '../state-machine/cluster.js';
import { fetchOwnFiles, type Question } from './answers.js';

/** Asking about a token costs more than running its world, and most tokens get a plain Yes. So those near a fault are preferred. */
const DISTURBED_TOKENS = 4;
const UNDISTURBED_TOKENS = 1;
/** How far from the token the other moment lies. */
const OFFSETS_S = [-86_400, -600, -60, -10, 10, 60, 600];

export async function questionsOfWorld(seed: number): Promise<readonly Question[]> {
  const description = describeSeed(seed);
  const world = new World(description);
  const log = world.time.run(history(world));
  const prefixes = new Prefixes(world, log, await log.page(0, log.published));
  const oracle = new Oracle(world.facts, description, world.hosts);
  const prng = new Prng(seed);
  const disturbed = world.facts.tokens.filter((token) => !oracle.isUndisturbed(token));
  const undisturbed = world.facts.tokens.filter((token) => oracle.isUndisturbed(token));
  const tokens = [
    ...sample(disturbed, DISTURBED_TOKENS, prng),
    ...sample(undisturbed, UNDISTURBED_TOKENS, prng),
  ];
  const hasRecovery = description.faults.includes('recovery');
  const hasFrozenTime = hasRecovery || description.faults.includes('clockOutage');
  return tokens.map((token): Question => {
    const read = readTimeStampToken(token.bytes);
    if (read === null) throw new Error(`world ${seed} has made a token that cannot be read`);
    const device = prng.pick(world.devices.filter((one) => !oracle.isSeparate(one, token)));
    const earlyLog = (prefixes.lastProhibiting(token) ?? prefixes.chosenFor(token)[0])?.log;
    const offset = prng.pick(OFFSETS_S);
    return {
      story: `the token made at ${formatInstant(token.madeAt)}, asked of ${device}; the other moment lies ${offset} s from the token`,
      facts: { followsLeapSecond: token.claimed.to >= world.time.leapAt, hasFrozenTime, hasRecovery },
      token: token.bytes,
      device,
      partner: world.devices.find((other) => other !== device) ?? null,
      trust: world.cluster.trust,
      log,
      earlyFiles: (program) =>
        earlyLog === undefined
          ? Promise.resolve([])
          : fetchOwnFiles(program, { token: token.bytes, device, log: earlyLog }),
      otherMoment: taiNs(read.made.earliest + BigInt(offset) * S),
    };
  });
}

/** At most `count` different items. */
function sample<Item>(items: readonly Item[], count: number, prng: Prng): readonly Item[] {
  if (items.length === 0) return [];
  return [...new Set(Array.from({ length: count }, () => prng.pick(items)))];
}
