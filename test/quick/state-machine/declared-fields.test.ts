/** Tests that every declared field of the policy and of a measurement reaches each place where it is stored or shown. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { stringify } from 'yaml';
import { readPolicyChange } from '../../../cmd/taactl/commands/policy/file.js';
import { decode, encode, type CborInput, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { auditTermFields, factIn } from '#reporting/history/audit-row.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { policyChanges, policyRows } from '#operations/operator/orders/policy-text.js';
import { policyToProto } from '#rpc/services/policy-mapping.js';
import {
  nodeCommands,
  type NodeCommand,
  type NodeCommandKind,
} from '#state-machine/commands/node-commands.js';
import type { Audit, MeasurementFacts } from '#state-machine/model.js';
import { policyKeys } from '#state-machine/policy-keys.js';
import { policyField, type ClusterPolicy, type PolicyChange } from '#state-machine/policy.js';
import { factFields } from '#state-machine/records/audits.js';
import { recordTypes } from '#state-machine/records/index.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { stopStatement } from '#sdk/core/statements.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import { directoryFor } from '../../support/directory-for.js';
import {
  bornAt,
  Cluster,
  clusterId,
  detailOf,
  factsOf,
  genesisOf,
  keyOf,
  sign,
} from '../../support/state-machine/cluster.js';
import { filled } from '../../support/state-machine/filled-fields.js';
import { DAY } from '#base/time/types.js';
import { decode as decodeAnswer } from '#operations/cluster-client/decode.js';

const asStored = (value: unknown) => decode(encode(value as CborInput)) as CborMap;
const only = (map: CborMap | undefined, like: CborMap) =>
  new Map([...like.keys()].map((key) => [key, map?.get(key)]));

// ---- the policy ----------------------------------------------------------------------------------------------------

const allKeys = filled(policyField.fields ?? {}, 'version');
/** The cluster has too few people for more signatures, and a filled key must differ from its default. */
const approval = { signatures: 1, roles: ['admin'] };
const change = {
  ...allKeys,
  approvals: { permits: approval, routine: approval },
} as unknown as PolicyChange;

const production = () => new Cluster({ ...genesisOf(false), stateMachineVersion: SUPPORTED_VERSION });

function withEveryKey() {
  const cluster = production();
  const step = cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change });
  if (!step.accepted) throw new Error(`${step.reason}: ${detailOf(step)}`);
  return { cluster, record: step.records[0] };
}

function overTheWire(policy: ClusterPolicy) {
  const { GetPolicy } = serviceDefinition('taa.v1.AdminService');
  return decodeAnswer(
    'GetPolicyResponse',
    GetPolicy.responseDeserialize(GetPolicy.responseSerialize(policyToProto(policy))),
  );
}

test('every policy key of a signed order reaches the record and the snapshot', (t) => {
  const { cluster, record } = withEveryKey();
  const expected = asStored({ ...change, version: 2 });
  t.deepEqual([...asStored(change).keys()].sort(), Object.keys(policyKeys).sort());
  t.deepEqual(record?.get('policy'), expected);
  cluster.restart();
  t.deepEqual(asStored(cluster.stateMachine.policy()), expected);
});

test('a change of one policy key keeps every other key, also within a group', (t) => {
  const { cluster } = withEveryKey();
  const some = { audit: { limit: 7n }, tokenAudit: { maxTokens: 3 } } as PolicyChange;
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 2, change: some });
  const groups = {
    audit: { ...change.audit, limit: 7n },
    tokenAudit: { ...change.tokenAudit, maxTokens: 3 },
  };
  t.deepEqual(asStored(cluster.stateMachine.policy()), asStored({ ...change, ...groups, version: 3 }));
});

const written = (ns: bigint) => (ns % DAY === 0n ? `${ns / DAY}d` : `${ns}ns`);

test('a policy file can set every key', async (t) => {
  const file = join(directoryFor(t), 'policy.yaml');
  writeFileSync(
    file,
    stringify(change, (_key, value: unknown) => (typeof value === 'bigint' ? written(value) : value)),
  );
  t.deepEqual(await readPolicyChange(file), change);
});

test('an approver sees every policy key that changes, and none that is in force already', (t) => {
  const two = { signatures: 2, roles: ['admin'] } as const;
  const shown = policyChanges(overTheWire(production().stateMachine.policy()), {
    ...change,
    approvals: { permits: two, routine: two },
  });
  const declared = Object.entries(policyKeys).flatMap(([name, entry]) =>
    'keys' in entry ? Object.keys(entry.keys) : name,
  );
  t.deepEqual(
    shown.map(({ what }) => what.replace(/^\w+: /, '')),
    declared,
  );
  t.deepEqual(policyChanges(overTheWire(withEveryKey().cluster.stateMachine.policy()), change), []);
});

test('policy show has a row for every key with one value', (t) => {
  const rows = new Map(policyRows(overTheWire(withEveryKey().cluster.stateMachine.policy())));
  const labels = Object.values(policyKeys).flatMap((entry) => ('label' in entry ? [entry.label] : []));
  t.deepEqual(
    labels.filter((label) => !rows.has(label)),
    [],
  );
  t.is(rows.get('confirmed by'), 'reference');
});

