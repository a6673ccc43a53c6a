/** Tests that `taad --check-config` names each site whose loss would stop the service, judging by the current members and not by the genesis. */

import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { clusterFiles } from '#lab/cluster-files.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { checkConfiguration } from '#node/runtime/config/check.js';
import { readConfig } from '#node/runtime/config/index.js';
import { requireConfigFitsGenesis } from '#node/runtime/config/genesis-file.js';
import { recover, recoveryOutline } from '#node/runtime/backup/recover.js';
import { signRecovery, orderRecovery, readOutline } from '#operations/operator/recovery-file.js';
import { openKeyDirectory } from '#platform/pki/key-store.js';
import { chooseEngine, openDataDirectory } from '#node/store/index.js';
import { promisifyCall } from '#node/store/promisify.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { membershipOfGenesis, describeSiteLoss, type MemberRole } from '#evidence/members/membership.js';
import { decodeRecovery } from '#evidence/members/recovery.js';
import { genesisOf } from '../../../../support/state-machine/cluster.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';

const clusterId = 'taa.check.test';

/** @param sites of the first members, who are called n1, n2, … */
function stage(sites: readonly string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'taa-check-'));
  const ports = { clients: 2, administration: 3, metrics: 4 };
  const files = clusterFiles({
    directory,
    clusterId,
    nodes: sites.map((site, i) => ({ name: `n${i + 1}`, site, ports: { ...ports, peers: 11 + i } })),
    referencePort: () => 5,
    policy: LAB_POLICY,
  });
  return { directory, files, configuration: files.configurations.get('n1') as string };
}

/** As the first start of n1 leaves it. */
async function createDirectory(path: string, genesisBytes: Uint8Array): Promise<void> {
  const node = await openDataDirectory({ path, clusterId, nodeId: 'n1', engine: 'leveldb', genesisBytes });
  await node.close();
}

test('two sites do not survive the loss of either; three survive any', async (t) => {
  for (const [sites, says] of [
    [['tokyo', 'tokyo', 'osaka'], /the loss of site tokyo, or of site osaka stops the service/],
    [['tokyo', 'osaka', 'fukuoka'], /the loss of any one site leaves the service running/],
  ] as const) {
    const { directory, configuration } = stage(sites);
    const said = await checkConfiguration(configuration);
    t.regex(said, /3 voters by the genesis\n/);
    t.regex(said, says);
    rmSync(directory, { recursive: true, force: true });
  }
});

test('peers that share address and port are refused by the check, however the address is spelt', async (t) => {
  const { directory, configuration } = stage(['tokyo', 'osaka', 'fukuoka']);
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const model = parse(readFileSync(configuration, 'utf8')) as object;
  const check = (...peers: readonly (readonly [node: string, address: string, clock?: string])[]) => {
    const entries = peers.map(([node, address, clock]) => ({ node, address, clock }));
    writeFileSync(configuration, stringify({ ...model, peers: entries }));
    return checkConfiguration(configuration);
  };
  for (const [peers, message] of [
    [
      [
        ['n1', '192.0.2.1:1'],
        ['n2', '192.0.2.1:1'],
        ['n3', '192.0.2.1:1'],
      ],
      /n2 and n3 have the same address 192\.0\.2\.1:1; give/,
    ],
    [
      [
        ['n2', 'Taa.example:1'],
        ['n3', 'taa.example:1'],
      ],
      /n2 and n3 have the same address/,
    ],
    [
      [
        ['n2', '[2001:db8::1]:1'],
        ['n3', '[2001:DB8:0::1]:1'],
      ],
      /n2 and n3 have the same address/,
    ],
    [
      [
        ['n2', '127.0.0.1:11'],
        ['n3', '192.0.2.1:1'],
      ],
      /n1 and n2 have the same address/,
    ],
    [
      [
        ['n2', '192.0.2.1:1'],
        ['n3', '192.0.2.1:2', '192.0.2.1:1'],
      ],
      /n2 and n3 have the same clock address/,
    ],
    [
      [
        ['n2', '192.0.2.1:1'],
        ['n3', '192.0.2.2:1'],
        ['n3', '192.0.2.3:1'],
      ],
      /n3 is named twice/,
    ],
  ] as const)
    await t.throwsAsync(check(...peers), { code: 'CONFIG_INVALID', message });
  await t.notThrowsAsync(check(['n1', '127.0.0.1:11'], ['n2', '192.0.2.1:1'], ['n3', '192.0.2.1:2']));
});

test('an empty data directory under an old genesis is refused, so that no second log begins', (t) => {
  const { directory, files, configuration } = stage(['tokyo', 'osaka', 'fukuoka']);
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const verified = verifyGenesis(files.genesis, nodeVerifier);
  const aged = (days: bigint) => {
    const createdAt = taiNs(verified.genesis.createdAt - days * 86_400n * NS_PER_S);
    return { ...verified, genesis: { ...verified.genesis, createdAt } };
  };
  const config = readConfig(configuration);
  t.notThrows(() => requireConfigFitsGenesis(config, aged(28n)));
  t.throws(() => requireConfigFitsGenesis(config, aged(32n)), {
    message: /is empty, and the genesis is of 20.*node replace/,
  });
  mkdirSync(config.dataDirectory, { recursive: true });
  writeFileSync(join(config.dataDirectory, 'VERSION'), '');
  t.notThrows(() => requireConfigFitsGenesis(config, aged(4000n)), 'it has run');
});

