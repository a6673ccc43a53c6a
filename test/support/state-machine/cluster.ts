/**
 * Drives a state machine in tests without nodes, Raft or storage. Signatures and the statement codec are cheap stand-ins, and the Merkle
 * tree only counts its leaves. A test proposes commands and gets their results.
 */

import {
  bootstrapStateMachine,
  restoreStateMachine,
  type StateMachineDeps,
} from '#state-machine/state-machine.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import type { Applied, StateMachine, StateMachineEvent, Configuration } from '#state-machine/api.js';
import { encodeCommand, type Command, type Happened } from '#state-machine/commands/commands.js';
import type { Audit, MeasurementFacts } from '#state-machine/model.js';
import type { StatementCodec } from '#state-machine/audits/statements.js';
import { readingsStatement } from '#sdk/core/statements.js';
import { durNs, taiNs } from '#base/time/types.js';
import { OLDEST_VERSION, SUPPORTED_VERSION } from '#state-machine/state.js';
import {
  needsNodeSignature,
  encodeSignedCommand as seal,
  commandToBeSigned,
} from '#state-machine/commands/node-signature.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { probeNonce } from '#evidence/device-statements.js';
import { concat, equalBytes } from '#base/bytes.js';
import { decode, type CborMap } from '#base/cbor.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { nodesOf } from '#evidence/log/checkpoint-policy.js';
import {
  checkpointText,
  cosignatureLine,
  cosignatureMessage,
  plainLine,
  plainMessage,
} from '#evidence/log/checkpoint.js';
import type { Genesis } from '#evidence/genesis.js';
import { orderToBeSigned } from '#evidence/orders.js';
import type { Member } from '#evidence/members/membership.js';
import { formatNote } from '#evidence/log/note.js';
import { encodeStatement } from '#evidence/certificate/statement.js';
import { describeConfiguration } from '#raft/configuration.js';
import { encodeMembership, incarnationOf, type Learner, type Voter } from '#raft/membership.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';
import { Random, text } from '../evidence/random.js';
import { isWhole } from '#state-machine/audits/summary.js';

export const MS = 1_000_000n;
export const S = 1_000_000_000n;
/** Cluster time at which the stories begin: 2026-11-18. */
export const START = 1_795_000_100n * S;
export const clusterId = 'taa.test';
/** Of consensus, in all stories. */
export const TERM = 2;

/** A "key" is a secret that everyone here knows; a signature is a hash over it. */
export const keyOf = (name: string): Uint8Array => text(`key of ${name}`);
export const sign = (key: Uint8Array, message: Uint8Array): Uint8Array => sha256(concat([key, message]));

/** Lines of checkpoints are as long as Ed25519 makes them. */
export const signLine = (key: Uint8Array, message: Uint8Array): Uint8Array =>
  concat([sign(key, message), sign(key, message)]);

const cheapVerifier: SignatureVerifier = {
  verify: (algorithm, key, message, signature) =>
    equalBytes(signature, algorithm === 'ed25519' ? signLine(key, message) : sign(key, message)),
};

/** Content followed by a signature of 32 bytes; the certificate is the key. */
const cheapCodec: StatementCodec = {
  encode: encodeStatement,
  toBeSigned: (content) => content,
  assemble: (content, _certificate, signature) => concat([content, signature]),
  // Its statements contain no certificate; receipts must name one.
  signerOf: () => Uint8Array.of(0),
  check: (der, content, certificate, verifier) =>
    equalBytes(der.subarray(0, -32), content) &&
    verifier.verify('ecdsa-p256-sha256', certificate, content, der.subarray(-32)),
  validity: () => ({ notBefore: 0, notAfter: Infinity }),
  keyOf: (certificate) => certificate,
  memberFault: ({ id, issuingKey, issuingCertificate }) =>
    equalBytes(issuingKey, issuingCertificate) ? null : `the issuing certificate of ${id} holds another key`,
};

export const deps: StateMachineDeps = { verifier: cheapVerifier, statements: cheapCodec };

export const keysOf = (id: string) => ({
  issuingKey: keyOf(id),
  issuingCertificate: keyOf(id),
  logKey: sha256(keyOf(id)),
  tlsIdentity: `taa://${clusterId}/node/${id}`,
});

