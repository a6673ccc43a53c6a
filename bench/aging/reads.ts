/** What `taactl` reads as the log grows, and how long it takes from another city. */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { narrowReads } from '../../test/support/growth/reads.js';
import { inTurns, type Build } from '../support/builds.js';
import { DelayedLinks } from '../support/delayed-links.js';
import { print } from '../support/print.js';
import { median, rounded } from '../support/statistics.js';
import { runProgram, withGrowingLog } from './programs.js';

const ONE_WAY_MS = 10;
const DOCUMENT_BYTES = 8_000_000;

/** All builds ask the nodes of the last one, so that they can be compared on the same log. */
export function measureReads(directory: string, builds: readonly Build[], audits: number): Promise<void> {
  const program = join((builds.at(-1) as Build).root, 'dist', 'cmd', 'taad.js');
  return withGrowingLog({ directory, process: { program } }, async (log) => {
    const rows = narrowReads.flatMap((line) =>
      builds.map((build) => ({ line, build, kB: new Array<number>() })),
    );
    for (const length of [audits / 10, audits]) {
      await log.growTo(length);
      for (const { line, build, kB } of rows) {
        const before = log.bytes;
        await runProgram(build, 'taactl', log.argumentsOf(line));
        kB.push(rounded((log.bytes - before) / 1000));
      }
    }
    for (const { line, build, kB } of rows)
      print({
        bench: 'aging',
        part: 'reads',
        line,
        build: build.name,
        audits,
        kB,
        ratio: rounded((kB[1] ?? NaN) / (kB[0] ?? NaN)),
      });
  });
}

/** Each build asks its own nodes. The near reader uses the same link without its delay, because the link takes processor time. */
export async function measureDistance(
  directory: string,
  build: Build,
  audits: number,
  rounds: number,
): Promise<void> {
  const links = await DelayedLinks.open(1, 0);
  const program = join(build.root, 'dist', 'cmd', 'taad.js');
  await withGrowingLog({ directory, process: { program } }, async (log) => {
    await log.growTo(audits);
    const port = links.to('reader', log.directPorts.administration);
    const upload = 'document add $DIR/scan.pdf --output json';
    for (const line of ['audit verify', 'archive export $OUT', upload, 'document get $DOCUMENT --out $OUT']) {
      const pairs = await inTurns([0, ONE_WAY_MS], rounds, async (delayMs) => {
        links.delay(delayMs);
        if (line === upload) writeFileSync(log.path('scan.pdf'), randomBytes(DOCUMENT_BYTES));
        const { seconds, output } = await runProgram(build, 'taactl', log.argumentsOf(line, { port }));
        if (line === upload) log.words.set('DOCUMENT', /[0-9a-f]{64}/.exec(output)?.[0] ?? '');
        return seconds;
      });
      const [nearSeconds = NaN, farSeconds = NaN] = [0, 1].map((side) =>
        median(pairs.map((pair) => pair[side] ?? NaN)),
      );
      print({
        bench: 'aging',
        part: 'distance',
        line,
        build: build.name,
        audits,
        nearSeconds,
        farSeconds,
        ratio: rounded(farSeconds / nearSeconds),
      });
    }
  }).finally(() => links.close());
}
