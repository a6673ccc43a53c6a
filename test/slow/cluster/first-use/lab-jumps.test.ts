/** Takes one laboratory through each of its jumps in time. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabControls } from '#lab/controls.js';
import { Laboratory } from '#lab/laboratory.js';
import { SAMPLE_PDF } from '#lab/rfc3161/sample-pdf.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';

const TIMEOUT_MS = 900_000;
const directory = mkdtempSync(join(tmpdir(), 'taa-jumps-'));
const printed: string[] = [];
const print = (line: string): void => void printed.push(line);
let lab: Laboratory;
let controls: LabControls;
/** For each skip of the calendar, whether a node or the honest TSA was running. A failed audit or a doubt shows that only by chance. */
const ranAtSkips: boolean[] = [];

const isGateListening = (): Promise<boolean> =>
  lab.gate.ask(new Uint8Array(0), AbortSignal.timeout(TIMEOUT_MS)).then(
    () => true,
    () => false,
  );

test.before(async (t) => {
  t.timeout(TIMEOUT_MS);
  lab = await Laboratory.prepare(directory, print);
  controls = new LabControls(lab, print);
  const skipTo = lab.time.skipTo.bind(lab.time);
  lab.time.skipTo = async (instant) => {
    const { cluster } = lab;
    ranAtSkips.push(cluster.names.some((node) => cluster.isRunning(node)) || (await isGateListening()));
    await skipTo(instant);
  };
  await lab.startNodes();
  await lab.startTsas();
  await lab.site.start();
  await lab.stampSample(AbortSignal.timeout(TIMEOUT_MS));
});

test.after.always(async () => {
  await (controls as LabControls | undefined)?.close();
  await (lab as Laboratory | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

for (const lever of ['leap-second', 'skip-days', 'end-month'] as const)
  test.serial(`the jump of ${lever} says what it is doing, and the honest TSA fails no audit`, async (t) => {
    t.timeout(TIMEOUT_MS);
    printed.length = 0;
    ranAtSkips.length = 0;
    await until('the lever', async () => (await controls.use(lever)) === null);
    const shown = controls.stories[0]?.activity?.en ?? 'no activity';
    t.true(printed.includes(shown), 'the page and the terminal say the same from the start');
    await until('its end', () => controls.stories[0]?.ending !== 'watching', TIMEOUT_MS);
    const terminal = printed.join('\n');
    t.like(controls.stories[0], { ending: 'goesOn', activity: null }, terminal);
    t.regex(terminal, /^Stopping the TSAs.* …$[^]*^Starting the TSAs …$/m);
    t.deepEqual(new Set(ranAtSkips), new Set([false]));
    t.notRegex(terminal, /tsa-honest +fail/);
    t.notRegex(terminal, /released/, 'a rebooted node needs no release');
    t.true(await isGateListening());
  });

test.serial('a document from before all jumps gets a final Yes', async (t) => {
  const { code, out, err } = await commandLine(lab.cluster)('check', join(directory, SAMPLE_PDF), '--final');
  t.is(code, 0, out + err);
});
