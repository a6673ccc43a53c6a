/**
 * Processes the certificate policies along an X.509 path (RFC 5280 §6.1). The user accepts any policy, so policies matter only if a CA demands an
 * explicit one. It is then enough to know whether any policy is valid for the whole path, so a set takes the place of the RFC's policy tree.
 */

import { context, Tag, type DerReader } from '#base/der.js';
import type { Extensions } from './signed.js';

const CERTIFICATE_POLICIES = '2.5.29.32';
const POLICY_MAPPINGS = '2.5.29.33';
const POLICY_CONSTRAINTS = '2.5.29.36';
const INHIBIT_ANY_POLICY = '2.5.29.54';
const ANY_POLICY = '2.5.29.32.0';

export const POLICY_EXTENSIONS = [
  CERTIFICATE_POLICIES,
  POLICY_MAPPINGS,
  POLICY_CONSTRAINTS,
  INHIBIT_ANY_POLICY,
];

export interface Policies {
  readonly asserted: readonly string[];
  readonly mappings: readonly { readonly from: string; readonly to: string }[];
  /** Each counts the certificates that may follow before the restriction applies. Infinity if there is no such restriction. */
  readonly requireExplicit: number;
  readonly inhibitMapping: number;
  readonly inhibitAny: number;
}

/** @throws DerError */
export function readPolicies(extensions: Extensions): Policies {
  const constraints = extensions.value(POLICY_CONSTRAINTS)?.into(Tag.sequence);
  const readConstraint = (tag: number): number =>
    constraints?.nextTag === tag ? Number(constraints.integer(tag)) : Infinity;
  const readMapping = (list: DerReader): Policies['mappings'][number] => {
    const mapping = list.into(Tag.sequence);
    return { from: mapping.oid(), to: mapping.oid() };
  };
  return {
    asserted: extensions.list(CERTIFICATE_POLICIES, (list) => list.into(Tag.sequence).oid()) ?? [],
    mappings: extensions.list(POLICY_MAPPINGS, readMapping) ?? [],
    requireExplicit: readConstraint(context(0, false)),
    inhibitMapping: readConstraint(context(1, false)),
    inhibitAny: extensions.value(INHIBIT_ANY_POLICY)?.count() ?? Infinity,
  };
}

interface PolicyStep {
  readonly policies: Policies;
  readonly isSelfIssued: boolean;
}

/** @param steps the certificates below the root, from the top down */
export function satisfiesPolicies(steps: readonly PolicyStep[]): boolean {
  let expected: readonly string[] = [ANY_POLICY];
  let untilExplicit = Infinity;
  let untilNoMapping = Infinity;
  let untilNoAny = Infinity;
  for (const [at, { policies, isSelfIssued }] of steps.entries()) {
    const isLast = at === steps.length - 1;
    const isCounted = isLast || !isSelfIssued;
    const valid = validPolicies(expected, policies.asserted, untilNoAny > 0 || !isCounted);
    if (untilExplicit <= 0 && valid.length === 0) return false;
    if (isLast) return valid.length > 0 || (untilExplicit > 1 && policies.requireExplicit > 0);
    if (policies.mappings.some(({ from, to }) => from === ANY_POLICY || to === ANY_POLICY)) return false;
    expected = mapPolicies(valid, policies.mappings, untilNoMapping > 0);
    const step = isCounted ? 1 : 0;
    untilExplicit = Math.min(untilExplicit - step, policies.requireExplicit);
    untilNoMapping = Math.min(untilNoMapping - step, policies.inhibitMapping);
    untilNoAny = Math.min(untilNoAny - step, policies.inhibitAny);
  }
  return true;
}

/** §6.1.3 (d) and (e). */
function validPolicies(
  expected: readonly string[],
  asserted: readonly string[],
  acceptsAny: boolean,
): readonly string[] {
  const named = asserted.filter(
    (policy) => policy !== ANY_POLICY && (expected.includes(policy) || expected.includes(ANY_POLICY)),
  );
  const inherited = acceptsAny && asserted.includes(ANY_POLICY) ? expected : [];
  return [...new Set([...named, ...inherited])];
}

/** §6.1.4 (b). */
function mapPolicies(
  valid: readonly string[],
  mappings: Policies['mappings'],
  mayMap: boolean,
): readonly string[] {
  const unmapped = valid.filter((policy) => !mappings.some(({ from }) => from === policy));
  if (!mayMap) return unmapped;
  const mapped = mappings.filter(({ from }) => valid.includes(from) || valid.includes(ANY_POLICY));
  return [...unmapped, ...mapped.map(({ to }) => to)];
}
