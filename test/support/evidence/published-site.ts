/**
 * Provides the published folder of a simulated TAA, a web server for that folder that can misbehave, and a user who checks an invoice
 * against the evidence at the server's URL.
 */

import { createHash, generateKeyPairSync } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { MINUTE, taiNs } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { hourOf, listFileName } from '#evidence/moment/list-file.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { publishFolderFiles } from '#operations/procedures/folder-publication.js';
import { directoryFor } from '../directory-for.js';
import { listen } from '../node/runtime/delivery/http-servers.js';
import type { ServerIdentity } from '../node/runtime/delivery/private-ca.js';
import { taactl } from '../taactl/run.js';
import { onDate } from '../today.js';
import { hourlyFileOf, proofOf } from './anchoring.js';
import { AuditedDevice, LEASE } from './audited-device.js';
import { evidenceFileOf, optIn, publishedEvidence } from './coverage.js';
import { RecordingScene } from './stories/recording-stories.js';
import { unitCertificate } from './token-maker.js';

const INVOICE = 'Amount: 10000 yen\n';

export type Fault = (response: ServerResponse, file: Buffer) => void;

/** Serves a folder with ETags. `faults` replace the answers for single files, and the one of `*` for all. */
export async function serveFolder(t: ExecutionContext, folder: string, tls?: ServerIdentity) {
  const faults = new Map<string, Fault>();
  /** Each as `NAME STATUS`. */
  const requests: string[] = [];
  const { server, origin } = await listen(t, tls, ({ url = '', headers }, response) => {
    const name = url.replace('/evidence/', '');
    const file = existsSync(join(folder, name)) ? readFileSync(join(folder, name)) : null;
    const fault = faults.get(name) ?? faults.get('*');
    const etag = file && `"${createHash('sha256').update(file).digest('hex')}"`;
    const status = etag === null ? 404 : headers['if-none-match'] === etag ? 304 : 200;
    requests.push(`${name} ${fault === undefined ? status : 'fault'}`);
    if (fault !== undefined) fault(response, file ?? Buffer.alloc(0));
    else response.writeHead(status, etag === null ? {} : { etag }).end(status === 200 ? file : '');
  });
  const stop = (): void => server.close().closeAllConnections();
  return { address: `${origin}/evidence/`, faults, requests, stop };
}

export const newUnitKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;

interface SiteOptions {
  /** Whether the TSA records its tokens. */
  readonly records?: boolean;
  /** A second device shares the unit. */
  readonly hasStandby?: boolean;
  readonly key?: ReturnType<typeof newUnitKey>;
}

/** The TSA `tsa1` has stamped `invoices/invoice.txt` with a token that carries no certificate. The TSA `other` has stamped nothing. */
export async function publishedSite(t: ExecutionContext, options: SiteOptions = {}) {
  const { records = false, hasStandby = false, key = newUnitKey() } = options;
  const root = directoryFor(t);
  const www = join(root, 'evidence');
  const invoices = join(root, 'invoices');
  for (const folder of [www, invoices]) mkdirSync(folder);

  const scene = new RecordingScene();
  const { tsa } = scene;
  const hosts = hasStandby ? [tsa, scene.partner()] : [tsa];
  const certificate = { serial: 21 };
  const unit = unitCertificate(key, certificate);
  const recording = records ? [sha256(readUnitCertificate(unit)?.spki ?? unit)] : undefined;
  for (const host of hosts) host.units([unit], recording);
  const other = new AuditedDevice(undefined, LEASE, tsa.keyed, 'other');
  other.units([unitCertificate(newUnitKey(), { serial: 22 })]);
  optIn(other);
  scene.signWith(key, { certificate, withoutCertificate: true, digest: sha256(bytesOf(INVOICE)) });
  for (const host of hosts) scene.at(-30, host).audit();
  if (records) scene.at(10).recordTokens([scene.token]);
  for (const host of hosts) scene.at(30, host).audit();
  scene.pass(90);
  const invoice = join(invoices, 'invoice.txt');
  writeFileSync(invoice, INVOICE);
  writeFileSync(`${invoice}.tsr`, scene.token);

  const { genesis, genesisFile } = tsa;
  const list = listFileName(tsa.device, hourOf(scene.read));
  const publish = async (): Promise<void> => {
    for (const host of [...hosts, other])
      writeFileSync(join(www, `${host.name}.evidence`), await evidenceFileOf(host));
    if (records) writeFileSync(join(www, list), await hourlyFileOf(scene));
    await publishFolderFiles({ genesis, genesisFile, choices: new Map(), clients: [] }, www);
  };
  await publishedEvidence(tsa);
  await publish();

  const { fingerprint } = hashGenesisFile(genesisFile);
  const environment = { XDG_CACHE_HOME: join(root, 'cache') };
  /** @param later how long after the log's present the holder checks */
  const run = (flags: readonly string[], later = 0n, variables = {}) =>
    onDate(tsa.cluster.now + later, () => taactl(['check', ...flags], { ...environment, ...variables }));
  const check = async (address: string, later = 0n, variables = {}) => {
    const flags = [invoices, '--evidence', address, '--genesis-hash', fingerprint, '-o', 'json'];
    const { code, err, json } = await run(flags, later, variables);
    const { documents, fetchFailures } = json() as {
      documents: { answer: string; next: string }[];
      fetchFailures: { url: string; reason: string }[];
    };
    const { answer, next } = documents[0] ?? {};
    return { code, answer, next, err, failed: fetchFailures.map(({ url }) => url.slice(address.length)) };
  };
  return {
    scene,
    hosts,
    root,
    www,
    invoices,
    invoice,
    list,
    fingerprint,
    cache: join(environment.XDG_CACHE_HOME, 'taactl', 'evidence', fingerprint),
    publish,
    run,
    check,
    read: (name: string): Buffer => readFileSync(join(www, name)),
    /** As a sender would. */
    saveProof: async (): Promise<void> => writeFileSync(`${invoice}.proof`, await proofOf(scene)),
    addDoubt: (host = tsa): void => {
      const { time } = scene.read;
      tsa.wait(MINUTE);
      const period = { since: taiNs(time - MINUTE), until: taiNs(time + MINUTE) };
      tsa.order({ command: 'addDoubt', device: host.device, ...period, reason: 'wrong' });
    },
  };
}
