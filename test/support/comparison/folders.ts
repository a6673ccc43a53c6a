/**
 * Has the working tree and another build each run `taactl check` on the same generated folders, and compares
 * their JSON.
 */

import type * as TaactlModule from '../../../cmd/taactl/program.js';
import { importFrom } from '../cluster/builds/other-builds.js';
import type { HasTeardown } from '../teardown.js';
import {
  equipReaders,
  type Check,
  type Checked,
  type CheckOptions,
  type Line,
} from '../verifier/folders/readers.js';
import {
  describe,
  filesOf,
  generateScene,
  truthOf,
  withoutSender,
  type Outline,
  type Scene,
} from '../verifier/folders/scene.js';
import { days, type Day } from '../verifier/folders/timeline.js';
import { makeWorld, type World } from '../verifier/folders/world.js';
import {
  differingFields,
  type Comparison,
  type DocumentDifference,
  type DocumentResult,
  type DocumentSituation,
} from './difference.js';

export const WHOLE_CHECK = '.';

export interface FolderStory {
  readonly seed: number;
  /** Without it, the story changes whenever the generator gains a move. */
  readonly outline?: Outline;
}

interface Trial {
  readonly scene: Scene;
  readonly period?: Day;
}

/**
 * The reader's own folder, the same with the sender's files, and that again for the period of the first
 * stamps.
 */
async function trialsOf(world: World, { seed, outline }: FolderStory): Promise<readonly Trial[]> {
  const scene = await generateScene(world, seed, { outline, leavesOut: seed % 4 === 0 });
  const whole = [{ scene }, { scene, period: days.stamped }];
  return outline === undefined ? [{ scene: withoutSender(scene) }, ...whole] : whole;
}

/** A new key of the JSON breaks no script. */
function withKeysOf(model: unknown, value: unknown): unknown {
  if (Array.isArray(value))
    return value.map((item, at) => withKeysOf(Array.isArray(model) ? (model[at] ?? model[0]) : null, item));
  if (!(model instanceof Object) || !(value instanceof Object)) return value;
  const known = Object.entries(value).filter(([key]) => key in model);
  return Object.fromEntries(known.map(([key, part]) => [key, withKeysOf(Reflect.get(model, key), part)]));
}

/** The manual promises no order of a document's rows. */
const withSortedRows = (line: Line): Line => ({
  ...line,
  rows: line.rows.toSorted((a, b) => `${a.file} ${a.time}`.localeCompare(`${b.file} ${b.time}`)),
});

function resultsIn({ lines }: Checked, hasPeriod: boolean): ReadonlyMap<string, DocumentResult> {
  return new Map(
    lines.values().map((line) => [line.file, hasPeriod ? { answer: 'inPeriod' } : withSortedRows(line)]),
  );
}

/** The totals only count the rows, which are compared themselves. */
const wholeOf = ({ exitCode, summary }: Checked): DocumentResult =>
  ({ ...summary, totals: null, exitCode, answer: String(summary['result']) }) as DocumentResult;

const ABSENT: DocumentResult = { answer: 'absent' };

const withoutSentences = (result: DocumentResult): string =>
  JSON.stringify(result, (key, value: unknown) => (key === 'reason' || key === 'text' ? null : value));

function differencesIn({ scene, period }: Trial, ofRelease: Checked, ofTree: Checked, replay: string) {
  const hasPeriod = period !== undefined;
  const story = [...describe(scene), ...(hasPeriod ? [`the period is day ${period}`] : [])].join('\n    ');
  const compare = (file: string, released = ABSENT, ofCurrent = ABSENT): readonly DocumentDifference[] => {
    const current = withKeysOf(released, ofCurrent) as DocumentResult;
    const fields = differingFields(released, current);
    if (fields.length === 0) return [];
    return [{ subject: 'document', replay, story, scene, file, hasPeriod, fields, released, current }];
  };
  const before = resultsIn(ofRelease, hasPeriod);
  const after = resultsIn(ofTree, hasPeriod);
  const files = new Set([...before.keys(), ...after.keys()]);
  const ofDocuments = [...files].flatMap((file) => compare(file, before.get(file), after.get(file)));
  // The exit code and the summary follow from the documents, so they tell something new only if those agree.
  const agree = ofDocuments.every(
    ({ released, current }) => withoutSentences(released) === withoutSentences(current),
  );
  return [
    ...ofDocuments,
    ...(agree && !hasPeriod ? compare(WHOLE_CHECK, wholeOf(ofRelease), wholeOf(ofTree)) : []),
  ];
}

export async function compareFolder(
  world: World,
  checks: { readonly released: Check; readonly current: Check },
  story: FolderStory,
  replay: string,
): Promise<Comparison<DocumentDifference>> {
  const verdicts: string[] = [];
  const differences: DocumentDifference[] = [];
  for (const trial of await trialsOf(world, story)) {
    const { scene, period } = trial;
    const files = filesOf(scene);
    const released = await checks.released(scene.reader, files, { period });
    const current = await checks.current(scene.reader, files, { period });
    verdicts.push(...current.lines.values().map(({ answer }) => answer));
    differences.push(...differencesIn(trial, released, current, replay));
  }
  return { verdicts, differences };
}

async function withTeardown<Result>(work: (t: HasTeardown) => Promise<Result>): Promise<Result> {
  await using tasks = new AsyncDisposableStack();
  return await work({ teardown: (task) => tasks.defer(task) });
}

/** @param checkout the other build */
export const withFolderComparison = (
  checkout: string,
  work: (compare: (story: FolderStory, replay: string) => Promise<Comparison>) => Promise<void>,
): Promise<void> =>
  withTeardown(async (t) => {
    const { runTaactl: program } = await importFrom<typeof TaactlModule>(checkout, 'cmd/taactl/program.js');
    const world = await makeWorld(t);
    const current = await equipReaders(t, world);
    const released: Check = (reader, files, options?: CheckOptions) =>
      current(reader, files, { ...options, program });
    await work((story, replay) => compareFolder(world, { released, current }, story, replay));
  });

/** Situations need the world's files, and none of its servers. */
let closedWorld: Promise<World> | undefined;

export async function situationsOfFolder(story: FolderStory): Promise<readonly DocumentSituation[]> {
  closedWorld ??= withTeardown(makeWorld);
  const trials = await trialsOf(await closedWorld, story);
  return trials.flatMap(({ scene, period }) =>
    [WHOLE_CHECK, ...truthOf(scene).keys()].map((file) => ({
      subject: 'document' as const,
      scene,
      file,
      hasPeriod: period !== undefined,
    })),
  );
}
