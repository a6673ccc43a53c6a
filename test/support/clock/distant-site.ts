/** Simulates a site somewhere in Japan that polls NICT's public servers, with the generated configuration and a realistic network delay. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { BoundLimits } from '#clock/core/machine.js';
import { profiles } from '#clock/core/profile.js';
import { MINUTE, NS_PER_MS } from '#base/time/types.js';
import type { Random } from './random.js';
import { SimulatedWorld, type WorldOptions } from './simulated-world.js';

const deployed = (file: string): unknown =>
  parse(readFileSync(join(import.meta.dirname, '../../../../deploy', file), 'utf8'));

let limits: BoundLimits | undefined;

function generatedLimits(): BoundLimits {
  const { taaAlarm, taaStop } = deployed('policy.yaml') as Readonly<Record<'taaAlarm' | 'taaStop', string>>;
  const lengthOf = (text: string): bigint => BigInt(text.replace(/ms$/, '')) * NS_PER_MS;
  return { syncNs: lengthOf(taaAlarm), holdNs: lengthOf(taaStop) };
}

/** The `for` of an alert. */
export function alertDelay(name: string): bigint {
  const { groups } = deployed('prometheus/taa.rules.yml') as {
    readonly groups: readonly {
      readonly rules: readonly { readonly alert?: string; readonly for?: string }[];
    }[];
  };
  const rule = groups.flatMap(({ rules }) => rules).find(({ alert }) => alert === name);
  return BigInt(rule?.for?.replace(/m$/, '') ?? 'no such alert') * MINUTE;
}

const IPV6 = ['2001:db8::1', '2001:db8::2', '2001:db8::3'];
const IPV4 = ['192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.4', '192.0.2.5'];
export const NICT_ADDRESSES = [...IPV6, ...IPV4];

export interface Site extends Partial<WorldOptions> {
  readonly seed: number;
  readonly roundTripMs: number;
  readonly hasIpv6?: boolean;
}

/** One packet in a hundred is lost. Each direction queues for a twentieth of the round trip on average, and rarely for up to 30 ms. */
export function distantSite({ roundTripMs, hasIpv6 = true, ...more }: Site): SimulatedWorld {
  const world = new SimulatedWorld({
    profile: profiles['public-nict'],
    limits: (limits ??= generatedLimits()),
    addresses: NICT_ADDRESSES,
    dead: hasIpv6 ? [] : IPV6,
    ...more,
  });
  const oneWay = (random: Random): bigint => {
    const queueMs = -Math.log(1 - random.unit()) * (0.2 + roundTripMs / 20);
    const spikeMs = random.chance(0.02) ? 30 * random.unit() : 0;
    return BigInt(Math.round((roundTripMs / 2 + queueMs + spikeMs) * 1e6));
  };
  world.server().path = (random) => ({ there: oneWay(random), back: oneWay(random) });
  world.server().loss = 0.01;
  return world;
}
