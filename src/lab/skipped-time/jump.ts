/**
 * The only code that moves the calendar of a running laboratory. Invariant: no node and no TSA runs across a jump, as if their hosts had
 * been switched off for those days. The jump leaves this host's monotonic clock where it was, so a running program would carry its old time
 * on. A TSA could then fail an audit by the length of the jump, and a node could take the jump for a fault of its own clock, and put its
 * last certificates in doubt.
 */

import type { Bilingual } from '#base/language.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { Laboratory } from '../laboratory.js';
import { joinMessages } from '../messages.js';
import { allRunning, type LabObservation } from '../watching/observation.js';
import { rebootHost } from './rebooted-host.js';
import { pollUntil, type SkipMonitor } from './time-skip.js';

const AHEAD: Bilingual = {
  en: 'From now on the laboratory’s calendar is ahead of this computer’s.',
  ja: '実験環境の日時は、以後このコンピュータの時計より先に進んだままになります。',
};

/**
 * @param announcement says where the laboratory has jumped to, and why
 * @returns an observation from after the arrival, and from before the TSAs' first audits
 */
export function jump(
  lab: Laboratory,
  arrival: TaiNs,
  announcement: Bilingual,
  { tell, begin, signal }: SkipMonitor,
): Promise<LabObservation> {
  const { cluster, time } = lab;
  begin({ en: 'Stopping the TSAs and the nodes …', ja: 'TSA と全ノードを停止しています…' });
  return lab.whileTsasAreOff(async () => {
    await Promise.all(cluster.names.map((node) => cluster.process(node).stop()));
    signal.throwIfAborted();
    // Before the skip is stored, so that the nodes also accept the later time if the laboratory is killed and started again.
    for (const node of cluster.names) rebootHost(cluster.dataDirectory(node));
    await time.skipTo(arrival);
    tell(joinMessages([announcement, AHEAD]));
    begin({ en: 'Starting the nodes at the later date …', ja: '進めた日時でノードを起動しています…' });
    await lab.startNodes();
    const arrived = await pollUntil(lab, signal, (observation) =>
      allRunning(observation, (node) => node.time !== null && node.time.tai > arrival - NS_PER_S),
    );
    begin({ en: 'Starting the TSAs …', ja: 'TSA を起動しています…' });
    return arrived;
  });
}