/** A member as it is ordered in. */
export const memberOf = (id: string, site: string, kind: Member['kind'] = 'full'): Member => ({
  ...keysOf(id),
  id,
  site,
  kind,
  tlsKey: keyOf(`tls ${id}`),
  address: `${id}.example:7401`,
});

/** The data directory of a node. */
export const directoryOf = (id: string): Uint8Array => sha256(text(`directory of ${id}`)).slice(0, 16);

export function genesisOf(lab = true): Genesis {
  const member = (id: string, site: string, kind: 'full' | 'witness' = 'full') => ({
    ...keysOf(id),
    id,
    site,
    kind,
  });
  const person = (name: string, role: Genesis['administrators'][number]['role']) => ({
    name,
    role,
    spki: keyOf(name),
  });
  return {
    clusterId,
    lab,
    createdAt: taiNs(START - 100n * S),
    taiMinusUtc: 37,
    members: [member('n1', 'tokyo'), member('n2', 'osaka'), member('w1', 'fukuoka', 'witness')],
    administrators: [
      person('ada', 'admin'),
      person('olga', 'operator'),
      person('sven', 'security-officer'),
      person('audrey', 'auditor'),
    ],
    trustAnchors: [text('root')],
    policy: new Map(),
    trust: { quorum: 2, distinctSites: 2 },
    stateMachineVersion: SUPPORTED_VERSION,
  };
}

export const runOf = (name: string): Uint8Array => sha256(text(`run ${name}`)).slice(0, 16);
export const sessionId = (name: string): Uint8Array => sha256(text(`session ${name}`)).slice(0, 16);

export interface Step extends Applied {
  readonly payload: Uint8Array;
  /** It is no command but a configuration of consensus. */
  readonly isConfiguration: boolean;
  readonly time: bigint;
  /** The answer to the proposer. */
  readonly accepted: boolean;
  readonly leaf: number | null;
  readonly reason: string;
  /** Records of this entry, decoded. */
  readonly records: readonly CborMap[];
}

export class Cluster {
  readonly genesis: Genesis;
  readonly deps: StateMachineDeps;
  readonly random = new Random(1);
  stateMachine: StateMachine;
  now = START;
  index = 0;
  leaves: Uint8Array[];
  readonly steps: Step[] = [];

  /** Signs with the log key of a node. */
  readonly #signCommand: (node: string, message: Uint8Array) => Uint8Array;

  constructor(
    genesis: Genesis = genesisOf(),
    using: StateMachineDeps = deps,
    signCommand = (node: string, message: Uint8Array): Uint8Array =>
      signLine(ed25519Spki(keysOf(node).logKey), message),
  ) {
    this.#signCommand = signCommand;
    this.genesis = genesis;
    this.deps = using;
    const born = bootstrapStateMachine(genesis, using);
    this.stateMachine = born.authority;
    this.leaves = [...born.leaves];
  }

  applyPayload(payload: Uint8Array, configuration?: Configuration): Step {
    this.index += 1;
    const at = { index: this.index, term: TERM, time: taiNs(this.now) };
    const entry = configuration === undefined ? { ...at, payload } : { ...at, payload, configuration };
    const applied = this.stateMachine.apply(entry, this.leaves.length);
    this.leaves.push(...applied.leaves);
    const answer = applied.events.find((event) => event.kind === 'accepted' || event.kind === 'refused');
    const step: Step = {
      ...applied,
      payload,
      isConfiguration: configuration !== undefined,
      time: this.now,
      accepted: answer?.kind === 'accepted',
      leaf: answer?.kind === 'accepted' ? answer.leaf : null,
      reason: answer?.kind === 'refused' ? answer.reason : '',
      records: applied.leaves.map((leaf) => decode(leaf) as CborMap),
    };
    this.steps.push(step);
    return step;
  }

  /** Consensus commits a configuration. Learners are written `name:kind`. */
  configure(
    voters: readonly string[],
    learners: readonly string[] = [],
    outgoing: readonly string[] | null = null,
  ): Step {
    const participant = (id: string) => ({
      id: nodeId(id),
      site: '',
      incarnation: incarnationOf(directoryOf(id)),
    });
    const voter = (id: string): Voter => ({ ...participant(id), kind: 'full', priority: 0 });
    const learner = (written: string): Learner => {
      const [id = '', kind] = written.split(':');
      return kind === 'standby'
        ? { ...participant(id), kind }
        : { ...participant(id), kind: 'staging', becomes: { kind: 'full', priority: 0, replaces: null } };
    };
    const payload = encodeMembership({
      voters: voters.map(voter),
      outgoing: outgoing?.map(voter) ?? null,
      learners: learners.map(learner),
      retired: [],
    });
    return this.applyPayload(payload, describeConfiguration(payload));
  }

