/**
 * Tests that Raft always has a leader that commits while a minority of voters is dead for good, members change and leaders hand over. In
 * all other simulations every node comes back in the end, which would hide a cluster that waits for a dead node.
 */

import test from 'ava';
import type { CoreState } from '#raft/core/state.js';
import type { Learner, Voter } from '#raft/membership.js';
import { Prng } from '#raft/core/prng.js';
import { ScriptWorld } from '../../support/raft/script.js';
import { runs } from '../../support/runs.js';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9'];
const ACTS = 14;

type Act = (leader: string, core: CoreState) => void;

class MortalWorld {
  readonly #world = new ScriptWorld();
  readonly #prng: Prng;
  readonly #dead = new Set<string>();
  /** What was done, to be read as a story. */
  readonly told: string[] = [];

  constructor(seed: number) {
    this.#prng = new Prng(seed);
    const size = this.#pick([3, 4, 5]);
    const witness = this.#prng.nextUint32() % 5 < 2 ? this.#pick(NODES.slice(1, size)) : null;
    const voters = NODES.slice(0, size).map((id) => (id === witness ? `${id}/witness` : id));
    this.#run(`cluster ${voters.join(' ')}`);
    for (const id of NODES.slice(size)) this.#run(`outsider ${id}`);
    for (const line of ['start', 'timeout n1', 'settle', 'pass 500']) this.#run(line);
  }

  /** @returns what is wrong, or null */
  live(): string | null {
    for (let at = 0; at < ACTS; at++) {
      const leader = this.#leader();
      if (leader === null) return 'nobody leads';
      this.#pick(this.#acts)(leader, this.#core(leader));
      this.#run(this.#pick(['pass 50', 'pass 300', 'pass 1000', 'settle']));
      if (this.#prng.nextUint32() % 2 === 0 || this.#leader() === null) {
        const problem = this.#problem();
        if (problem !== null) return problem;
      }
    }
    return null;
  }

  /** After five quiet seconds. */
  #problem(): string | null {
    this.#run('idle 5000');
    const leader = this.#leader();
    if (leader === null) return 'nobody leads any more';
    const before = this.#core(leader).commit;
    this.#run(`propose ${leader} x`);
    this.#run('idle 300');
    const { commit, memberships } = this.#core(leader);
    if (commit <= before) return `${leader} commits nothing any more`;
    return memberships.members.joint ? 'a change of the members stays unfinished' : null;
  }

  readonly #acts: readonly Act[] = [
    (_leader, core) => this.#kill(core.memberships.members.membership.voters),
    (leader, core) => this.#remove(leader, core, this.#pick(core.memberships.members.membership.voters).id),
    (leader, core) => this.#remove(leader, core, leader),
    (leader, core) => this.#add(leader, core, 'staging'),
    (leader, core) => this.#add(leader, core, 'standby'),
    (leader, core) =>
      this.#add(leader, core, `staging>${this.#pick(core.memberships.members.membership.voters).id}`),
    (leader) => this.#run(`transfer ${leader}`),
    () => this.#run(`crash ${this.#pick(this.#alive)}`),
    (leader) => {
      for (const line of [`bar ${leader}`, 'pass 700', `free ${leader}`]) this.#run(line);
    },
  ];

  /**
   * Only as many as the cluster can do without, and with time to
   * notice it: a node that has just died still counts as heard.
   */
  #kill(voters: readonly Voter[]): void {
    const victim = this.#pick(voters.filter(({ id }) => !this.#dead.has(id))).id;
    const left = voters.filter(({ id }) => id !== victim && !this.#dead.has(id));
    const isStable = this.#alive.every((id) => !this.#core(id).memberships.members.joint);
    if (!isStable || 2 * left.length <= voters.length || left.every(({ kind }) => kind === 'witness')) return;
    this.#dead.add(victim);
    for (const id of NODES) if (id !== victim) this.#run(`cut ${victim} ${id}`);
    this.#run('pass 400');
  }

  #remove(leader: string, core: CoreState, id: string): void {
    const { voters, learners } = core.memberships.members.membership;
    if (voters.length > 1) {
      this.#change(
        leader,
        voters.filter((voter) => voter.id !== id),
        learners.map(wordOf),
      );
    }
  }

  #add(leader: string, core: CoreState, how: string): void {
    const { voters, learners, retired } = core.memberships.members.membership;
    const known = new Set<string>([...voters, ...learners, ...retired].map(({ id }) => id));
    const newcomer = this.#alive.find((id) => !known.has(id));
    if (newcomer !== undefined) this.#change(leader, voters, [...learners.map(wordOf), `${newcomer}/${how}`]);
  }

  #change(leader: string, voters: readonly Voter[], learners: readonly string[]): void {
    const names = voters.map(({ id, kind }) => (kind === 'witness' ? `${id}/witness` : id));
    this.#run(`change ${leader} ${[...names, ...(learners.length > 0 ? ['|', ...learners] : [])].join(' ')}`);
  }

  get #alive(): readonly string[] {
    return NODES.filter((id) => !this.#dead.has(id));
  }

  #leader(): string | null {
    return this.#alive.find((id) => this.#core(id).role === 'leader') ?? null;
  }

  #core(id: string): CoreState {
    const core = this.#world.core(id);
    if (core === null) throw new Error(`${id} does not run`);
    return core;
  }

  #pick<T>(among: readonly T[]): T {
    return among[this.#prng.nextUint32() % among.length] as T;
  }

  #run(line: string): void {
    this.told.push(line);
    this.#world.run(line);
  }
}

const wordOf = (learner: Learner): string => {
  if (learner.kind === 'standby') return `${learner.id}/standby`;
  const { replaces } = learner.becomes;
  return `${learner.id}/staging${replaces === null ? '' : `>${replaces}`}`;
};

test('with a minority dead for good there is always a leader that commits, whatever is asked of it', (t) => {
  const WORLDS = runs(300);
  const problems: string[] = [];
  for (let seed = 1; seed <= WORLDS; seed++) {
    const world = new MortalWorld(seed);
    const problem = world.live();
    if (problem !== null) problems.push(`seed ${seed}: ${problem}\n${world.told.join('\n')}`);
  }
  t.deepEqual(problems, []);
});
