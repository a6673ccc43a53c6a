/** The cluster's policy, which is replicated state: its types, its record, its parser and its changes, all derived from ./policy-keys.ts. */

import type { CborMap } from '#base/cbor.js';
import { parse, readMap, type CborReader } from '#base/cbor-reader.js';
import { taaOids } from '#base/oids.js';
import { DAY } from '#base/time/types.js';
import { StateMachineError } from './errors.js';
import { MIN_KEY_LIFE, policyKeys, type KeyGroup, type PlainKey, type PolicyKey } from './policy-keys.js';
import { map, optional, parseFields, uint, type FieldTable, type RecordField } from './records/fields.js';
import type { Device } from './model.js';

type Keys = typeof policyKeys;
type LaterName = { [K in keyof Keys]: Keys[K] extends { since: number } ? K : never }[keyof Keys];
export type PlainName = { [K in keyof Keys]: Keys[K] extends KeyGroup ? never : K }[keyof Keys];

type ValueOf<Entry> = Entry extends { type: { field: RecordField<infer Value> } }
  ? Value
  : Entry extends { keys: infer Inner }
    ? { readonly [K in keyof Inner]: ValueOf<Inner[K]> }
    : never;

/** A change may name a part of a group. */
type Changed = {
  readonly [K in keyof Keys]?: K extends PlainName ? ValueOf<Keys[K]> : Partial<ValueOf<Keys[K]>>;
};

export type AuditPolicy = ValueOf<Keys['audit']>;
export type TokenPolicy = ValueOf<Keys['tokenAudit']>;

/** A key that a later version has added is absent until somebody sets it. `policyValue` gives the value in force. */
export type ClusterPolicy = { readonly version: number } & {
  readonly [K in Exclude<keyof Keys, LaterName>]: ValueOf<Keys[K]>;
} & Pick<Changed, LaterName>;

/** A change of the cluster's policy. Absent keys keep their values. */
export type PolicyChange = Changed & { readonly audit: Partial<AuditPolicy> };

export const policyEntries = Object.entries(policyKeys) as readonly (readonly [
  keyof Keys,
  PlainKey | KeyGroup,
])[];
export const isGroup = (entry: PolicyKey | KeyGroup): entry is KeyGroup => 'keys' in entry;

/** The keys with one value. */
export const plainKeys = policyEntries.filter(([, entry]) => !isGroup(entry)) as readonly (readonly [
  PlainName,
  PlainKey,
])[];

export const isLength = ({ type: { kind } }: PolicyKey): boolean => kind === 'duration' || kind === 'period';

/** The name of a key's field in `GetPolicyResponse`. A length of time is sent in ns. */
export type ProtoName<K = PlainName> = K extends PlainName
  ? ValueOf<Keys[K]> extends bigint
    ? `${K}Ns`
    : K
  : never;
export const protoNameOf = (name: PlainName): ProtoName =>
  (isLength(policyKeys[name]) ? `${name}Ns` : name) as ProtoName;

const mapValues = <From, To>(
  values: Readonly<Record<string, From>>,
  to: (value: From) => To,
): Record<string, To> => Object.fromEntries(Object.entries(values).map(([name, value]) => [name, to(value)]));

// ---- as fields of records and orders -----------------------------------------------------------------------------------

const fieldOf = (key: PolicyKey): RecordField => ({
  ...key.type.field,
  meaning: isLength(key) ? `${key.meaning} The unit is ns.` : key.meaning,
});

/** @param isWhole whether every key is required that all versions have */
const fieldsOf = (
  entries: Readonly<Record<string, PolicyKey | PlainKey | KeyGroup>>,
  isWhole: boolean,
): FieldTable =>
  mapValues(entries, (entry) => {
    const since = 'since' in entry ? entry.since : undefined;
    const isRequired = isWhole && since === undefined;
    const field = isGroup(entry) ? map(entry.meaning, fieldsOf(entry.keys, isRequired)) : fieldOf(entry);
    return isRequired ? field : optional(field, since);
  });

type Fields<Values> = { readonly [K in keyof Values]-?: RecordField<Exclude<Values[K], undefined>> };
type OptionalFields<Values> = {
  readonly [K in keyof Values]: Fields<Values>[K] & { readonly isOptional: true };
};

export const auditPolicyFields = fieldsOf(policyKeys.audit.keys, true) as Fields<AuditPolicy>;
export const auditOverrideFields = fieldsOf(policyKeys.audit.keys, false) as OptionalFields<AuditPolicy>;

const changeFields = fieldsOf(policyKeys, false);
const wholeFields = {
  version: uint('The version of the policy, which grows by one with each change.'),
  ...(fieldsOf(policyKeys, true) as Fields<Omit<ClusterPolicy, 'version' | LaterName>> &
    OptionalFields<Required<Pick<ClusterPolicy, LaterName>>>),
};
export const policyField = map(
  'The whole policy of the cluster. [Policy keys](policy.md) has the defaults.',
  wholeFields,
);