  /** A checkpoint over everything so far, signed by these. */
  checkpointBy(signers: readonly string[], size = this.leaves.length): Uint8Array {
    const policy = this.stateMachine.checkpointPolicy(size);
    const checkpoint = {
      origin: policy.origin,
      size,
      root: sha256(text(`root ${size}`)),
      membership: policy.membership,
    };
    const nodes = nodesOf(policy).filter(({ name }) => signers.includes(name));
    return formatNote({
      text: checkpointText(checkpoint),
      signatures: nodes.flatMap((node) => [
        plainLine(policy, node, signLine(node.spki, plainMessage(checkpoint))),
        cosignatureLine(
          node,
          1_795_000_000,
          signLine(node.spki, cosignatureMessage(checkpoint, 1_795_000_000)),
        ),
      ]),
    });
  }

  attest(signers: readonly string[], size?: number): Step {
    const { version } = this.stateMachine.membership().current;
    return this.propose('n1', {
      kind: 'membershipAttested',
      version,
      note: this.checkpointBy(signers, size),
    });
  }

  /** As the node proposes it in whose name it speaks. */
  sealed(payload: Uint8Array): Uint8Array {
    const command = decode(payload) as CborMap;
    const mustSeal = needsNodeSignature(command.get('kind') as never, command.has('happened'));
    if (!mustSeal) return payload;
    const signature = this.#signCommand(
      command.get('node') as string,
      commandToBeSigned(payload, this.index),
    );
    return seal(payload, this.index, signature);
  }

  propose(node: string, command: Command, happened?: Happened): Step {
    return this.applyPayload(this.sealed(encodeCommand(node, this.random.bytes(16), command, happened)));
  }

  /** A person's order, carried by a node. */
  order(signer: string, act: Order, options: Partial<SignedOptions> = {}): Step {
    return this.propose(options.carrier ?? 'n1', this.signed(signer, act, options));
  }

  signed(
    signer: string,
    act: Order,
    options: Partial<SignedOptions> = {},
  ): Extract<Command, { kind: 'signed' }> {
    const statement = statementOf({
      cluster: options.cluster ?? clusterId,
      nonce: options.nonce ?? this.random.bytes(16),
      expires: taiNs(options.expires ?? this.now + 60n * S),
      order: act,
    });
    const key = options.key ?? keyOf(signer);
    return {
      kind: 'signed',
      statement,
      signature: sign(key, orderToBeSigned(statement)),
      signer,
      algorithm: 'ecdsa-p256-sha256',
      body: options.body ?? new Uint8Array(0),
      bodySalt: options.bodySalt ?? new Uint8Array(0),
    };
  }

  /** A registered device with an open session, for stories that begin later. */
  device(name: string): string {
    this.order('ada', registration(name));
    const device = this.stateMachine.deviceByIdentity(`taa://${clusterId}/client/${name}`);
    if (device === undefined) throw new Error(`${name} was not registered`);
    this.propose('n1', { kind: 'sessionOpen', device: device.id, session: sessionId(name), software: 'sdk' });
    return device.id;
  }

  measure(node: string, facts: MeasurementFacts): Step {
    return this.propose(node, { kind: 'measure', facts });
  }

  confirm(audit: Audit, node = audit.node): Step {
    const { device, sequence, facts } = audit;
    return this.propose(node, {
      kind: 'confirm',
      device,
      sequence,
      run: facts.run,
      epoch: facts.clockEpoch,
      samples: facts.clockSamples + 1,
      peerRounds: facts.peerRounds,
    });
  }

  issue(audit: Audit, node = audit.node): Step {
    return this.propose(node, {
      kind: 'issue',
      device: audit.device,
      sequence: audit.sequence,
      der: this.certificate(audit, keyOf(node)),
    });
  }

  certificate(audit: Audit, key: Uint8Array): Uint8Array {
    const message = this.stateMachine.toBeSigned(audit);
    if (message === null) throw new Error('the audit makes no statement');
    return this.stateMachine.assemble(audit, sign(key, message));
  }

  /** The whole audit, even if the state keeps only its summary. */
  audit(device: string, sequence: number): Audit {
    const audit = this.stateMachine.audit(device, sequence);
    if (audit === undefined) throw new Error(`no audit ${sequence} of ${device}`);
    if (isWhole(audit)) return audit;
    const audits = this.steps.flatMap(({ events }) =>
      events.flatMap((event) => ('audit' in event ? [event.audit] : [])),
    );
    return audits.findLast(({ leaf }) => leaf === audit.leaf) as Audit;
  }

  /** The steps as consensus holds them. */
  get entries(): readonly Entry[] {
    return this.steps.map(({ payload, time, isConfiguration }, i) => ({
      index: logIndex(i + 1),
      term: term(TERM),
      time,
      kind: isConfiguration ? 'config' : 'command',
      payload,
    }));
  }

  /** The same state in a new process. */
  restart(): void {
    this.stateMachine = restoreStateMachine(this.stateMachine.snapshot(), this.genesis, this.deps);
  }
}

