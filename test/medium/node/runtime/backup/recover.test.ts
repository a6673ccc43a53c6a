/** Tests `taad recover` on real directories without a running node: the reason of each refusal, and that the command writes all or nothing. */

import { existsSync, readFileSync, writeFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse, stringify } from 'yaml';
import { NO_WRITES } from '#audit/storage.js';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { recoveryEntries } from '#node/core/membership/recovery-entries.js';
import {
  recover,
  recoveryOutline,
  RecoveryError,
  replayStoredLog,
  type RecoveryErrorCode,
} from '#node/runtime/backup/recover.js';
import {
  signRecovery,
  orderRecovery,
  readOutline,
  removeRecoverySignature,
} from '#operations/operator/recovery-file.js';
import { openKeyDirectory } from '#platform/pki/key-store.js';
import { decodeMembership, incarnationOf } from '#raft/membership.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import {
  chooseEngine,
  requireRecovered,
  openDataDirectory,
  promisifyCall,
  type DataDirectory,
} from '#node/store/index.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { orderToBeSigned } from '#evidence/orders.js';
import {
  decodeRecovery,
  encodeRecovery,
  encodeRecoveryOrder,
  recoveryToBeSigned,
} from '#evidence/members/recovery.js';
import { statementOf } from '#state-machine/orders/index.js';
import { checkpointText } from '#evidence/log/checkpoint.js';
import { formatNote } from '#evidence/log/note.js';
import { directoryOf } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';
import { directoryFor } from '../../../../support/directory-for.js';

const NAMES = ['tokyo', 'osaka', 'fukuoka'] as const;
const ports = { peers: 1, clients: 2, administration: 3, metrics: 4 };

async function stage(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-recover-');
  const clusterId = 'taa.recover.test';
  const nodes = NAMES.map((name) => ({ name, site: name, ports }));
  const files = clusterFiles({
    directory,
    clusterId,
    nodes,
    referencePort: () => 5,
    policy: LAB_POLICY,
    rhoFloorPpb: undefined,
    store: undefined,
  });
  const { engine } = await chooseEngine({});
  const open = (name: string): Promise<DataDirectory> =>
    openDataDirectory({
      path: join(directory, 'nodes', name, 'data'),
      clusterId,
      nodeId: name,
      engine,
      genesisBytes: files.genesis,
    });
  const append = async (name: string, from: number, count: number): Promise<void> => {
    const store = await open(name);
    const entries = Array.from({ length: count }, (_, i): Entry => ({
      index: logIndex(from + i),
      term: term(3),
      time: 1n,
      kind: 'noop',
      payload: new Uint8Array(0),
    }));
    await new Promise<void>((resolve, reject) => {
      store.log.load((failed) => {
        if (failed !== null) reject(failed);
        const hardState = { term: term(3), vote: null, commit: logIndex(0) };
        store.log.persist({ hardState, entries }, (error) => {
          if (error === null) resolve();
          else reject(error);
        });
      });
    });
    await store.close();
  };
  await append('tokyo', 1, 5);
  const configuration = (name: string): string => files.configurations.get(name) as string;
  const keyOf = (name: string) =>
    openKeyDirectory({ directory: join(directory, 'nodes', name, 'keys'), passphrase: null }).signer('log');
  const { genesis } = verifyGenesis(files.genesis, nodeVerifier);
  /** A file over the present state, allowed with these keys. */
  const ordered = async (signers: readonly string[], change: object = {}): Promise<string> => {
    const outline = { ...(parse(await recoveryOutline(configuration('tokyo'))) as object), ...change };
    let file = orderRecovery(readOutline('outline', stringify(outline)), 'fire', files.administrator);
    for (const name of signers) file = await signRecovery(decodeRecovery(file), name, keyOf(name), genesis);
    const path = join(directory, `recovery-${Math.random()}`);
    writeFileSync(path, file);
    return path;
  };
  return { directory, files, open, append, configuration, genesis, keyOf, ordered };
}

