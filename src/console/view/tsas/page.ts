/** The TSAs page, which shows the list of TSAs, a single TSA, or the evidence for one moment or token. */

import type { Visit } from '../visit.js';
import { openDevice } from './device.js';
import { openEvidence, openTokenEvidence } from './evidence.js';
import { openList } from './list.js';

export function open(visit: Visit): void {
  const { device, at, stamp } = visit.params;
  if (device === undefined) openList(visit);
  else if (stamp !== undefined) openTokenEvidence(visit, { device, token: stamp });
  else if (at === undefined) openDevice(visit, device);
  else openEvidence(visit, { device, at });
}
