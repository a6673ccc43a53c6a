/**
 * Makes the golden files of the wire formats: `node dist/test/support/platform/wire/golden-maker.js DIR`. Run once for each version of a
 * format; what was published is never made again.
 */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { issueNode } from '#operations/operator/issuing.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { testCluster } from '../pki/material.js';
import { golden, passphrase, readings } from './golden.js';

const [, , directory] = process.argv;
if (directory === undefined) throw new Error('give the directory to write to');
const write = (name: string, bytes: Uint8Array | string): void => {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), bytes, { flag: 'wx' });
};

const files = await golden();
for (const [name, bytes] of files) write(name, bytes);

// The key of a TSA, and what it signs: other bytes at every making.
const key = generateKey('ecdsa-p256');
const signer = softwareSigner(key);
write('keys/tls.key', protectKey(key, passphrase));
write('keys/tls.spki', signer.spki);
for (const name of ['tsa/readings', 'tsa/stopped']) {
  const statement = files.get(`${name}.cbor`) ?? new Uint8Array(0);
  write(`${name}.signature`, signer.signNow(statement));
}

// What the certificate authority hands on of a node.
const folder = mkdtempSync(join(tmpdir(), 'taa-member-'));
const { member } = issueNode({
  authority: testCluster().authority,
  identity: { clusterId: readings.cluster, role: 'node', name: 'tokyo' },
  site: 'tokyo',
  kind: 'full',
  days: 7,
  passphrase,
  dnsNames: [],
  ipAddresses: [],
  out: join(folder, 'tokyo'),
});
write('member.yaml', readFileSync(member));
rmSync(folder, { recursive: true });
