/** Tests how a node's clock copes when NICT refuses its requests, a packet is lost, or NICT is silent when the node starts. */

import test from 'ava';
import { excludeAddress, afterKiss, mayAsk, noBackOff, withoutDenials } from '#clock/core/budget.js';
import { Discipline } from '#clock/core/discipline.js';
import type { HostView } from '#clock/core/host-clock/host-sync.js';
import { decodeMemory, encodeMemory, freshMemory } from '#clock/core/memory.js';
import { refidFromText } from '#clock/core/packets/ntp-packet.js';
import { hostProfile, profiles } from '#clock/core/profile.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { HOUR, MINUTE, monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { followingView } from '../../support/clock/chronyd-view.js';
import { NOVEMBER_2026, SimulatedWorld } from '../../support/clock/simulated-world.js';

const profile = profiles['public-nict'];

test('a ban after DENY outlasts a restart, and a release lifts it', (t) => {
  const first = new SimulatedWorld({ seed: 1, profile: profiles.leased });
  Object.assign(first.server(), { stratum: 0, refid: 'DENY' });
  first.run(MINUTE);
  const memory = decodeMemory(encodeMemory(first.discipline.memory(true))) ?? freshMemory;
  const world = new SimulatedWorld({ seed: 1, profile: profiles.leased, memory, start: first.truth });
  world.run(HOUR);
  t.like(world.discipline.sourceStatus()[0], {
    accepted: 0,
    refusals: [{ address: '192.0.2.1', denied: true }],
  });
  world.input({ kind: 'release', what: 'latch', number: 1 });
  world.run(MINUTE);
  t.is(world.reading().state, 'synchronised');
  t.deepEqual(world.discipline.memory().sources['nict']?.backOff.notBefore, {});
});

test('a release does not bring back a server that gave a wrong time, even if it once refused service', (t) => {
  const denied = afterKiss(afterKiss(noBackOff, 'DENY', 'a', profile, 0n), 'RSTR', 'b', profile, 0n);
  const released = withoutDenials(excludeAddress(excludeAddress(denied, 'b', HOUR), 'c', HOUR));
  t.deepEqual(
    ['a', 'b', 'c'].map((address) => mayAsk(released, address, 1n)),
    [true, false, false],
  );
});

test('after a lost packet, the reference is asked again within 20 seconds', (t) => {
  const world = new SimulatedWorld({ seed: 1, profile, addresses: ['192.0.2.1', '192.0.2.2'] });
  world.run(2n * HOUR);
  world.server().up = false;
  t.true(world.runUntil(() => world.discipline.sourceStatus()[0]?.unanswered === 1));
  world.server().up = true;
  const { samples } = world.reading();
  world.run(20n * NS_PER_S);
  t.is(world.reading().samples, samples + 1);
});

/** The state after ten reports of the host's chronyd, while NICT is silent. */
function stateWith(viewAt: (wallNs: bigint) => HostView): string {
  const offset = NOVEMBER_2026 - 37n * NS_PER_S;
  const at = (second: bigint) => ({ mono: monoNs(second * NS_PER_S), wallNs: offset + second * NS_PER_S });
  const host = { name: 'host', profile: hostProfile(profile), references: ['PPS0', '192.0.2.9'] };
  const clock = new Discipline(
    {
      sources: [
        { name: 'nict', role: 'reference', profile, refid: null },
        { ...host, role: 'monitor', refid: null },
      ],
      profile,
      limits: { syncNs: 10n * NS_PER_MS, holdNs: 50n * NS_PER_MS },
      leap: { list: builtinLeapTable, entries: [] },
      seed: 1,
    },
    freshMemory,
    at(0n),
  );
  clock.handle({ kind: 'addresses', source: 'nict', addresses: ['192.0.2.1', '192.0.2.2'], ...at(0n) });
  for (let second = 1n; second <= 10n; second++) {
    const { mono, wallNs } = at(second);
    const report = {
      ...viewAt(wallNs),
      m1: mono,
      m4: mono,
      combined: [],
      wallMinusMono: { lo: offset, hi: offset },
    };
    clock.handle({ kind: 'hostReport', source: 'host', address: '127.0.0.1', report, mono, wallNs });
  }
  return clock.published().state;
}

test('a receiver behind chronyd starts a clock by itself, but a single server behind chronyd does not', (t) => {
  const receiver = (wallNs: bigint): HostView => {
    const view = followingView(wallNs, { refid: refidFromText('PPS0'), address: null, stratum: 1 });
    const selected = view.selected && { ...view.selected, address: null, refid: 'PPS0', stratum: 0 };
    return { ...view, selected: selected && { ...selected, mode: 'referenceClock' } };
  };
  t.is(stateWith(receiver), 'synchronised');
  t.is(stateWith(followingView), 'acquiring');
});