test('a witness carries the votes over the loss of a site, but does not measure', (t) => {
  const kinds = (...roles: readonly MemberRole[]): string => {
    const membership = membershipOfGenesis(genesisOf());
    const members = membership.members.map((member, i) => ({ ...member, kind: roles[i] as MemberRole }));
    return describeSiteLoss({ ...membership, members });
  };
  t.regex(kinds('full', 'full', 'witness'), /any one site leaves the service running/);
  t.regex(kinds('full', 'witness', 'witness'), /the loss of site tokyo stops .* two of them of kind full/);
  t.regex(kinds('full', 'full', 'standby'), /the loss of site tokyo, or of site osaka stops/);
});

test('where there is a data directory its members count: after a recovery the survivor is alone', async (t) => {
  const { directory, files, configuration } = stage(['tokyo', 'osaka', 'fukuoka']);
  const { engine } = await chooseEngine({});
  const open = () =>
    openDataDirectory({
      path: join(directory, 'nodes/n1/data'),
      clusterId,
      nodeId: 'n1',
      engine,
      genesisBytes: files.genesis,
    });
  await (await open()).close();
  t.regex(await checkConfiguration(configuration), /3 voters by the log in the data directory\n/);

  const outline = readOutline('outline', await recoveryOutline(configuration));
  const { genesis } = verifyGenesis(files.genesis, nodeVerifier);
  let file = orderRecovery(outline, 'fire', files.administrator);
  for (const name of ['n1', 'n2']) {
    const keys = openKeyDirectory({ directory: join(directory, 'nodes', name, 'keys'), passphrase: null });
    file = await signRecovery(decodeRecovery(file), name, keys.signer('log'), genesis);
  }
  writeFileSync(join(directory, 'recovery'), file);
  await recover(configuration, join(directory, 'recovery'));
  t.regex(
    await checkConfiguration(configuration),
    /1 voter by the log .*\n.*\nthe loss of site tokyo stops the service/,
  );

  rmSync(join(directory, 'nodes/n1/data/identity'));
  t.regex(
    await checkConfiguration(configuration),
    /3 voters by the genesis; the data directory cannot be read \(.*taactl node list\n/,
  );
  rmSync(directory, { recursive: true, force: true });
});

test('a checkpoint beyond the log stops a recovery, but is no finding beside a running node', async (t) => {
  const { commit, checkpoint, ledger, node, configFile } = await backupStage(t);
  await commit();
  // A running node publishes this between the check's opening of the log and that of the ledger.
  const size = ledger.size + 1;
  const checkpoints = [{ size, note: checkpoint(undefined, { size, root: new Uint8Array(32) }) }];
  await promisifyCall((done) => node.ledger.write({ ...ledger.takeWrites(), bodies: [], checkpoints }, done));
  t.regex(await checkConfiguration(configFile), /3 voters by the log in the data directory\n/);
  await node.close();
  await t.throwsAsync(recoveryOutline(configFile), { code: 'RECOVERY_BEHIND' });
});

test('the configuration check refuses a storage engine that the start would refuse', async (t) => {
  const { directory, files, configuration } = stage(['tokyo', 'osaka', 'fukuoka']);
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, 'nodes/n1/data');
  await createDirectory(path, files.genesis);
  appendFileSync(configuration, 'store: { engine: rocksdb }\n');
  await t.throwsAsync(checkConfiguration(configuration), { code: 'ENGINE_MISMATCH' });
});

test.serial(
  'the configuration check does not copy the ledger, and needs no temporary directory',
  async (t) => {
    const { directory, files, configuration } = stage(['tokyo', 'osaka', 'fukuoka']);
    const path = join(directory, 'nodes/n1/data');
    await createDirectory(path, files.genesis);
    const temporary = process.env['TMPDIR'];
    process.env['TMPDIR'] = join(directory, 'not there');
    const said = await checkConfiguration(configuration);
    if (temporary === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = temporary;
    t.regex(said, /3 voters by the log in the data directory\n/);
    t.deepEqual(readdirSync(join(path, 'ledger')).sort(), ['index', 'tree']);
    rmSync(directory, { recursive: true, force: true });
  },
);

test('the check names the line of a comment after a full-width space, also if the value is then refused', async (t) => {
  const { directory, configuration } = stage(['tokyo']);
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const original = readFileSync(configuration, 'utf8');
  const addComment = (key: string): string => {
    const lines = original.split('\n');
    const index = lines.findIndex((line) => line.startsWith(`${key}:`));
    writeFileSync(configuration, lines.with(index, `${lines[index]}\u3000# 説明`).join('\n'));
    return `${configuration}:${index + 1}: `;
  };
  t.notRegex(await checkConfiguration(configuration), /U\+3000/);

  const place = addComment('dataDirectory');
  t.true((await checkConfiguration(configuration)).includes(`${place}a full-width space (U+3000)`));
  t.true(readConfig(configuration).dataDirectory.endsWith('\u3000# 説明'));

  addComment('lab');
  await t.throwsAsync(checkConfiguration(configuration), { code: 'CONFIG_INVALID', message: /U\+3000/ });
});
