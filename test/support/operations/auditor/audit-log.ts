/**
 * Generates backups of a cluster that audits 100 TSAs every minute, for tests and `npm run bench -- verify`. The records come from the
 * real state machine at version 6, and every signature that a verifier can see is real. To save time, the state machine here checks no
 * signature, and the commands of the trimmed part of the consensus log are not signed.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { Ledger } from '#audit/ledger.js';
import { encodeBundle, entriesPath, tilePath } from '#audit/tiles.js';
import type { Applied, StateMachine } from '#state-machine/api.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { encodeCommand, type Command } from '#state-machine/commands/commands.js';
import { batchToBeSigned, encodeSignedBatch, joinPayloads } from '#state-machine/commands/node-signature.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { statementOf } from '#state-machine/orders/index.js';
import { bytesOf } from '#base/bytes.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import {
  encodePack,
  FORMAT,
  packOf,
  packPath,
  saltedPath,
  type SizedNote,
} from '#node/store/backup/files.js';
import { encodeHead, type SaltedName } from '#node/store/backup/head.js';
import { taiNs } from '#base/time/types.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { clusterId, factsOf, MS, S, signedFacts, START } from '../../state-machine/cluster.js';
import { signGenesis } from '../../evidence/genesis-fixture.js';
import { MembersFixture } from '../../evidence/membership-fixture.js';
import { isWhole } from '#state-machine/audits/summary.js';

const TSAS = 100;
const AUDIT_INTERVAL = 60n * S;
/** A node keeps one checkpoint of every ten seconds (src/node/store/ledger/redundant-checkpoints.ts). */
const CHECKPOINT_INTERVAL = 10n * S;
const NODES = ['n1', 'n2', 'n3'] as const;
const TERM = 1;
const NOTHING = new Uint8Array(0);
const NO_SIGNATURE = new Uint8Array(64);

/**
 * Writes one backup for each number of audits, into `directory/NUMBER`. They are stages of one log and share its files.
 * @param counts ascending
 * @param replayed the audits at the end of each backup whose entries it holds, so that a verifier replays them
 * @returns the path of the genesis
 */
export function writeAuditLogs(directory: string, counts: readonly number[], replayed: number): string {
  const log = new AuditLog(directory);
  for (const count of counts) {
    log.auditUpTo(count - replayed);
    log.trim();
    log.auditUpTo(count);
    log.writeBackup(String(count));
  }
  return join(directory, 'genesis');
}

interface Tsa {
  readonly device: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly facts: MeasurementFacts;
}

class AuditLog {
  readonly #directory: string;
  readonly #fixture = new MembersFixture();
  readonly #genesis: Uint8Array;
  readonly #stateMachine: StateMachine;
  readonly #ledger = Ledger.restore(null, { readBundle: notRead, readTile: notRead });
  readonly #bodies: SaltedName[] = [];
  readonly #tsas: readonly Tsa[];
  #notes: SizedNote[] = [];
  #audits = 0;
  #index = 0;
  #now = START;
  #published = START;
  #kept: Uint8Array | null = null;
  /** The entries since `trim`; null while they are not kept. */
  #entries: Entry[] | null = null;

