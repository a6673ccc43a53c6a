/** Tests the interlock, with one case for each reason to close, and the conditions under which the interlock opens again. */

import test from 'ava';
import { Interlock, InterlockClosedError } from '#sdk/core/interlock.js';
import type { ClosedCode, LocalClocks, StoredStop } from '#sdk/core/interlock.js';
import { NS_PER_MS, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import { Prng } from '../../../support/simulation/prng.js';
import { runs } from '../../../support/runs.js';

const LEASE = 3n * NS_PER_S;
const CADENCE = durNs(50n * NS_PER_MS);
const BOOT = 1_000n * NS_PER_S;

/** A machine whose monotonic clock, uptime and timers can be moved apart. */
class Machine {
  mono = 5n * NS_PER_S;
  uptime = BOOT;

  clocks(): LocalClocks {
    const truncated = (this.uptime / (10n * NS_PER_MS)) * (10n * NS_PER_MS);
    return { before: monoNs(this.mono), uptime: truncated, after: monoNs(this.mono + 20_000n) };
  }

  passes(ns: bigint): void {
    this.mono += ns;
    this.uptime += ns;
  }
}

class Story {
  readonly machine = new Machine();
  readonly interlock: Interlock;
  #sequence = 0;

  constructor(stored: StoredStop = { kind: 'none' }) {
    this.interlock = new Interlock(stored, this.machine.clocks());
  }

  /** Time passes in ticks, as it does in a process. */
  runs(ns: bigint): void {
    for (let left = ns; left > 0n; left -= CADENCE) {
      this.machine.passes(left < CADENCE ? left : CADENCE);
      this.interlock.tick(this.machine.clocks(), CADENCE);
    }
  }

  audit(requestedAgo = 0n, epoch = this.interlock.epoch, lease = LEASE): boolean {
    this.#sequence += 1;
    return this.interlock.passVerified({
      epoch,
      requestedAt: monoNs(this.machine.mono - requestedAgo),
      lease: durNs(lease),
      interval: durNs(NS_PER_S),
      device: 'd-1',
      sequence: this.#sequence,
      coversFrom: monoNs(this.machine.mono),
    });
  }

  opened(): this {
    this.interlock.confirmNoStop();
    this.audit();
    return this;
  }

  state(): ClosedCode | 'open' {
    const status = this.interlock.status(this.machine.clocks());
    return status.open ? 'open' : status.code;
  }
}

const ways: readonly {
  readonly way: string;
  readonly closes: (story: Story) => void;
  readonly code: ClosedCode;
  /** Beside a new audit. */
  readonly reopens?: (story: Story) => void;
}[] = [
  { way: 'expiry of the lease', closes: (s) => s.runs(LEASE), code: 'LEASE_EXPIRED' },
  {
    way: 'suspend: uptime counts on, the monotonic clock does not',
    closes: (s) => (s.machine.uptime += 70n * NS_PER_MS),
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'a suspend made of many small ones',
    closes: (s) => {
      for (let i = 0; i < 20; i += 1) {
        s.machine.uptime += 4n * NS_PER_MS;
        s.runs(CADENCE);
      }
    },
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'the monotonic clock jumps ahead of the uptime',
    closes: (s) => (s.machine.mono += 70n * NS_PER_MS),
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'the monotonic clock goes backwards',
    closes: (s) => {
      s.machine.mono -= NS_PER_MS;
    },
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'the monotonic clock falls behind the timers',
    closes: (s) => {
      s.runs(NS_PER_S);
      for (let i = 0; i < 20; i += 1) {
        s.machine.passes(40n * NS_PER_MS);
        s.interlock.tick(s.machine.clocks(), CADENCE);
      }
    },
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'the program was frozen',
    closes: (s) => s.machine.passes(11n * NS_PER_S),
    code: 'CLOCK_JUMPED',
  },
  {
    way: 'a stop order',
    closes: (s) => s.interlock.stopOrdered({ order: 41, reason: 'contract suspended' }),
    code: 'STOPPED',
    reopens: (s) => s.interlock.stopReleased(41),
  },
  {
    way: 'a stop whose release is first seen at reconnection',
    closes: (s) => s.interlock.stopOrdered({ order: 41, reason: 'contract suspended' }),
    code: 'STOPPED',
    reopens: (s) => s.interlock.confirmNoStop(),
  },
  {
    way: 'a certificate or receipt that does not verify',
    closes: (s) => s.interlock.verificationFailed('checkpoint below quorum'),
    code: 'VERIFICATION_FAILED',
  },
  {
    way: 'the verdict fail',
    closes: (s) => s.interlock.auditFailed('OFFSET_OUTSIDE_LIMIT'),
    code: 'AUDIT_FAILED',
  },
  {
    way: "the TSA's own clock disagrees with distributed time",
    closes: (s) => s.interlock.clockDisagrees('off by 700 ms'),
    code: 'CLOCK_DISAGREES',
    reopens: (s) => s.interlock.clockAgrees(),
  },
];

for (const { way, closes, code, reopens } of ways) {
  test(`it closes on ${way}, and opens by a new audit only`, (t) => {
    const story = new Story().opened();
    t.is(story.state(), 'open');
    const before = story.interlock.epoch;
    closes(story);
    t.is(story.state(), code);
    const error = t.throws(() => story.interlock.assertMayIssue(story.machine.clocks()), {
      instanceOf: InterlockClosedError,
      code,
    });
    t.true(error.remedy.length > 20);
    if (code !== 'LEASE_EXPIRED') {
      t.false(story.audit(0n, before), 'an audit requested before it closed opens nothing');
      t.is(story.state(), code);
    }
    if (reopens !== undefined) {
      t.false(story.audit(), 'an audit alone opens nothing while the cause stands');
      reopens(story);
      t.not(story.state(), 'open');
    }
    t.true(story.audit());
    t.is(story.state(), 'open');
  });
}

test('a late tick is not mistaken for a clock that falls behind', (t) => {
  const story = new Story().opened();
  story.runs(19n * CADENCE);
  // The process loses the processor right before it reads the clocks; the next tick is due at once, and one comes 1 ms early.
  for (const passed of [130n, 0n, 49n]) {
    story.machine.passes(passed * NS_PER_MS);
    story.interlock.tick(story.machine.clocks(), CADENCE);
  }
  story.runs(30n * CADENCE);
  t.is(story.state(), 'open');
});

test('an audit requested before distributed time contradicted itself opens nothing, also if the clock disagreed already', (t) => {
  const story = new Story().opened();
  story.interlock.clockDisagrees('off by 700 ms');
  const before = story.interlock.epoch;
  story.interlock.timeContradicts('n2 contradicts n1');
  story.interlock.clockAgrees();
  t.false(story.audit(0n, before));
  t.true(story.audit());
});

test('the interlock starts closed, and a pass opens it only after a node confirms that no stop stands', (t) => {
  const story = new Story();
  t.is(story.state(), 'NOT_CONFIRMED');
  t.false(story.audit());
  story.interlock.confirmNoStop();
  t.is(story.state(), 'NOT_YET_AUDITED');
  t.true(story.audit());
  t.is(story.state(), 'open');
});

test('a stop survives the restart; only its release in a live session and a new pass open', (t) => {
  const story = new Story({ kind: 'stop', stop: { order: 41, reason: 'contract suspended' } });
  t.is(story.state(), 'STOPPED');
  t.false(story.audit());
  story.interlock.stopReleased(40);
  t.is(story.state(), 'STOPPED', 'the release of another order changes nothing');
  const before = story.interlock.epoch;
  story.interlock.stopReleased(41);
  t.is(story.state(), 'NOT_YET_AUDITED');
  t.false(story.audit(0n, before), 'it was measured while the stop stood');
  t.true(story.audit());
  t.is(story.state(), 'open');
});

test('a release without a stop does not take the place of a node’s confirmation', (t) => {
  for (const order of [0, 7]) {
    const story = new Story();
    t.false(story.interlock.stopReleased(order));
    t.false(story.audit());
    t.is(story.state(), 'NOT_CONFIRMED');
  }
});

test('no pass opens the interlock while another program uses the store', (t) => {
  const story = new Story().opened();
  story.interlock.storeUsedBy('process 4711');
  t.false(story.audit());
  t.is(story.state(), 'STORE_IN_USE');
  story.interlock.storeUsedBy(null);
  t.true(story.audit());
});

const FAST_SLEW = { reason: 'chronyd may slew fast', remedy: 'mend its file' };

test('no pass opens the interlock during a fast slew, and afterwards only the pass of a new audit does', (t) => {
  const story = new Story().opened();
  story.interlock.setFastSlew(FAST_SLEW);
  t.is(story.state(), 'CHRONY_SLEW');
  story.runs(NS_PER_S);
  story.audit();
  t.is(story.state(), 'CHRONY_SLEW');
  const { epoch } = story.interlock;
  t.true(story.interlock.setFastSlew(null));
  t.false(story.audit(0n, epoch));
  t.is(story.state(), 'NOT_YET_AUDITED');
  story.audit();
  t.false(story.interlock.setFastSlew(null), 'an edit of a sound file closes nothing');
  t.is(story.state(), 'open');
});

test('a plain clock stays certified while a fast slew begins and ends', (t) => {
  const story = new Story();
  story.interlock.confirmNoStop();
  story.audit(0n, story.interlock.epoch, 0n);
  for (const slew of [FAST_SLEW, null]) {
    story.interlock.setFastSlew(slew);
    t.like(story.interlock.status(story.machine.clocks()), { code: 'NO_LEASE', certified: { sequence: 1 } });
  }
});

test('a damaged stop file keeps it closed whatever nodes and audits say', (t) => {
  const story = new Story({ kind: 'damaged', detail: 'STOP cannot be read' });
  story.opened();
  t.is(story.state(), 'STOP_STORE_DAMAGED');
  story.interlock.stopReleased(0);
  t.false(story.audit());
  t.is(story.state(), 'STOP_STORE_DAMAGED');
});

test('the lease counts from the request of the audit, and ends exactly then', (t) => {
  const story = new Story();
  story.interlock.confirmNoStop();
  story.audit(NS_PER_S);
  const until = monoNs(story.machine.mono + 2n * NS_PER_S);
  const permission = story.interlock.assertMayIssue(story.machine.clocks());
  t.deepEqual(permission, { until, device: 'd-1', sequence: 1 });
  story.runs(2n * NS_PER_S - NS_PER_MS);
  t.is(story.state(), 'open');
  story.runs(NS_PER_MS);
  t.is(story.state(), 'LEASE_EXPIRED');
});

test('an answer that comes after its lease ended, or without a lease, opens nothing', (t) => {
  const story = new Story();
  story.interlock.confirmNoStop();
  story.audit(LEASE + 1n);
  t.is(story.state(), 'LEASE_EXPIRED');
  t.false(
    story.interlock.passVerified({
      epoch: story.interlock.epoch,
      requestedAt: monoNs(story.machine.mono),
      lease: durNs(0n),
      interval: durNs(NS_PER_S),
      device: 'd-1',
      sequence: 2,
      coversFrom: monoNs(story.machine.mono),
    }),
  );
});

test('a pass without a lease says so for three intervals, and replaces the reason of an earlier failure', (t) => {
  const story = new Story();
  const { interlock } = story;
  const pass = (epoch = interlock.epoch): boolean => story.audit(0n, epoch, 0n);
  interlock.confirmNoStop();
  pass();
  t.like(interlock.status(story.machine.clocks()), { code: 'NO_LEASE', certified: { sequence: 1 } });
  const before = interlock.epoch;
  interlock.auditFailed('ahead');
  pass(before);
  t.is(story.state(), 'AUDIT_FAILED');
  pass();
  interlock.clockLost('no reading');
  t.is(story.state(), 'CLOCK_UNREADABLE');
  pass();
  story.runs(3n * NS_PER_S - NS_PER_MS);
  t.is(story.state(), 'NO_LEASE');
  story.runs(NS_PER_MS);
  t.is(story.state(), 'LEASE_EXPIRED');
});

test('a token of the second in which the clock was measured rests on the certificate before, or waits', (t) => {
  const story = new Story();
  const pass = (sequence: number, inNs: bigint): void => {
    story.interlock.passVerified({
      epoch: story.interlock.epoch,
      requestedAt: monoNs(story.machine.mono),
      lease: durNs(LEASE),
      interval: durNs(NS_PER_S),
      device: 'd-1',
      sequence,
      coversFrom: monoNs(story.machine.mono + inNs),
    });
  };
  const sequence = (): number => story.interlock.assertMayIssue(story.machine.clocks()).sequence;
  story.interlock.confirmNoStop();
  pass(1, 700n * NS_PER_MS);
  t.is(story.state(), 'NOT_YET_AUDITED');
  story.runs(700n * NS_PER_MS);
  t.is(sequence(), 1);
  story.runs(NS_PER_S);
  pass(2, 700n * NS_PER_MS);
  t.is(sequence(), 1);
  story.runs(100n * NS_PER_MS);
  // Its clock is slow: the next audits pass before the second one covers anything, and must not take its place.
  pass(3, 1_600n * NS_PER_MS);
  t.is(sequence(), 1);
  story.runs(600n * NS_PER_MS);
  t.is(sequence(), 2);
  story.runs(NS_PER_S);
  t.is(sequence(), 3);
});

test('a session that is lost and found again does not shorten a running lease', (t) => {
  const story = new Story().opened();
  story.runs(NS_PER_S);
  story.interlock.confirmNoStop();
  t.is(story.state(), 'open');
});

test('an older pass never shortens what a newer one permits', (t) => {
  const story = new Story().opened();
  const { until } = story.interlock.assertMayIssue(story.machine.clocks());
  t.false(story.audit(NS_PER_S));
  t.is(story.interlock.assertMayIssue(story.machine.clocks()).until, until);
});

test('uptime that jitters within its resolution, and slow reads, are no jump', (t) => {
  const story = new Story();
  const random = new Prng(7);
  story.interlock.confirmNoStop();
  for (let i = 0; i < 2_000; i += 1) {
    story.machine.passes(BigInt(random.between(1, 400)) * NS_PER_MS);
    const { before, uptime } = story.machine.clocks();
    // The scheduler took the processor away between the two readings.
    const late = random.chance(0.1) ? BigInt(random.between(0, 200)) * NS_PER_MS : 0n;
    story.interlock.observe({ before, uptime, after: monoNs(before + late) });
    t.is(story.interlock.takeJump(), null);
    story.machine.passes(late);
  }
});

test('a monotonic clock that goes back is a jump, at either end of a reading or within one', (t) => {
  const reading = (before: bigint, after: bigint): LocalClocks => ({
    before: monoNs(before),
    uptime: null,
    after: monoNs(after),
  });
  const isJump = (before: bigint, after: bigint): boolean =>
    new Interlock({ kind: 'none' }, reading(10n, 20n)).hasJumped(reading(before, after));
  t.false(isJump(10n, 20n), 'the same reading again');
  t.true(isJump(9n, 20n));
  t.true(isJump(10n, 19n));
  t.true(isJump(40n, 30n));
});

test('a slow first reading of the clocks does not hide a later suspend', (t) => {
  const machine = new Machine();
  const slow = { ...machine.clocks(), before: monoNs(machine.mono - NS_PER_S) };
  const interlock = new Interlock({ kind: 'none' }, slow);
  interlock.observe(machine.clocks());
  t.false(interlock.hasUntakenJump);
  machine.uptime += 70n * NS_PER_MS;
  t.true(interlock.hasJumped(machine.clocks()));
});

test('where the platform has no uptime, a frozen program is still noticed', (t) => {
  const clocks = (mono: bigint): LocalClocks => ({ before: monoNs(mono), uptime: null, after: monoNs(mono) });
  const interlock = new Interlock({ kind: 'none' }, clocks(0n));
  interlock.confirmNoStop();
  interlock.observe(clocks(9n * NS_PER_S));
  t.is(interlock.takeJump(), null);
  interlock.observe(clocks(20n * NS_PER_S));
  t.like(interlock.takeJump(), { detail: 'this program did not run for 11000 ms', isStall: false });
  t.is(interlock.takeJump(), null, 'it is told once');
});

test('a program that did not run has only stalled, unless the machine was suspended then or before', (t) => {
  /** Each reading is the monotonic clock and the uptime, in seconds. */
  const isStallAfter = (...readings: readonly (readonly [bigint, bigint])[]): boolean | undefined => {
    const interlock = new Interlock({ kind: 'none' }, { before: monoNs(0n), uptime: 0n, after: monoNs(0n) });
    for (const [mono, uptime] of readings) {
      const at = monoNs(mono * NS_PER_S);
      interlock.observe({ before: at, uptime: uptime * NS_PER_S, after: at });
    }
    return interlock.takeJump()?.isStall;
  };
  t.true(isStallAfter([11n, 11n]));
  t.false(isStallAfter([11n, 13n]));
  t.false(isStallAfter([13n, 11n]));
  t.false(isStallAfter([1n, 3n], [12n, 14n]));
});

test('a closed client never opens its interlock again', (t) => {
  const story = new Story().opened();
  story.interlock.finish();
  t.is(story.state(), 'CLIENT_CLOSED');
  story.opened();
  t.is(story.state(), 'CLIENT_CLOSED');
});

/** What the interlock is to know, kept naively: the best lease among passes requested after the last closing event. */
interface Model {
  stop: boolean;
  confirmed: boolean;
  disagrees: boolean;
  until: bigint | null;
}

const allowed = ({ stop, confirmed, disagrees }: Model): boolean => confirmed && !stop && !disagrees;

test('in any order of events, the interlock opens only by a pass of this epoch without a stop', (t) => {
  for (let seed = 1; seed <= runs(300); seed += 1) {
    const random = new Prng(seed);
    const stored: StoredStop = random.chance(0.2)
      ? { kind: 'stop', stop: { order: 1, reason: 'kept' } }
      : { kind: 'none' };
    const story = new Story(stored);
    const model: Model = {
      stop: stored.kind === 'stop',
      confirmed: false,
      disagrees: false,
      until: null,
    };
    let requested = { epoch: story.interlock.epoch, at: story.machine.mono, fresh: true };
    const closes = (): void => {
      model.until = null;
      requested = { ...requested, fresh: false };
    };
    const actions: readonly (() => void)[] = [
      () => story.runs(BigInt(random.between(1, 1_500)) * NS_PER_MS),
      () => (requested = { epoch: story.interlock.epoch, at: story.machine.mono, fresh: true }),
      () => {
        story.audit(story.machine.mono - requested.at, requested.epoch);
        const lease = requested.at + LEASE;
        if (requested.fresh && allowed(model) && (model.until === null || lease > model.until))
          model.until = lease;
      },
      () => {
        story.interlock.confirmNoStop();
        if (model.stop || !model.confirmed) closes();
        model.stop = false;
        model.confirmed = true;
      },
      () => {
        story.interlock.stopOrdered({ order: 9, reason: 'x' });
        model.stop = true;
        model.confirmed = false;
        closes();
      },
      () => {
        story.interlock.auditFailed('x');
        closes();
      },
      () => {
        story.interlock.clockDisagrees('x');
        if (!model.disagrees) closes();
        model.disagrees = true;
      },
      () => {
        story.interlock.clockAgrees();
        model.disagrees = false;
      },
      () => {
        story.machine.uptime += NS_PER_S;
        story.interlock.observe(story.machine.clocks());
        closes();
      },
    ];
    for (let i = 0; i < 60; i += 1) {
      random.pick(actions)();
      const now = story.machine.mono + 20_000n;
      const expected = allowed(model) && model.until !== null && now < model.until;
      t.is(story.state() === 'open', expected, `seed ${seed}, step ${i}`);
    }
  }
});
