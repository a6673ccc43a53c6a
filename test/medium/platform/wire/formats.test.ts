/** Tests the golden files of docs/reference/formats.md for the messages between programs, and for the files of a TSA and of a key directory. */

import { chmodSync, copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { decodeClockGossip } from '#node/core/cluster-time/cluster-time.js';
import { readMemberFile } from '#operations/operator/genesis-making.js';
import { readOutline } from '#operations/operator/recovery-file.js';
import { openKeyDirectory } from '#platform/pki/key-store.js';
import { decodeMessage } from '#raft/codec.js';
import { StopStore } from '#sdk/store/stop-store.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { parseUtc } from '#base/time/utc-label.js';
import { nodeVerifier } from '#base/crypto.js';
import { readingsOf } from '#evidence/device-statements.js';
import { instantFromProto, instantToProto } from '#platform/wire/mapping/common.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { messages, sender, tag } from '../../../support/raft/every-message.js';
import {
  clockWord,
  golden,
  instantLine,
  instants,
  outline,
  passphrase,
  readings,
  stop,
} from '../../../support/platform/wire/golden.js';
import { directoryFor } from '../../../support/directory-for.js';

const pathOf = (name: string): string => join(findPackageRoot(), 'test/fixtures/formats', name);
const file = (name: string): Uint8Array => new Uint8Array(readFileSync(pathOf(name)));
const lines = (name: string): readonly string[] =>
  Buffer.from(file(name)).toString('utf8').trimEnd().split('\n');

test('what this program writes today is, byte for byte, what the golden files hold', async (t) => {
  for (const [name, bytes] of await golden()) t.deepEqual(file(name), bytes, name);
});

test('every form of an instant round-trips, except that POSIX time cannot express an inserted second', (t) => {
  t.is(lines('instants.txt').length, instants.length);
  for (const line of lines('instants.txt')) {
    const [tai = '', offset, utc = '', jst = '', posix = ''] = line.split(' ');
    const instant = taiNs(BigInt(tai));
    t.is(instantLine(instant), line);
    t.is(parseUtc(utc, builtinLeapTable), instant);
    t.is(parseUtc(jst, builtinLeapTable), instant);
    const sent = { earliest: instant, best: instant, latest: instant, taiMinusUtc: Number(offset) };
    t.deepEqual(instantFromProto('instant', instantToProto(sent) as never), sent);
    const second = taiFromPosixNs(BigInt(posix) * NS_PER_S, builtinLeapTable);
    t.is(instant >= second && instant < second + NS_PER_S, !utc.includes(':60.'));
  }
});

test('messages of consensus: each kind reads back', (t) => {
  const read = lines('raft-messages.txt').map((line) => {
    const [kind, hex = ''] = line.split(' ');
    const decoded = decodeMessage(tag, new Uint8Array(Buffer.from(hex, 'hex')));
    if (!decoded.ok) throw new Error(`${kind ?? ''}: ${decoded.reason}`);
    t.is(decoded.message.kind, kind as never);
    t.deepEqual([decoded.from, decoded.incarnation], [sender.id, sender.incarnation]);
    return decoded.message;
  });
  t.deepEqual(read, messages);
});

test('a clock word reads back', (t) => {
  t.deepEqual(decodeClockGossip(file('clock/gossip.cbor')), clockWord);
});

test('a TSA signs its readings and its stop; the node takes these readings and no others', (t) => {
  t.deepEqual(readingsOf(file('tsa/readings.cbor'), readings), readings.readings);
  t.is(readingsOf(file('tsa/readings.cbor'), { ...readings, request: readings.request + 1 }), null);
  for (const name of ['tsa/readings', 'tsa/stopped']) {
    const statement = file(`${name}.cbor`);
    const signature = file(`${name}.signature`);
    t.true(nodeVerifier.verify('ecdsa-p256-sha256', file('keys/tls.spki'), statement, signature), name);
  }
});

test('a stop that a TSA has stored stands after a restart, and not in another cluster', (t) => {
  const directory = directoryFor(t);
  copyFileSync(pathOf('tsa/STOP'), join(directory, 'STOP'));
  t.deepEqual(new StopStore(directory, readings.cluster).read(), { kind: 'stop', stop });
  t.is(new StopStore(directory, 'other.example').read().kind, 'damaged');
});

test('an encrypted key of a key directory opens with its passphrase', (t) => {
  const directory = directoryFor(t);
  copyFileSync(pathOf('keys/tls.key'), join(directory, 'tls.key'));
  chmodSync(join(directory, 'tls.key'), 0o600);
  t.deepEqual(openKeyDirectory({ directory, passphrase }).signer('tls').spki, file('keys/tls.spki'));
  const wrong = openKeyDirectory({ directory, passphrase: new Uint8Array([1]) });
  t.throws(() => wrong.signer('tls'), { code: 'PASSPHRASE_WRONG' });
});

test('a member file and a recovery outline round-trip between commands', (t) => {
  const member = readMemberFile(pathOf('member.yaml'), readings.cluster, '192.0.2.1:7401');
  t.like(member, {
    id: 'tokyo',
    site: 'tokyo',
    kind: 'full',
    tlsIdentity: 'taa://taa.example.jp/node/tokyo',
  });
  t.deepEqual([member.logKey.length, member.tlsKey?.length], [32, 91]);
  const { cluster, act } = readOutline('outline', lines('recovery-outline.yaml').join('\n'));
  t.is(cluster, outline.cluster);
  t.like(act, { node: outline.node, lastIndex: outline.lastIndex, lastTerm: outline.lastTerm });
  t.is(Buffer.from(act.incarnation).toString('hex'), outline.directory);
});
