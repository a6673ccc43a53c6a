/** The laboratory's console: the administrator's console plus a page of fault-injection controls that no other console has. */

import { jsonHandler, Refusal, type ConsolePage } from '#console/route.js';
import { startConsole, type RunningConsole } from '#console/server.js';
import type { Terminal } from '#console/signing.js';
import {
  labState,
  useControl,
  type LabView,
  type LabNodeView,
  type LabTsaView,
} from '#console/view/lab/api.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Laboratory } from './laboratory.js';
import { isControl, LabControls } from './controls.js';
import {
  answeringNodes as answers,
  leaderIn,
  type NodeObservation,
  type LabObservation,
  type TsaObservation,
} from './watching/observation.js';
import { obstacleIn, signedMs } from './watching/narration.js';

/**
 * May be called before the nodes have started.
 * @param terminal also receives the narration of each control's effect
 */
export async function startLabConsole(
  lab: Laboratory,
  pages: readonly ConsolePage[],
  terminal: Terminal & { readonly print: (line: string) => void },
): Promise<RunningConsole> {
  const controls = new LabControls(lab, terminal.print);
  const running = await startConsole({
    connected: lab.cluster.access,
    terminal,
    pages: [pageOf(lab, controls), ...pages],
    port: 0,
  });
  return { ...running, close: () => running.close().finally(() => controls.close()) };
}

const pageOf = (lab: Laboratory, controls: LabControls): ConsolePage => ({
  id: 'lab',
  title: { en: 'Laboratory', ja: '実験' },
  module: 'view/lab/page.js',
  style: 'browser/lab.css',
  routes: [
    jsonHandler(labState, async () => labViewOf(await lab.observe(), lab, controls)),
    jsonHandler(useControl, async (query) => {
      const lever = query.text('lever');
      if (!isControl(lever)) throw new Refusal('MALFORMED_MESSAGE', 'the laboratory has no such lever');
      return { blocker: await controls.use(lever) };
    }),
  ],
});

function labViewOf(observation: LabObservation, lab: Laboratory, controls: LabControls): LabView {
  const time = answers(observation).find((node) => node.time !== null)?.time ?? null;
  return {
    time: time === null ? null : formatUtc(time.tai, lab.time.table),
    isReferenceMoved: observation.positions.isReferenceMoved,
    isReferenceSilent: observation.positions.isReferenceSilent,
    isLinkCut: observation.positions.isLinkCut,
    nodes: observation.nodes.map((node) => ({
      name: node.name,
      state: stateOf(node, leaderIn(observation)),
    })),
    honest: tsaOf(observation.honest),
    wrong: tsaOf(observation.wrong),
    obstacle: obstacleIn(observation),
    offers: controls.offers(observation),
    stories: controls.stories,
  };
}

function stateOf({ name, isRunning, answer }: NodeObservation, leader: string | null): LabNodeView['state'] {
  if (answer === null) return isRunning ? 'silent' : 'stopped';
  if (answer.clock !== 'serving') return answer.clock;
  if (name === leader) return 'leads';
  return answer.leader === leader ? 'follows' : 'alone';
}

const tsaOf = ({ name, mayIssue, certificate, decided }: TsaObservation): LabTsaView => ({
  name,
  mayIssue,
  certificate: certificate?.sequence ?? null,
  offset: decided === null ? null : signedMs(decided),
});