  constructor(directory: string) {
    this.#directory = directory;
    const genesis = { ...this.#fixture.genesis, stateMachineVersion: SUPPORTED_VERSION };
    this.#genesis = signGenesis(genesis, this.#fixture.base.admin);
    this.#write('genesis', this.#genesis);
    const { authority: stateMachine, leaves } = bootstrapStateMachine(genesis, {
      verifier: { verify: () => true },
      statements: { ...statementCodec, check: () => true },
    });
    this.#stateMachine = stateMachine;
    for (const leaf of leaves) this.#ledger.append(leaf);
    this.#tsas = Array.from({ length: TSAS }, (_, n) => this.#register(`tsa-${n}`));
  }

  auditUpTo(count: number): void {
    for (; this.#audits < count; this.#audits++) {
      if (this.#now - this.#published >= CHECKPOINT_INTERVAL) this.#publish();
      this.#now += AUDIT_INTERVAL / BigInt(TSAS);
      this.#audit(this.#tsas[this.#audits % TSAS] as Tsa, NODES[this.#audits % NODES.length] as string);
    }
  }

  /** Records the digest of the state, from which a verifier replays what follows. */
  trim(): void {
    const before = {
      ...this.#ledger.snapshot(this.#index, this.#now, this.#stateMachine.snapshot()),
      index: this.#index,
    };
    this.#entries = [];
    const { leaves } = this.#apply(encodeCommand('n1', randomBytes(16), { kind: 'stateDigest' }));
    const leaf = leaves.at(-1) ?? NOTHING;
    this.#kept = encodeKeptSnapshot({ ...before, term: TERM, leaf, leafIndex: this.#ledger.size - 1 });
  }

  writeBackup(name: string): void {
    const checkpoint = this.#publish();
    this.#writeCheckpoints();
    this.#write(join(name, 'FORMAT'), bytesOf(FORMAT));
    this.#write(join(name, 'genesis'), this.#genesis);
    for (const shared of ['tile', 'checkpoints', 'bodies'])
      symlinkSync(join('..', shared), join(this.#directory, name, shared));
    const snapshot = this.#ledger.snapshot(this.#index, this.#now, this.#stateMachine.snapshot());
    const head = { node: 'n1', checkpoint, snapshot, kept: this.#kept, bodies: this.#bodies, documents: [] };
    this.#write(join(name, 'head'), encodeHead({ ...head, entries: this.#entries ?? [] }));
    this.#entries = null;
  }

  #register(name: string): Tsa {
    const key = softwareSigner(generateKey('ecdsa-p256'));
    const identity = `taa://${clusterId}/client/${name}`;
    const statement = statementOf({
      cluster: clusterId,
      nonce: randomBytes(16),
      expires: taiNs(this.#now + 60n * S),
      order: {
        command: 'registerClient',
        subscriber: `s-${name}`,
        identity,
        spki: key.spki,
        policy: {},
        details: null,
      },
    });
    const { admin } = this.#fixture.base;
    const signed = {
      statement,
      signature: admin.signNow(orderToBeSigned(statement)),
      algorithm: admin.algorithm,
    };
    const order = {
      kind: 'signed',
      signer: 'root-admin',
      ...signed,
      body: NOTHING,
      bodySalt: NOTHING,
    } as const;
    this.#apply(encodeCommand('n1', randomBytes(16), order));
    const device = this.#stateMachine.deviceByIdentity(identity)?.id ?? '';
    return { device, sign: (message) => key.signNow(message), facts: factsOf(device, name, 0, 0n) };
  }

  /** As in a running cluster: one entry for the measurement with its four samples, and one for confirmation and certificate. */
  #audit({ device, sign, facts: template }: Tsa, node: string): void {
    const sequence = Math.floor(this.#audits / TSAS) + 1;
    const samples = [4n, 3n, 2n, 1n].map((before) => {
      const t1 = this.#now - before * 10n * MS + BigInt(this.#audits % 99_991);
      return { t1: taiNs(t1), t2: taiNs(t1 + MS), t3: taiNs(t1 + MS + 9_000n), t4: taiNs(t1 + 2n * MS) };
    });
    const facts = signedFacts({ ...template, request: sequence, samples, anomaly: 'none' }, sign, node);
    this.#propose(node, { kind: 'measure', facts });
    const measured = this.#stateMachine.audit(device, sequence);
    if (measured === undefined || !isWhole(measured))
      throw new Error(`audit ${sequence} of ${device} was not recorded`);
    const audit = { ...measured, stage: 'confirmed', confirmedBy: 'reference' } as const;
    const signature = this.#fixture.issuing
      .get(node)
      ?.signNow(this.#stateMachine.toBeSigned(audit) ?? NOTHING);
    const clock = {
      run: facts.run,
      epoch: facts.clockEpoch,
      samples: facts.clockSamples + 1,
      peerRounds: facts.peerRounds,
    };
    this.#propose(
      node,
      { kind: 'confirm', device, sequence, ...clock },
      { kind: 'issue', device, sequence, der: this.#stateMachine.assemble(audit, signature ?? NOTHING) },
    );
  }

  #propose(node: string, ...commands: readonly Command[]): void {
    // The index in the payload already makes each entry unique.
    const nonce = new Uint8Array(16);
    const payload = joinPayloads(commands.map((command) => encodeCommand(node, nonce, command)));
    const key = this.#entries === null ? undefined : this.#fixture.log.get(node);
    const signature = key?.signNow(batchToBeSigned(payload, this.#index)) ?? NO_SIGNATURE;
    this.#apply(encodeSignedBatch(payload, this.#index, signature));
  }

  #apply(payload: Uint8Array): Applied {
    const entry = { index: logIndex(++this.#index), term: term(TERM), time: taiNs(this.#now), payload };
    const applied = this.#stateMachine.apply(entry, this.#ledger.size);
    for (const event of applied.events)
      if (event.kind === 'refused') throw new Error(`a command was refused: ${event.reason}`);
    this.#entries?.push({ ...entry, kind: 'command' });
    for (const leaf of applied.leaves) this.#ledger.append(leaf);
    for (const { hash, salt, bytes } of applied.bodies) {
      this.#bodies.push({ hash, salt });
      this.#write(saltedPath('bodies', { hash, salt }), bytes);
    }
    return applied;
  }

  #publish(): Uint8Array {
    const { size, root } = this.#ledger.head();
    const parts = this.#ledger.takeWrites();
    for (const { index, leaves } of parts.bundles) this.#write(entriesPath(index), encodeBundle(leaves));
    for (const { level, index, hashes } of parts.tiles) this.#write(tilePath(level, index), hashes);
    this.#ledger.written(parts);
    if (packOf(size) !== packOf(this.#notes[0]?.size ?? size)) {
      this.#writeCheckpoints();
      this.#notes = [];
    }
    const note = this.#fixture.note(this.#stateMachine.checkpointPolicy(size), size, root, ['n1', 'n2']);
    this.#notes.push({ size, note });
    this.#published = this.#now;
    return note;
  }

  #writeCheckpoints(): void {
    this.#write(packPath(packOf(this.#notes[0]?.size ?? 1)), encodePack(this.#notes));
  }

  #write(file: string, bytes: Uint8Array): void {
    const path = join(this.#directory, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
}

function notRead(): never {
  throw new Error('the ledger is only written');
}
