/**
 * Builds a data directory for backup tests, without a node process. The test writes to the open directory step by step, as a node would,
 * with real keys.
 */

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { parse, stringify } from 'yaml';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { Ledger } from '#audit/ledger.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import type { DirectoryReport } from '#operations/auditor/offline/report.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { concat, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { backUp, type BackupOptions, type BackupOutput } from '#node/runtime/backup/index.js';
import { restore } from '#node/runtime/backup/restore.js';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { readKeyFile } from '#platform/pki/key-store.js';
import { softwareSigner } from '#platform/pki/signer.js';
import { logIndex, term } from '#raft/types.js';
import { promisifyCall, openDataDirectory, type DiskEngine } from '#node/store/index.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { nodesOf } from '#evidence/log/checkpoint-policy.js';
import {
  checkpointText,
  cosignatureLine,
  cosignatureMessage,
  plainLine,
  plainMessage,
} from '#evidence/log/checkpoint.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { formatNote } from '#evidence/log/note.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { Cluster, S, TERM } from '../../state-machine/cluster.js';
import { directoryFor } from '../../directory-for.js';

const NAMES = ['tokyo', 'osaka', 'fukuoka'];
const clusterId = 'taa.backup.test';
const ports = { clients: 2, administration: 3, metrics: 4 };

export interface Told {
  readonly said: string;
  readonly warned: string;
}

async function told(work: (tell: BackupOutput) => Promise<void>): Promise<Told> {
  const said: string[] = [];
  const warned: string[] = [];
  await work({
    say: (line) => said.push(line),
    warn: (line) => warned.push(line),
    progress: () => undefined,
  });
  return { said: said.join('\n'), warned: warned.join('\n') };
}

