/**
 * Builds evidence about one device as plain facts, without signatures and proofs, for table-driven tests that change one fact at a time. Times are
 * seconds from a token's `genTime`. Audit number n has the leaf 100 n, and a lease lasts 180 s.
 */

import { taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import type { Lapse } from '#evidence/moment/device-state.js';
import type { Evidence, PassedAudit } from '#evidence/moment/evidence.js';
import type { Restriction } from '#evidence/moment/restriction.js';
import { S, START } from '../../state-machine/cluster.js';

export const at = (second: number): TaiNs => taiNs(START + BigInt(second) * S);

export const MOMENT: TaiInterval = { earliest: at(-2), latest: at(3) };

export const UNIT_KEY = Uint8Array.of(1);

/** Certified at once. */
export function pass(sequence: number, second: number, change: Partial<PassedAudit> = {}): PassedAudit {
  return {
    bundle: { statement: { validity: { to: { tai: at(second + 86_400) } } } } as PassedAudit['bundle'],
    sequence,
    number: sequence,
    leaf: 100 * sequence,
    recoveries: 0,
    measured: { earliest: at(second), latest: at(second) },
    recorded: at(second),
    issued: at(second),
    leaseEnd: at(second + 180),
    session: null,
    ...afterRestrictions(0),
    tokenAudit: null,
    interlock: null,
    isSignedWith: () => true,
    ...change,
  };
}

/** An audit by token of the unit with `UNIT_KEY`, at an interval of a minute. */
export function passByToken(sequence: number, second: number): PassedAudit {
  const tokenAudit = { unitKey: UNIT_KEY, interval: 60n * S } as PassedAudit['tokenAudit'];
  return pass(sequence, second, { tokenAudit, leaseEnd: at(second) });
}

/** The change to a pass whose record counts so many earlier restrictions. */
export function afterRestrictions(restrictions: number): Pick<PassedAudit, 'standing'> {
  return { standing: { restrictions, lastFailure: 0, units: null } };
}

/** The changes to a pass from before state machine version 6, and from before version 8. */
export const BEFORE_6 = { number: null, standing: null } as const;
export const BEFORE_8 = { number: null } as const;

type Failure = Evidence['failures'][number];

export function failure(sequence: number, second: number): Failure {
  const facts: Partial<Failure> = { sequence, time: at(second), began: at(second), tokenAudit: null };
  return facts as Failure;
}

export function restriction(
  kind: Restriction['kind'],
  leaf: number,
  second: number,
  change: Partial<Restriction> = {},
): Restriction {
  return {
    device: 'd',
    kind,
    number: null,
    from: at(second),
    spki: null,
    reason: '',
    leaf,
    extends: null,
    ...change,
  };
}

export const lapse = (certificates: number, since: number, until: number): Lapse => ({
  certificates,
  since: at(since),
  until: at(until),
});

export const evidenceOf = (facts: Partial<Evidence>): Evidence => ({
  ok: true,
  device: 'd',
  signedAt: at(600),
  recoveries: [],
  files: [],
  passes: [],
  failures: [],
  wrongSigners: [],
  restrictions: [],
  restrictionNumbers: [],
  standings: [],
  lapses: [],
  acknowledgements: [],
  units: [],
  ...facts,
});
