/**
 * A process of TSAs with the SDK, audited at their own pace (./audit.ts): most of the machine's work must not be done by the process
 * that measures.
 */

import { mkdirSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { connect as connectTsa, TsaClient } from '#sdk/index.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { FromTsas, Tally, ToTsas } from './logs/audited-messages.js';

const FIRST_CERTIFICATE_MS = 180_000;

type Sdk = { readonly connect: typeof connectTsa };
type Load = Extract<ToTsas, { readonly kind: 'load' }>;

const tell = (message: FromTsas): void => void process.send?.(message);

/** The clock of this host, which the laboratory's reference serves too. */
function hostNow(): TaiNs {
  const posixUs = Math.round((performance.timeOrigin + performance.now()) * 1000);
  return taiNs(taiFromPosixNs(BigInt(posixUs) * 1000n, builtinLeapTable));
}

const clients: TsaClient[] = [];
let tally: Tally | null = null;

async function load({ sdk, genesisFile, tsas, auditEveryNs, cluster, endpoints }: Load): Promise<void> {
  const { connect } = (await import(pathToFileURL(sdk).href)) as Sdk;
  const trust = new Uint8Array(readFileSync(genesisFile));
  for (const { store, pem } of tsas) {
    mkdirSync(store, { recursive: true });
    clients.push(
      watched(
        connect({
          cluster,
          endpoints,
          trust,
          tls: pem,
          store,
          software: 'taa bench',
          auditEveryNs: BigInt(auditEveryNs),
          clock: { timescale: 'tai', now: hostNow },
        }),
      ),
    );
  }
  await Promise.all(clients.map((client) => client.permitted(FIRST_CERTIFICATE_MS)));
  tell({ kind: 'permitted' });
}

function watched(client: TsaClient): TsaClient {
  client.on('verdict', ({ outcome }) => {
    if (tally === null || outcome.verdict === 'pass') return;
    const { withoutCertificate } = tally;
    withoutCertificate[outcome.reason] = (withoutCertificate[outcome.reason] ?? 0) + 1;
  });
  client.on('certificate', ({ measuredAt, receipt }) => {
    tally?.latenciesMs.push(Number(hostNow() - measuredAt) / 1e6);
    tally?.receipts.push(Buffer.from(receipt).toString('base64'));
  });
  return client;
}

process.on('message', (message: ToTsas) => {
  switch (message.kind) {
    case 'load':
      void load(message);
      break;
    case 'measure':
      tally = { latenciesMs: [], withoutCertificate: {}, receipts: [] };
      break;
    case 'report':
      if (tally !== null) tell({ kind: 'measured', tally });
      tally = null;
      break;
    case 'close':
      void Promise.all(clients.map((client) => client.close())).then(() => process.exit());
      break;
  }
});
// Whoever measures is gone.
process.on('disconnect', () => process.exit());
