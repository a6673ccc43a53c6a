/** Tests which cluster time a leader may write into log entries. Deadlines depend on that time, so one wrong clock must not make them expire early. */

import test from 'ava';
import { ClusterTime, decodeClockGossip, encodeClockGossip } from '#node/core/cluster-time/cluster-time.js';
import { monoNs, NS_PER_S, taiNs, type ClockReading, type ClockState } from '#base/time/types.js';

const NOON = 1_795_478_437n;

/** A leader and its clock; all times are seconds, those of TAI counted from noon. */
class Leader {
  tai = 0n;
  mono = 100n;
  state: ClockState = 'synchronised';
  isAlone = false;
  #previous = 0n;
  readonly #time = new ClusterTime(
    () =>
      ({
        earliest: taiNs((NOON + this.tai) * NS_PER_S),
        mono: monoNs(this.mono * NS_PER_S),
        state: this.state,
      }) as ClockReading,
    () => this.isAlone,
  );

  pass(seconds: bigint): void {
    this.tai += seconds;
    this.mono += seconds;
  }

  /** n2 says what time it is. */
  hears(tai: bigint, certain = true): void {
    const now = taiNs((NOON + tai) * NS_PER_S);
    this.#time.heard(
      'n2',
      { earliest: now, latest: now, certain, stamps: certain },
      monoNs(this.mono * NS_PER_S),
    );
  }

  hasTime(): boolean {
    return this.#time.stamps(this.#previous);
  }

  /** The stamp of an entry appended now, which the cluster applies at once; null if there is none. */
  stamp(): bigint | null {
    const stamp = this.#time.stamp(this.#previous);
    if (stamp === null) return null;
    this.#previous = stamp;
    this.#time.observed(stamp, monoNs(this.mono * NS_PER_S));
    return stamp / NS_PER_S - NOON;
  }
}

test('the time of the cluster jumps only if a second node’s clock says the same', (t) => {
  const leader = new Leader();
  t.is(leader.stamp(), null, 'what came before is unknown to a leader that has just started: a jump, too');
  leader.hears(0n);
  t.is(leader.stamp(), 0n);
  leader.pass(3600n);
  t.is(leader.stamp(), 3600n, 'its oscillator accounts for the hour');
  leader.tai += 60n;
  t.is(leader.stamp(), null, 'but not for another minute at once');
  leader.hears(3600n);
  t.is(leader.stamp(), null, 'a second clock contradicts');
  leader.hears(3660n, false);
  t.is(leader.stamp(), null, 'a second clock that is not sure itself is none');
  leader.hears(3660n);
  leader.pass(4n);
  t.is(leader.stamp(), 3664n);
});

test('a second node’s confirmation of the time expires after five seconds', (t) => {
  const leader = new Leader();
  leader.hears(0n);
  leader.pass(6n);
  t.is(leader.stamp(), null);
});

test('many small unconfirmed jumps do not add up to a large one', (t) => {
  const leader = new Leader();
  leader.hears(0n);
  t.is(leader.stamp(), 0n);
  leader.pass(6n);
  const stamps: (bigint | null)[] = [];
  for (let jump = 0; jump < 60; jump++) {
    leader.tai += 1n;
    stamps.push(leader.stamp());
  }
  t.deepEqual(new Set(stamps), new Set([7n, null]), 'a second beyond what its oscillator counted');
  leader.hears(66n);
  t.is(leader.stamp(), 66n);
});

test('a leader that no second clock confirms for weeks goes on at the rate of its oscillator', (t) => {
  const leader = new Leader();
  leader.hears(0n);
  t.is(leader.stamp(), 0n);
  for (let hours = 3n; hours < 1000n; hours += 3n) {
    leader.pass(10_000n);
    // 100 ppm slow.
    leader.tai += 1n;
    t.is(leader.stamp(), leader.tai);
  }
});

test('a single-node cluster needs no second clock to confirm a jump', (t) => {
  const leader = new Leader();
  leader.isAlone = true;
  t.is(leader.stamp(), 0n);
  leader.tai += 60n;
  t.is(leader.stamp(), 60n);
});

test('cluster time never goes back, and stands still while the leader’s clock serves no time', (t) => {
  const leader = new Leader();
  leader.hears(0n);
  t.is(leader.stamp(), 0n);
  leader.tai -= 60n;
  t.is(leader.stamp(), 0n);
  leader.pass(61n);
  t.is(leader.stamp(), 1n);
  leader.state = 'disrupted';
  leader.pass(1n);
  t.is(leader.stamp(), null);
});

test('a leader has time exactly when it would stamp, also while cluster time is ahead', (t) => {
  const leader = new Leader();
  t.false(leader.hasTime(), 'its clock serves, but no peer confirms it');
  leader.hears(0n);
  t.true(leader.hasTime());
  t.is(leader.stamp(), 0n);
  leader.tai -= 60n;
  leader.pass(10n);
  t.true(leader.hasTime(), 'cluster time is ahead');
  leader.state = 'outOfTolerance';
  t.false(leader.hasTime());
});

test('a follower believes what its leader says about stamping for five seconds', (t) => {
  const time = new ClusterTime(
    () => ({}) as ClockReading,
    () => false,
  );
  const second = (count: bigint) => monoNs(count * NS_PER_S);
  const says = (state: ClockState, stamps: boolean): boolean | null => {
    const now = taiNs(NOON * NS_PER_S);
    const message = { earliest: now, latest: now, state, stamps };
    const heard = decodeClockGossip(encodeClockGossip(message));
    if (heard === null) throw new Error('the gossip cannot be decoded');
    time.heard('n2', heard, second(0n));
    return time.peerStamps('n2', second(5n));
  };
  t.is(time.peerStamps('n2', second(0n)), null);
  t.deepEqual([says('synchronised', false), says('synchronised', true)], [false, true]);
  t.is(time.peerStamps('n2', second(6n)), null);
});
