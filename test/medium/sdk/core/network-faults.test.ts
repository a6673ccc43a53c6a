/** Tests the behaviour that the operator's guide promises for a TSA whose network is down or slow, with the supplied policy and on virtual time. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { durNs } from '#base/time/types.js';
import { RECONNECT_WITHIN_MS } from '#platform/wire/clients.js';
import { runs } from '../../../support/runs.js';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';

const HANDSHAKE_MS = 500;
const MINUTE = 60n * S;
const HOUR = 60n * MINUTE;
/** So many inconclusive audits in a row send the subscriber a notice. */
const AUDITS_FOR_NOTICE = 3;

/** A TSA that has passed its first audit, with three sites at round trips of 10, 30 and 50 ms. */
class Scene {
  readonly cluster = new VirtualCluster();
  readonly tsa: VirtualTsa;
  /** When its second audit is due. */
  readonly secondAudit: bigint;

  constructor(hasOwnClock = true, seed = 1) {
    const { cluster } = this;
    cluster.policy = rarelyAudited;
    cluster.judgesDelay = true;
    cluster.commitTakes = S;
    this.slow(0n);
    this.tsa = new VirtualTsa(cluster, { seed, ...(hasOwnClock && { ownOffset: 0n }) });
    while (!cluster.node('n1').heard.some(({ kind }) => kind === 'auditRequest')) run(cluster, 10n * MS);
    this.secondAudit = cluster.scheduler.now + MINUTE;
    run(cluster, 5n * S);
  }

  /** Adds this much to the round trips to these nodes; 0 heals the paths. */
  slow(extra: bigint, names: readonly string[] = ['n1', 'n2', 'n3']): void {
    for (const name of names)
      this.cluster.node(name).latency = (BigInt(name.slice(1)) * 10n - 5n) * MS + extra / 2n;
  }

  slowFor(length: bigint, extra: bigint): void {
    this.slow(extra);
    run(this.cluster, length);
    this.slow(0n);
  }

  /** Every channel needs as long to notice the network's return as gRPC may. */
  deadFor(length: bigint): void {
    for (const node of this.cluster.nodes.values())
      node.fallSilent(length + BigInt(Math.ceil(RECONNECT_WITHIN_MS) + HANDSHAKE_MS) * MS);
    run(this.cluster, length);
  }

  get hasClosed(): boolean {
    const states = this.tsa.notices.flatMap(({ notice }) =>
      notice.kind === 'interlock' ? [notice.status.open] : [],
    );
    return !states.includes(true) || states.lastIndexOf(false) > states.indexOf(true);
  }

  /** The node of each session, in order. */
  get sessions(): readonly string[] {
    return this.tsa.notices.flatMap(({ notice }) =>
      notice.kind === 'connection' && notice.connection.kind === 'connected' ? [notice.connection.node] : [],
    );
  }

  get hasNotice(): boolean {
    const verdicts = [...this.cluster.outcomes.values()].map(({ verdict }) => verdict[0]);
    return verdicts.join('').includes('i'.repeat(AUDITS_FOR_NOTICE));
  }

  /** How many messages of this kind the nodes have received. */
  heard(kind: string): number {
    return [...this.cluster.nodes.values()].flatMap(({ heard }) => heard.filter((m) => m.kind === kind))
      .length;
  }
}

/** When a fault begins, counted from the request of an audit: during that audit, which is the worst time, and all through the interval. */
const starts: readonly bigint[] = [
  ...[-20n, 45n, 500n, 5n, 15n].slice(0, runs(5, 3)).map((ms) => ms * MS),
  ...Array.from({ length: runs(59, 1) }, (_, i) => (BigInt(i + 1) * MINUTE) / BigInt(runs(59, 1) + 1)),
];

/** The starts, in ms, after which the promise is broken. A TSA with its own clock sends fewer time queries. */
function brokenAt(isKept: (scene: Scene) => boolean): readonly string[] {
  return starts.flatMap((start, seed) =>
    [true, false].flatMap((hasOwnClock) => {
      const scene = new Scene(hasOwnClock, seed);
      run(scene.cluster, scene.secondAudit + start - scene.cluster.scheduler.now);
      const isBroken = !isKept(scene) || scene.tsa.violations.length > 0;
      return isBroken ? [`${start / MS} ms, ${hasOwnClock ? 'own clock' : 'distributed time'}`] : [];
    }),
  );
}

const issuesWithin = (limit: bigint, { cluster, tsa }: Scene): boolean => {
  run(cluster, limit);
  return tsa.state === 'open';
};

test('the promises about a dead or slow network are tested with the supplied policy', (t) => {
  const { interval, maxDelay, lease } = rarelyAudited;
  t.regex(
    readFileSync('deploy/policy.yaml', 'utf8'),
    new RegExp(`interval: ${interval / S}s, maxDelay: ${maxDelay / MS}ms, .* lease: ${lease / S}s`),
  );
});

test('the interlock stays open while the network is dead for 90 s', (t) => {
  const broken = brokenAt((scene) => {
    scene.deadFor(90n * S);
    run(scene.cluster, 2n * MINUTE);
    return !scene.hasClosed;
  });
  t.deepEqual(broken, []);
});

test('a TSA issues within 45 s of the return of a network that was dead for longer', (t) => {
  for (const length of [150n * S, 10n * MINUTE].slice(-runs(2))) {
    const broken = brokenAt((scene) => {
      scene.deadFor(length);
      return issuesWithin(45n * S, scene);
    });
    t.deepEqual(broken, [], `dead for ${length / S} s`);
  }
});

