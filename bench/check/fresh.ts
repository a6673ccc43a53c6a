/** Tokens that the laboratory has just recorded, as on the day on which a customer has them stamped: many tokens share each audit. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { sha256 } from '#base/crypto.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { LAB_POLICY, Laboratory } from '#lab/laboratory.js';
import { until } from '../../test/support/cluster/until.js';
import { compared, inTurns, type Build } from '../support/builds.js';
import { whenInterrupted } from '../support/interrupt.js';
import { print } from '../support/print.js';
import { flagsOf } from './scattered.js';
import { timedCheck } from './timed.js';

const CLIENTS = 4;
const REQUEST_TIMEOUT_MS = 60_000;
/** The share of the tokens that is checked again from a node's data directory, which has no index. */
const SHARE_WITHOUT_INDEX = 1 / 4;

/** Each build's `taactl` checks the same tokens through the cluster, and then a part of them from the directory of a stopped node. */
export async function measureFresh(folder: string, files: number, builds: readonly Build[]): Promise<void> {
  const all = join(folder, 'documents');
  const some = join(all, 'some');
  const fewer = Math.ceil(files * SHARE_WITHOUT_INDEX);
  const measure = async (
    of: string,
    path: string,
    count: number,
    flags: readonly string[],
  ): Promise<void> => {
    const results = await inTurns(builds, 3, async ({ name, root }) => {
      const figures = await timedCheck(path, count, flags, join(root, 'dist/cmd/taactl.js'));
      print({ bench: 'check', of, build: name, files: count, ...figures });
      return figures;
    });
    if (builds.length > 1) print({ bench: 'check', of, files: count, ...compared(results) });
  };
  const lab = await Laboratory.prepare(join(folder, 'lab'), () => undefined, LAB_POLICY);
  const { cluster } = lab;
  const orderly = whenInterrupted(() => cluster.killAll());
  try {
    await lab.startNodes();
    await lab.gate.start(await cluster.register('tsa-honest'), (client) => lab.honest.run(client));
    await awaitAudits(lab, 2);
    mkdirSync(some, { recursive: true });
    await stampFiles(
      lab,
      Array.from({ length: files }, (_, n) => join(n < fewer ? some : all, String(n))),
    );
    await awaitAudits(lab, 3);
    await measure('fresh tokens', all, files, flagsOf(cluster, null));
  } finally {
    await lab.close();
    orderly();
  }
  const directory = cluster.dataDirectory(cluster.names[0] as string);
  await measure('a data directory', some, fewer, [
    '--data-dir',
    directory,
    '--genesis',
    cluster.files.genesisFile,
  ]);
}

async function awaitAudits({ honest }: Laboratory, count: number): Promise<void> {
  const wanted = honest.observation.certificates + count;
  await until('the TSA is audited', () => honest.observation.certificates >= wanted);
}

/** Writes PATH.txt and its token for each path. */
async function stampFiles({ gate }: Laboratory, paths: readonly string[]): Promise<void> {
  const waiting = paths.toReversed();
  const client = async (): Promise<void> => {
    for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
      const request = encodeTimeStampRequest({
        digest: sha256(Buffer.from(path)),
        nonce: 1n,
        wantsCertificate: true,
      });
      let response = await gate.ask(request, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
      // On a busy machine, a lease may end before the next audit.
      while (readTimeStampResponse(response)?.status !== 'granted') {
        await delay(1_000);
        response = await gate.ask(request, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
      }
      writeFileSync(`${path}.txt`, path);
      writeFileSync(`${path}.tsr`, response);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
}