// ---- commands of nodes ---------------------------------------------------------------------------------------------

function measured(cluster: Cluster, device: string): Audit {
  cluster.measure('n1', factsOf(device, 'tsa', 1, 0n));
  return cluster.audit(device, 1);
}

const signedBy = (name: string, statement: Uint8Array) => ({
  statement,
  signature: sign(keyOf(name), statement),
});
const stopped = (cluster: Cluster, device: string) =>
  cluster.order('olga', { command: 'stopClient', device, reason: 'drill' }).leaf ?? 0;

/** Prepares the state that a command needs, and returns the fields that must fit this state. */
const preparations: Partial<Record<NodeCommandKind, (cluster: Cluster, device: string) => object>> = {
  confirm: (cluster, device) => {
    const { run, clockEpoch } = measured(cluster, device).facts;
    return { sequence: 1, run, epoch: clockEpoch };
  },
  issue: (cluster, device) => {
    cluster.confirm(measured(cluster, device));
    return { sequence: 1, der: cluster.certificate(cluster.audit(device, 1), keyOf('n1')) };
  },
  void: (cluster, device) => ({ sequence: measured(cluster, device).sequence }),
  stopAcknowledged: (cluster, device) => {
    const order = stopped(cluster, device);
    return { order, ...signedBy('tsa', stopStatement(clusterId, order, null)) };
  },
  noticeAcknowledged: (cluster, device) => {
    const notice = stopped(cluster, device) + 1;
    return { notice, ...signedBy('tsa', encode({ v: 1, cluster: clusterId, notice })) };
  },
  keyDestroyed: (cluster) => {
    cluster.order('ada', { command: 'renewIssuer', node: 'n1', certificate: keyOf('second') });
    return { key: sha256(keyOf('n1')) };
  },
};

for (const [kind, { states }] of Object.entries(nodeCommands)) {
  if (states === undefined) continue;
  test(`every field of the command ${kind} reaches its record`, (t) => {
    const cluster = bornAt(SUPPORTED_VERSION);
    const device = cluster.device('tsa');
    const fitting = preparations[kind as NodeCommandKind]?.(cluster, device);
    const body = { ...filled(states.fields), ...('device' in states.fields && { device }), ...fitting };
    const step = cluster.propose('n1', { kind, ...body } as NodeCommand);
    const record = step.records.find((one) => one.get('type') === states.record);
    t.deepEqual(only(record, asStored(body)), asStored(body), `${step.reason} ${detailOf(step)}`);
  });
}

// ---- an audit ------------------------------------------------------------------------------------------------------

/** An audit with every fact but `tokenAudit`, which takes the place of the signed readings. */
function withEveryFact(without = '') {
  const cluster = bornAt(SUPPORTED_VERSION);
  const device = cluster.device('tsa');
  const all = filled(factFields, 'tokenAudit', without);
  const outage = { ...(all['outage'] as object), age: 1n };
  const facts = { ...all, ...factsOf(device, 'tsa', 1, 0n), outage } as MeasurementFacts;
  const step = cluster.measure('n1', facts);
  return { cluster, device, facts, step };
}

test('every fact of a measurement reaches its record', (t) => {
  const { facts, step } = withEveryFact();
  const stated = asStored({ ...facts, samples: facts.samples.map(({ t1, t2, t3, t4 }) => [t1, t2, t3, t4]) });
  t.deepEqual(only(step.records[0], stated), stated, detailOf(step));
});

test('every fact of a measurement stays in the snapshot while the audit awaits its certificate', (t) => {
  // With an anomaly, the audit would end at once.
  const { cluster, device, facts } = withEveryFact('anomaly');
  const before = cluster.stateMachine.audit(device, 1);
  t.is(before?.outcome, null);
  cluster.restart();
  t.deepEqual(cluster.stateMachine.audit(device, 1), before);
  t.deepEqual(cluster.stateMachine.audit(device, 1)?.facts, facts);
});

test('the stored index gives back every value that a row takes from a measurement with all its fields', (t) => {
  const { cluster, device, step } = withEveryFact();
  const sparse = step.records[0] ?? new Map();
  const record = new Map([...asStored(filled(recordTypes.measurement.fields)), ...sparse]);
  const segment = new SegmentBuilder(0);
  for (const leaf of [...cluster.leaves.slice(0, step.leaf ?? 0), encode(record)]) segment.add(leaf);
  const parts = segment.encode();
  const read = (part: number): Uint8Array => parts[part] ?? new Uint8Array(0);
  const whole = factIn(step.leaf ?? 0, record);
  t.deepEqual(new StoredSegment(readSegmentOutline(read), read).auditsOf(device), [whole]);
  const row: Record<string, unknown> = whole?.kind === 'measured' ? { ...whole.row } : {};
  t.deepEqual(
    Object.keys(auditTermFields).filter((name) => row[name] === undefined),
    [],
  );
});
