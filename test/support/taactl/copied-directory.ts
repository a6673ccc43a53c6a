/** Builds a copy of a stopped node's data directory, as an auditor would receive it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ledger } from '#audit/ledger.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { encodeCommand } from '#state-machine/commands/commands.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import type { LogBatch } from '#raft/storage.js';
import { logIndex, term } from '#raft/types.js';
import { openDataDirectory } from '#node/store/data-directory.js';
import { NS_PER_S } from '#base/time/types.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { policyOfMembership } from '#evidence/members/membership.js';
import { NaiveTree } from '../audit/naive-tree.js';
import { asked, diskEngines, hardState, persist, temporaryDirectory } from '../node/store/harness.js';
import { clusterId, signGenesis } from '../evidence/genesis-fixture.js';
import { MembersFixture } from '../evidence/membership-fixture.js';
import { taactl, type Ran } from './run.js';

/** Behind the birth, what nobody signed: one record, so many seconds later. */
function unsigned({ createdAt }: Genesis, seconds: number): { readonly log: LogBatch } {
  const command = { kind: 'clockAnomaly', code: 'probeLost', source: 'nict', detail: '' } as const;
  const payload = encodeCommand('n1', new Uint8Array(16), command);
  const time = createdAt + BigInt(seconds) * NS_PER_S;
  const entry = { index: logIndex(1), term: term(1), kind: 'command', time, payload } as const;
  return { log: { hardState: hardState(1, null, 1), entries: [entry] } };
}

interface Seen {
  readonly isPublished?: boolean;
  readonly laterBy?: number;
  readonly hasSnapshot?: boolean;
  /** Leaves behind those of the birth. */
  readonly records?:
    | readonly Uint8Array[]
    | ((birth: readonly Uint8Array[]) => Promise<readonly Uint8Array[]>);
}

/** The directory of a node that has seen the birth of its cluster and one published checkpoint of it. */
export async function copiedDirectory(seen: Seen = {}) {
  const { isPublished = true, laterBy = 0, hasSnapshot = false, records = [] } = seen;
  const fixture = new MembersFixture();
  const policy = policyOfMembership(fixture.first);
  const signed = (size: number, root: Uint8Array): Uint8Array =>
    fixture.note(policy, size, root, ['n1', 'n2']);
  const genesisBytes = signGenesis(fixture.genesis, fixture.base.admin);
  const { genesis, hash } = verifyGenesis(genesisBytes, nodeVerifier);
  const tree = new NaiveTree();
  const birth = bootstrapStateMachine(genesis, { verifier: nodeVerifier, statements: statementCodec });
  const later = typeof records === 'function' ? await records(birth.leaves) : records;
  const leaves = [...birth.leaves, ...later];
  for (const leaf of leaves) tree.push(leaf);
  const size = tree.leaves.length;
  const published = signed(size, tree.root(size));

  const scratch = temporaryDirectory();
  const file = (name: string, content: Uint8Array | string): string => {
    writeFileSync(join(scratch, name), content);
    return join(scratch, name);
  };
  const path = join(scratch, 'copy');
  const engine = diskEngines[0] ?? 'leveldb';
  const directory = await openDataDirectory({ path, clusterId, nodeId: 'n1', engine, genesisBytes });
  const checkpoints = isPublished ? [{ size, note: published }] : [];
  const ledger = Ledger.restore(null, directory.ledger);
  for (const leaf of leaves) ledger.append(leaf);
  const { bundles, tiles } = ledger.takeWrites();
  const snapshot = ledger.snapshot(0, genesis.createdAt, birth.authority.snapshot());
  const writes = { bundles, tiles, bodies: [], checkpoints, ...(hasSnapshot ? { snapshot } : {}) };
  await asked((done) => directory.ledger.write(writes, done));
  if (laterBy > 0) await persist(directory.log, unsigned(genesis, laterBy).log);
  await directory.close();
  const genesisFile = file('genesis', genesisBytes);
  const verify = (...more: readonly string[]): Promise<Ran> =>
    taactl(['audit', 'verify', '--data-dir', path, '--genesis', genesisFile, ...more]);
  return {
    path,
    fixture,
    file,
    verify,
    signed,
    size,
    published,
    hash: hexOf(hash),
    kept: join(scratch, 'kept'),
  };
}
