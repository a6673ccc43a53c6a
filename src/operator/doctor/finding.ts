/** What `taactl doctor` reports: findings, which decide the state of their area, and notes, which do not. */

export const areas = [
  'tsas',
  'cluster',
  'links',
  'clocks',
  'signers',
  'disks',
  'backups',
  'versions',
  'expiry',
  'service',
] as const;
export type Area = (typeof areas)[number];

export interface Finding {
  readonly area: Area;
  /** Null if it concerns the whole cluster. */
  readonly node: string | null;
  readonly state: 'problem' | 'notChecked';
  /** An error reason, the code or subject of a node's warning, or a word of doctor's own. It never holds data of subscribers. */
  readonly code: string;
  /** Cause and remedy. It may name subscribers. */
  readonly message: string;
}

/** Advice about a state that is deliberate or passes by itself. It changes neither the state nor the exit code. */
export type Note = Omit<Finding, 'state'>;

export type State = Finding['state'] | 'ok';

export const stateOf = (findings: readonly Finding[]): State =>
  findings.some(({ state }) => state === 'problem') ? 'problem' : findings.length > 0 ? 'notChecked' : 'ok';

const findingOf =
  (state: Finding['state']) =>
  (area: Area, node: string | null, code: string, message: string): Finding => ({
    area,
    node,
    state,
    code,
    message,
  });
export const problem = findingOf('problem');
export const notChecked = findingOf('notChecked');
