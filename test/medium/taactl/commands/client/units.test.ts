/** Tests whether a unit that `taactl client add-unit` adds becomes a recording unit, against the real state machine. */

import { createPrivateKey, type KeyObject } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { durNs } from '#base/time/types.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { unitCertificate } from '../../../../support/evidence/token-maker.js';
import '../../../../support/platform/pki/decryption-cache.js';
import { fakeHistory } from '../../../../support/reporting/history/fake-history.js';
import { commandLineOf, serveCluster } from '../../../../support/taactl/served-cluster.js';

const RECORDS: InterlockReport = { checks: 'clock', probed: false, records: true };
const IDLE_GATE: InterlockReport = { checks: 'token', probed: true, records: false };
const NO_GATE: InterlockReport = { checks: 'hostClock', probed: false, records: false };

const newKey = (): KeyObject => generateKey('ecdsa-p256');
const hashOf = (key: KeyObject): Uint8Array => sha256(spkiOf(key));

/** Gives the TSA this one unit, and an audit in which it states what it checks. */
function equip(tsa: AuditedDevice, kind: 'recording' | 'ordinary', interlock: InterlockReport): KeyObject {
  const key = newKey();
  tsa.units([unitCertificate(key)], kind === 'recording' ? [hashOf(key)] : undefined);
  tsa.interlock = interlock;
  tsa.wait(1_000_000_000n);
  tsa.audit();
  return key;
}

/** Outside a laboratory, taactl takes only an encrypted key. @returns the flags with the passphrase */
function withEncryptedKey(flags: readonly string[]): readonly string[] {
  const file = flags.find((flag) => flag.startsWith('--key='))?.slice('--key='.length) ?? '';
  const passphrase = 'the passphrase of ann';
  writeFileSync(file, protectKey(createPrivateKey(readFileSync(file)), Buffer.from(passphrase)));
  writeFileSync(`${file}.pass`, passphrase, { mode: 0o600 });
  return [...flags, `--passphrase-file=${file}.pass`];
}

/** @param status what differs from the status of a laboratory */
async function scene(t: ExecutionContext, status?: { laboratory: false; stateMachineVersion?: number }) {
  const tsa = new AuditedDevice();
  const { cluster } = tsa;
  const { node, appoint } = await serveCluster(t, tsa.keyed);
  const ann = appoint('ann', 'admin');
  const run = commandLineOf(status === undefined ? ann : withEncryptedKey(ann));
  const { admin, log, history } = node.backend;
  const { clients } = admin;
  const laboratoryStatus = admin.status;
  admin.status = () => ({ ...laboratoryStatus(), ...status });
  const erased: Uint8Array[] = [];
  admin.clients = (id) =>
    clients(id).map((view) => ({
      ...view,
      lastAudit: cluster.stateMachine.audit(view.device.id, view.device.lastSequence) ?? null,
    }));
  history.records = (question) => fakeHistory(cluster.leaves).records(question);
  log.body = (hash) => {
    const body = cluster.steps.flatMap(({ bodies }) => bodies).find((one) => equalBytes(one.hash, hash));
    return body === undefined || erased.some((one) => equalBytes(one, hash))
      ? Promise.reject(new RpcError('NOT_FOUND', 'the body was erased'))
      : Promise.resolve(body);
  };
  const directory = directoryFor(t);
  const deviceNow = () => cluster.stateMachine.device(tsa.device);
  const kindOf = (key: KeyObject): string => {
    const { certificates = [], recording = [] } = deviceNow()?.units ?? {};
    if (!certificates.some((unit) => equalBytes(unit.key, hashOf(key)))) return 'unregistered';
    return recording.some((one) => equalBytes(one, hashOf(key))) ? 'recording' : 'ordinary';
  };
  return {
    tsa,
    run,
    directory,
    neighbour: (subscriber: string) => new AuditedDevice(undefined, undefined, tsa.keyed, 'tsa2', subscriber),
    eraseUnits: () => erased.push(deviceNow()?.standing?.units ?? new Uint8Array(0)),
    /** Adds a new certificate for each key. */
    async add(keys: readonly KeyObject[], ...flags: readonly string[]) {
      const files = keys.map((key, i) => {
        writeFileSync(join(directory, `${i}.der`), unitCertificate(key));
        return join(directory, `${i}.der`);
      });
      const ran = await run(['client add-unit tsa1', ...files, ...flags].join(' '));
      return { ...ran, kinds: keys.map(kindOf) };
    },
  };
}

test.serial(
  'a new key of a TSA that records is a recording key, unless the operator says otherwise',
  async (t) => {
    const { tsa, add } = await scene(t);
    equip(tsa, 'recording', RECORDS);
    t.like(await add([newKey()]), { code: 0, kinds: ['recording'] });
    t.like(await add([newKey()], '--no-record-tokens'), { code: 0, kinds: ['ordinary'] });
  },
);

test.serial('a gate goes on recording after its only recording unit was removed', async (t) => {
  const { tsa, add } = await scene(t);
  equip(tsa, 'recording', RECORDS);
  equip(tsa, 'ordinary', IDLE_GATE);
  t.like(await add([newKey()]), { code: 0, kinds: ['recording'] });
});

