/**
 * Tells an operator why the next change of members must wait: a published checkpoint must first cover (*attest*) the previous change. Until
 * then the newest checkpoint still names the former members, which is unsafe after a recovery, because those members must never run again.
 */

import { bestView, isLeader, type StatusAnswer } from '../../cluster-client/answers.js';

/** States in which a clock serves time, and its node can sign the time of a checkpoint. */
const serving: readonly unknown[] = ['synchronised', 'holdover'];

/** @returns the explanation; null if the last change is attested, or if no node can tell */
export function awaitedAttestation(answers: readonly StatusAnswer[]): string | null {
  const view = bestView(answers);
  // An addition that is not in force yet may still be withdrawn.
  if (view === undefined || view.membershipAttested || view.membershipPending) return null;
  const first = 'a checkpoint must attest the last change of the members before the next one';
  const members = view.nodes.filter(({ inForce }) => inForce);
  const clocks = members.flatMap(({ node, kind }) => {
    const answer = answers.find((each) => each.node === node);
    if (kind !== 'full' || answer === undefined || !('value' in answer)) return [];
    const state = answer.value.clockState;
    return serving.includes(state) ? [] : [`${node} (${state ?? 'unknown'})`];
  });
  if (clocks.length > 0)
    return `${first}: wait for the clock of ${clocks.join(' and ')}; taactl clock status says how long`;
  const down = isLeader(view) ? members.filter(({ recentlyActive }) => !recentlyActive) : [];
  return down.length > 0
    ? `${first}, and may need ${down.map(({ node }) => node).join(' and ')} for it: start the nodes that are down`
    : `${first}, which takes a few seconds; then repeat the order`;
}
