/**
 * Creates an empty restic repository as restic's design document describes it. `restic init` tunes scrypt to half a second, which every
 * later command pays again, so a table of many runs would mostly derive keys.
 */

import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SCRYPT = { N: 2, r: 8, p: 1 };

const littleEndian = (bytes: Uint8Array): bigint =>
  BigInt(`0x${Buffer.from(bytes.toReversed()).toString('hex')}`);

/** AES-256-CTR with Poly1305-AES. @param key 32 bytes for the cipher, and 16 each for the MAC's k and r */
function seal(key: Buffer, value: object): Buffer {
  const nonce = randomBytes(16);
  const text = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(JSON.stringify(value));
  const r = littleEndian(key.subarray(48)) & 0x0ffffffc_0ffffffc_0ffffffc_0fffffffn;
  let sum = 0n;
  for (let at = 0; at < text.length; at += 16)
    sum = ((sum + littleEndian(Uint8Array.of(...text.subarray(at, at + 16), 1))) * r) % (2n ** 130n - 5n);
  sum += littleEndian(createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce));
  const mac = Buffer.from(BigInt.asUintN(128, sum).toString(16).padStart(32, '0'), 'hex').toReversed();
  return Buffer.concat([nonce, text, mac]);
}

export function createCheapRepository(directory: string, password: string): void {
  for (const name of ['data', 'index', 'keys', 'locks', 'snapshots'])
    mkdirSync(join(directory, name), { recursive: true });
  const master = randomBytes(64);
  const salt = randomBytes(64);
  const part = (from: number, to: number): string => master.toString('base64', from, to);
  const data = seal(scryptSync(password, salt, 64, SCRYPT), {
    encrypt: part(0, 32),
    mac: { k: part(32, 48), r: part(48, 64) },
  });
  const key = JSON.stringify({
    created: new Date(),
    username: 'tester',
    hostname: 'test',
    kdf: 'scrypt',
    ...SCRYPT,
    salt: salt.toString('base64'),
    data: data.toString('base64'),
  });
  writeFileSync(join(directory, 'keys', createHash('sha256').update(key).digest('hex')), key);
  const config = { version: 2, id: randomBytes(32).toString('hex'), chunker_polynomial: '25b468838dcb75' };
  writeFileSync(join(directory, 'config'), seal(master, config));
}
