/** Diagnoses why a node does not answer: the node is down, is cut off from its peers, or is unreachable only from the operator's machine. */

import { isFailedHandshake, transportTextOf } from '#platform/wire/rpc-error.js';
import type { Absence } from '#reporting/diagnosis/absences.js';
import type { StatusAnswer } from '../../cluster-client/answers.js';
import type { Status } from '../../cluster-client/messages.js';
import { valuesOf } from './findings.js';

/** Null if the node does not report on that peer. A firewall that passes only TCP or only UDP still shows that the peer runs. */
function hears({ links }: Status, peer: string): boolean | null {
  const link = links.find((each) => each.peer === peer);
  if (link === undefined) return null;
  return link.connection === 'ok' || link.clockDatagrams === 'ok';
}

const isConnected = ({ links }: Status, peer: string): boolean =>
  links.some((link) => link.peer === peer && link.connection === 'ok');

/** Whether nothing passes between this node and its peers. If the peers are alone too, nothing points to this site. */
function isAlone(node: Status, peers: readonly Status[], passes: typeof hears): boolean {
  const hasPeer = (view: Status): boolean => view.links.some(({ peer }) => passes(view, peer));
  return !peers.some((view) => passes(view, node.node)) && !hasPeer(node) && peers.some(hasPeer);
}

const isSilent = (answer: StatusAnswer): boolean =>
  'error' in answer && ['UNREACHABLE', 'DEADLINE_EXCEEDED'].includes(answer.error.reason);

/** People's endpoints still name the sites that a recovery has left out. A follower alone may not know of a new member yet. */
function isSilentStranger(answer: StatusAnswer, statuses: readonly StatusAnswer[]): boolean {
  const views = valuesOf(statuses);
  return (
    isSilent(answer) &&
    views.some(({ node, leader }) => node === leader) &&
    !views.some(({ nodes }) => nodes.some(({ node }) => node === answer.node))
  );
}

/** Null if the node is there, if it has refused the caller, or if no peer can tell. */
export function absenceOf(answer: StatusAnswer, statuses: readonly StatusAnswer[]): Absence | null {
  const peers = valuesOf(statuses).filter((view) => hears(view, answer.node) !== null);
  if (peers.length === 0) return isSilentStranger(answer, statuses) ? 'noMember' : null;
  if ('value' in answer) {
    // A node that has just started has yet to try its peers.
    if (answer.value.links.some(({ connection }) => connection === null)) return null;
    if (isAlone(answer.value, peers, hears)) return 'cutOff';
    return isAlone(answer.value, peers, isConnected) ? 'unconnected' : null;
  }
  if (!isSilent(answer)) return null;
  if (peers.some((view) => hears(view, answer.node))) return 'hidden';
  // A node whose handshake fails is running.
  if (isFailedHandshake(answer.error)) return null;
  return transportTextOf(answer.error).includes('ECONNREFUSED') ? 'refuses' : 'silent';
}