test('a wrong signature in a recovery file can be replaced or removed', async (t) => {
  const { configuration, genesis, keyOf, ordered } = await stage(t);
  const path = await ordered(['osaka']);
  const read = () => decodeRecovery(new Uint8Array(readFileSync(path)));
  const allow = async (name: string, key: string, by: typeof genesis | null = genesis): Promise<void> => {
    writeFileSync(path, await signRecovery(read(), name, keyOf(key), by));
  };
  await t.throwsAsync(allow('osaka-2', 'osaka'), { message: /is the log key of osaka, not of osaka-2/ });

  await allow('tokyo', 'fukuoka', null);
  await t.throwsAsync(recover(configuration('tokyo'), path), { message: /the key of tokyo is wrong/ });
  await allow('tokyo', 'tokyo');
  t.deepEqual(
    read().signatures.map(({ node }) => node),
    ['osaka', 'tokyo'],
  );

  await allow('nobody', 'fukuoka', null);
  await t.throwsAsync(recover(configuration('tokyo'), path), { message: /nobody, .* is not a member/ });
  writeFileSync(path, removeRecoverySignature(read(), 'nobody'));
  t.throws(() => removeRecoverySignature(read(), 'nobody'), { message: /carries no signature/ });
  t.regex(await recover(configuration('tokyo'), path), /tokyo goes on alone/);
});

test('an invalid recovery is refused with its reason, and writes nothing', async (t) => {
  const { directory, files, append, configuration, ordered } = await stage(t);
  const tokyo = configuration('tokyo');
  const file = join(directory, 'file');
  const refused = async (
    code: RecoveryErrorCode,
    path: string,
    message: RegExp,
    config = tokyo,
  ): Promise<void> => {
    const error = await t.throwsAsync(() => recover(config, path), { instanceOf: RecoveryError }, code);
    t.is(error.code, code);
    t.regex(error.message, message);
  };
  const good = await ordered(['tokyo', 'osaka']);
  writeFileSync(file, 'no recovery');
  await refused('RECOVERY_MALFORMED', file, /make one with taactl recovery order/);
  await refused('RECOVERY_NO_DIRECTORY', good, /a member that still has its own/, configuration('osaka'));
  t.false(existsSync(join(directory, 'nodes/osaka/data/VERSION')), 'no directory is made by asking');
  await refused('RECOVERY_ELSEWHERE', await ordered([], { cluster: 'other.test' }), /cluster other\.test/);
  await refused('RECOVERY_ELSEWHERE', await ordered([], { node: 'osaka' }), /ordered for osaka/);
  await refused('RECOVERY_ELSEWHERE', await ordered([], { directory: '0'.repeat(32) }), /directory 0000/);
  await refused('RECOVERY_STALE', await ordered([], { lastIndex: 4 }), /ends at entry 4 .* it ends at 5/);
  await refused('RECOVERY_STALE', await ordered([], { lastTerm: 2 }), /of term 2/);
  for (const signers of [[], ['osaka']])
    await refused('RECOVERY_NOT_ALLOWED', await ordered(signers), /2 keys from 2 sites, it carries/);

  const { order, signatures } = decodeRecovery(new Uint8Array(readFileSync(good)));
  const { signer, name } = files.administrator;
  const statement = encodeRecoveryOrder(
    { cluster: 'taa.recover.test', nonce: new Uint8Array(16), expires: taiNs(1n) },
    {
      command: 'recoverCluster',
      node: 'tokyo',
      incarnation: new Uint8Array(16),
      lastIndex: 5,
      lastTerm: 3,
      reason: '',
    },
  );
  const signed = { statement, signature: signer.signNow(orderToBeSigned(statement)), signer: name };
  writeFileSync(file, encodeRecovery({ order: { ...signed, algorithm: signer.algorithm }, signatures }));
  await refused('RECOVERY_ELSEWHERE', file, /directory/);
  const other = { ...order, signer: 'nobody' };
  writeFileSync(file, encodeRecovery({ order: other, signatures }));
  await refused('RECOVERY_NOT_ALLOWED', file, /nobody, who signed it, is not an administrator/);

  await append('tokyo', 6, 1);
  await refused('RECOVERY_STALE', good, /it ends at 6/);
});

test('a recovery is refused if its order has expired, or was signed in the future, by the clock of the host', async (t) => {
  const { files, configuration, ordered } = await stage(t);
  const tokyo = configuration('tokyo');
  const path = await ordered([]);
  const { cluster, act } = readOutline('outline', await recoveryOutline(tokyo));
  const { signer, name } = files.administrator;
  const cases = [
    [-1, 'RECOVERY_EXPIRED'],
    [365, 'RECOVERY_CLOCKS_DIFFER'],
  ] as const;
  for (const [daysLeft, code] of cases) {
    const expires = taiFromDate(Date.now() + daysLeft * 86_400_000);
    const head = { cluster, nonce: new Uint8Array(16), expires };
    const statement = encodeRecoveryOrder(head, { ...act, reason: 'fire' });
    const signature = signer.signNow(orderToBeSigned(statement));
    const order = { statement, signature, signer: name, algorithm: signer.algorithm };
    writeFileSync(path, encodeRecovery({ order, signatures: [] }));
    await t.throwsAsync(recover(tokyo, path), { code });
  }
});