interface SignedOptions {
  readonly carrier: string;
  readonly cluster: string;
  readonly nonce: Uint8Array;
  readonly expires: bigint;
  /** Another key than the signer's own. */
  readonly key: Uint8Array;
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
}

export const registration = (name: string): Extract<Order, { command: 'registerClient' }> => ({
  command: 'registerClient',
  subscriber: 's-1',
  identity: `taa://${clusterId}/client/${name}`,
  spki: keyOf(name),
  policy: {},
  details: null,
});

/** A measurement by `node` of a clock that is `offset` off, 2 ms away, with a TAA known to ±1 ms. */
export function factsOf(
  device: string,
  name: string,
  request: number,
  offset: bigint,
  node = 'n1',
): MeasurementFacts {
  const sample = (i: bigint) => {
    const t1 = START + i * 10n * MS;
    return {
      t1: taiNs(t1),
      t2: taiNs(t1 + MS + offset),
      t3: taiNs(t1 + MS + offset),
      t4: taiNs(t1 + 2n * MS),
    };
  };
  const facts = {
    device,
    session: sessionId(name),
    request,
    samples: [sample(0n), sample(1n)],
    timescale: 'tai',
    taaLow: durNs(-MS),
    taaHigh: durNs(MS),
    clockState: 'synchronised',
    clockEpoch: 1,
    clockSamples: 10,
    rhoPpb: 15_000,
    taiMinusUtc: 37,
    leap: 'none',
    unmonitored: true,
    peers: 'agree',
    peerRounds: 4,
    run: runOf(node),
  } as const;
  return signedFacts(facts, (statement) => sign(keyOf(name), statement), node);
}

/** Facts with the readings in them as the device signs them. */
export function signedFacts(
  facts: Omit<MeasurementFacts, 'clientStatement' | 'clientSignature'>,
  signWith: (statement: Uint8Array) => Uint8Array,
  node = 'n1',
): MeasurementFacts {
  const { device, session, request, timescale, samples } = facts;
  const seed = new Uint8Array(16).fill(5);
  const prober = { node, run: facts.run, seed };
  const readings = samples.map(({ t2, t3 }, i) => ({
    nonce: probeNonce(prober, i),
    received: t2,
    transmitted: t3,
  }));
  const statement = readingsStatement({ cluster: clusterId, device, session, request, timescale, readings });
  return { ...facts, seed, clientStatement: statement, clientSignature: signWith(statement) };
}

export const eventsOf = <K extends StateMachineEvent['kind']>(
  step: Applied,
  kind: K,
): readonly Extract<StateMachineEvent, { kind: K }>[] =>
  step.events.filter((event): event is Extract<StateMachineEvent, { kind: K }> => event.kind === kind);

/** Why the step was refused, as its proposer is told. */
export const detailOf = (step: Step): string => eventsOf(step, 'refused')[0]?.detail ?? '';

export const typesOf = (step: Step): readonly unknown[] => step.records.map((record) => record.get('type'));

export const bornAt = (stateMachineVersion: number): Cluster =>
  new Cluster({ ...genesisOf(), stateMachineVersion });

/** For what must hold at each version: replay, restore, and the checks of signatures. */
export const everyVersion: readonly number[] = Array.from(
  { length: SUPPORTED_VERSION - OLDEST_VERSION + 1 },
  (_, i) => OLDEST_VERSION + i,
);
