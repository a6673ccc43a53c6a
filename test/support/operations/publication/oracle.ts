/** A test oracle that publishes evidence files into one folder from random states of a log, and compares the folder before and after each run. */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { directoryFor } from '../../directory-for.js';
import { Random } from '../../evidence/random.js';
import { PublishingWorld, type Consent, type LogState } from './world.js';

const PAGE = 'tsa1.html';
const EVIDENCE = 'tsa1.evidence';
const STEPS = 30;

type Folder = ReadonlyMap<string, Buffer>;

interface Run {
  readonly state: LogState;
  readonly isOld: boolean;
  readonly before: Folder;
  readonly after: Folder;
  /** The state from which the evidence file in `before` was made. */
  readonly shown: LogState | undefined;
  readonly warnings: string;
  readonly isComplete: boolean;
  /** When each doubt about the TSA's clock in the evidence file of `after` was added. */
  readonly doubts: readonly bigint[];
}

const listsIn = (folder: Folder): readonly string[] =>
  [...folder.keys()].filter((name) => name.endsWith('.tokens'));

/** These are about no single TSA. */
const OF_FOLDER = ['metrics.txt', 'genesis', 'evidence.index', 'check.html'];

const needs = (file: string): readonly Consent[] =>
  file.endsWith('.tokens') ? ['evidence', 'lists'] : OF_FOLDER.includes(file) ? [] : ['evidence'];

/** A withdrawal is void if the folder was published after it, and a recovery since may have lost a further consent. */
function isWithdrawn({ state, shown }: Run, consent: Consent): boolean | 'unclear' {
  const decision = state.decisions[consent];
  if (decision === undefined || decision.agrees) return false;
  if (!state.recoveries.some((at) => at > decision.at)) return true;
  if (shown === undefined) return 'unclear';
  const later = shown.decisions[consent];
  if (later?.agrees === true && later.at > decision.at) return false;
  // Only a run with an old state can have published after a withdrawal without a new consent.
  return shown.at > decision.at ? 'unclear' : true;
}

function* faultsOfOldRun({ before, after, warnings, isComplete }: Run): Generator<string> {
  for (const file of new Set([...before.keys(), ...after.keys()]))
    if (!after.has(file)) yield `an old state removed ${file}`;
    else if (!before.has(file)) yield `an old state created ${file}`;
    else if (file !== EVIDENCE && !before.get(file)?.equals(after.get(file) as Buffer))
      yield `an old state rewrote ${file}`;
  if (/rolled back|recovery/.test(warnings)) yield `an old state is given another cause: ${warnings}`;
  if (isComplete) yield 'an old state counts as complete';
}

function* faultsOfRemoval(run: Run): Generator<string> {
  const { state, before, after, warnings, isComplete } = run;
  for (const file of before.keys()) {
    const withdrawals = needs(file).map((consent) => isWithdrawn(run, consent));
    const isAgreed = needs(file).every((consent) => state.decisions[consent]?.agrees);
    if (!after.has(file)) {
      if (withdrawals.length > 0 && withdrawals.every((one) => one === false))
        yield `${file} was removed without a withdrawal`;
    } else if (withdrawals.includes(true)) yield `${file} outlasts the withdrawal`;
    else if (!isAgreed && (isComplete || !/tsa1 are kept .*no consent/.test(warnings)))
      yield `${file} stays without a consent, and without a warning`;
  }
  for (const file of after.keys())
    if (!needs(file).every((consent) => state.decisions[consent]?.agrees))
      if (!before.get(file)?.equals(after.get(file) as Buffer)) yield `${file} was written without a consent`;
}

const isOfOtherRecovery = ({ state, shown }: Run): boolean =>
  shown !== undefined &&
  shown.recoveries.length >= state.recoveries.length &&
  shown.recoveries.join() !== state.recoveries.join();

function* faultsOfUpdate(run: Run): Generator<string> {
  const { state, after, warnings, doubts } = run;
  if (state.decisions.evidence?.agrees !== true) return;
  if (isOfOtherRecovery(run)) {
    if (!/recovery that was later repeated/.test(warnings))
      yield `the repeated recovery is not named: ${warnings}`;
    return;
  }
  if (doubts.join() !== state.doubts.join() || !after.has(PAGE)) yield 'the evidence is not up to date';
  if (state.decisions.lists?.agrees !== true) return;
  if (listsIn(after).length === 0) yield 'the lists are not published';
  if (!run.isComplete) yield `a sound run is not complete: ${warnings}`;
}