test('a log that begins after the end of its ledger is not replayed for a recovery', async (t) => {
  const store = {
    log: {
      load: (done: (error: null, value: unknown) => void) => done(null, { firstIndex: 2, lastIndex: 5 }),
    },
    ledger: { loadSnapshot: (done: (error: null, value: unknown) => void) => done(null, null) },
  } as unknown as DataDirectory;
  await t.throwsAsync(replayStoredLog(store, keyedCluster().genesis), { code: 'RECOVERY_INCOMPLETE' });
});

test('a recovery appends its record and the new membership to the log in a new term, and cannot be repeated', async (t) => {
  const { open, configuration, ordered } = await stage(t);
  const path = await ordered(['tokyo', 'fukuoka']);
  t.regex(await recover(configuration('tokyo'), path), /goes on alone after entry 5, in term 4/);
  const again = await t.throwsAsync(() => recover(configuration('tokyo'), path), {
    instanceOf: RecoveryError,
  });
  t.is(again.code, 'RECOVERY_DONE');
  const store = await open('tokyo');
  t.is(store.suspect, null, 'guard and log agree');
  const entries = await new Promise<readonly Entry[]>((resolve, reject) => {
    store.log.load((failed, snapshot) => {
      if (failed !== null || snapshot === undefined) {
        reject(failed ?? new Error('no image'));
        return;
      }
      t.deepEqual([snapshot.lastIndex, snapshot.hardState.term, snapshot.hardState.vote], [
        7,
        4,
        'tokyo',
      ] as never);
      store.log.read(logIndex(6), logIndex(7), 1 << 20, (error, read) => {
        if (error === null) resolve(read ?? []);
        else reject(error);
      });
    });
  });
  t.deepEqual(
    entries.map(({ kind, term: of }) => [kind, of]),
    [
      ['command', 4],
      ['config', 4],
    ] as never,
  );
  const { voters, outgoing } = decodeMembership(entries[1]?.payload ?? new Uint8Array(0));
  t.deepEqual([voters.map(({ id }) => id), outgoing], [['tokyo'], null] as never);
  await store.close();
});

test('`taad recover` refuses a recovery that verifiers would reject, at versions 5 and 6 alike', (t) => {
  for (const version of [5, 6]) {
    const { fixture, genesis, cluster, order } = keyedCluster(version);
    cluster.configure(['n1', 'n2', 'n3']);
    order({ command: 'replaceNode', node: 'n2', member: fixture.n4, reason: 'lost' });
    cluster.configure(['n1', 'n3', 'n4']);
    const incarnation = directoryOf('n1');
    const { index: lastIndex, stateMachine } = cluster;
    const statement = encodeRecoveryOrder(
      { cluster: genesis.clusterId, nonce: new Uint8Array(16), expires: taiNs(0n) },
      { command: 'recoverCluster', node: 'n1', incarnation, lastIndex, lastTerm: 1, reason: 'fire' },
    );
    const message = recoveryToBeSigned(statement);
    const signatures = ['n1', 'n4'].map((node) => ({
      node,
      signature: fixture.log.get(node)?.signNow(message) ?? new Uint8Array(64),
    }));
    const hardState = { term: term(1), vote: null, commit: logIndex(lastIndex) };
    const made = recoveryEntries(
      { stateMachine, size: cluster.leaves.length, lastIndex, lastTerm: 1, lastTime: cluster.now, hardState },
      encodeRecovery({ order: fixture.sign(statement), signatures }),
      { node: 'n1', incarnation: incarnationOf(incarnation) },
      genesis,
      { nonce: new Uint8Array(16), now: taiNs(0n), verifier: cluster.deps.verifier },
    );
    t.regex(made.ok ? '' : made.detail, /previous members must allow it too/, `version ${version}`);
  }
});