/** The parsers take the keys of every version, because an order states the version that it needs (`newestKeyOf`). @throws CborError */
export const readChange = (reader: CborReader): PolicyChange => ({
  audit: {},
  ...parseFields(changeFields, reader),
});

export const readClusterPolicy = (reader: CborReader): ClusterPolicy =>
  parseFields(wholeFields, reader) as ClusterPolicy;

export const readAuditOverrides = (reader: CborReader): Partial<AuditPolicy> =>
  parseFields(auditOverrideFields, reader) as Partial<AuditPolicy>;

export const readAuditPolicy = (reader: CborReader): AuditPolicy => parseFields(auditPolicyFields, reader);

/** The key that needs the highest state machine version; undefined if every version knows all that are set. */
export const newestKeyOf = (
  policy: PolicyChange,
): { readonly key: string; readonly version: number } | undefined =>
  policyEntries
    .flatMap(([key, { since }]) =>
      since === undefined || policy[key] === undefined ? [] : [{ key, version: since }],
    )
    .sort((a, b) => b.version - a.version)[0];

// ---- defaults and changes ------------------------------------------------------------------------------------------

const defaultOf = (entry: PolicyKey | KeyGroup): unknown =>
  isGroup(entry) ? mapValues(entry.keys, defaultOf) : entry.default;

export const DEFAULT_AUDIT_POLICY = defaultOf(policyKeys.audit) as AuditPolicy;
const DEFAULT_TOKEN_POLICY = defaultOf(policyKeys.tokenAudit) as TokenPolicy;

/** The value of a key in force, which is its default unless the policy sets it. */
export const policyValue = <K extends PlainName>(policy: ClusterPolicy, key: K): ValueOf<Keys[K]> =>
  (policy[key] ?? policyKeys[key].default) as ValueOf<Keys[K]>;

export const tokenPolicyOf = ({ tokenAudit }: Pick<ClusterPolicy, 'tokenAudit'>): TokenPolicy => ({
  ...DEFAULT_TOKEN_POLICY,
  ...tokenAudit,
});

export const maxTokensFor = (policy: ClusterPolicy, { tokenAudit }: Device): number =>
  tokenAudit?.maxTokens ?? tokenPolicyOf(policy).maxTokens;

const LABORATORY = {
  policyOid: taaOids.testPolicy,
  sourceOid: taaOids.labReference,
  sourceName: 'laboratory, not UTC(NICT)',
};

/** The first policy of a cluster: the defaults, changed as its genesis says. @throws StateMachineError POLICY_MALFORMED */
export function policyOfGenesis(map: CborMap, lab: boolean): ClusterPolicy {
  const read = parse(() =>
    readMap(map, 'policy', (reader) => {
      // Written by the first genesis files; the first policy is always version 1.
      reader.optionalUint('version', 1);
      return readChange(reader);
    }),
  );
  if (!read.ok) throw malformed(read.error.message);
  const first = policyEntries.filter(([, { since }]) => since === undefined);
  const defaults = { ...mapValues(Object.fromEntries(first), defaultOf), ...(lab && LABORATORY), version: 0 };
  const policy = changePolicy(defaults as ClusterPolicy, read.value);
  const fault = policyFault(policy, lab);
  if (fault !== null) throw malformed(fault);
  return policy;
}

const malformed = (detail: string): StateMachineError =>
  new StateMachineError('POLICY_MALFORMED', `the policy in the genesis cannot be used: ${detail}`);

/** The policy after a change: the next version. */
export function changePolicy(policy: ClusterPolicy, change: PolicyChange): ClusterPolicy {
  const changed: Record<string, unknown> = { version: policy.version + 1 };
  for (const [key, entry] of policyEntries) {
    const value = change[key] ?? policy[key];
    if (value !== undefined) changed[key] = isGroup(entry) ? Object.assign({}, policy[key], value) : value;
  }
  return changed as ClusterPolicy;
}

/** Why the values of a policy do not go together, or null. The range of each value was checked when it was read. */
export function policyFault(policy: ClusterPolicy, lab: boolean): string | null {
  if (policy.taaAlarm > policy.taaStop) return 'taaAlarm must not exceed taaStop';
  if (policyValue(policy, 'keyLife') < MIN_KEY_LIFE)
    return `keyLife must be at least ${MIN_KEY_LIFE / DAY} days`;
  const { permits, routine } = policy.approvals ?? {};
  if ((routine?.signatures ?? 1) > (permits?.signatures ?? 1))
    return 'approvals: routine must not ask for more signatures than permits';
  if (lab !== (policy.policyOid === taaOids.testPolicy)) {
    return lab
      ? 'a laboratory certifies under the test policy only'
      : 'the test policy is for laboratories only';
  }
  return null;
}
