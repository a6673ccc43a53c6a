/**
 * Tests the detailed explanation of a time-stamp's answer for each cause of No, In doubt and Not shown. test/fixtures/screens/details holds
 * the expected output in English and Japanese, for people to review.
 */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { DAY } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { ArchivedLog, genesisBeside } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { detailsScenes, type Scene } from '../../../support/evidence/stories/details-stories.js';
import { taactl, taactlOnScreen, type Ran } from '../../../support/taactl/run.js';
import { keptScreen } from '../../../support/terminal.js';
import { onDate } from '../../../support/today.js';

/** @returns the folder with contract.txt and its token, and an archive of the log three days later */
async function stage(t: ExecutionContext, { version, records, isOfOwnTsa, source, tell }: Scene) {
  const log = new LongLog(version);
  const folder = directoryFor(t);
  if (isOfOwnTsa === undefined) {
    log.registerUnit(records);
    log.audits(2);
  }
  tell(log, (claimed) => log.stamp(folder, 'contract', claimed));
  const days = source === 'proof' ? 0 : 3;
  for (let day = 0; day < days; day++) {
    log.wait(DAY);
    log.cluster.propose('n1', { kind: 'checkpoint' });
  }
  if (hasFeature(log.cluster.stateMachine.stateMachineVersion(), 'doubts')) await log.doubtsFile();
  return { log, folder, archive: await new ArchivedLog(log).exported(t) };
}

/** @returns the command as a reader types it, and a function that runs it with further flags */
async function commandOf(t: ExecutionContext, scene: Scene) {
  const { log, folder, archive } = await stage(t, scene);
  const run = (words: readonly string[], how: (args: readonly string[]) => Promise<Ran> = taactl) =>
    onDate(log.cluster.now, () => how([...words, '--genesis', genesisBeside(archive)]));
  const inFolder = (word: string): string => (/^\w+\.\w/.test(word) ? join(folder, word) : word);
  const fromArchive = ['--data-dir', archive];
  const document = inFolder('contract.txt');
  if (scene.source === 'proof') await run(['check', document, '--save-proof', ...fromArchive]);
  if (scene.source === 'bracket') {
    const saved = ['--token', inFolder('contract.tsr'), '--out', join(folder, 'other')];
    await run(['cert', 'get', log.device, ...saved, ...fromArchive]);
    for (const file of readdirSync(folder)) if (scene.withheld?.test(file)) rmSync(join(folder, file));
  }
  const typed =
    scene.source === 'bracket' ? 'cert verify other.bracket --token contract.tsr' : 'check contract.txt';
  const words = [...typed.split(' ').map(inFolder), ...(scene.source === undefined ? fromArchive : [])];
  return {
    typed,
    ask: (flags: readonly string[], how?: Parameters<typeof run>[1]) => run([...words, ...flags], how),
  };
}

/** The lines below the title of the details. Keys are new in each run, and so are the hashes. */
function detailsIn(out: string, { source }: Scene): string {
  const paragraphs = stripVTControlCharacters(out).split('\n\n');
  // `cert verify` ends with the names of its files.
  const details =
    source === 'bracket' ? `${paragraphs.slice(0, 2).join('\n\n')}\n…\n` : `…\n${paragraphs.at(-1)}`;
  return details.replaceAll(/[0-9a-f]{64}/g, 'x'.repeat(64));
}

for (const [name, scene] of Object.entries(detailsScenes))
  test(`the details of the scene ${name} explain its answer, as the kept screens show`, async (t) => {
    const { typed, ask } = await commandOf(t, scene);
    const details = scene.source === 'bracket' ? [] : ['--details'];
    for (const language of ['en', 'ja']) {
      const flags = [...details, '--language', language];
      const { out } = await ask(flags, (args) => taactlOnScreen(args, 100));
      const shown = detailsIn(out, scene);
      t.is(shown, keptScreen(`details/${language}/${name}`, `taactl ${typed} ${flags.join(' ')}`, shown));
    }
    const json = (await ask(['-o', 'json'])).json();
    const [judged = json] = (json['documents'] ?? []) as readonly unknown[];
    t.like(judged, { answer: scene.answer });
    const unwrapped = detailsIn((await ask(details)).out, scene);
    t.regex(unwrapped, scene.says);
    t.is(/TSA +.*\bd-[0-9a-f]{16}/.test(unwrapped), scene.namesNoTsa === undefined);
  });
