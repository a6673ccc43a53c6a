/** Tests how the SDK stores a token's hash and gets that hash recorded in the audit log, with a scripted cluster in virtual time. */

import test from 'ava';
import type { TokenEntry } from '#sdk/core/tokens/token-entry.js';
import { durNs } from '#base/time/types.js';
import { runs } from '../../../support/runs.js';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import {
  MS,
  S,
  VirtualCluster,
  VirtualTsa,
  run,
  type VirtualNode,
} from '../../../support/sdk/virtual-cluster.js';
import { Prng } from '../../../support/simulation/prng.js';

/** A TSA with a recording unit. A token's hash begins with its number. */
class Recording {
  readonly cluster = new VirtualCluster();
  readonly n1 = this.cluster.node('n1');
  tsa: VirtualTsa;
  readonly #requests: (readonly TokenEntry[])[] = [];
  readonly #runs: VirtualTsa[] = [];
  #tokens = 0;

  constructor(quota = { rate: 5_000, burst: 100_000 }) {
    this.cluster.policy = rarelyAudited;
    this.cluster.hasRecordingUnit = true;
    this.setAll({ deviceState: { takesWrongTokens: true, tokenLog: { units: [], ...quota } } });
    this.tsa = new VirtualTsa(this.cluster);
    this.run(2n * S);
  }

  setAll(changes: Partial<VirtualNode>): void {
    for (const node of this.cluster.nodes.values()) Object.assign(node, changes);
  }

  run(length: bigint): void {
    run(this.cluster, length);
  }

