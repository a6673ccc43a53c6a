/** The laboratory's console: the administrator's console plus a page of fault-injection controls that no other console has. */

import { answering, Refusal, type ConsolePage } from '../console/route.js';
import { startConsole, type RunningConsole } from '../console/server.js';
import type { Terminal } from '../console/signing.js';
import { look, pull, type Scene, type SceneNode, type SceneTsa } from '../console/view/lab/api.js';
import { readCredentials } from '../operator/credentials.js';
import { formatUtc } from '../time/utc-label.js';
import type { Laboratory } from './laboratory.js';
import { isLever, Levers } from './levers.js';
import { answering as answers, leaderIn, type NodeSight, type Sight, type TsaSight } from './sight.js';
import { obstacleIn, signedMs } from './stories.js';

/**
 * May be called before the nodes have started.
 * @param terminal also receives the narration of each control's effect
 */
export async function startLabConsole(
  lab: Laboratory,
  pages: readonly ConsolePage[],
  terminal: Terminal & { readonly print: (line: string) => void },
): Promise<RunningConsole> {
  const { operator: connection, files } = lab.cluster;
  const { certificate: cert, key, authority: ca } = files.administrator.files;
  const reach = { connection, credentials: readCredentials({ ca, cert, key, passphraseFile: null }) };
  const levers = new Levers(lab, terminal.print);
  const running = await startConsole({ reach, terminal, pages: [pageOf(lab, levers), ...pages], port: 0 });
  return { ...running, close: () => running.close().finally(() => levers.close()) };
}

const pageOf = (lab: Laboratory, levers: Levers): ConsolePage => ({
  id: 'lab',
  title: { en: 'Laboratory', ja: '実験' },
  module: 'view/lab/page.js',
  style: 'browser/lab.css',
  routes: [
    answering(look, async () => sceneOf(await lab.sight(), lab, levers)),
    answering(pull, async (asked) => {
      const lever = asked.text('lever');
      if (!isLever(lever)) throw new Refusal('MALFORMED_MESSAGE', 'the laboratory has no such lever');
      return { hindrance: await levers.pull(lever) };
    }),
  ],
});

function sceneOf(sight: Sight, lab: Laboratory, levers: Levers): Scene {
  const time = answers(sight).find((node) => node.time !== null)?.time ?? null;
  return {
    time: time === null ? null : formatUtc(time.tai, lab.time.table),
    isReferenceMoved: sight.positions.isReferenceMoved,
    isLinkCut: sight.positions.isLinkCut,
    nodes: sight.nodes.map((node) => ({ name: node.name, state: stateOf(node, leaderIn(sight)) })),
    honest: tsaOf(sight.honest),
    wrong: tsaOf(sight.wrong),
    obstacle: obstacleIn(sight),
    offers: levers.offers(sight),
    stories: levers.stories,
  };
}

function stateOf({ name, isRunning, answer }: NodeSight, leader: string | null): SceneNode['state'] {
  if (answer === null) return isRunning ? 'silent' : 'stopped';
  if (answer.clock !== 'serving') return answer.clock;
  if (name === leader) return 'leads';
  return answer.leader === leader ? 'follows' : 'alone';
}

const tsaOf = ({ name, mayIssue, certificate, decided }: TsaSight): SceneTsa => ({
  name,
  mayIssue,
  certificate: certificate?.sequence ?? null,
  offset: decided === null ? null : signedMs(decided),
});
