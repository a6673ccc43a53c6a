/** Generates disputed tokens and their evidence (./dispute.ts) from a full simulation, which has nodes, TSAs, faults and at times a recovery. */

import { kindOfEvidence } from '#evidence/file-kinds.js';
import { evidenceAssembler } from '#operations/auditor/coverage/evidence-files.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import type { Prng } from '../../simulation/prng.js';
import { MS, S } from '../../simulation/units.js';
import { runUntilCovered } from '../coverage.js';
import { describeSeed, USUAL_PAUSE, type Traits } from '../description.js';
import { fetchFiles, type Files } from '../evidence.js';
import { Host } from '../host.js';
import type { LogCopy } from '../log-copy.js';
import { clearCaches } from '../memoise.js';
import type { Token } from '../oracle/facts.js';
import { Oracle } from '../oracle/oracle.js';
import { Prefixes } from '../prefixes.js';
import { formatInstant, type Story } from '../timeline.js';
import { DOCUMENT } from '../tokens.js';
import { World } from '../world.js';
import type { Dispute } from './dispute.js';
import { collectStock } from './stock.js';

/** Most tokens get a plain Yes from any files, so those near a fault are preferred. */
const DISTURBED_TOKENS = 6;
const UNDISTURBED_TOKENS = 2;
/** The figure of trust.md and a day. It is not imported, so that a wrong constant in the product is found. */
const OVER_SEVEN_DAYS = 8 * 86_400 * S;

/** The log at some date. */
interface Dated {
  readonly log: LogCopy;
  readonly now: Date;
}

interface Told {
  readonly world: World;
  readonly oracle: Oracle;
  readonly prefixes: Prefixes;
  /** Every answer is settled by then. */
  readonly settled: Dated;
  /** Over seven days later. The reader asks then. */
  readonly present: Dated;
  /** The evidence files that the TAA publishes at present. */
  readonly published: Files;
}

export async function* disputesInWorld(
  seed: number,
  traits: Traits,
  prng: Prng,
): AsyncGenerator<Dispute, void> {
  const told = await tellWorld(seed, traits);
  const { world, oracle } = told;
  const some = (tokens: readonly Token[], most: number): readonly Token[] =>
    tokens.length === 0 ? [] : [...new Set(Array.from({ length: most }, () => prng.pick(tokens)))];
  const tokens = world.facts.tokens.filter(({ bytes }) =>
    Buffer.from(bytes).includes(Buffer.from(DOCUMENT.digest)),
  );
  const quiet = tokens.filter((token) => oracle.isUndisturbed(token));
  const disturbed = tokens.filter((token) => !quiet.includes(token));
  for (const token of [...some(disturbed, DISTURBED_TOKENS), ...some(quiet, UNDISTURBED_TOKENS)])
    yield await disputeAbout(told, token, prng);
}

async function disputeAbout(told: Told, token: Token, prng: Prng): Promise<Dispute> {
  const { world, oracle, prefixes, settled, present, published } = told;
  const device = prng.pick(world.devices.filter((one) => !oracle.isSeparate(one, token)));
  const current = await fetchFiles(present.log, device, token.bytes);
  const earlyLogs = [...prefixes.chosenFor(token).map(({ log }) => log), world.earlyLog ?? []].flat();
  return {
    story: `seed ${world.description.seed}, the token made at ${formatInstant(token.madeAt)}`,
    genesis: present.log.genesisFile,
    document: DOCUMENT.bytes,
    token: token.bytes,
    now: present.now,
    current,
    published: [...published, ...current.filter((file) => kindOfEvidence(file) === 'lists')],
    settled: { files: await fetchFiles(settled.log, device, token.bytes), now: settled.now },
    isGood: oracle.isRight(token) && oracle.prohibitions(token, token.host.device).length === 0,
    stock: await collectStock([...earlyLogs, settled.log, present.log], token.bytes, prng),
  };
}

async function tellWorld(seed: number, traits: Traits): Promise<Told> {
  clearCaches();
  const world = new World(describeSeed(seed, { lastDay: USUAL_PAUSE, ...traits }));
  const { time, facts, description } = world;
  const optedIn = world.hosts.slice();
  const dated = (log: LogCopy): Dated => ({ log, now: new Date(Number(time.posixNs(time.now)) / MS) });
  time.start(unrelatedTsa(world));
  const settled = dated(await runUntilCovered(world));
  const prefixes = new Prefixes(world, settled.log, await settled.log.page(0, settled.log.published));
  world.end();
  const oracle = new Oracle(facts, description, world.hosts);
  const present = dated(time.run(weekPasses(world)));
  const assemble = await evidenceAssembler(present.log, (device) => doubtsFileFromLog(present.log, device));
  const published: Uint8Array[] = [];
  for (const device of new Set(optedIn.map((host) => host.device)))
    published.push((await assemble(device)).file);
  return { world, oracle, prefixes, settled, present, published };
}

/** Another subscriber's TSA passes a few audits, and is switched off. People then doubt its clock for the whole history. */
function* unrelatedTsa(world: World): Story {
  const { time, facts, cluster } = world;
  yield () => facts.tokens.length > 0;
  const host = new Host(world, 'unrelated', world.newUnit());
  yield* world.register([host], 'unrelated');
  yield* world.changeUnits(() => [host.unit], [host.device]);
  world.otherHosts.push(host);
  host.start();
  yield world.intervals(1.5, 3);
  host.hasLeft = true;
  host.stop();
  const period = { since: time.tai(0), until: time.tai(time.now + world.description.duration) };
  yield* cluster.tryOrder({ command: 'addDoubt', device: host.device, ...period, reason: 'wrong clock' }, {});
}

function* weekPasses(world: World): Story<LogCopy> {
  yield* world.pauseUntil(world.time.now + OVER_SEVEN_DAYS);
  yield 8 * S;
  return yield* world.cluster.copyLog();
}