// An inconclusive audit takes 14 s at the first delay. At the second it takes a minute, and a pause of 8 s follows. At the third, the node
// gives up at the first probe.
for (const [extra, auditsAnHour] of [
  [200n * MS, 60],
  [1_500n * MS, 53],
  [3n * S, 60],
] as const) {
  const delay = `${extra / MS} ms`;

  test(`the interlock stays open, and nobody gets a notice, while the network is ${delay} slower for 110 s`, (t) => {
    const broken = brokenAt((scene) => {
      scene.slowFor(110n * S, extra);
      run(scene.cluster, 90n * S);
      return !scene.hasClosed && !scene.hasNotice;
    });
    t.deepEqual(broken, []);
  });

  // The guide promises 45 s, which the planned audits alone would almost keep.
  test(`a TSA issues within 15 s of the recovery of a network that was ${delay} slower for longer`, (t) => {
    for (const length of [150n * S, 10n * MINUTE].slice(-runs(2))) {
      const broken = brokenAt((scene) => {
        scene.slowFor(length, extra);
        return issuesWithin(15n * S, scene);
      });
      t.deepEqual(broken, [], `slow for ${length / S} s`);
    }
  });

  test(`a TSA moves, and nobody gets a notice, if only the path to its node is ${delay} slower`, (t) => {
    const broken = brokenAt((scene) => {
      scene.slow(extra, ['n1']);
      run(scene.cluster, 4n * MINUTE);
      return !scene.hasClosed && !scene.hasNotice && scene.sessions.join() === 'n1,n2';
    });
    t.deepEqual(broken, []);
  });

  test(`a network that stays ${delay} slower gets its planned audits, and at most 85 audits and sessions an hour`, (t) => {
    const scene = new Scene();
    scene.slowFor(HOUR, extra);
    const audits = scene.heard('auditRequest');
    const sessions = scene.heard('hello');
    t.true(audits >= auditsAnHour && audits + sessions <= 85, `${audits} audits, ${sessions} sessions`);
  });
}

const tooSlow = { verdict: 'inconclusive', reason: 'DELAY_TOO_LONG', receipt: new Uint8Array(0) } as const;

test('fast time queries cause at most 85 audits and sessions an hour if all probes are slow', (t) => {
  const scene = new Scene();
  scene.cluster.verdict = () => tooSlow;
  run(scene.cluster, HOUR);
  const audits = scene.heard('auditRequest');
  const sessions = scene.heard('hello');
  t.true(audits >= 60 && audits + sessions <= 85, `${audits} audits, ${sessions} sessions`);
});

test('a TSA whose own traffic slows down each node that it moves to causes at most 85 audits and sessions an hour', (t) => {
  const scene = new Scene();
  scene.tsa.before = (event) => {
    if (event.kind !== 'received' || event.message.kind !== 'welcome') return;
    scene.slow(0n);
    scene.slow(200n * MS, [event.message.node]);
  };
  scene.slow(200n * MS, ['n1']);
  run(scene.cluster, HOUR);
  const audits = scene.heard('auditRequest');
  const sessions = scene.heard('hello');
  t.true(sessions > 5 && audits + sessions <= 85, `${audits} audits, ${sessions} sessions`);
});

test('a TSA returns to the nearest node ten minutes after it left a slow path, and not before', (t) => {
  const scene = new Scene();
  scene.slow(200n * MS, ['n1']);
  while (scene.sessions.length < 2 && scene.cluster.scheduler.now < HOUR) run(scene.cluster, S);
  scene.slow(0n);
  run(scene.cluster, 595n * S);
  t.deepEqual(scene.sessions, ['n1', 'n2']);
  run(scene.cluster, 70n * S);
  t.deepEqual(scene.sessions, ['n1', 'n2', 'n1']);
  scene.slow(200n * MS, ['n1']);
  run(scene.cluster, 90n * S);
  t.deepEqual(scene.sessions, ['n1', 'n2', 'n1', 'n2'], 'one slow audit is again enough to leave');
});

test('a TSA moves within 45 s when the paths to the other nodes recover, and its own does not', (t) => {
  const broken = brokenAt((scene) => {
    scene.slowFor(4n * MINUTE, 200n * MS);
    scene.slow(200n * MS, scene.sessions.slice(-1));
    return issuesWithin(45n * S, scene);
  });
  t.deepEqual(broken, []);
});

test('a TSA stays with its node when the paths to all nodes recover together', (t) => {
  const scene = new Scene();
  scene.slow(200n * MS);
  run(scene.cluster, 80n * S);
  // The survey of another node is answered after the recovery, while a query from before is still on its way.
  scene.tsa.before = (event) => {
    if (event.kind !== 'received' || event.message.kind !== 'time') return;
    scene.tsa.before = () => undefined;
    scene.slow(0n);
    scene.tsa.handle({ kind: 'surveyed', node: 'n2', roundTrip: durNs(30n * MS), fit: true });
  };
  run(scene.cluster, 10n * S);
  t.is(scene.tsa.certificates.length, 2);
  t.deepEqual(scene.sessions, ['n1']);
});

test('a TSA does not move to a node that is fast, but cannot certify', (t) => {
  const scene = new Scene();
  scene.cluster.node('n2').certified = false;
  scene.slow(200n * MS, ['n1']);
  run(scene.cluster, 90n * S);
  t.deepEqual(scene.sessions, ['n1', 'n3']);
});

test('after audits that decided nothing for another reason, one more is made shortly before the lease ends', (t) => {
  const scene = new Scene();
  scene.cluster.verdict = () => ({ ...tooSlow, reason: 'READINGS_INCONSISTENT' });
  run(scene.cluster, scene.secondAudit + 114n * S - scene.cluster.scheduler.now);
  scene.cluster.verdict = () => ({});
  run(scene.cluster, MINUTE);
  t.false(scene.hasClosed);
});