test.serial('a known key keeps its kind, also after its removal and from another subscriber', async (t) => {
  const { tsa, neighbour, add } = await scene(t);
  const other = neighbour('s-2');
  const moved = equip(other, 'ordinary', NO_GATE);
  equip(other, 'ordinary', NO_GATE);
  const former = equip(tsa, 'ordinary', RECORDS);
  const formerRecording = equip(tsa, 'recording', RECORDS);
  const current = equip(tsa, 'recording', RECORDS);
  t.like(await add([moved, former, formerRecording, current, newKey()]), {
    code: 0,
    kinds: ['ordinary', 'ordinary', 'recording', 'recording', 'recording'],
  });
});

test.serial('an erased list of units does not end the recording', async (t) => {
  const { tsa, add, eraseUnits } = await scene(t);
  equip(tsa, 'recording', RECORDS);
  eraseUnits();
  equip(tsa, 'recording', RECORDS);
  t.like(await add([newKey()]), { code: 0, kinds: ['recording'] });
});

test.serial('a TSA that can no longer record gets a new key only with one of the flags', async (t) => {
  const { tsa, add } = await scene(t);
  const known = equip(tsa, 'recording', RECORDS);
  equip(tsa, 'ordinary', NO_GATE);
  const refused = await add([newKey()]);
  t.like(refused, { code: 2, kinds: ['unregistered'] });
  t.regex(refused.err, /last audit.*--record-tokens.*--no-record-tokens/s);
  t.like(await add([known]), { code: 0, kinds: ['recording'] });
  t.like(await add([newKey()], '--no-record-tokens'), { code: 0, kinds: ['ordinary'] });
  t.like(await add([newKey()], '--record-tokens'), { code: 0, kinds: ['recording'] });
});

test.serial(
  'a TSA beside a recording one of its subscriber needs a flag, except for a shared key',
  async (t) => {
    const { tsa, neighbour, add } = await scene(t);
    const shared = equip(neighbour('s-1'), 'recording', RECORDS);
    equip(tsa, 'ordinary', IDLE_GATE);
    const refused = await add([newKey()]);
    t.like(refused, { code: 2, kinds: ['unregistered'] });
    t.regex(refused.err, /another TSA of the subscriber s-1.*--record-tokens.*--no-record-tokens/s);
    t.like(await add([shared]), { code: 0, kinds: ['recording'] });
  },
);

test.serial('a subscriber who has never recorded gets an ordinary key, whatever others do', async (t) => {
  const { tsa, neighbour, add } = await scene(t);
  equip(neighbour('s-2'), 'recording', RECORDS);
  equip(tsa, 'ordinary', IDLE_GATE);
  t.like(await add([newKey()]), { code: 0, kinds: ['ordinary'] });
});

for (const [flag, kind] of [
  ['--record-tokens', 'recording'],
  ['--no-record-tokens', 'ordinary'],
] as const)
  test.serial(`the first unit of a TSA needs a choice, such as ${flag}`, async (t) => {
    const { add } = await scene(t, { laboratory: false });
    const key = newKey();
    const refused = await add([key]);
    t.like(refused, { code: 2, kinds: ['unregistered'] });
    t.regex(refused.err, /has no time-stamping unit.*--record-tokens.*--no-record-tokens/s);
    t.like(await add([key], flag), { code: 0, kinds: [kind] });
    t.like(await add([key]), { code: 0, kinds: [kind] }, 'a new certificate for that key');
  });

test.serial('a second unit, and a first one whose key has its kind already, need no choice', async (t) => {
  const { neighbour, add } = await scene(t, { laboratory: false });
  const shared = equip(neighbour('s-1'), 'ordinary', NO_GATE);
  t.like(await add([shared]), { code: 0, kinds: ['ordinary'] });
  t.like(await add([newKey()]), { code: 0, kinds: ['ordinary'] });
});

test.serial('a first unit needs no choice in a laboratory, or in a cluster that cannot record', async (t) => {
  for (const status of [undefined, { laboratory: false, stateMachineVersion: 8 } as const]) {
    const { add } = await scene(t, status);
    t.like(await add([newKey()]), { code: 0, kinds: ['ordinary'] });
  }
});

test.serial('a TSA that is audited by token, and a plain clock, have no choice to make', async (t) => {
  const { tsa, run, directory } = await scene(t, { laboratory: false });
  const identityOf = (name: string): string => `taa://${tsa.genesis.clusterId}/client/${name}`;
  const url = 'https://tsa.example/';
  tsa.order({
    command: 'registerTokenClient',
    subscriber: 's-2',
    identity: identityOf('appliance'),
    url,
    policy: {},
  });
  const spki = spkiOf(newKey());
  tsa.order({
    command: 'registerClient',
    subscriber: 's-3',
    identity: identityOf('clock'),
    spki,
    policy: { lease: durNs(0n) },
    details: null,
  });
  for (const name of ['appliance', 'clock']) {
    writeFileSync(join(directory, name), unitCertificate(newKey()));
    t.like(await run(`client add-unit ${name} ${join(directory, name)}`), { code: 0 }, name);
  }
});