function* faultsOf(run: Run): Generator<string> {
  const { state, before, after, shown, doubts } = run;
  if (run.isOld) yield* faultsOfOldRun(run);
  else yield* [...faultsOfRemoval(run), ...faultsOfUpdate(run)];
  const isRecovered = state.recoveries.length > (shown?.recoveries.length ?? 0);
  if (after.has(EVIDENCE) && !isRecovered && shown?.doubts.some((at) => !doubts.includes(at)))
    yield 'the evidence has lost a doubt';
  const isListed = after.get('evidence.index')?.includes('tsa1') === true;
  if (!run.isOld && isListed !== (after.has(EVIDENCE) && state.decisions.evidence?.agrees !== false))
    yield isListed ? 'the index lists a TSA without a file or a consent' : 'the index lacks the TSA';
  const fetchesLists = (folder: Folder) => folder.get(PAGE)?.includes('<section id="lists"');
  if (listsIn(after).length > 0 && fetchesLists(before) === true && fetchesLists(after) === false)
    yield 'the page no longer fetches the lists';
}

const read = (directory: string): Folder =>
  new Map(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name))]));

function doubtsIn({ tsa }: PublishingWorld, file: Buffer | undefined): readonly bigint[] {
  if (file === undefined) return [];
  const verified = verifyEvidenceFile(file, tsa.trust, nodeVerifier);
  if (!verified.ok) throw new Error(verified.reason.code);
  const all = verified.doubts.flatMap(({ doubts }) => doubts);
  return all.filter(({ cause }) => cause !== 'recovery').map(({ reported }) => reported);
}

export interface Outcome {
  readonly faults: readonly string[];
  /** The kinds of runs that took place, so that a test can tell that the seeds reach them. */
  readonly seen: ReadonlySet<string>;
}

export async function checkPublications(t: ExecutionContext, seed: number): Promise<Outcome> {
  const world = await PublishingWorld.start(t);
  const random = new Random(seed);
  const directory = directoryFor(t);
  const faults = [] as string[];
  const seen = new Set<string>();
  let shown: Run['shown'];
  const publish = async (old?: LogState): Promise<void> => {
    const before = read(directory);
    const { refused, removed, isComplete } = await world.publish(directory, old);
    const after = read(directory);
    const state = old ?? world.current;
    const warnings = refused.map(({ error }) => error.message).join('; ');
    const doubts = doubtsIn(world, after.get(EVIDENCE));
    const run = { state, isOld: old !== undefined, before, after, shown, warnings, isComplete, doubts };
    for (const fault of faultsOf(run))
      faults.push(`seed ${seed}, state ${world.states.indexOf(state)}: ${fault}`);
    for (const [kind] of warnings.matchAll(/lacks$|later repeated|(files|lists) of \w+ are kept but/g))
      seen.add(kind);
    for (const { files } of removed) seen.add(`${files} removed`);
    if (!after.has(EVIDENCE)) shown = undefined;
    else if (!before.get(EVIDENCE)?.equals(after.get(EVIDENCE) as Buffer)) shown = state;
    // The operator follows the advice.
    if (/delete the published file/.test(warnings) && random.below(2) === 0) {
      rmSync(join(directory, EVIDENCE));
      shown = undefined;
    }
  };
  const steps: readonly (() => unknown)[] = [
    () => world.changeMind('evidence'),
    () => world.changeMind('lists'),
    // Most subscribers agree most of the time.
    () => {
      for (const consent of ['evidence', 'lists'] as const)
        if (world.current.decisions[consent]?.agrees !== true) world.changeMind(consent);
      return publish();
    },
    () => world.addDoubt(),
    () => publish(),
    () => publish(random.pick(world.states)),
    () => publish(random.pick(world.states)),
    () => (world.recoverFrom(random.pick(world.recoverable)), publish()),
  ];
  for (let step = 0; step < STEPS && faults.length === 0; step++) await random.pick(steps)();
  return { faults, seen };
}