test('a survivor that lacks old records says so in its outline, and is recovered only with express consent', async (t) => {
  const { open, configuration, ordered } = await stage(t);
  const tokyo = configuration('tokyo');
  t.notRegex(await recoveryOutline(tokyo), /lacksHistory/);
  const store = await open('tokyo');
  const next = { kind: 'bundle', index: 3 } as const;
  const origin = { appliedIndex: 1, appliedTerm: 3, time: 1n, size: 1300, present: 0, next };
  await promisifyCall<undefined>((done) => store.ledger.write({ ...NO_WRITES, origin }, done));
  await store.close();
  t.is(
    readOutline('outline', await recoveryOutline(tokyo)).lacksHistory,
    'up to 512 of the first 1300 records',
  );
  const path = await ordered(['tokyo', 'osaka']);
  await t.throwsAsync(recover(tokyo, path), {
    code: 'RECOVERY_LACKS_HISTORY',
    message: /lacks up to 512 of .* --abandon-history/,
  });
  t.regex(await recover(tokyo, path, true), /tokyo goes on alone/);
});

test('a survivor that began with a snapshot and has fetched all old records is recovered without express consent', async (t) => {
  const { open, configuration, ordered } = await stage(t);
  const tokyo = configuration('tokyo');
  const store = await open('tokyo');
  const origin = { appliedIndex: 1, appliedTerm: 3, time: 1n, size: 1300, present: 0, next: null };
  await promisifyCall<undefined>((done) => store.ledger.write({ ...NO_WRITES, origin }, done));
  await store.close();
  t.notRegex(await recoveryOutline(tokyo), /lacksHistory/);
  t.regex(await recover(tokyo, await ordered(['tokyo', 'osaka'])), /tokyo goes on alone/);
});

test('a member that lacks published records, or whose log is damaged, is not recovered', async (t) => {
  const { directory, open, configuration, ordered } = await stage(t);
  const tokyo = configuration('tokyo');
  const path = await ordered(['tokyo', 'osaka']);
  const { logSize } = parse(await recoveryOutline(tokyo)) as { logSize: number };
  const size = logSize + 1;
  const text = checkpointText({
    origin: 'taa.recover.test/log',
    size,
    root: new Uint8Array(32),
    membership: null,
  });
  const note = formatNote({
    text,
    signatures: [{ name: 'tokyo', keyId: '00000000', signature: new Uint8Array(64) }],
  });
  const store = await open('tokyo');
  await promisifyCall((done) => store.ledger.write({ ...NO_WRITES, checkpoints: [{ size, note }] }, done));
  await store.close();
  await t.throwsAsync(recover(tokyo, path), { code: 'RECOVERY_BEHIND' });

  const raft = join(directory, 'nodes/tokyo/data/raft');
  for (const name of readdirSync(raft)) rmSync(join(raft, name));
  await t.throwsAsync(recover(tokyo, path), { code: 'RECOVERY_NODE_SUSPECT' });
});

test('a recovery file with an order of another kind is refused', async (t) => {
  const { configuration, ordered } = await stage(t);
  const path = await ordered([]);
  const { order } = decodeRecovery(new Uint8Array(readFileSync(path)));
  const statement = statementOf({
    cluster: 'taa.recover.test',
    nonce: new Uint8Array(16),
    expires: taiNs(1n),
    order: { command: 'eraseDocument', document: new Uint8Array(32), reason: 'asked for' },
  });
  writeFileSync(path, encodeRecovery({ order: { ...order, statement }, signatures: [] }));
  await t.throwsAsync(recover(configuration('tokyo'), path), { code: 'RECOVERY_MALFORMED' });
});

test('a restored directory may start after its recovery, also if the first run was killed at its end', async (t) => {
  const { directory, configuration, ordered } = await stage(t);
  const data = join(directory, 'nodes/tokyo/data');
  const markAsRestored = (): void => {
    writeFileSync(join(data, 'awaits-recovery'), '');
    t.throws(() => requireRecovered(data), { code: 'DIRECTORY_AWAITS_RECOVERY' });
  };
  const path = await ordered(['tokyo', 'osaka']);
  markAsRestored();
  await recover(configuration('tokyo'), path);
  t.notThrows(() => requireRecovered(data));
  markAsRestored();
  await t.throwsAsync(recover(configuration('tokyo'), path), { code: 'RECOVERY_DONE' });
  t.notThrows(() => requireRecovered(data));
});