  issue(count: number, age = 0n): void {
    const tokens = Array.from({ length: count }, () => {
      const hash = Buffer.alloc(32);
      hash.writeUInt32BE(++this.#tokens);
      return { hash, time: this.cluster.truth - age };
    });
    this.tsa.handle({ kind: 'recordTokens', request: this.#requests.push(tokens) - 1, tokens });
  }

  restart(after = 0n): void {
    const journal = new Map(this.tsa.journal);
    this.tsa.crash();
    this.#runs.push(this.tsa);
    this.run(after);
    this.cluster.outcomes.clear();
    this.tsa = new VirtualTsa(this.cluster, { journal });
  }

  get answers() {
    const notices = [...this.#runs, this.tsa].flatMap((tsa) => tsa.notices);
    return notices.flatMap(({ notice }) => (notice.kind === 'tokensAccepted' ? [notice] : []));
  }

  /** How many tokens were let out, and are in no list whose window holds their time. */
  get unrecorded(): number {
    const left = this.answers.flatMap(
      ({ request, accepted }) => this.#requests[request]?.slice(0, accepted) ?? [],
    );
    const times = new Map(left.map(({ hash, time }) => [Buffer.from(hash).readUInt32BE(), time]));
    for (const { hashes, since, until, device } of this.cluster.lists)
      for (let at = 0; at < hashes.length; at += 32) {
        const number = Buffer.from(hashes.subarray(at, at + 4)).readUInt32BE();
        const time = times.get(number) ?? 0n;
        if (device === 'd1' && since <= time && time <= until) times.delete(number);
      }
    return times.size;
  }

  get listSizes(): readonly number[] {
    return this.cluster.lists.map(({ hashes }) => hashes.length / 32);
  }
}

test('tokens are accepted only once they are on disk, and those that wait together share one write', (t) => {
  const story = new Recording();
  for (let token = 0; token < 50; token++) story.issue(1);
  t.is(story.answers.length, 0);
  story.run(4n * MS);
  t.is(story.answers.length, 1);
  story.run(4n * MS);
  t.is(story.answers.length, 50);
  t.is([...story.tsa.journal.values()].flat().length, 50);
});

test('full token lists go at once, the rest before the next audit, and an idle TSA sends none', (t) => {
  const story = new Recording();
  story.run(30n * S);
  story.issue(600);
  story.run(S);
  t.deepEqual(story.listSizes, [256, 256]);
  while (story.cluster.sequence < 2) story.run(10n * MS);
  t.is(story.unrecorded, 0);
  story.run(130n * S);
  t.deepEqual([story.listSizes, story.tsa.journal.size, story.tsa.errors()], [[256, 256, 88], 0, []]);
  t.like(story.tsa.session.tokenLog(), { waiting: 0, recorded: 600, expired: 0 });
  t.is(story.tsa.proven.length, 600);
});

test('a token is recorded within a minute even if audits are an hour apart', (t) => {
  const story = new Recording();
  story.cluster.policy = { ...rarelyAudited, interval: durNs(3_600n * S), lease: durNs(7_200n * S) };
  story.restart();
  story.run(2n * S);
  story.issue(1);
  story.run(62n * S);
  t.deepEqual(story.listSizes, [1]);
});

test('under steady load the journal holds only the last seconds', (t) => {
  const story = new Recording();
  for (let tenth = 0; tenth < 100; tenth++) {
    story.issue(101);
    story.run(100n * MS);
  }
  t.true([...story.tsa.journal.values()].flat().length < 2_000);
});

test('a backlog of tokens is sent more slowly than a node allows messages, and faster than it arose', (t) => {
  const story = new Recording();
  story.issue(100_000);
  story.run(S);
  t.true(story.cluster.lists.length < 220);
  story.run(3n * S);
  t.is(story.cluster.lists.length, 390);
});

test('tokens beyond the burst are refused, and are accepted again at the rate of the quota', (t) => {
  const story = new Recording({ rate: 10, burst: 100 });
  story.issue(150);
  story.run(10n * MS);
  t.is(story.tsa.session.tokenLog().refusal, 'TOKEN_QUOTA_EXCEEDED');
  story.run(3n * S);
  story.issue(50);
  story.run(100n * S);
  story.issue(101);
  story.run(S);
  t.deepEqual(
    story.answers.map(({ accepted }) => accepted),
    [100, 30, 100],
  );
});

test('a restart does not refill a quota that the cluster finds used up', (t) => {
  const story = new Recording({ rate: 10, burst: 1_000 });
  story.n1.onList = () => 'TOKEN_QUOTA_EXCEEDED';
  story.issue(256);
  story.run(50n * MS);
  t.is(story.tsa.session.tokenLog().refusal, 'TOKEN_QUOTA_EXCEEDED');
});

test('a full disk refuses tokens, keeps the earlier ones, and service resumes in a new file', (t) => {
  const story = new Recording();
  for (const diskFails of [false, true, false]) {
    story.tsa.diskFails = diskFails;
    story.issue(2);
    story.run(2n * S);
  }
  t.deepEqual(
    story.answers.map(({ accepted, refusal }) => [accepted, refusal]),
    [
      [2, null],
      [0, 'TOKEN_NOT_STORED'],
      [2, null],
    ],
  );
  t.deepEqual(
    [story.tsa.journal.size, story.tsa.session.tokenLog().waiting, story.tsa.errors()],
    [2, 4, ['TOKEN_NOT_STORED']],
  );
});

test('after a restart, no token is appended to a file whose end may be torn', (t) => {
  const story = new Recording();
  story.setAll({ onList: () => 'RATE_LIMITED' });
  story.issue(1);
  story.run(S);
  story.restart();
  story.run(2n * S);
  story.issue(1);
  story.run(S);
  t.is(story.tsa.journal.size, 2);
});

test('a file of an earlier run stays until its last token is recorded, so that a second crash loses none', (t) => {
  const story = new Recording();
  story.setAll({ onList: () => 'RATE_LIMITED' });
  story.issue(300);
  story.run(S);
  story.setAll({ onList: ({ hashes }) => (hashes.length / 32 === 256 ? {} : 'RATE_LIMITED') });
  story.restart();
  story.run(5n * S);
  t.is(story.unrecorded, 300 - 256);
  story.setAll({ onList: () => ({}) });
  story.restart();
  story.run(130n * S);
  t.deepEqual([story.unrecorded, story.tsa.journal.size], [0, 0]);
});

const withholdings: Record<string, Partial<VirtualNode>> = {
  'refuses every list': { onList: () => 'COMMAND_REFUSED' },
  'refuses only the first list': {
    onList: ({ hashes }) => (hashes[2] === 0 && hashes[3] === 1 ? 'RATE_LIMITED' : {}),
  },
  'gives no proof': { onList: () => '' },
  'proves other hashes': { onList: () => ({ hashes: new Uint8Array(32) }) },
  "proves another device's list": { onList: () => ({ device: 'd2' }) },
};
for (const [what, behaviour] of Object.entries(withholdings))
  test(`a node that ${what} is left, and another records the tokens`, (t) => {
    const story = new Recording();
    Object.assign(story.n1, behaviour);
    for (let second = 0; second < 15; second++) {
      story.issue(256);
      story.run(S);
    }
    t.deepEqual([story.answers.length, story.unrecorded, story.tsa.state], [15, 0, 'open']);
  });

test('a node cannot turn the recording off by naming no quota', (t) => {
  const story = new Recording();
  story.n1.deviceState = {};
  story.restart();
  story.run(2n * S);
  story.issue(1);
  t.like(story.answers, [{ accepted: 0, refusal: 'TOKENS_NOT_RECORDED' }]);
  story.run(15n * S);
  t.is(story.tsa.session.tokenLog().refusal, null);
});

test('after three days without the TAA, the old tokens are recorded before the first audit, even past a node that withholds them', (t) => {
  const story = new Recording();
  story.issue(10);
  story.run(S);
  story.n1.deviceState = {};
  story.cluster.maxListDelay = 9n * 86_400n * S;
  story.restart(3n * 86_400n * S);
  story.run(20n * S);
  t.deepEqual([story.unrecorded, story.tsa.state, story.cluster.measuredBy], [0, 'open', ['n1', 'n2']]);
});

test('tokens that can no longer count are looked up, and not given up, when their record shows it, and the audits then go on', (t) => {
  const story = new Recording();
  story.issue(10);
  story.run(S);
  story.setAll({ onList: () => 'COMMAND_REFUSED' });
  story.restart(3n * 86_400n * S);
  story.run(3n * S);
  t.deepEqual([story.tsa.state === 'open', story.tsa.journal.size, story.tsa.lookedUp], [false, 1, []]);
  story.setAll({ onList: () => ({}) });
  story.run(3n * S);
  t.deepEqual([story.tsa.errors(), story.tsa.journal.size], [[], 0]);
  t.like(story.tsa.session.tokenLog(), { waiting: 0, recorded: 0, expired: 0 });
  t.deepEqual([story.tsa.state, story.tsa.lookedUp.length, story.tsa.proven], ['open', 10, []]);
});

test('a token dated after the window of its list is listed again after the next certificate', (t) => {
  const story = new Recording();
  story.n1.onList = ({ earliest }) => ({ until: earliest - 1n });
  story.issue(256);
  story.run(30n * S);
  t.deepEqual([story.listSizes, story.unrecorded], [[256], 256]);
  story.n1.onList = () => ({});
  story.run(32n * S);
  t.is(story.unrecorded, 0);
});

test('a device whose recording unit the TAA has lost raises an alarm, is audited, and stores no more tokens', (t) => {
  const story = new Recording();
  story.issue(1);
  story.run(S);
  story.setAll({ deviceState: {} });
  story.cluster.hasRecordingUnit = false;
  story.restart(3_600n * S);
  story.run(60n * S);
  t.deepEqual([story.tsa.state, story.tsa.errors()], ['open', ['DEADLINE_EXCEEDED', 'TOKENS_EXPIRED']]);
  story.issue(1);
  t.like(story.answers.at(-1), { accepted: 1, refusal: null });
  t.like(story.tsa.session.tokenLog(), { isActive: false, waiting: 1 });
});

test('a client that is being closed permits nothing, and sends its last tokens at once', (t) => {
  const story = new Recording();
  story.issue(3);
  story.tsa.handle({ kind: 'drain' });
  story.run(50n * MS);
  t.deepEqual([story.tsa.state, story.listSizes, story.tsa.journal.size], ['CLIENT_CLOSED', [3], 0]);
});

test('no order of crashes, outages, full disks and lost answers loses a token that was let out', (t) => {
  for (let seed = 1; seed <= runs(60); seed++) {
    const story = new Recording();
    const random = new Prng(seed);
    const below = (limit: number): number => (random.bytes(1)[0] ?? 0) % limit;
    const faults = [
      () => story.restart(BigInt(below(2) * 3_600) * S),
      () => (story.cluster.halted = below(3) === 0),
      () => (story.tsa.diskFails = below(3) === 0),
      () => story.n1.swallows.add('tokenListOutcome'),
      () => (story.n1.onList = () => 'OUTCOME_UNKNOWN'),
    ];
    for (let step = 0; step < 60; step++) {
      if (story.tsa.state === 'open') story.issue(1 + below(200));
      story.run(BigInt(below(20)) * (below(2) === 0 ? MS : 300n * MS));
      const fault = below(12);
      // The scripted nodes would commit an audit of the crashed run an hour late.
      if (fault === 0) story.cluster.halted = false;
      faults[fault]?.();
    }
    story.cluster.halted = story.tsa.diskFails = false;
    story.run(200n * S);
    t.deepEqual([story.unrecorded, story.tsa.journal.size, story.tsa.state], [0, 0, 'open'], `seed ${seed}`);
  }
});

test('recorded tokens leave the journal although newer ones are always waiting', (t) => {
  const story = new Recording();
  // A list fills every few seconds, and never takes the last token.
  for (let second = 0; second < 20; second++) {
    story.issue(100);
    story.run(S);
  }
  t.like(story.tsa.session.tokenLog(), { recorded: 7 * 256 });
  const kept = [...story.tsa.journal.values()].flat().length;
  t.true(kept <= 3 * 256, `the journal has ${kept} tokens`);
});