export async function backupStage(
  t: ExecutionContext,
  {
    engine = 'leveldb',
    version = SUPPORTED_VERSION,
  }: { readonly engine?: DiskEngine; readonly version?: number } = {},
) {
  const directory = directoryFor(t, 'taa-backup-');
  const files = clusterFiles({
    directory,
    clusterId,
    nodes: NAMES.map((name, i) => ({ name, site: name, ports: { ...ports, peers: 11 + i } })),
    referencePort: () => 5,
    policy: LAB_POLICY,
    stateMachineVersion: version,
  });
  const trusted = verifyGenesis(files.genesis, nodeVerifier);
  const at = (...names: string[]): string => join(directory, ...names);
  const keys = new Map(
    NAMES.map((name) => [name, softwareSigner(readKeyFile(at('nodes', name, 'keys/log.key'), null))]),
  );
  const sign = (name: string, message: Uint8Array): Uint8Array =>
    keys.get(name)?.signNow(message) ?? new Uint8Array(64);
  const cluster = new Cluster(trusted.genesis, { verifier: nodeVerifier, statements: statementCodec }, sign);
  cluster.now = taiFromDate(Date.now());
  cluster.configure(NAMES);

  const data = at('nodes/tokyo/data');
  const node = await openDataDirectory({
    path: data,
    clusterId,
    nodeId: 'tokyo',
    engine,
    genesisBytes: files.genesis,
  });
  t.teardown(() => node.close());
  await promisifyCall((done) => node.log.load(done));
  mkdirSync(node.directory.documents);
  const ledger = Ledger.restore(null, node.ledger);
  let persisted = 0;
  let kept: { readonly kept?: Uint8Array } = {};
  const grow = (): void => {
    for (const leaf of cluster.leaves.slice(ledger.size)) ledger.append(leaf);
  };

  /** Over the tree as it is, or over another one. */
  const checkpoint = (signers = NAMES, head = ledger.head()): Uint8Array => {
    const policy = cluster.stateMachine.checkpointPolicy(head.size);
    const signed = { origin: policy.origin, ...head, membership: policy.membership };
    const seconds = Math.floor(Date.now() / 1000);
    const lines = nodesOf(policy).filter(({ name }) => signers.includes(name));
    return formatNote({
      text: checkpointText(signed),
      signatures: lines.flatMap((one) => [
        plainLine(policy, one, sign(one.name, plainMessage(signed))),
        cosignatureLine(one, seconds, sign(one.name, cosignatureMessage(signed, seconds))),
      ]),
    });
  };

  /** Everything so far goes to the disk. @returns its checkpoint, which the node has if `isPublished` */
  const commit = async (isPublished = true): Promise<Uint8Array> => {
    grow();
    const hardState = { term: term(TERM), vote: null, commit: logIndex(cluster.index) };
    await promisifyCall((done) =>
      node.log.persist({ hardState, entries: cluster.entries.slice(persisted) }, done),
    );
    const bodies = cluster.steps.slice(persisted).flatMap((step) => step.bodies);
    persisted = cluster.index;
    const note = checkpoint();
    const checkpoints = isPublished ? [{ size: ledger.size, note }] : [];
    const snapshot = ledger.snapshot(cluster.index, cluster.now, cluster.stateMachine.snapshot());
    await promisifyCall((done) =>
      node.ledger.write({ ...ledger.takeWrites(), bodies, checkpoints, snapshot, ...kept }, done),
    );
    return note;
  };

  const order = (act: Order, body: Uint8Array = new Uint8Array(0), bodySalt = new Uint8Array(0)): void => {
    const { name, signer } = files.administrator;
    const expires = taiNs(cluster.now + 60n * S);
    const statement = statementOf({
      cluster: clusterId,
      nonce: cluster.random.bytes(16),
      expires,
      order: act,
    });
    const signature = signer.signNow(orderToBeSigned(statement));
    const command = { statement, signature, signer: name, algorithm: signer.algorithm, body, bodySalt };
    const step = cluster.propose('tokyo', { kind: 'signed', ...command });
    if (!step.accepted) throw new Error(`${act.command}: ${step.reason}`);
  };

  /** A configuration like tokyo's, with an empty data directory of its own. */
  const configuration = (name: string, change: object = {}): { file: string; data: string } => {
    const model = parse(readFileSync(at('nodes/tokyo/taad.yaml'), 'utf8')) as object;
    const place = { file: at(`nodes/tokyo/${name}.yaml`), data: at(`data-${name}`) };
    writeFileSync(place.file, stringify({ ...model, dataDirectory: place.data, ...change }));
    return place;
  };

  const to = at('backup');
  const configFile = files.configurations.get('tokyo') as string;
  return {
    at,
    data,
    to,
    configFile,
    files,
    cluster,
    node,
    ledger,
    checkpoint,
    commit,
    order,
    configuration,
    records: (count: number, detail = ''): void => {
      for (let left = count; left > 0; left -= 50) {
        const items = Array.from({ length: Math.min(left, 50) }, () => Buffer.from(`${detail} ${left}`));
        cluster.propose('tokyo', { kind: 'labAppend', items });
      }
    },
    /** The digest of the state goes on record, and the snapshot is kept with the next commit. */
    digest: (): void => {
      grow();
      const before = ledger.snapshot(cluster.index, 0n, cluster.stateMachine.snapshot());
      const { leaves } = cluster.propose('tokyo', { kind: 'stateDigest' });
      const proof = { leaf: leaves.at(-1) as Uint8Array, leafIndex: cluster.leaves.length - 1 };
      kept = { kept: encodeKeptSnapshot({ ...before, index: before.appliedIndex, term: TERM, ...proof }) };
    },
    /** A client whose registration has details beside the log. */
    register: (name: string): void => {
      const body = Buffer.from(`papers of ${name}`);
      const salt = new Uint8Array(randomBytes(16));
      const { identity, signer } = files.enrol('client', name);
      const details = sha256(concat([salt, body]));
      order(
        { command: 'registerClient', subscriber: 's', identity, spki: signer.spki, policy: {}, details },
        body,
        salt,
      );
    },
    document: (text: string) => {
      const salt = new Uint8Array(randomBytes(16));
      const hash = sha256(concat([salt, Buffer.from(text)]));
      const name = `documents/${hexOf(hash)}.${hexOf(salt)}`;
      writeFileSync(join(data, name), text);
      order({ command: 'openEntry', entries: [{ kind: 'training', fields: { documents: [hash] } }] });
      const erase = (): void => {
        order({ command: 'eraseDocument', document: hash, reason: 'asked for' });
        rmSync(join(data, name));
      };
      return { name, erase };
    },
    backUp: (more: Partial<BackupOptions> = {}, progress?: BackupOutput['progress']): Promise<Told> =>
      told((tell) =>
        backUp(
          {
            configFile,
            to,
            keysPassphraseFile: null,
            recordTimeoutMs: 0,
            askCurrentSize: () => Promise.resolve(1),
            ...more,
          },
          { ...tell, ...(progress && { progress }) },
        ),
      ),
    restore: (
      file: string,
      checkpoints: readonly string[] = [],
      from = to,
      alsoFrom: readonly string[] = [],
    ): Promise<Told> => told((tell) => restore({ configFile: file, from, alsoFrom, checkpoints }, tell)),
    audit: (path = to): Promise<DirectoryReport> => auditDirectory({ path, genesis: trusted }),
  };
}

/** Audits the stage's backup, or another directory. @returns the number of its records */
export async function requireIntact(
  t: ExecutionContext,
  { audit }: Awaited<ReturnType<typeof backupStage>>,
  path?: string,
): Promise<number> {
  const { verdict, findings, head } = await audit(path);
  t.deepEqual([verdict, findings], ['intact', []]);
  return head.size;
}
