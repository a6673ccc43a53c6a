/** The course of every world: the TSA joins and issues while changes and faults happen, and evidence is fetched within three days. */

import { S } from '../simulation/units.js';
import { changes } from './changes.js';
import { faults } from './faults.js';
import type { LogCopy } from './log-copy.js';
import type { Story } from './timeline.js';
import type { World } from './world.js';

/** Some are refused, which leaves a little more than 100 tokens in the average world. */
const REQUESTS = 120;
/** The others follow after it, while the last stories end. */
const REQUESTS_IN_DURATION = 115;
const PAUSE = 71 * 3600 * S;

export function* history(world: World): Story<LogCopy> {
  const { time, description, prng } = world;
  yield* join(world);
  if (description.hasLeapSecond) world.disturb({ from: time.leapAt - 6 * S, to: time.leapAt + 6 * S });
  const stories = { ...changes, ...faults };
  const running = [...description.changes, ...description.faults].map((name) =>
    time.start(
      (function* (): Story {
        yield (0.1 + 0.45 * prng.float()) * description.duration;
        time.trace(`${name} begins`);
        yield* stories[name](world);
      })(),
    ),
  );
  for (let left = REQUESTS; left > 0; left--) {
    time.start(request(world));
    yield (2 * prng.float() * description.duration) / REQUESTS_IN_DURATION;
  }
  yield* time.expect(
    'every story ends',
    () => running.every((hasEnded) => hasEnded()),
    20 * description.duration,
  );
  yield world.reach + world.intervals(1.2, 1.2) * (description.method === 'byToken' ? description.hosts : 1);
  yield* skipDays(world);
  for (const story of world.lateStories) yield* story;
  for (const host of world.hosts) host.abandonReports();
  return yield* world.cluster.copyLog();
}

function* join(world: World): Story {
  const { hosts, description, facts, time } = world;
  const byDevice = description.method === 'byToken' ? [hosts] : hosts.map((host) => [host]);
  for (const group of byDevice) yield* world.register(group, 'subscriber');
  yield* world.changeUnits(() => [...new Set(hosts.map(({ unit }) => unit))]);
  for (const host of hosts) host.start();
  const certificates = (): number => facts.events.filter(({ kind }) => kind === 'certified').length;
  yield* time.expect('the TSA is certified', () => certificates() >= hosts.length);
  yield world.reach;
}

function* request({ prng, hosts, facts }: World): Story {
  const token = yield* prng.pick(hosts).request();
  if (token !== null) facts.tokens.push(token);
}

/** Nothing runs during the pause, because thousands of further audits would only cost time. */
function* skipDays(world: World): Story {
  const { time, cluster } = world;
  const hosts = [...world.hosts, ...world.strangers];
  for (const host of hosts) host.stop();
  for (const { life } of cluster.nodes) life.pausedUntil = time.now + PAUSE;
  yield PAUSE;
  for (const host of hosts) host.start();
  const [since, end] = [time.now, time.now + 8 * S + world.intervals(1, 1)];
  const isCertified = (device: string): boolean =>
    world.facts.events.some((fact) => fact.device === device && fact.at > since);
  yield () => time.now > end || hosts.every(({ device, hasLeft }) => hasLeft || isCertified(device));
  yield 2 * S;
}
